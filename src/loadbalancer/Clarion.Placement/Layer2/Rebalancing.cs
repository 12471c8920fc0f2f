namespace Clarion.Placement.Layer2;

/// <summary>
/// Computes the moves that even out the load across nodes. All speakers compute the same moves from the same groups.
/// </summary>
public static class Rebalancing
{
    /// <summary>
    /// Returns the sequence of moves. Each move takes a group from the busiest node that has a movable group to the
    /// least loaded node that can take it, and never changes the group's preference weight.
    /// </summary>
    /// <remarks>
    /// Every move reduces the load difference between two nodes, so the sequence is finite. If all groups have the same
    /// weight and are eligible on all nodes, the final loads differ by at most one group, and the number of moves is
    /// minimal.
    /// </remarks>
    public static IEnumerable<GroupMove> GetMoves(IReadOnlyCollection<PlacedGroup> groups)
    {
        var groupsByNode = groups.Where(group => group.Owner is not null).GroupBy(group => group.Owner!.Value)
            .ToDictionary(node => node.Key, node => node.ToList());
        foreach (var node in groups.SelectMany(group => group.StandbyNodes))
            groupsByNode.TryAdd(node.Node, []);
        var loads = groupsByNode.ToDictionary(node => node.Key, node => node.Value.Sum(group => group.Load));
        while (FindMove(groupsByNode, loads) is { } move)
        {
            yield return move;
            groupsByNode[move.From].Remove(move.Group);
            groupsByNode[move.To].Add(move.Group);
            loads[move.From] -= move.Group.Load;
            loads[move.To] += move.Group.Load;
        }
    }

    private static GroupMove? FindMove(
        Dictionary<NodeName, List<PlacedGroup>> groupsByNode, Dictionary<NodeName, int> loads)
    {
        var minLoad = loads.Values.DefaultIfEmpty().Min();
        foreach (var (source, load) in loads.OrderByDescending(node => node.Value).ThenBy(node => node.Key))
        {
            if (load - minLoad <= 1)
                break;
            var moves = from placed in groupsByNode[source]
                        where placed.Load > 0
                        from destination in placed.StandbyNodes
                        let loadDifference = load - loads[destination.Node]
                        where destination.Weight == placed.OwnerPreferenceWeight && placed.Load < loadDifference
                        orderby loadDifference descending, Math.Abs(loadDifference - (2 * placed.Load)),
                            placed.Addresses[0], destination.Node
                        select new GroupMove(placed, source, destination.Node);
            if (moves.FirstOrDefault() is { Group: not null } move)
                return move;
        }

        return null;
    }
}

/// <summary>The move of a group from one node to another.</summary>
public readonly record struct GroupMove(PlacedGroup Group, NodeName From, NodeName To);
