using Clarion.Api.Reports;
using Clarion.Health.Flows;
using Clarion.Model.Peers;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;

namespace Clarion.Health.Facts;

/// <summary>The input of one evaluation, indexed for the health rules.</summary>
internal sealed class ObservedCluster
{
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
        Sessions =
            [.. Reporting.SelectMany(entry => entry.Report.Bgp.Sessions, (entry, session) => (entry.Node, session))];
        ImmutableArray<NodeFacts> nodeFacts = [.. State.Nodes.Values];
        var services = input.Services.Select(service => new ObservedService(service, State, nodeFacts));
        Services = [.. services.OrderBy(service => service.Name)];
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
    public ImmutableArray<(ObservedNode Node, BgpSessionReport Session)> Sessions { get; }

    /// <summary>The managed LoadBalancer Services, sorted by name.</summary>
    public ImmutableArray<ObservedService> Services { get; }

    /// <summary>The nodes that have each subnet on an interface, even if the node or the interface is down.</summary>
    public ILookup<Prefix, NodeName> NodesBySubnet => field ??= (
        from node in Nodes
        from item in node.Network.Interfaces
        where item.IsUsable || item.IsDown
        from subnet in item.Subnets
        select (Subnet: subnet, Node: node.Name)).ToLookup(entry => entry.Subnet, entry => entry.Node);

    /// <summary>The gateways of the nodes' routes, except for nodes, which are the gateways of pod networks.</summary>
    public IReadOnlyList<IpAddress> Routers => field ??= FindRouters();

    /// <summary>The reports that may not show a recent takeover yet.</summary>
    public ReportLag Lag => field ??= new ReportLag(Nodes);

    /// <summary>The Services that use each assigned IP, sorted by name.</summary>
    public ILookup<IpAddress, ObservedService> ServicesByAddress => field ??= (
        from service in Services
        from address in service.Request.AssignedAddresses
        select (Address: address, Service: service)).ToLookup(entry => entry.Address, entry => entry.Service);

    /// <summary>The plans of the Services that request stable flows.</summary>
    public ObservedFlows Flows => field ??= new ObservedFlows(Input, NodesByName);

    /// <summary>Computes the facts of each assigned IP in turn, so that they need not all be in memory.</summary>
    public IEnumerable<AddressFacts> GetAddresses()
    {
        var owners = GetOwners().ToLookup(entry => entry.Address, entry => entry.Owner);
        var sessions = Sessions.Where(entry => entry.Session.State == BgpSessionReport.Established)
            .Select(entry => new SessionRoutes(entry.Node, entry.Session)).ToList();
        foreach (var services in ServicesByAddress)
        {
            var routes = new List<SentRoute>(sessions.Count);
            foreach (var session in sessions)
            {
                if (session.Find(services.Key) is { } route)
                    routes.Add(route);
            }

            yield return new AddressFacts(services.Key, [.. services], [.. owners[services.Key]], routes);
        }
    }

    private List<IpAddress> FindRouters()
    {
        var hosts = Input.Reports.Select(report => report.Host).ToList();
        var nodeAddresses = hosts.SelectMany(host => host.Interfaces).SelectMany(item => item.Addresses)
            .Select(cidr => cidr.Split('/')[0])
            .Concat(Input.Nodes.SelectMany(node => node.Status.Addresses ?? []).Select(entry => entry.Address));
        return [.. IpAddress.ParseDistinct(hosts.SelectMany(host => host.Gateways).Except(nodeAddresses))];
    }

    private IEnumerable<(IpAddress Address, Layer2Owner Owner)> GetOwners()
    {
        foreach (var (node, report) in Reporting)
        {
            foreach (var entry in report.Layer2.Addresses)
            {
                if (IpAddress.TryParse(entry.Address, out var address))
                    yield return (address, new Layer2Owner(node, entry));
            }
        }
    }
}
