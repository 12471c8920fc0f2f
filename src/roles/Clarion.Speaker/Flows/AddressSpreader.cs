using Clarion.Flows.Planning;
using Clarion.Hosting.Loops;
using Clarion.Inputs.Flows;
using Clarion.Linux.Calls;
using Clarion.Linux.Links;
using Clarion.Model.Services;
using Clarion.Neighbors.Spreading;
using Clarion.Placement.Layer2;
using Clarion.Speaker.Observing;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Flows;

/// <summary>Works out which nodes share the clients of spread addresses, and serves this node's share.</summary>
/// <param name="announceAgain">Has those of the addresses that this node owns announced to the whole link.</param>
internal sealed class AddressSpreader(
    ClusterInformers informers,
    Action<ImmutableArray<IpAddress>> announceAgain,
    NodeName self,
    TimeProvider time,
    ILogger logger)
{
    private SocketLoop? running;
    private Desired? desired;
    private LoopSignal? signal;

    /// <summary>Null while no address is spread.</summary>
    public Instant? LastIteration => Volatile.Read(ref running)?.LastIteration;

    /// <param name="inForce">Null: this node has no rules.</param>
    public void Follow(PlansInForce? inForce, NodePlan node)
    {
        var shares = new Dictionary<IpAddress, IReadOnlyList<NodeName>>();
        foreach (var plan in (inForce?.Plans ?? []).Where(plan => plan.Service.IsSpread))
        {
            var nodes = NodesOf(plan, inForce!, node);
            foreach (var port in plan.Service.Ports)
                shares[port.Address] = nodes;
        }

        RecallClients(shares, inForce?.Nodes ?? []);
        Volatile.Write(ref desired, shares.Count == 0 ? null : new(
            inForce!.Link, new(shares, informers.Nodes.Store.Objects.SelectMany(FlowNodes.AddressesOf).ToHashSet()),
            inForce.Nodes));
        Volatile.Read(ref signal)?.Set();
    }

    /// <summary>Has a thread and sockets only while an address is spread.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var own = new LoopSignal(time);
        Volatile.Write(ref signal, own);
        while (true)
        {
            await own.WaitAsync(null, cancellationToken);
            if (Volatile.Read(ref desired)?.Link is { Mac: { } mac } link)
                await RespondAsync(link, mac, cancellationToken);
        }
    }

    private async Task RespondAsync(InterfaceSubnet link, MacAddress mac, CancellationToken cancellationToken)
    {
        var loop = new SocketLoop("spread addresses", time);
        var responder = new SpreadResponder(link.Interface, mac, self, BeginIteration, time, logger);
        Volatile.Write(ref running, loop);
        try
        {
            await loop.RunAsync(responder.Run, cancellationToken);
        }
        finally
        {
            // Also after a failure: an interface that is down is no reason to restart the speaker.
            Volatile.Write(ref running, null);
        }

        SpreadPlan? BeginIteration()
        {
            loop.BeginIteration();
            return Volatile.Read(ref desired) is { } now && now.Link == link ? now.Plan : null;
        }
    }

    /// <summary>None unless an owner has found the address free, and would recall a dead node's clients.</summary>
    private List<NodeName> NodesOf(FlowPlan plan, PlansInForce inForce, NodePlan node)
    {
        var name = new ServiceName(plan.Service.Namespace, plan.Service.Name);
        var nodes = SpreadNodes.Of(node.Cluster, name).Intersect(inForce.Nodes).Where(plan.IsInForceOn).ToList();
        var hasOwner = informers.Layer2Statuses.Store.Find(ClusterInformers.ByService, name.ToString())
            .Any(status => status.Status?.Node is { } owner && nodes.Contains(new(owner)));
        if (!SpreadNodes.Of(node.Cluster, name, inForce.Link.Interface).Contains(self))
            nodes.Remove(self);
        return hasOwner && node.Owned is not null ? nodes : [];
    }

    /// <summary>
    /// Nobody knows all clients of a node that went, so the owner calls everybody, and the other nodes then take their
    /// shares again. Also for a node that had no share any more: it may have learnt so late.
    /// </summary>
    private void RecallClients(Dictionary<IpAddress, IReadOnlyList<NodeName>> shares, IReadOnlyList<NodeName> living)
    {
        if (desired is not { } before)
            return;
        var hasDeath = before.Living.Except(living).Any();
        ImmutableArray<IpAddress> orphaned = [.. before.Plan.Nodes.Keys.Where(address =>
            hasDeath || before.Plan.Nodes[address].Except(shares.GetValueOrDefault(address) ?? []).Any())];
        if (!orphaned.IsEmpty)
            announceAgain(orphaned);
    }

    private sealed record Desired(InterfaceSubnet Link, SpreadPlan Plan, IReadOnlyList<NodeName> Living);
}
