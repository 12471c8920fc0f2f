namespace Clarion.Flows.Planning;

/// <summary>Assigns each hash slot to the node that receives the slot's new flows.</summary>
/// <remarks>
/// The assignment uses rendezvous (highest random weight) hashing, with one score per ready pod. It does not depend on
/// earlier tables, so nodes that know the same pods compute the same table. A change on one node moves slots only to or
/// from that node.
/// </remarks>
public sealed class SlotTable
{
    /// <summary>The number of slots that flows are hashed into.</summary>
    public const int SlotCount = 1020;

    /// <param name="carriers">
    /// The carriers. There must be at least one. If all weights are 0, the first carrier owns every slot.
    /// </param>
    public SlotTable(IEnumerable<Carrier> carriers)
    {
        Carriers = [.. carriers.OrderBy(carrier => carrier.Node.Value, StringComparer.Ordinal)];
        Version = StableHash.ComputeDigest(
            Carriers.Select(carrier => $"{carrier.Node} {carrier.Address} {carrier.Weight}"));
    }

    /// <summary>The carriers sorted by node name, which is the order in which stray packets visit them.</summary>
    public ImmutableArray<Carrier> Carriers { get; }

    /// <summary>A digest of the carriers. Equal tables have the same version on every node.</summary>
    public string Version { get; }

    /// <summary>Returns the owner of each slot, starting with slot 0.</summary>
    public IEnumerable<Carrier> GetOwners()
    {
        for (var slot = 0UL; slot < SlotCount; slot++)
            yield return GetOwner(slot);
    }

    private Carrier GetOwner(ulong slot)
    {
        var owner = Carriers[0];
        var bestScore = 0UL;
        foreach (var carrier in Carriers)
        {
            var seed = StableHash.Compute(StableHash.Compute(carrier.Node.Value), slot);
            for (var pod = 0; pod < carrier.Weight; pod++)
            {
                var score = StableHash.Compute(seed, (ulong)pod);
                if (score >= bestScore)
                {
                    owner = carrier;
                    bestScore = score;
                }
            }
        }

        return owner;
    }
}

/// <summary>A node that runs pods of a Service and may therefore have conntrack entries for its flows.</summary>
/// <param name="Weight">
/// The number of pods on the node that accept new flows. With 0, the node only keeps its existing flows.
/// </param>
public sealed record Carrier(NodeName Node, IpAddress Address, int Weight);
