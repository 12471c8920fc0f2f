using Clarion.Api.Reports;
using Clarion.Health.Flows;
using Clarion.Model.Hosts;
using Clarion.Model.Peers;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;

namespace Clarion.Health.Facts;

/// <summary>The input of the evaluator, indexed for the health rules.</summary>
internal sealed class ObservedCluster
{
    private readonly Lazy<NodeClasses> nodeClasses;

    public ObservedCluster(HealthInput input)
    {
        Input = input;
        Nodes = NodeObserver.Observe(input.Nodes, input.SpeakerPods, input.Reports);
        NodesByName = Nodes.ToDictionary(node => node.Name);
        Reporting = [.. Nodes.Where(node => node.Report is not null).Select(node => (node, node.Report!))];
        var runningNodes = Nodes.Where(node => node.Report is not null || node.IsUnobserved);
        State = input.Cluster.WithReadyNodes([.. runningNodes.Select(node => node.Name)], []);
        PeersByName = Configuration.Peers.DistinctBy(peer => peer.Name).ToDictionary(peer => peer.Name);
        UnobservedNodes = Nodes.RemoveAll(node => !node.IsUnobserved);
        var sessions = Reporting
            .SelectMany(entry => entry.Report.Bgp.Sessions, (entry, session) => (entry.Node, Session: session))
            .ToList();
        SessionsByState = sessions.ToLookup(entry => entry.Session.State);
        ImpairedSessions =
            sessions.FindAll(entry => entry.Session is { OmittedPrefixes: > 0 } or { Problems.Count: > 0 });
        nodeClasses = new(() => new NodeClasses(State, DescribeReport));
    }

    public HealthInput Input { get; }

    /// <summary>The placement facts. The ready nodes are those on which a speaker may be running.</summary>
    public ClusterState State { get; }

    public Configuration Configuration => State.Configuration;

    /// <summary>The active BGPPeers.</summary>
    public IReadOnlyDictionary<string, PeerDefinition> PeersByName { get; }

    /// <summary>All nodes, sorted by name.</summary>
    public ImmutableArray<ObservedNode> Nodes { get; }

    public IReadOnlyDictionary<NodeName, ObservedNode> NodesByName { get; }

    /// <summary>The nodes that have a current report, each with that report, sorted by name.</summary>
    public ImmutableArray<(ObservedNode Node, SpeakerReport Report)> Reporting { get; }

    /// <summary>The nodes on which a speaker may be announcing IPs without a current report.</summary>
    public ImmutableArray<ObservedNode> UnobservedNodes { get; }

    /// <summary>The BGP sessions in the current reports, sorted by node.</summary>
    public ILookup<string, (ObservedNode Node, BgpSessionReport Session)> SessionsByState { get; }

    /// <summary>The sessions that have problems or whose reports omit routes, sorted by node.</summary>
    public IReadOnlyList<(ObservedNode Node, BgpSessionReport Session)> ImpairedSessions { get; }

    /// <summary>The nodes that have each subnet on an interface, even if the node or the interface is down.</summary>
    public ILookup<Prefix, NodeName> NodesBySubnet => field ??= (
        from node in Nodes
        from item in node.Network.Interfaces
        where item.IsUsable || item.IsDown
        from subnet in item.Subnets
        select (Subnet: subnet, Node: node.Name)).ToLookup(entry => entry.Subnet, entry => entry.Node);

    /// <summary>The nodes that have each address on an interface, according to the current reports.</summary>
    public ILookup<IpAddress, (ObservedNode Node, ReportedAddress Entry)> NodesByInterfaceAddress => field ??= (
        from source in Reporting
        from entry in SubnetAddresses.Read(source.Report.Host)
        select (source.Node, Entry: entry)).ToLookup(holder => holder.Entry.Address);

    /// <summary>The nodes that have each MAC address. A stale report still identifies a node.</summary>
    public ILookup<string, ObservedNode> NodesByMac => field ??= (
        from node in Nodes
        from item in node.LastReport?.Host.Interfaces ?? []
        from mac in item.MemberMacs.Append(item.Mac).OfType<string>()
        select (Mac: mac, Node: node)).ToLookup(entry => entry.Mac, entry => entry.Node);

    /// <summary>The gateways of the nodes' routes, except for nodes, which are the gateways of pod networks.</summary>
    public IReadOnlyList<IpAddress> Routers => field ??= FindRouters();

    /// <summary>The addresses of nodes, gateways and the API server, and those that subnets reserve.</summary>
    public IReadOnlyDictionary<IpAddress, HostAddress> HostsByAddress => field ??= HostAddress
        .Merge(Configuration.HostAddresses.Concat(
            Reporting.SelectMany(entry => HostAddressReader.ReadReport(entry.Report))))
        .ToDictionary(host => host.Address);

    /// <summary>The reports that may not show a recent takeover yet.</summary>
    public ReportLag Lag => field ??= new ReportLag(Nodes);

    /// <summary>The plans of the Services that request stable flows.</summary>
    public ObservedFlows Flows => field ??= new ObservedFlows(Input, NodesByName);

    /// <summary>Prepares Services for the rules, and sorts them by name.</summary>
    /// <param name="state">The placement facts of the input, together with those of the Services.</param>
    public List<ObservedService> ObserveServices(IEnumerable<ManagedService> services, ClusterState state)
    {
        var withReadyNodes = state.WithReadyNodes(State.ReadyNodes, []);
        var observed = services.Select(service => new ObservedService(service, withReadyNodes, nodeClasses));
        return [.. observed.OrderBy(service => service.Name)];
    }

    /// <summary>Returns the same text for the nodes whose reports are equal evidence that an IP has no owner.</summary>
    private string DescribeReport(NodeName name) =>
        $"{NodesByName[name].MayOwnUnlistedAddresses} {Lag.Describe(NodesByName[name])}";

    private List<IpAddress> FindRouters()
    {
        var hosts = Input.Reports.Select(report => report.Host).ToList();
        var nodeAddresses = hosts.SelectMany(host => host.Interfaces).SelectMany(item => item.Addresses)
            .Select(cidr => cidr.Split('/')[0])
            .Concat(Input.Nodes.SelectMany(node => node.Status.Addresses ?? []).Select(entry => entry.Address));
        return [.. IpAddress.ParseDistinct(hosts.SelectMany(host => host.Gateways).Except(nodeAddresses))];
    }
}
