using Clarion.Api.Reports;
using Clarion.Flows.Planning;

namespace Clarion.Speaker.Flows;

/// <summary>Builds the stable flows section of the speaker's report from the rules that were applied.</summary>
internal sealed class StableFlowsSectionBuilder(ushort gossipPort)
{
    /// <summary>The limit of listed paths. An IP that depends on a path beyond the limit is not listed.</summary>
    public const int MaxPaths = 100;

    /// <summary>The limit of listed nodes without a speaker.</summary>
    private const int MaxNodesWithoutSpeaker = 100;

    private HashSet<IpAddress> listedAddresses = [];

    /// <param name="networks">The networks that the rules were built for. Empty if the node has no rules.</param>
    /// <param name="withoutSpeaker">The Ready nodes that get no slots because no speaker runs on them.</param>
    /// <param name="isApplied">Whether the kernel accepted the latest rules.</param>
    public StableFlowsSection Build(
        NodeCheck check,
        IReadOnlyList<NodeFlowNetwork> networks,
        IReadOnlyList<FlowPlan> plans,
        IEnumerable<NodeName> withoutSpeaker,
        bool isApplied)
    {
        var paths = (
            from network in networks
            from carrier in network.GetOtherCarriers(plans)
            let state = network.GetPath(carrier.Address).State
            where state is not (PathState.Pending or PathState.Verified)
            orderby carrier.Address
            select (Network: network, carrier.Address)).ToList();
        var omittedCarriers = paths.Skip(MaxPaths).Select(path => path.Address).ToHashSet();
        var addresses = new HashSet<IpAddress>();
        foreach (var network in networks)
        {
            foreach (var ports in network.GetPorts(plans).GroupBy(entry => entry.Planned.Port.Address))
            {
                var carriers = ports.SelectMany(entry => entry.Planned.Slots.Carriers, (_, carrier) => carrier.Address)
                    .ToList();
                var isProbed = carriers.TrueForAll(carrier => network.GetPath(carrier).State != PathState.Pending);
                // An IP stays listed while the path to a new carrier is pending. Otherwise, every node would write its
                // report twice whenever a pod moves.
                if ((listedAddresses.Contains(ports.Key) || (isApplied && isProbed))
                    && !omittedCarriers.Overlaps(carriers))
                    addresses.Add(ports.Key);
            }
        }

        listedAddresses = addresses;
        var nodesWithPods = plans.SelectMany(plan => plan.Service.Ports).SelectMany(port => port.Endpoints)
            .Select(endpoint => endpoint.Node);
        return new StableFlowsSection
        {
            IsEnabled = true,
            Reason = check.Report.Reason.ToString(),
            Detail = check.Report.Detail.Length > 0 ? check.Report.Detail : null,
            Interfaces = [.. check.Uplinks.Select(uplink => uplink.Name)],
            Addresses = [.. addresses.Order().Select(address => address.ToString())],
            NodesWithoutSpeaker =
            [
                .. withoutSpeaker.Intersect(nodesWithPods).Order().Take(MaxNodesWithoutSpeaker)
                    .Select(node => node.Value),
            ],
            Paths = [.. paths.Take(MaxPaths).Select(path => CreatePath(path.Network, path.Address))],
        };
    }

    private StableFlowsPath CreatePath(NodeFlowNetwork network, IpAddress carrier)
    {
        var status = network.GetPath(carrier);
        int? tunnelPort = network.NeedsTunnel(carrier) ? NodeFlowNetwork.TunnelPort : null;
        return new StableFlowsPath
        {
            Address = carrier.ToString(),
            State = status.State.ToString(),
            Bytes = status.Bytes,
            Port = status.State == PathState.NoResponse ? gossipPort : tunnelPort,
        };
    }
}
