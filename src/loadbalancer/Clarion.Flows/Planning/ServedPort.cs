namespace Clarion.Flows.Planning;

/// <summary>A planned port as one node serves it, given the state of that node's paths to the carriers.</summary>
/// <param name="Slots">The carriers that this node forwards to, with the weights that this node uses.</param>
/// <param name="CarrierCount">The number of planned carriers. Other nodes may reach more of them than this one.</param>
/// <param name="LeavesNewFlowsToKubeProxy">
/// Whether kube-proxy handles the new flows that clients send to this node, as it does without stable flows. Packets
/// of existing TCP connections, and packets from other nodes, are still forwarded.
/// </param>
public sealed record ServedPort(
    FlowService Service, FlowPort Port, SlotTable Slots, int CarrierCount, bool LeavesNewFlowsToKubeProxy)
{
    /// <summary>
    /// Whether kube-proxy selects the pod for the new flows in this node's slots. Unlike a fallback, this lets pods on
    /// other nodes receive new flows without moving any existing UDP session.
    /// </summary>
    public bool LeavesPodSelectionToKubeProxy { get; init; }

    /// <summary>Applies a node's probe results to a planned port.</summary>
    public static ServedPort Create(FlowPlan plan, PlannedPort planned, NodeFlowNetwork node)
    {
        var protocol = planned.Port.Protocol;
        var carriers = new List<Carrier>();
        var hasFailedPath = false;
        foreach (var carrier in planned.Slots.Carriers)
        {
            var path = node.GetPath(carrier.Address);
            var isPending = path.State == PathState.Pending;
            hasFailedPath |= path.HasFailed(protocol);
            // A TCP packet without SYN has nothing to lose on a doubtful path, because this node could only reset its
            // connection. A UDP datagram may start a new flow, so it takes only paths that work.
            var isUsable = protocol == IpProtocol.Tcp
                ? path.State != PathState.Blocked
                : !isPending && !path.HasFailed(protocol);
            if (isUsable)
                carriers.Add(isPending ? carrier with { Weight = 0 } : carrier);
        }

        // Keep rules even without a usable carrier. They delay the reset of existing connections, which then survive
        // a brief failure.
        if (carriers.Count == 0)
            carriers.Add(new Carrier(node.Name, node.Address, Weight: 0));

        // Giving the slots of a failed path to the other carriers would overload their pods.
        var fallsBack = plan.LeavesNewFlowsToKubeProxy || hasFailedPath
            || carriers.TrueForAll(carrier => carrier.Weight == 0)
            || (planned.HasPodsWithoutSpeaker && protocol == IpProtocol.Tcp);
        return new ServedPort(
            plan.Service, planned.Port, new SlotTable(carriers), planned.Slots.Carriers.Length, fallsBack)
        {
            LeavesPodSelectionToKubeProxy = planned.HasPodsWithoutSpeaker && !fallsBack,
        };
    }
}
