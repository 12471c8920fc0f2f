using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Inputs;
using Clarion.Inputs.Flows;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Health;

/// <summary>
/// Builds the objects and reports for a test of the health rules. Each node starts Ready, with a Ready speaker and a
/// current report that has the interface eth0 in 192.0.2.0/24. The pool "main" contains 192.0.2.100-192.0.2.199,
/// 203.0.113.0/24 and 2001:db8::/112. There is no advertisement until the test adds one.
/// </summary>
internal sealed class TestCluster
{
    private static readonly Condition Ready = new() { Type = "Ready", Status = "True" };
    private static readonly DateTimeOffset Now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public TestCluster(params string[] nodes)
    {
        foreach (var name in nodes)
            AddNode(name);
    }

    public Dictionary<string, Node> Nodes { get; } = [];

    /// <summary>The speaker pods by node name.</summary>
    public Dictionary<string, Pod> Pods { get; } = [];

    public Dictionary<string, SpeakerReport> Reports { get; } = [];

    /// <summary>The Services by name. All are in the namespace "default".</summary>
    public Dictionary<string, Service> Services { get; } = [];

    public List<EndpointSlice> Slices { get; } = [];

    public ConfigurationInput Configuration { get; set; } = new()
    {
        Pools =
        [
            Parse(Kinds.IPAddressPool, "main",
                """{"addresses":["192.0.2.100-192.0.2.199","203.0.113.0/24","2001:db8::/112"]}"""),
        ],
    };

    /// <summary>Creates an object in Clarion's namespace from the JSON of its spec.</summary>
    public static T Parse<T>(ObjectKind<T> kind, string name, string spec)
        where T : IObject => JsonSerializer.Deserialize(
            $$"""{"metadata":{"name":"{{name}}","namespace":"metallb-system"},"spec":{{spec}}}""", kind.Json)!;

    /// <summary>Creates an established session that has sent the prefixes, which may include ranges.</summary>
    public static BgpSessionReport Established(string peer, params string[] prefixes) => new()
    {
        Peer = peer,
        State = BgpSessionReport.Established,
        Families = ["IPv4"],
        Routes = [new BgpRouteGroup { Prefixes = prefixes, NextHop = "192.0.2.11" }],
    };

    public TestCluster AddL2Advertisement(string spec = "{}")
    {
        var advertisement = Parse(Kinds.L2Advertisement, $"l2-{Configuration.L2Advertisements.Length}", spec);
        Configuration = Configuration with { L2Advertisements = [.. Configuration.L2Advertisements, advertisement] };
        return this;
    }

    public TestCluster AddBgpAdvertisement(string spec = "{}")
    {
        var advertisement = Parse(Kinds.BgpAdvertisement, $"bgp-{Configuration.BgpAdvertisements.Length}", spec);
        Configuration = Configuration with { BgpAdvertisements = [.. Configuration.BgpAdvertisements, advertisement] };
        return this;
    }

    public TestCluster AddPeer(
        string name, string spec = """{"myASN":64512,"peerASN":64500,"peerAddress":"192.0.2.1"}""")
    {
        var peer = Parse(Kinds.BgpPeer, name, spec);
        Configuration = Configuration with { BgpPeers = [.. Configuration.BgpPeers, peer] };
        return this;
    }

    /// <summary>Adds a Service with a ready endpoint on each of the given nodes.</summary>
    /// <param name="addresses">The IPs in the status, separated by commas. It may be empty.</param>
    public TestCluster AddService(string name, string addresses, params string[] endpointNodes)
    {
        var ips = addresses.Split(',', StringSplitOptions.RemoveEmptyEntries);
        string[] families = ips.Length == 0 ? ["IPv4"] : [.. ips.Select(ip => $"{IpAddress.ParseOrThrow(ip).Family}")];
        Services[name] = new Service
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = name },
            Spec = new ServiceSpec
            {
                Type = "LoadBalancer",
                ClusterIPs = [.. families.Select(family => family == "IPv4" ? "10.96.0.10" : "fd00::10")],
                IpFamilies = families,
                IpFamilyPolicy = families.Length == 2 ? "RequireDualStack" : "SingleStack",
                Ports = [new ServicePort(Port: 80)],
                Selector = new Dictionary<string, string> { ["app"] = name },
            },
            Status = new ServiceStatus { LoadBalancer = new([.. ips.Select(ip => new LoadBalancerIngress(ip))]) },
        };
        foreach (var family in families)
            AddSlice(name, family, [.. endpointNodes.Select(node => new Endpoint(node))]);
        return this;
    }

    public TestCluster AddSlice(string service, string family, params Endpoint[] endpoints)
    {
        var labels = new Dictionary<string, string> { [EndpointSlice.ServiceNameLabel] = service };
        Slices.Add(new EndpointSlice
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = $"{service}-{Slices.Count}", Labels = labels },
            AddressType = family,
            Endpoints = endpoints,
        });
        return this;
    }

    public TestCluster ChangeService(string name, Func<Service, Service> change)
    {
        Services[name] = change(Services[name]);
        return this;
    }

    /// <summary>Records that the controller assigned the Service's IPs a number of seconds ago.</summary>
    public TestCluster SetAllocationAge(string name, int seconds) => ChangeService(name, service =>
    {
        var allocated = Ready with
        {
            Type = ConditionTypes.AddressAllocated,
            LastTransitionTime = Now.AddSeconds(-seconds),
        };
        return service with { Status = service.Status with { Conditions = [allocated] } };
    });

    public TestCluster UseLocalPolicy(string name) =>
        ChangeService(name, service => service with { Spec = service.Spec with { ExternalTrafficPolicy = "Local" } });

    public TestCluster Annotate(string name, string annotation, string value) => ChangeService(name, service =>
    {
        var annotations = service.Metadata.Annotations?.ToDictionary() ?? [];
        annotations[annotation] = value;
        return service with { Metadata = service.Metadata with { Annotations = annotations } };
    });

    public TestCluster ChangeReport(string node, Func<SpeakerReport, SpeakerReport> change)
    {
        Reports[node] = change(Reports[node]);
        return this;
    }

    /// <summary>Reports that a node replies for an IP on eth0.</summary>
    public TestCluster Reply(string node, string address) =>
        Own(node, new Layer2Address { Address = address, Interfaces = ["eth0"] });

    public TestCluster Own(string node, Layer2Address entry) => ChangeReport(node, report =>
        report with { Layer2 = report.Layer2 with { Addresses = [.. report.Layer2.Addresses, entry] } });

    /// <summary>Adds a session whose routes have the node's address as their next hop.</summary>
    public TestCluster AddSession(string node, BgpSessionReport session)
    {
        var nextHop = Nodes[node].Status.Addresses![0].Address;
        var added = session with { Routes = [.. session.Routes.Select(routes => routes with { NextHop = nextHop })] };
        return ChangeReport(
            node, report => report with { Bgp = report.Bgp with { Sessions = [.. report.Bgp.Sessions, added] } });
    }

    /// <summary>Sets what a node reports about a peer, such as the status Present or Gone.</summary>
    public TestCluster ReportPeer(string node, MembershipPeer peer) => ChangeReport(node, report => report with
    {
        Membership = report.Membership with
        {
            Peers = [.. report.Membership.Peers.Where(other => other.Node != peer.Node), peer],
        },
    });

    public HealthInput CreateInput() => HealthInputReader.Read(
        new ConfigurationTracker().Update(Configuration), "", Services.Values, Slices, [.. Nodes.Values],
        [.. Pods.Values], [.. Reports.Values]).At(Now);

    /// <summary>
    /// Evaluates everything at once, as the CLI does. It also checks that the controller's way of adding one Service
    /// and one report at a time gives the same verdicts, so that the tests of every rule cover both.
    /// </summary>
    public ClusterHealth Evaluate()
    {
        var health = HealthEvaluator.Evaluate(CreateInput());
        var tracker = CreateTracker(
            Reports.Values.Select(report => report with { Layer2 = report.Layer2 with { Addresses = [] } }));
        foreach (var name in health.Services.Keys)
            tracker.Evaluate(new HashSet<ServiceName> { name });
        var changed = new HashSet<ServiceName>();
        var owners = Reports.Values.Where(report => report.Layer2.Addresses.Count > 0);
        if (owners.All(report => tracker.TryUpdateReport(report, changed)))
            AssertSameVerdicts(health, tracker.Evaluate(changed));
        return health;
    }

    /// <summary>Creates a tracker that has not evaluated any Service yet.</summary>
    public HealthTracker CreateTracker(IEnumerable<SpeakerReport> reports) => new(
        HealthInputReader.Read(
            new ConfigurationTracker().Update(Configuration), "", Services.Values.Where(FlowServices.IsOptedIn), Slices,
            [.. Nodes.Values], [.. Pods.Values], [.. reports]),
        name => Services.TryGetValue(name.Name, out var service)
            ? HealthInputReader.ReadService(
                service, new ConfigurationTracker().Update(Configuration), "",
                _ => Slices.Where(slice => FactsReader.GetServiceName(slice) == name))?.At(Now)
            : null);

    public static void AssertSameVerdicts(ClusterHealth expected, ClusterHealth actual)
    {
        static string Join<T>(IEnumerable<T> items) => string.Join(' ', items);
        static List<string> Describe(ClusterHealth health) =>
        [
            .. from verdict in health.Services.Values
               orderby verdict.Name
               select $"{verdict.Name} {verdict.State} {Join(verdict.Findings.Select(finding => finding.Diagnostic))}",
            .. from verdict in health.Addresses.Values
               orderby verdict.Address
               select $"{verdict.Address} {verdict.State} {Join(verdict.Services)}, {Join(verdict.Layer2Nodes)}, "
                   + Join(verdict.BgpNodes),
        ];

        Assert.Equal(Describe(expected), Describe(actual));
    }

    public AddressHealth Evaluate(string address) => Evaluate().Addresses[IpAddress.ParseOrThrow(address)];

    public ServiceHealth EvaluateService(string name) => Evaluate().Services[new ServiceName("default", name)];

    /// <summary>Returns the state and the reason codes of an IP, such as <c>Down NoEndpoints</c>.</summary>
    public string Summarize(string address)
    {
        var verdict = Evaluate(address);
        return string.Join(' ', [$"{verdict.State}", .. verdict.Findings.Select(finding => finding.Code)]);
    }

    private void AddNode(string name)
    {
        var address = $"192.0.2.{11 + (Nodes.Count % 80)}";
        var labels = new Dictionary<string, string> { ["kubernetes.io/hostname"] = name };
        Nodes[name] = new Node
        {
            Metadata = new ObjectMeta { Name = name, Labels = labels },
            Status = new NodeStatus([Ready], [new NodeAddress { Type = NodeAddress.InternalIP, Address = address }]),
        };
        Pods[name] = new Pod
        {
            Metadata = new ObjectMeta { Name = $"speaker-{name}", Uid = $"uid-{name}" },
            Spec = new PodSpec(name),
            Status = new PodStatus("Running", Conditions: [Ready]),
        };
        var eth0 = new HostInterface
        {
            Name = "eth0",
            Mac = $"02:00:00:00:00:{Nodes.Count % 256:x2}",
            HasCarrier = true,
            Addresses = [$"{address}/24"],
        };
        Reports[name] = new SpeakerReport
        {
            Metadata = new ObjectMeta { Name = name },
            Speaker = new SpeakerSection { Pod = $"speaker-{name}", PodUid = $"uid-{name}" },
            Host = new HostSection { Interfaces = [eth0], Gateways = ["192.0.2.1"] },
            Membership = new MembershipSection { Phase = "Connected" },
        };
    }
}
