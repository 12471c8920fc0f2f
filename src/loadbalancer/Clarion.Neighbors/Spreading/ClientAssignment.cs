namespace Clarion.Neighbors.Spreading;

/// <summary>
/// Assigns the clients of an address to nodes by rendezvous hashing with bounded loads (Mirrokni, Thorup and
/// Zadimoghaddam, "Consistent Hashing with Bounded Loads"). The bound matters when there are only a dozen clients. With
/// hundreds of clients, hashing alone spreads the load evenly, and the bound is rarely reached.
/// </summary>
public static class ClientAssignment
{
    /// <summary>
    /// The maximum load of a node as a multiple of the average. The resulting client count is rounded up.
    /// </summary>
    private const double LoadFactor = 1.25;

    /// <summary>
    /// Returns the clients assigned to a node. All nodes that have seen the same clients, in any order, compute the
    /// same assignment.
    /// </summary>
    public static IEnumerable<TrackedClient> GetAssignedClients(
        NodeName node, IReadOnlyList<NodeName> nodes, List<TrackedClient> clients)
    {
        if (clients.Count == 0 || !nodes.Contains(node))
            yield break;
        var seeds = nodes.Select(candidate => StableHash.Compute($"{candidate} {clients[0].Address}")).ToArray();
        var loads = new int[nodes.Count];
        var maxLoad = (int)Math.Ceiling(LoadFactor * clients.Count / nodes.Count);
        foreach (var client in clients.OrderBy(client => client.Mac.Value))
        {
            var bestIndex = 0;
            var bestScore = 0UL;
            for (var i = 0; i < seeds.Length; i++)
            {
                var score = StableHash.Compute(seeds[i], client.Mac.Value);
                if (loads[i] < maxLoad && score >= bestScore)
                {
                    bestIndex = i;
                    bestScore = score;
                }
            }

            loads[bestIndex]++;
            if (nodes[bestIndex] == node)
                yield return client;
        }
    }
}
