using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Flows.Probing;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Flows;

/// <summary>Tracks the status of this node's paths to the carriers, and selects the paths to probe.</summary>
internal sealed class CarrierPaths(ProbeLoop probes, ILogger logger)
{
    private Dictionary<IpAddress, PathStatus>? statuses;

    /// <summary>The carrier addresses whose route lookup failed in the latest update.</summary>
    private HashSet<IpAddress> unroutable = [];

    /// <summary>Whether a path is waiting for its first probe result.</summary>
    public bool HasPendingPath => statuses?.Values.Any(path => path.State == PathState.Pending) == true;

    /// <summary>Adds the latest path states to the node's networks.</summary>
    public List<NodeFlowNetwork> AddStatuses(List<NodeFlowNetwork> networks, IReadOnlyList<FlowPlan> plans)
    {
        // Continue with the results of the previous speaker, so that a restart does not move any flow.
        var previous = statuses ?? FlowDataPlane.ReadPaths();
        var probed = probes.Paths;
        var next = new Dictionary<IpAddress, PathStatus>();
        foreach (var carrier in networks.SelectMany(network => network.GetOtherCarriers(plans)))
        {
            var address = carrier.Address;
            var before = previous.GetValueOrDefault(address, new PathStatus(PathState.Pending));
            next[address] = probed.GetValueOrDefault(address, before);
            LogChange(carrier, before, next[address]);
        }

        statuses = next;
        return networks.ConvertAll(network => network with { Paths = next });
    }

    /// <summary>Starts to probe the carriers of the plans, and stops probing all other nodes.</summary>
    public void Probe(
        List<NodeFlowNetwork> networks, IReadOnlyList<FlowPlan> plans, IReadOnlyDictionary<NodeName, FlowNode> nodes)
    {
        var previouslyUnroutable = unroutable;
        unroutable = [];

        int GetRouteMtu(NodeFlowNetwork network, Carrier carrier)
        {
            if (RouteMtu.Find(carrier.Address, out var error) is { } mtu)
                return mtu;
            if (unroutable.Add(carrier.Address) && !previouslyUnroutable.Contains(carrier.Address))
                Log.RouteLookupFailed(logger, carrier.Node, carrier.Address, error);
            return network.Mtu;
        }

        ProbePlan? CreatePlan(NodeFlowNetwork network)
        {
            var targets =
                from carrier in network.GetOtherCarriers(plans)
                let target = ProbeTarget.Create(network, carrier.Address, GetRouteMtu(network, carrier))
                select target with { HasReadySpeaker = nodes[carrier.Node].HasReadySpeaker };
            return ProbePlan.Create(network, plans, [.. targets]);
        }

        probes.Update([.. networks.Select(CreatePlan).OfType<ProbePlan>()]);
    }

    /// <summary>Stops probing and forgets all results.</summary>
    public void Clear()
    {
        statuses = [];
        probes.Update([]);
    }

    private void LogChange(Carrier carrier, PathStatus before, PathStatus after)
    {
        if (after.State == before.State)
            return;
        if (after.HasFailed(IpProtocol.Udp))
            Log.PathFailed(logger, carrier.Node, carrier.Address, after.State);
        else if (before.HasFailed(IpProtocol.Udp))
            Log.PathRecovered(logger, carrier.Node, carrier.Address);
    }
}
