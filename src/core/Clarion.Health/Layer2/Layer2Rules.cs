using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Health.Facts;

namespace Clarion.Health.Layer2;

/// <summary>Checks the listed interfaces and address conflicts of the nodes that announce on layer 2.</summary>
internal sealed class Layer2Rules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckAddress(AddressFacts address, ObservedCluster cluster)
    {
        // Routed clients still reach an IP that is also advertised over BGP.
        var isAnnounced = !address.BgpNodes.IsEmpty
            || address.Owners.Any(owner => owner.Entry.Interfaces.Count > 0 && !IsBlockedOnSubnet(address, owner));
        var silenceImpact = isAnnounced ? Impact.Degraded : Impact.Down;
        foreach (var owner in address.Owners)
        {
            foreach (var conflict in owner.Entry.Conflicts)
            {
                if (!conflict.IsNode || !IsSpread(address))
                    yield return DescribeConflict(address, conflict, silenceImpact) with { Node = owner.Node.Name };
            }

            if (owner.Entry.UnusableInterfaces.Count > 0)
                yield return DescribeUnusableInterfaces(address, owner, silenceImpact);
        }
    }

    /// <summary>Returns whether several nodes reply for the IP on purpose, each to different clients.</summary>
    internal static bool IsSpread(AddressFacts address) => address.Services.Any(
        service => service.Resource.Metadata.Annotations?.GetValueOrDefault(Annotations.Spread) == "true");

    /// <summary>
    /// Returns whether a foreign host keeps a node from replying in the IP's subnet. The node still replies on its
    /// other interfaces, such as the overlay of a CNI plugin, but no client sends requests there.
    /// </summary>
    internal static bool IsBlockedOnSubnet(AddressFacts address, Layer2Owner owner)
    {
        bool IsOnLink(string name) =>
            owner.Node.Network.Interfaces.Any(item => item.Name == name && item.IsOnLink(address.Address));

        return owner.Entry.Conflicts.Any(conflict => !conflict.IsNode && IsOnLink(conflict.Interface))
            && !owner.Entry.Interfaces.Any(IsOnLink);
    }

    private static HealthFinding DescribeConflict(AddressFacts address, Layer2Conflict conflict, Impact silenceImpact)
    {
        var usage = $"({conflict.Mac} on {conflict.Interface}) is using {address.Address}";
        if (conflict.IsNode)
        {
            return Layer2HealthReason.UnexpectedResponder.ToFinding(
                Impact.Notice, CauseRank.Announcement, $"Another cluster node {usage}");
        }

        return conflict.IsDefended
            ? Layer2HealthReason.AddressConflict.ToFinding(Impact.Degraded, CauseRank.Allocation,
                $"A host outside the cluster {usage}, so traffic may reach that host")
            : Layer2HealthReason.AddressConflict.ToFinding(silenceImpact, CauseRank.Allocation,
                $"A host outside the cluster {usage}, so the address is not announced");
    }

    private static HealthFinding DescribeUnusableInterfaces(
        AddressFacts address, Layer2Owner owner, Impact silenceImpact)
    {
        var names = NameList.Format(owner.Entry.UnusableInterfaces.Select(entry => $"{entry.Name} ({entry.Reason})"));
        var impact = owner.Entry.Interfaces.Count == 0 ? silenceImpact : Impact.Notice;
        var finding = Layer2HealthReason.InterfaceUnusable.ToFinding(
            impact, CauseRank.Node, $"Node {owner.Node.Name} cannot announce {address.Address} on {names}");
        return finding with { Node = owner.Node.Name };
    }
}
