using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;
using Clarion.Inspection;
using Clarion.Model.Legacy;

namespace Clarion.Tests.Integration.Inspection;

/// <summary>
/// A small cluster that is generated from a seed. It uses few names and addresses, so that Services conflict, share IPs
/// and stay pending.
/// </summary>
internal sealed class RandomCluster
{
    public const string ClarionNamespace = "metallb-system";

    private const int ServiceCount = 9;
    private const int NodeCount = 4;

    private static readonly string[] Addresses =
        ["10.0.0.0", "10.0.0.1", "10.0.0.2", "10.0.1.0", "10.0.1.1", "192.0.2.9", "fd00::", "fd00::1"];

    /// <summary>The pool ranges. Some overlap, and the last one is invalid.</summary>
    private static readonly string[][] Ranges =
        [["10.0.0.0/31"], ["10.0.0.1-10.0.0.2", "fd00::/127"], ["10.0.1.0/31"], ["fd00::1/128"], ["x"]];

    private static readonly LabelSelector[] Selectors =
    [
        CreateSelector("key", "a"),
        CreateSelector("key", "b"),
        new LabelSelector { MatchExpressions = [new LabelSelectorRequirement { Key = "key", Operator = "Exists" }] },
    ];

    private readonly Random random;
    private readonly DateTimeOffset now;
    private readonly bool isOutOfService;
    private int resourceVersion;

    public RandomCluster(int seed, DateTimeOffset now)
    {
        random = new Random(seed);
        this.now = now;
        LoadBalancerClass = Pick("", "", "ours");
        Eligibility = new EligibilityOptions(OneIn(4), DrainsOnCordon: seed % 4 == 0);
        isOutOfService = seed % 25 == 1;
        Namespaces =
        [
            new Namespace { Metadata = CreateLabeledMetadata("", "shop") },
            new Namespace { Metadata = CreateLabeledMetadata("", "bank") },
        ];
        Nodes = CreateSome(NodeCount, CreateNode);
        Services = CreateSome(ServiceCount, CreateService);
        Slices = [.. CreateSome(ServiceCount, CreateEndpointSlice), .. CreateSome(1, _ => CreateApiServerSlice())];
        Pods = [.. CreateSome(NodeCount, CreatePod), CreatePod(NodeCount, "controller")];
        // The legacy ConfigMap applies only if there are no pools or advertisements.
        var isConfigured = !OneIn(8);
        Pools = isConfigured ? CreateSome(4, CreatePool) : [];
        L2Advertisements = isConfigured ? CreateSome(3, CreateL2Advertisement) : [];
        BgpAdvertisements = isConfigured ? CreateSome(2, CreateBgpAdvertisement) : [];
        Peers = isConfigured && !OneIn(3) ? CreateSome(2, CreatePeer) : [];
        LegacyConfigMap = OneIn(3) ? CreateLegacyConfigMap() : null;
        Reports = OneIn(4) ? [CreateReport()] : [];
    }

    public string LoadBalancerClass { get; }

    private string? ClassOrNull => LoadBalancerClass is "" ? null : LoadBalancerClass;

    public EligibilityOptions Eligibility { get; }

    public IReadOnlyList<Namespace> Namespaces { get; }

    public IReadOnlyList<Node> Nodes { get; }

    public IReadOnlyList<Service> Services { get; }

    public IReadOnlyList<EndpointSlice> Slices { get; }

    /// <summary>The speaker pods and one controller pod.</summary>
    public IReadOnlyList<Pod> Pods { get; }

    public IReadOnlyList<IPAddressPool> Pools { get; }

    public IReadOnlyList<L2Advertisement> L2Advertisements { get; }

    public IReadOnlyList<BgpAdvertisement> BgpAdvertisements { get; }

    public IReadOnlyList<BgpPeer> Peers { get; }

    public IReadOnlyList<SpeakerReport> Reports { get; }

    public ConfigMap? LegacyConfigMap { get; }

    /// <summary>Earlier states of some Services, and Services that have since been deleted.</summary>
    public IReadOnlyList<Service> PastServices => CreateSome(ServiceCount, CreateService);

    public IReadOnlyList<EndpointSlice> PastSlices => CreateSome(ServiceCount, CreateEndpointSlice);

    /// <summary>Returns the snapshot that a CLI command would read from this cluster.</summary>
    public ClusterSnapshot CreateSnapshot() => new(ClarionNamespace, now)
    {
        Services = ToListResult(Services.Where(service => service.Spec.Type == "LoadBalancer")),
        OtherServices = ToListResult(Services.Where(service => service.Spec.Type != "LoadBalancer")),
        EndpointSlices = ToListResult(Slices),
        Reports = ToListResult(Reports),
        Nodes = ToListResult(Nodes),
        Namespaces = ToListResult(Pools.Any(ClusterSnapshotReader.SelectsNamespaces) ? Namespaces : []),
        ClarionPods = ToListResult(Pods),
        Pools = ToListResult(Pools),
        L2Advertisements = ToListResult(L2Advertisements),
        BgpAdvertisements = ToListResult(BgpAdvertisements),
        BgpPeers = ToListResult(Peers),
        LegacyConfigMaps = ToListResult<ConfigMap>(LegacyConfigMap is null ? [] : [LegacyConfigMap]),
    };

    private static ListResult<T> ToListResult<T>(IEnumerable<T> items) => new([.. items], null);

    private static LabelSelector CreateSelector(string key, string value) =>
        new LabelSelector() { MatchLabels = new Dictionary<string, string> { [key] = value } };

    private SpeakerReport CreateReport() => new()
    {
        Metadata = CreateLabeledMetadata(ClarionNamespace, "n0"),
        Host = new HostSection { Gateways = [Pick(Addresses)] },
    };

    private Service CreateService(int index)
    {
        var service = CreateLoadBalancer(index);
        var nodePortSpec = service.Spec with { Type = "NodePort", ExternalIPs = [Addresses[index % Addresses.Length]] };
        // The API server clears the load balancer status when a Service changes to another type.
        return OneIn(8)
            ? service with { Spec = nodePortSpec, Status = new ServiceStatus() }
            : service;
    }

    private Service CreateLoadBalancer(int index) => new()
    {
        Metadata = CreateMetadata(index % 2 == 0 ? "shop" : "bank", $"s{index}", new Dictionary<string, string?>()
        {
            [Annotations.AddressPool.Name] = OneIn(6) ? "p1" : null,
            [Annotations.LoadBalancerIPs.Name] = OneIn(5) ? Pick([.. Addresses, "x"]) : null,
            [Annotations.AllowSharedIp.DeprecatedName] = OneIn(2) ? "together" : null,
            [Annotations.Weight] = index % 4 == 0 ? "3" : null,
            [Annotations.IpAllocatedFromPool] = OneIn(3) ? Pick("p0", "p1", "p2") : null,
        }) with
        {
            Labels = new Dictionary<string, string> { ["key"] = Pick("a", "b") },
            Unreadable = OneIn(12) ? "spec.ports" : null,
        },
        Spec = new ServiceSpec()
        {
            Type = "LoadBalancer",
            LoadBalancerClass = OneIn(6) ? "others" : ClassOrNull,
            ClusterIPs = Pick<string[]>(["10.96.0.1"], ["10.96.0.1"], ["fd96::1"], ["10.96.0.1", "fd96::1"], ["None"]),
            IpFamilyPolicy = Pick("SingleStack", "PreferDualStack", "RequireDualStack"),
            LoadBalancerIP = OneIn(9) ? Pick(Addresses) : null,
            ExternalTrafficPolicy = Pick("Cluster", "Local"),
            Ports = [new ServicePort() { Port = random.Next(80, 84), Protocol = Pick("TCP", "UDP") }],
            Selector = new Dictionary<string, string> { ["app"] = Pick("a", "b") },
        },
        Status = new ServiceStatus()
        {
            LoadBalancer = new LoadBalancerStatus()
            {
                Ingress = CreateSome(OneIn(3) ? 2 : 1, _ => new LoadBalancerIngress { Ip = Pick(Addresses) }),
            },
        },
    };

    private EndpointSlice CreateEndpointSlice(int index) => new()
    {
        Metadata = CreateMetadata(index % 2 == 0 ? "shop" : "bank", $"slice{index}", []) with
        {
            // Occasionally assign the slice to a different Service.
            Labels = OneIn(9) ? null : new Dictionary<string, string>
            {
                [EndpointSlice.ServiceNameLabel] = $"s{(OneIn(5) ? index + 2 : index)}",
            },
        },
        Endpoints = CreateSome(3, _ => new Endpoint
        {
            NodeName = OneIn(6) ? null : $"n{random.Next(NodeCount)}",
            Addresses = ["10.244.0.1"],
            Conditions = new EndpointConditions() { Ready = Pick<bool?>(true, true, false, null), Serving = OneIn(4) },
        }),
    };

    /// <summary>Creates the API server's EndpointSlice with an address that can be inside a pool.</summary>
    private EndpointSlice CreateApiServerSlice() => new()
    {
        Metadata = CreateMetadata(EndpointSlice.ApiServerSliceKey.Namespace, EndpointSlice.ApiServerSliceKey.Name, []),
        Endpoints = [new Endpoint() { Addresses = [Pick(Addresses)] }],
    };

    private Node CreateNode(int index) => new()
    {
        Metadata = CreateLabeledMetadata("", $"n{index}"),
        Spec = new NodeSpec()
        {
            Unschedulable = index < 3,
            Taints = isOutOfService ? [new Taint() { Key = Taint.OutOfService }] : null,
        },
        Status = new NodeStatus()
        {
            Conditions =
            [
                new Condition() { Type = ConditionTypes.Ready, Status = Pick("True", "True", "True", "Unknown") },
                new Condition() { Type = ConditionTypes.NetworkUnavailable, Status = OneIn(8) ? "True" : "False" },
            ],
            Addresses =
            [
                new NodeAddress { Type = NodeAddress.InternalIP, Address = OneIn(8) ? Pick(Addresses) : "172.16.0.1" },
            ],
        },
    };

    private Pod CreatePod(int index) => CreatePod(index, "speaker");

    private Pod CreatePod(int index, string component) => new()
    {
        Metadata = CreateMetadata(ClarionNamespace, $"{component}-{index}", []) with
        {
            Labels = new Dictionary<string, string> { ["app"] = "metallb", [Labels.Component] = component },
        },
        Spec = new PodSpec()
        {
            NodeName = OneIn(9) ? null : $"n{index}",
            Containers = [new Container() { Name = component, Args = [component, .. GetArguments()] }],
        },
        Status = new PodStatus()
        {
            StartTime = now.AddMinutes(-5),
            Conditions =
            [
                new Condition()
                {
                    Type = ConditionTypes.Ready,
                    Status = Pick("True", "True", "False"),
                    LastTransitionTime = now.AddSeconds(-random.Next(30)),
                },
            ],
        },
    };

    private IEnumerable<string> GetArguments()
    {
        yield return $"--lb-class={LoadBalancerClass}";
        if (Eligibility.IgnoresExcludeLabel)
            yield return "--ignore-exclude-lb";
        if (Eligibility.DrainsOnCordon)
            yield return "--drain-on-cordon";
    }

    private IPAddressPool CreatePool(int index) => new()
    {
        Metadata = CreateLabeledMetadata(ClarionNamespace, $"p{index}"),
        Spec = new IPAddressPoolSpec()
        {
            Addresses = Pick(Ranges),
            AutoAssign = Pick<bool?>(null, null, false),
            AvoidBuggyIPs = OneIn(3),
            ServiceAllocation = OneIn(2) ? null : new()
            {
                Priority = random.Next(3),
                Namespaces = OneIn(2) ? ["shop"] : null,
                NamespaceSelectors = OneIn(3) ? [Pick(Selectors)] : null,
                ServiceSelectors = OneIn(3) ? [Pick(Selectors)] : null,
            },
        },
    };

    private L2Advertisement CreateL2Advertisement(int index) => new()
    {
        Metadata = CreateLabeledMetadata(ClarionNamespace, $"l{index}"),
        Spec = new L2AdvertisementSpec()
        {
            IpAddressPools = OneIn(3) ? ["p0", "p1"] : null,
            IpAddressPoolSelectors = OneIn(4) ? [Pick(Selectors)] : null,
            NodeSelectors = OneIn(3) ? [Pick(Selectors)] : null,
            Interfaces = OneIn(3) ? [Pick("eth0", "eth1")] : null,
            ServiceSelectors = OneIn(5) ? [Pick(Selectors)] : null,
            // A weight of 0 is invalid.
            PreferredNodeSelectors =
                OneIn(3)
                    ? [new PreferredNodeSelector() { Weight = OneIn(6) ? 0 : 5, Preference = Pick(Selectors) }]
                    : null,
        },
    };

    private BgpAdvertisement CreateBgpAdvertisement(int index) => new()
    {
        Metadata = CreateLabeledMetadata(ClarionNamespace, $"b{index}"),
        Spec = new BgpAdvertisementSpec()
        {
            IpAddressPools = OneIn(3) ? ["p0", "p1"] : null,
            NodeSelectors = OneIn(3) ? [Pick(Selectors)] : null,
            Peers = OneIn(3) ? ["r0"] : null,
        },
    };

    private BgpPeer CreatePeer(int index) => new()
    {
        Metadata = CreateLabeledMetadata(ClarionNamespace, $"r{index}"),
        Spec = new BgpPeerSpec()
        {
            MyAsn = 64500,
            PeerAsn = 64501,
            PeerAddress = "192.0.2.1",
            NodeSelectors = OneIn(2) ? [Pick(Selectors)] : null,
        },
    };

    private ConfigMap CreateLegacyConfigMap() => new()
    {
        Metadata = CreateMetadata(ClarionNamespace, "config", []),
        Data = new Dictionary<string, string>
        {
            [LegacyDocument.DataKey] =
                "address-pools: [{name: p0, protocol: layer2, addresses: [10.0.0.0/30, 'fd00::/127']}]",
        },
    };

    private ObjectMeta CreateLabeledMetadata(string ns, string name) => CreateMetadata(ns, name, []) with
    {
        Labels = new Dictionary<string, string>
        {
            ["key"] = Pick("a", "b"),
            [OneIn(8) ? Labels.ExcludeFromLoadBalancers : "other"] = "",
        },
    };

    private ObjectMeta CreateMetadata(string ns, string name, Dictionary<string, string?> annotations) => new()
    {
        Namespace = ns,
        Name = name,
        Uid = name,
        ResourceVersion = $"{++resourceVersion}",
        CreationTimestamp = now.AddHours(-random.Next(3)),
        Annotations = annotations.Where(entry => entry.Value is not null)
            .ToDictionary(entry => entry.Key, entry => entry.Value!),
    };

    /// <summary>Returns <c>true</c> with probability 1/n.</summary>
    private bool OneIn(int n) => random.Next(n) == 0;

    private T Pick<T>(params T[] values) => values[random.Next(values.Length)];

    /// <summary>Creates items for the indexes below <c>count</c>, skipping each index with probability 1/4.</summary>
    private List<T> CreateSome<T>(int count, Func<int, T> create) =>
        [.. Enumerable.Range(0, count).Where(_ => !OneIn(4)).Select(create)];
}
