using Clarion.Model.Pools;
using Clarion.Primitives.Selectors;

namespace Clarion.Model.Services;

/// <summary>
/// The parts of a Service that matter for allocation: the addresses that it requests and those that it already has.
/// </summary>
public sealed record ServiceRequest(ServiceName Name)
{
    /// <summary>Gets <c>metadata.uid</c>. The same name with a different UID is a different Service.</summary>
    public string Uid { get; init; } = "";

    /// <summary>
    /// Gets <c>metadata.creationTimestamp</c>. Older Services are allocated first and win address conflicts.
    /// </summary>
    public DateTimeOffset CreationTimestamp { get; init; }

    /// <summary>Gets whether <c>spec.type</c> is LoadBalancer.</summary>
    public bool IsLoadBalancer { get; init; }

    public LabelSet Labels { get; init; } = LabelSet.Empty;

    /// <summary>
    /// Gets the IP families of the cluster IPs, with the primary family first. There are zero, one or two.
    /// </summary>
    public ImmutableArray<IpFamily> Families { get; init; } = [];

    public FamilyPolicy FamilyPolicy { get; init; }

    /// <summary>Gets the explicitly requested addresses, at most one per family.</summary>
    public ImmutableArray<IpAddress> RequestedAddresses { get; init; } = [];

    /// <summary>
    /// Gets whether <see cref="RequestedAddresses"/> may omit an IP family, in which the Service then gets no address.
    /// </summary>
    public bool AllowsPartialRequest { get; init; }

    /// <summary>
    /// Gets the request in an annotation of Cilium or kube-vip, or null. It is not part of
    /// <see cref="RequestedAddresses"/>, because the allocator applies it only if that moves no address.
    /// </summary>
    public ForeignRequest? ForeignRequest { get; init; }

    public PoolName? RequestedPool { get; init; }

    /// <summary>Gets the sharing key. Services with the same key may share an address. Null disables sharing.</summary>
    public string? SharingKey { get; init; }

    /// <summary>Gets the product whose annotation defines <see cref="SharingKey"/>.</summary>
    public SharingScope SharingScope { get; init; }

    /// <summary>
    /// Gets the other namespaces with which a key of <see cref="SharingScope.Cilium"/> may be shared. The entry
    /// <c>*</c> stands for all namespaces.
    /// </summary>
    public ImmutableArray<string> SharingNamespaces { get; init; } = [];

    /// <summary>
    /// Gets a key that must be equal among Services that share an address. With <c>externalTrafficPolicy: Local</c>,
    /// the key is the pod selector, because the announcing node needs a local endpoint for each of these Services.
    /// Otherwise the key is empty.
    /// </summary>
    public string BackendKey { get; init; } = "";

    public ImmutableArray<PortKey> Ports { get; init; } = [];

    /// <summary>Gets the addresses in <c>status.loadBalancer.ingress</c>.</summary>
    public ImmutableArray<IpAddress> AssignedAddresses { get; init; } = [];

    /// <summary>Gets whether Cilium's field manager wrote <see cref="AssignedAddresses"/>.</summary>
    public bool IsStatusFromCilium { get; init; }

    /// <summary>
    /// Gets the pool that the controller recorded in the annotation <c>metallb.io/ip-allocated-from-pool</c>.
    /// </summary>
    public PoolName? RecordedPool { get; init; }

    /// <summary>Gets the addresses that the Service had last, which it prefers when it needs an address.</summary>
    public AddressRecord Record { get; init; }

    /// <summary>Gets whether the status has the AddressAllocated condition, which a restored Service lacks.</summary>
    public bool HasAllocationCondition { get; init; }

    /// <summary>Gets the reason of the AddressAllocated condition, or null if the status has none.</summary>
    public string? RecordedReason { get; init; }

    /// <summary>Gets the addresses in <c>spec.externalIPs</c>.</summary>
    public ImmutableArray<IpAddress> ExternalAddresses { get; init; } = [];

    /// <summary>
    /// Gets the Service's weight when addresses are balanced across nodes, from 0 to
    /// <see cref="ServiceParser.MaxWeight"/>.
    /// </summary>
    public int Weight { get; init; } = ServiceParser.DefaultWeight;

    /// <summary>
    /// Gets the error in the Service's address request, or null if the request is valid. No new address is allocated
    /// while there is an error.
    /// </summary>
    public Diagnostic? Error { get; init; }

    /// <summary>
    /// Gets a warning about an invalid setting that is ignored, or null. It does not prevent allocation.
    /// </summary>
    public Diagnostic? Warning { get; init; }
}

/// <summary>The namespace and name of a Service, ordered as the API server lists them.</summary>
public readonly record struct ServiceName(string Namespace, string Name) : IComparable<ServiceName>
{
    public int CompareTo(ServiceName other)
    {
        var byNamespace = string.CompareOrdinal(Namespace, other.Namespace);
        return byNamespace != 0 ? byNamespace : string.CompareOrdinal(Name, other.Name);
    }

    public ObjectId ToObjectId() => new("Service", Namespace, Name);

    public override string ToString() => $"{Namespace}/{Name}";
}

/// <summary>Kubernetes <c>spec.ipFamilyPolicy</c>.</summary>
public enum FamilyPolicy
{
    SingleStack,
    PreferDualStack,
    RequireDualStack,
}

/// <summary>Kubernetes <c>spec.externalTrafficPolicy</c>.</summary>
public enum ExternalTrafficPolicy
{
    Cluster,
    Local,
}

/// <summary>A protocol and port. Services that share an address must not use the same protocol and port.</summary>
/// <param name="Port">The port number, from 1 to 65535.</param>
public readonly record struct PortKey(TransportProtocol Protocol, int Port)
{
    /// <summary>PORT/PROTOCOL, as kubectl shows it.</summary>
    public override string ToString() => $"{Port}/{Protocol.ToString().ToUpperInvariant()}";
}

/// <summary>Kubernetes <c>spec.ports[].protocol</c>.</summary>
public enum TransportProtocol
{
    Tcp,
    Udp,
    Sctp,
}
