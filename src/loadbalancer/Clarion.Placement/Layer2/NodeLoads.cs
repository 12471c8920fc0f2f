using Clarion.Model.Services;

namespace Clarion.Placement.Layer2;

/// <summary>
/// Tracks the load of each node: the sum of the weights of the groups that it announces. The planner owns this object.
/// </summary>
internal sealed class NodeLoads
{
    private readonly Dictionary<ServiceName, (NodeName Node, int Weight)> assignments = [];
    private readonly Dictionary<NodeName, int> loadsByNode = [];

    /// <summary>Returns the load of a node, or 0 if it announces nothing.</summary>
    public int GetLoad(NodeName node) => loadsByNode.GetValueOrDefault(node);

    /// <summary>
    /// Records the node of a Service, or null if it has none. Only the first Service of a group carries a weight.
    /// </summary>
    public void Assign(ServiceName service, NodeName? node, int weight)
    {
        if (assignments.Remove(service, out var previous))
            loadsByNode[previous.Node] -= previous.Weight;
        if (node is not { } owner || weight == 0)
            return;
        assignments[service] = (owner, weight);
        loadsByNode[owner] = GetLoad(owner) + weight;
    }
}
