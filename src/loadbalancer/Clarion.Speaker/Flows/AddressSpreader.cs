using Clarion.Flows.Planning;
using Clarion.Hosting.Loops;
using Clarion.Inputs.Flows;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Model.Services;
using Clarion.Neighbors.Spreading;
using Clarion.Placement.Layer2;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Flows;

/// <summary>
/// Determines which nodes share the clients of each spread address, and runs the responder for this node's share. A
/// spread address is a layer 2 address that several nodes serve, each for a different subset of the clients.
/// </summary>
/// <param name="reannounce">Announces the given addresses to the whole link again, if this node owns them.</param>
internal sealed class AddressSpreader(
    ClusterInformers informers,
    Action<ImmutableArray<IpAddress>> reannounce,
    NodeName localNode,
    TimeProvider time,
    ILogger logger)
{
    private SocketLoop? runningLoop;
    private DesiredState? desired;
    private LoopSignal? signal;

    /// <summary>
    /// The start time of the responder's latest iteration, or <c>null</c> while no address is spread.
    /// </summary>
    public Instant? LastIteration => Volatile.Read(ref runningLoop)?.LastIteration;

    /// <summary>Returns whether an address is spread. Any thread may call this method.</summary>
    public bool IsSpread(IpAddress address) => Volatile.Read(ref desired)?.Plan.Nodes.ContainsKey(address) == true;

    /// <summary>Updates the spread addresses from the flow plans and the announcement plan.</summary>
    /// <param name="activePlans">The active flow plans, or <c>null</c> if this node has no flow rules.</param>
    public void Update(ActiveFlowPlans? activePlans, NodePlan nodePlan)
    {
        var nodesByAddress = new Dictionary<IpAddress, IReadOnlyList<NodeName>>();
        foreach (var plan in (activePlans?.Plans ?? []).Where(plan => plan.Service.IsSpread))
        {
            var nodes = GetSharingNodes(plan, activePlans!, nodePlan);
            foreach (var port in plan.Service.Ports)
                nodesByAddress[port.Address] = nodes;
        }

        ReannounceOrphanedAddresses(nodesByAddress, activePlans?.Nodes ?? []);
        DesiredState? next = null;
        if (nodesByAddress.Count > 0)
        {
            var nodeAddresses = informers.Nodes.Store.Objects.SelectMany(FlowNodes.GetInternalAddresses).ToHashSet();
            next = new DesiredState(
                activePlans!.Link, new SpreadPlan(nodesByAddress, nodeAddresses), activePlans.Nodes);
        }

        Volatile.Write(ref desired, next);
        Volatile.Read(ref signal)?.Set();
    }

    /// <summary>Runs the responder on demand. Its thread and sockets exist only while an address is spread.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var ownedSignal = new LoopSignal(time);
        Volatile.Write(ref signal, ownedSignal);
        while (true)
        {
            await ownedSignal.WaitAsync(null, cancellationToken);
            if (Volatile.Read(ref desired)?.Link is { Mac: { } mac } link)
                await RespondAsync(link, mac, cancellationToken);
        }
    }

    private async Task RespondAsync(InterfaceSubnet link, MacAddress mac, CancellationToken cancellationToken)
    {
        var loop = new SocketLoop("spread addresses", time);
        var responder = new SpreadResponder(link.Interface, mac, localNode, BeginIteration, time, logger);
        Volatile.Write(ref runningLoop, loop);
        try
        {
            await loop.RunAsync(responder.Run, cancellationToken);
        }
        finally
        {
            // Clear the loop after a failure too. Otherwise, an interface that is down would fail the liveness check
            // and restart the speaker.
            Volatile.Write(ref runningLoop, null);
        }

        SpreadPlan? BeginIteration()
        {
            loop.BeginIteration();
            return Volatile.Read(ref desired) is { } current && current.Link == link ? current.Plan : null;
        }
    }

    /// <summary>
    /// Returns the nodes that share the clients of a Service. The list is empty until the address has an owner, because
    /// the owner checks for address conflicts and takes back the clients of dead nodes.
    /// </summary>
    private List<NodeName> GetSharingNodes(FlowPlan plan, ActiveFlowPlans activePlans, NodePlan nodePlan)
    {
        var name = new ServiceName(plan.Service.Namespace, plan.Service.Name);
        var nodes = SpreadNodes.Find(nodePlan.Cluster, name).Intersect(activePlans.Nodes).Where(plan.IsActiveOn)
            .ToList();
        var hasOwner = informers.Layer2Statuses.Store.Find(ClusterInformers.ServiceIndex, name.ToString())
            .Any(status => status.Status?.Node is { } owner && nodes.Contains(new NodeName(owner)));
        // A node that leaves new flows to kube-proxy attracts no clients, because moving them would break connections.
        if (!SpreadNodes.Find(nodePlan.Cluster, name, activePlans.Link.Interface).Contains(localNode)
            || activePlans.FallsBack(plan))
            nodes.Remove(localNode);
        return hasOwner && nodePlan.Owned is not null ? nodes : [];
    }

    /// <summary>
    /// Announces an address to the whole link again when a node stops sharing it. No other node knows all clients of
    /// the departed node, so the owner first attracts every client, and the remaining nodes then take back their
    /// shares. The same happens when any node dies, even one without a share: it may have lost its share shortly before
    /// and still have had clients.
    /// </summary>
    private void ReannounceOrphanedAddresses(
        Dictionary<IpAddress, IReadOnlyList<NodeName>> nodesByAddress, IReadOnlyList<NodeName> liveNodes)
    {
        if (desired is not { } previous)
            return;
        var hasNodeDied = previous.LiveNodes.Except(liveNodes).Any();
        ImmutableArray<IpAddress> orphanedAddresses = [.. previous.Plan.Nodes.Keys.Where(address =>
            hasNodeDied || previous.Plan.Nodes[address].Except(nodesByAddress.GetValueOrDefault(address) ?? []).Any())];
        if (!orphanedAddresses.IsEmpty)
            reannounce(orphanedAddresses);
    }

    /// <summary>The desired state that is passed to the responder thread.</summary>
    private sealed record DesiredState(InterfaceSubnet Link, SpreadPlan Plan, IReadOnlyList<NodeName> LiveNodes);
}
