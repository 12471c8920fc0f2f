using Clarion.Membership.Interfaces;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Primitives.Selectors;

namespace Clarion.Placement.Cluster;

/// <summary>
/// The placement-relevant fields of a LoadBalancer Service that has addresses and matches Clarion's load balancer
/// class.
/// </summary>
/// <param name="Name">The namespace and name of the Service.</param>
/// <param name="Addresses">
/// The addresses in <c>status.loadBalancer.ingress[].ip</c>, in order. There is at least one, and the first is used to
/// rank the nodes.
/// </param>
public sealed record ServiceFacts(ServiceName Name, ValueArray<IpAddress> Addresses)
{
    /// <summary>The addresses that Clarion has assigned but that are not in service yet.</summary>
    public ValueArray<IpAddress> NewAddresses { get; init; } = [];

    /// <summary>The Service's <c>spec.externalTrafficPolicy</c>.</summary>
    public ExternalTrafficPolicy TrafficPolicy { get; init; }

    /// <summary>
    /// The Service's <c>metadata.labels</c>. Advertisements match their serviceSelectors against these labels.
    /// </summary>
    public LabelSet Labels { get; init; } = LabelSet.Empty;

    /// <summary>
    /// The pool that the controller recorded in the annotation <c>metallb.io/ip-allocated-from-pool</c>, or null if the
    /// annotation is absent.
    /// </summary>
    public PoolName? RecordedPool { get; init; }

    /// <summary>Whether the Service has a non-empty allow-shared-ip annotation.</summary>
    public bool AllowsSharedIp { get; init; }

    /// <summary>
    /// The load that the Service adds to its announcing node, 0 or more. It comes from the annotation
    /// <c>clarion-lb.dev/weight</c>.
    /// </summary>
    public int Weight { get; init; } = 1;
}

/// <summary>The placement-relevant fields of an EndpointSlice.</summary>
/// <param name="Service">The Service that the slice belongs to.</param>
/// <param name="Slice">The slice's name, unique in the Service's namespace.</param>
/// <param name="HasUsableEndpoint">Whether any endpoint on any node is ready or serving.</param>
/// <param name="Nodes">The distinct nodes that have a ready or serving endpoint, sorted.</param>
public sealed record EndpointFacts(
    ServiceName Service, string Slice, bool HasUsableEndpoint, ValueArray<NodeName> Nodes)
{
    /// <summary>
    /// The number of ready endpoints on each of <see cref="Nodes"/>. An empty array means one per node.
    /// </summary>
    public ValueArray<int> ReadyCounts { get; init; } = [];

    /// <summary>The members of <see cref="Nodes"/> whose endpoints are all terminating.</summary>
    public IEnumerable<NodeName> TerminatingNodes => Nodes.Where(node => GetReadyCount(node) == 0);

    /// <summary>The TCP ports of the terminating endpoints that are still serving.</summary>
    public ValueArray<EndpointListener> TerminatingListeners { get; init; } = [];

    /// <summary>
    /// The speaker's own node if all of its <see cref="TerminatingListeners"/> refuse connections. Otherwise null.
    /// </summary>
    public NodeName? NodeWithClosedListeners { get; init; }

    public int GetReadyCount(NodeName node)
    {
        var index = Nodes.IndexOf(node);
        if (index < 0)
            return 0;
        return ReadyCounts.IsEmpty ? 1 : ReadyCounts[index];
    }
}

/// <summary>A TCP port of an endpoint.</summary>
public readonly record struct EndpointListener(NodeName Node, IpAddress Address, int Port);

/// <summary>The placement-relevant fields of a Node.</summary>
/// <param name="Name">The node's <c>metadata.name</c>.</param>
public sealed record NodeFacts(NodeName Name)
{
    /// <summary>The node's <c>metadata.labels</c>, which the node selectors of advertisements match against.</summary>
    public LabelSet Labels { get; init; } = LabelSet.Empty;

    /// <summary>The node's annotations with Clarion's prefix, from which BGPPeers can take per-node settings.</summary>
    public LabelSet Annotations { get; init; } = LabelSet.Empty;

    /// <summary>Whether the node's Ready condition is True.</summary>
    public bool IsReady { get; init; } = true;

    /// <summary>Whether the node's NetworkUnavailable condition is True.</summary>
    public bool IsNetworkUnavailable { get; init; }

    /// <summary>
    /// Whether the node is excluded by the label <c>node.kubernetes.io/exclude-from-external-load-balancers</c>. Always
    /// false with <c>--ignore-exclude-lb</c>.
    /// </summary>
    public bool IsExcluded { get; init; }

    /// <summary>
    /// Whether the node has the taint <c>node.kubernetes.io/out-of-service</c>, which marks it as shut down.
    /// </summary>
    public bool IsOutOfService { get; init; }

    /// <summary>Whether the node is cordoned. Always false without <c>--drain-on-cordon</c>.</summary>
    public bool IsCordoned { get; init; }

    /// <summary>
    /// The node's usable interfaces, or null if they are unknown. <see cref="ClusterState"/> takes them from
    /// <see cref="PlacementInput.InterfacesUpdated"/>, not from the Node.
    /// </summary>
    public NodeInterfaces? Interfaces { get; internal init; }
}

/// <summary>The placement-relevant fields of a speaker Pod.</summary>
/// <param name="Name">The pod's name.</param>
/// <param name="Node">The pod's <c>spec.nodeName</c>.</param>
/// <param name="IsReady">Whether the pod's Ready condition is True.</param>
public sealed record SpeakerPodFacts(string Name, NodeName Node, bool IsReady)
{
    /// <summary>
    /// Whether an unready pod appears to have been Ready before, because a container restarted or the Ready condition
    /// changed after the pod started.
    /// </summary>
    public bool WasReady { get; init; }

    /// <summary>
    /// The time since the Ready condition last changed. It compares the kubelet's wall clock with this node's, so clock
    /// skew can make it negative.
    /// </summary>
    public TimeSpan TimeSinceTransition { get; init; }
}
