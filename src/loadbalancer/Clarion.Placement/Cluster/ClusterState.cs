using Clarion.Membership.Interfaces;
using Clarion.Model.Advertisements;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Model.Tracking;

namespace Clarion.Placement.Cluster;

/// <summary>
/// An immutable snapshot of all cluster state that placement depends on. Each change produces a new snapshot that
/// shares the unchanged parts.
/// </summary>
public sealed record ClusterState
{
    /// <summary>The initial snapshot, which contains no objects.</summary>
    public static readonly ClusterState Empty = new();

    private ClusterState()
    {
    }

    /// <summary>The Services that have addresses.</summary>
    public SnapshotDictionary<ServiceName, ServiceFacts> Services { get; internal init; } =
        SnapshotDictionary<ServiceName, ServiceFacts>.Empty;

    /// <summary>The EndpointSlices by Service and slice name, including those of Services without an address.</summary>
    public SnapshotDictionary<ServiceName, ImmutableSortedDictionary<string, EndpointFacts>> Endpoints
    {
        get;
        internal init;
    } = SnapshotDictionary<ServiceName, ImmutableSortedDictionary<string, EndpointFacts>>.Empty;

    /// <summary>All Nodes.</summary>
    public ImmutableSortedDictionary<NodeName, NodeFacts> Nodes { get; internal init; } =
        ImmutableSortedDictionary<NodeName, NodeFacts>.Empty;

    /// <summary>The nodes that have a live speaker and can therefore announce.</summary>
    public ImmutableSortedSet<NodeName> ReadyNodes { get; private init; } = [];

    /// <summary>The ready nodes that can be assigned new addresses.</summary>
    public ImmutableSortedSet<NodeName> Candidates { get; private init; } = [];

    /// <inheritdoc cref="Readiness.ReadyNodes.Stopped"/>
    public ImmutableSortedSet<NodeName> StoppedNodes { get; internal init; } = [];

    /// <summary>The node that has claimed each address through gossip.</summary>
    public SnapshotDictionary<IpAddress, NodeName> Owners { get; internal init; } =
        SnapshotDictionary<IpAddress, NodeName>.Empty;

    /// <summary>
    /// The last announcing node of each address according to the API server. An entry is removed once no Service has
    /// the address.
    /// </summary>
    public SnapshotDictionary<IpAddress, NodeName> Announcers { get; internal init; } =
        SnapshotDictionary<IpAddress, NodeName>.Empty;

    /// <summary>The pools, advertisements and peers.</summary>
    public Configuration Configuration { get; internal init; } = Configuration.Empty;

    public EffectiveRules<L2Rule> L2Rules { get; internal init; } = EffectiveRules<L2Rule>.None;

    public EffectiveRules<BgpRule> BgpRules { get; internal init; } = EffectiveRules<BgpRule>.None;

    /// <summary>The known interfaces of each node, including nodes whose Node object has not arrived yet.</summary>
    internal ImmutableDictionary<NodeName, NodeInterfaces> Interfaces { get; init; } =
        ImmutableDictionary<NodeName, NodeInterfaces>.Empty;

    /// <summary>The Services that use each address.</summary>
    internal SnapshotDictionary<IpAddress, ImmutableSortedSet<ServiceName>> ServicesByAddress { get; init; } =
        SnapshotDictionary<IpAddress, ImmutableSortedSet<ServiceName>>.Empty;

    /// <summary>
    /// Creates a snapshot from a complete list of inputs, as a newly started speaker would. It has no ready nodes.
    /// </summary>
    public static ClusterState Create(IEnumerable<PlacementInput> inputs) => Empty.With(inputs);

    /// <summary>Returns the snapshot that <see cref="Create"/> would have created with additional inputs.</summary>
    public ClusterState With(IEnumerable<PlacementInput> inputs)
    {
        var update = new ClusterStateUpdate(this);
        foreach (var input in inputs)
            update.Apply(input);
        var cluster = update.ToClusterState();
        return cluster with
        {
            L2Rules = new OrphanTracker<L2Rule>(TimeSpan.Zero, state => state.L2Rules).Initialize(cluster),
            BgpRules = new OrphanTracker<BgpRule>(TimeSpan.Zero, state => state.BgpRules).Initialize(cluster),
        };
    }

    /// <summary>Returns a copy of the snapshot with a different set of ready nodes.</summary>
    /// <param name="readyNodes">The nodes that can announce.</param>
    /// <param name="silentNodes">The ready nodes that keep their addresses but must not be assigned new ones.</param>
    public ClusterState WithReadyNodes(
        ImmutableSortedSet<NodeName> readyNodes, ImmutableSortedSet<NodeName> silentNodes) =>
        this with { ReadyNodes = readyNodes, Candidates = readyNodes.Except(silentNodes) };

    /// <summary>Returns whether any Service has an address.</summary>
    public bool IsAssigned(IpAddress address) => ServicesByAddress.ContainsKey(address);

    /// <summary>Returns the node, alive or dead, that last announced an address, or null if none is known.</summary>
    public NodeName? FindLastOwner(IpAddress address) =>
        Owners.TryGetValue(address, out var owner) || Announcers.TryGetValue(address, out owner) ? owner : null;

    /// <summary>Returns the Services whose facts or endpoints differ from those in an earlier snapshot.</summary>
    internal HashSet<ServiceName> GetChangedServices(ClusterState previous) =>
        [.. Services.GetChangedKeys(previous.Services), .. Endpoints.GetChangedKeys(previous.Endpoints)];

    /// <summary>
    /// Returns the node that announces an address or last announced it. Returns null if that node is unknown or not
    /// ready.
    /// </summary>
    internal NodeName? FindOwner(IpAddress address) =>
        FindLastOwner(address) is { } owner && ReadyNodes.Contains(owner) ? owner : null;

    /// <summary>Returns whether a node fails kube-proxy's health check, with a 503 or because it has stopped.</summary>
    internal bool FailsHealthCheck(NodeName node) =>
        GetKubeProxyStatus(node) == KubeProxyStatus.Unhealthy || StoppedNodes.Contains(node);

    /// <summary>Returns whether a node is known to pass kube-proxy's health check.</summary>
    internal bool PassesHealthCheck(NodeName node) => GetKubeProxyStatus(node) == KubeProxyStatus.Running;

    /// <summary>
    /// Returns whether a node may take a group from an eligible owner, by preference or to rebalance. A stopped
    /// kube-proxy is enough to prevent that, because a node without the API server cannot see that it is NotReady.
    /// </summary>
    internal bool MayPreempt(NodeName node) =>
        GetKubeProxyStatus(node) is not (KubeProxyStatus.Unhealthy or KubeProxyStatus.Stopped);

    /// <summary>Returns whether any node, alive or dead, is known to have announced an address.</summary>
    internal bool HasHadOwner(IpAddress address) => FindLastOwner(address) is not null;

    /// <summary>
    /// Returns the pool that contains all addresses of a Service, or null if there is no single such pool.
    /// </summary>
    internal OwningPool? FindPool(ServiceFacts service)
    {
        var pool = Configuration.FindPool(service.Addresses[0], service.RecordedPool);
        for (var i = 1; i < service.Addresses.Length && pool is not null; i++)
        {
            if (Configuration.FindPool(service.Addresses[i], service.RecordedPool)?.Name != pool.Value.Name)
                return null;
        }

        return pool;
    }

    /// <summary>
    /// Returns the sorted group of Services that must be announced from the same node as the given Service. The group
    /// contains the Service and all Services that share an address with it, directly or transitively. It is empty for a
    /// Service without an address.
    /// </summary>
    public ImmutableSortedSet<ServiceName> GetGroup(ServiceName name)
    {
        if (!Services.TryGetValue(name, out var service))
            return [];
        if (service.Addresses.All(address => ServicesByAddress[address].Count == 1))
            return [name];
        var group = ImmutableSortedSet.CreateBuilder<ServiceName>();
        var pending = new Stack<ServiceName>([name]);
        while (pending.TryPop(out var next))
        {
            if (!group.Add(next))
                continue;
            foreach (var sharingService in Services[next].Addresses.SelectMany(address => ServicesByAddress[address]))
                pending.Push(sharingService);
        }

        return group.ToImmutable();
    }

    private KubeProxyStatus? GetKubeProxyStatus(NodeName node) => Interfaces.GetValueOrDefault(node)?.KubeProxy;
}
