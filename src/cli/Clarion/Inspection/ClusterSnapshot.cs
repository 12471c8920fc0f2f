using Clarion.Api.Apps;
using Clarion.Api.Cilium;
using Clarion.Api.Coordination;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Reports;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection;

/// <summary>A point-in-time copy of all Kubernetes objects that Clarion acts on.</summary>
/// <param name="Namespace">The namespace in which Clarion is installed.</param>
internal sealed record ClusterSnapshot(string Namespace, DateTimeOffset Timestamp)
{
    /// <summary>
    /// The age at which the controller Lease counts as stale. It exceeds the 15s that a standby may need to take over
    /// after a crash.
    /// </summary>
    private static readonly TimeSpan MaxLeaseAge = TimeSpan.FromSeconds(20);

    public ListResult<Service> Services { get; init; } = ListResult<Service>.Empty;

    /// <summary>
    /// The Services that are not of type LoadBalancer. They are listed only on request, or if their
    /// <c>spec.externalIPs</c> could divert the API server's virtual IP.
    /// </summary>
    public ListResult<Service> OtherServices { get; init; } = ListResult<Service>.Empty;

    public ListResult<EndpointSlice> EndpointSlices { get; init; } = ListResult<EndpointSlice>.Empty;

    /// <summary>The Deployments and StatefulSets. They are listed only if one of the Services has no pods.</summary>
    public IReadOnlyList<(string Kind, ScalableWorkload Object)>? Workloads { get; init; } = [];

    /// <summary>The FailedCreate Events in Clarion's namespace. They are listed only if a pod is missing.</summary>
    public IReadOnlyList<Event> CreationFailures { get; init; } = [];

    public ListResult<Node> Nodes { get; init; } = ListResult<Node>.Empty;

    /// <summary>The namespaces. Only a dry run lists them, if a pool selects namespaces by label.</summary>
    public ListResult<Namespace> Namespaces { get; init; } = ListResult<Namespace>.Empty;

    public ListResult<Pod> ClarionPods { get; init; } = ListResult<Pod>.Empty;

    /// <summary>
    /// Whether only the proxy is installed, so that another load balancer provides the IPs. Clarion then has Gateway
    /// components, but no controller, no speaker and no pool.
    /// </summary>
    public bool IsProxyOnly { get; init; }

    /// <summary>The pods of <c>clarion vip</c>.</summary>
    public ListResult<Pod> VipAgents { get; init; } = ListResult<Pod>.Empty;

    /// <summary>The addresses in the controllers' <c>--vips</c> option.</summary>
    public ImmutableArray<IpAddress> ConfiguredVips => IpAddress.ParseDistinct(
        ClarionPods.Items.SelectMany(pod => ComponentContainer.GetOption(pod, "--vips")?.Split(',') ?? []));

    /// <summary>The sorted virtual IPs of the API server.</summary>
    public ImmutableArray<IpAddress> Vips =>
        [.. VipAgents.Items.SelectMany(VipPods.GetAddresses).Union(ConfiguredVips).Order()];

    public ListResult<IPAddressPool> Pools { get; init; } = ListResult<IPAddressPool>.Empty;

    public ListResult<L2Advertisement> L2Advertisements { get; init; } = ListResult<L2Advertisement>.Empty;

    public ListResult<BgpAdvertisement> BgpAdvertisements { get; init; } = ListResult<BgpAdvertisement>.Empty;

    public ListResult<BgpPeer> BgpPeers { get; init; } = ListResult<BgpPeer>.Empty;

    public ListResult<Community> Communities { get; init; } = ListResult<Community>.Empty;

    public ListResult<BfdProfile> BfdProfiles { get; init; } = ListResult<BfdProfile>.Empty;

    /// <summary>The FRRConfigurations of all namespaces. The list is empty if FRR-K8s is not installed.</summary>
    public ListResult<FrrConfiguration> FrrConfigurations { get; init; } = ListResult<FrrConfiguration>.Empty;

    /// <summary>Cilium's IP pools. The list is empty if Cilium is not installed.</summary>
    public ListResult<CiliumIpPool> CiliumPools { get; init; } = ListResult<CiliumIpPool>.Empty;

    public ListResult<ServiceL2Status> Layer2Statuses { get; init; } = ListResult<ServiceL2Status>.Empty;

    public ListResult<SpeakerReport> Reports { get; init; } = ListResult<SpeakerReport>.Empty;

    public ListResult<ConfigMap> LegacyConfigMaps { get; init; } = ListResult<ConfigMap>.Empty;

    public ListResult<Lease> Lease { get; init; } = ListResult<Lease>.Empty;

    public bool IsLeaseStale => Timestamp - Lease.Single?.Spec.RenewTime > MaxLeaseAge;

    /// <summary>The duration of a write if writes are slow. It is measured only if the Lease is stale.</summary>
    public TimeSpan? SlowWrite { get; init; }

    /// <summary>The Clarion configuration objects in namespaces that Clarion does not watch.</summary>
    public IReadOnlyList<(string Kind, ObjectKey Key)> MisplacedObjects =>
    [
        .. Pools.InOtherNamespaces, .. L2Advertisements.InOtherNamespaces, .. BgpAdvertisements.InOtherNamespaces,
        .. BgpPeers.InOtherNamespaces,
        .. BfdProfiles.InOtherNamespaces, .. Communities.InOtherNamespaces, .. LegacyConfigMaps.InOtherNamespaces,
    ];

    /// <summary>Whether the objects that determine the allocation of IPs were read.</summary>
    public bool HasServicesAndPools =>
        Services.IsLoaded && Pools.IsLoaded && Namespaces.IsLoaded && LegacyConfigMaps.IsLoaded;

    /// <summary>Whether the objects that determine the announcement of IPs were read too.</summary>
    public bool IsComplete => HasServicesAndPools && L2Advertisements.IsLoaded && EndpointSlices.IsLoaded
        && BgpAdvertisements.IsLoaded && BgpPeers.IsLoaded && Nodes.IsLoaded && ClarionPods.IsLoaded;

    /// <summary>
    /// An error message for each resource that could not be read, except for the SpeakerReports. The health verdict
    /// lists that error.
    /// </summary>
    public IReadOnlyList<string> ReadErrors =>
    [
        .. new[]
        {
            Services.Error, EndpointSlices.Error, Nodes.Error, Namespaces.Error, ClarionPods.Error, Pools.Error,
            L2Advertisements.Error, BgpAdvertisements.Error, BgpPeers.Error, Communities.Error, BfdProfiles.Error,
            Layer2Statuses.Error, LegacyConfigMaps.Error, Lease.Error, OtherServices.Error, CiliumPools.Error,
        }.OfType<ApiError>().Select(error => error.Message),
    ];

    /// <summary>
    /// Replaces the default namespace in a remedy with Clarion's actual namespace, so that the suggested commands can
    /// be run as printed.
    /// </summary>
    public ReasonText WithNamespace(ReasonText reason) => reason with
    {
        Remedy = reason.Remedy.Replace(ClusterOptions.DefaultNamespace, Namespace, StringComparison.Ordinal),
    };

    /// <summary>Returns a copy whose fix names Clarion's actual namespace.</summary>
    public Diagnostic WithNamespace(Diagnostic diagnostic) =>
        diagnostic with { Fix = WithNamespace(diagnostic.Reason with { Remedy = diagnostic.Fix }).Remedy };

    /// <summary>Returns the LoadBalancer Service or else the node that has an IP, or the default.</summary>
    public ObjectId FindOwner(IpAddress address)
    {
        var services =
            from service in Services.Items
            where (service.Status.LoadBalancer?.Ingress ?? []).Any(entry => entry.Ip == $"{address}")
            select service.Metadata.Key.ToObjectId("Service");
        var nodes =
            from node in Nodes.Items
            where (node.Status.Addresses ?? []).Any(entry => entry.Address == $"{address}")
            select new ObjectId("Node", node.Metadata.Name);
        return services.Concat(nodes).FirstOrDefault();
    }

    /// <inheritdoc cref="EndpointPods.Find"/>
    public ObjectKey? FindPod(string address, string? ns = null) =>
        new EndpointPods(EndpointSlices.Items).Find(address, ns);
}

/// <summary>The result of listing one resource: either the objects or an error.</summary>
/// <param name="Items">The objects, or an empty list if the request failed.</param>
/// <param name="Error">The error, or null if the request succeeded.</param>
internal sealed record ListResult<T>(IReadOnlyList<T> Items, ApiError? Error)
{
    /// <summary>
    /// An empty result without an error, for a resource that was not requested or an object that does not exist.
    /// </summary>
    public static ListResult<T> Empty { get; } = new([], null);

    /// <summary>
    /// The objects in namespaces that Clarion does not watch. The list is empty if the user cannot list all namespaces.
    /// </summary>
    public IReadOnlyList<(string Kind, ObjectKey Key)> InOtherNamespaces { get; init; } = [];

    /// <summary>The only item, for a request by name, or null if there is not exactly one.</summary>
    public T? Single => Items is [var item] ? item : default;

    /// <summary>
    /// Whether the request succeeded, so that an object missing from <see cref="Items"/> is also missing from the
    /// cluster.
    /// </summary>
    public bool IsLoaded => Error is null;
}
