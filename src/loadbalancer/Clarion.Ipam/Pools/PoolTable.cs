using System.Runtime.InteropServices;
using Clarion.Model.Hosts;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Primitives.Selectors;

namespace Clarion.Ipam.Pools;

/// <summary>Indexes the active pools by name, by address and by the namespaces that may use them.</summary>
internal sealed class PoolTable
{
    private readonly Dictionary<PoolName, PoolState> byName = [];
    private readonly List<(IpRange Range, PoolState Pool)> byAddress = [];
    private readonly List<PoolState> autoAssignPools = [];
    private readonly Dictionary<string, LabelSet> namespaces = new(StringComparer.Ordinal);

    /// <summary>
    /// Caches the candidate pools of each known namespace. Entries are invalidated when the pools or the namespace's
    /// labels change.
    /// </summary>
    private readonly Dictionary<string, List<PoolState>> candidatesByNamespace = new(StringComparer.Ordinal);

    private bool hasNamespaceSelectors;

    public Configuration Configuration { get; private set; } = Configuration.Empty;

    public IReadOnlyCollection<PoolState> All => byName.Values;

    /// <summary>Applies a new configuration. Unchanged pools keep their usage state.</summary>
    /// <param name="reportedAddresses">
    /// The host addresses in the speakers' reports, which apply in addition to those of the configuration.
    /// </param>
    /// <returns>The new and changed pools, in which no address is marked as used yet.</returns>
    public List<PoolState> Update(Configuration configuration, ImmutableArray<HostAddress> reportedAddresses)
    {
        var newPools = new List<PoolState>();
        var previous = new Dictionary<PoolName, PoolState>(byName);
        Configuration = configuration;
        byName.Clear();
        byAddress.Clear();
        candidatesByNamespace.Clear();
        foreach (var definition in configuration.Pools)
        {
            var hosts = GetHostsInRanges(definition, reportedAddresses);
            if (!previous.TryGetValue(definition.Name, out var pool) || !pool.IsCreatedFrom(definition, hosts))
            {
                pool = new PoolState(definition, hosts);
                newPools.Add(pool);
            }
            byName.Add(pool.Name, pool);
            foreach (var range in definition.Ranges)
                byAddress.Add((range, pool));
        }

        byAddress.Sort((left, right) => left.Range.First.CompareTo(right.Range.First));
        autoAssignPools.Clear();
        autoAssignPools.AddRange(byName.Values.Where(pool => pool.Definition.AutoAssign));
        autoAssignPools.Sort(ComparePreference);
        hasNamespaceSelectors = autoAssignPools.Exists(
            pool => pool.Definition.Allocation is { NamespaceSelectors.IsEmpty: false });
        return newPools;
    }

    /// <summary>
    /// Stores a namespace's labels, or removes the namespace if the labels are null. Returns true if the labels were
    /// unknown before or if the change affects which pools the namespace may use.
    /// </summary>
    public bool UpdateNamespace(string name, LabelSet? labels)
    {
        var previous = namespaces.GetValueOrDefault(name);
        candidatesByNamespace.Remove(name);
        if (labels is null)
            namespaces.Remove(name);
        else
            namespaces[name] = labels;
        var isChanged = previous is null;
        foreach (var pool in byName.Values)
            isChanged |= pool.AllowsNamespace(name, previous) != pool.AllowsNamespace(name, labels);
        return isChanged;
    }

    public PoolState? Find(PoolName name) => byName.GetValueOrDefault(name);

    public PoolState? Find(IpAddress address)
    {
        var ranges = CollectionsMarshal.AsSpan(byAddress);
        var low = -1;
        for (var high = ranges.Length - 1; low < high;)
        {
            var middle = (low + high + 1) / 2;
            if (ranges[middle].Range.First <= address)
                low = middle;
            else
                high = middle - 1;
        }

        return low >= 0 && ranges[low].Range.Contains(address) ? ranges[low].Pool : null;
    }

    /// <summary>
    /// Returns whether the address belongs to a frozen pool. A frozen pool is invalid: it assigns no new addresses, but
    /// Services keep the ones that they have.
    /// </summary>
    public bool IsFrozen(IpAddress address, PoolName? recordedPool) =>
        !Configuration.FrozenPools.IsEmpty && Configuration.FindPool(address, recordedPool) is { IsFrozen: true };

    public bool IsFrozen(PoolName name) => Configuration.FrozenPools.Any(pool => pool.Name == name);

    /// <summary>
    /// Returns whether the pool's <c>serviceAllocation</c> allows the Service, by namespace and by labels.
    /// </summary>
    public bool Allows(PoolState pool, ServiceRequest request) =>
        AllowsNamespace(pool, request) && pool.MatchesServiceSelectors(request);

    public bool AllowsNamespace(PoolState pool, ServiceRequest request) =>
        pool.AllowsNamespace(request.Name.Namespace, namespaces.GetValueOrDefault(request.Name.Namespace));

    /// <summary>
    /// Returns the pool that the Service requests. If the Service requests none, returns the auto-assign pools that its
    /// namespace may use, in order of preference. Pools with a <c>serviceAllocation</c> come first, by priority (0
    /// last), followed by the other pools. Ties are broken by name. The caller must check <c>serviceSelectors</c>.
    /// </summary>
    /// <remarks>
    /// There are no auto-assign candidates while <see cref="IsWaitingForNamespaceLabels"/> is true. Otherwise, the
    /// Service could get an address from the wrong pool and would keep it after the labels arrive.
    /// </remarks>
    public List<PoolState> GetCandidates(ServiceRequest request)
    {
        var namespaceName = request.Name.Namespace;
        if (request.RequestedPool is { } requested)
            return Find(requested) is { } pool && AllowsNamespace(pool, request) ? [pool] : [];
        return candidatesByNamespace.TryGetValue(namespaceName, out var cached)
            ? cached
            : FindCandidates(namespaceName);
    }

    /// <summary>
    /// Returns whether an auto-assign pool has <c>namespaceSelectors</c> and the namespace's labels are not known yet.
    /// </summary>
    public bool IsWaitingForNamespaceLabels(string namespaceName) =>
        hasNamespaceSelectors && !namespaces.ContainsKey(namespaceName);

    /// <summary>Returns the host addresses in a pool, except for those that the pool allows.</summary>
    private ImmutableArray<HostAddress> GetHostsInRanges(AddressPool pool, ImmutableArray<HostAddress> reported) =>
        HostAddress.Merge(Configuration.HostAddresses.Concat(reported)
            .Where(host => pool.Contains(host.Address) && !host.IsAllowedIn(pool)));

    private List<PoolState> FindCandidates(string namespaceName)
    {
        if (IsWaitingForNamespaceLabels(namespaceName))
            return [];
        var areLabelsKnown = namespaces.TryGetValue(namespaceName, out var labels);
        var candidates = autoAssignPools.FindAll(pool => pool.AllowsNamespace(namespaceName, labels));
        if (areLabelsKnown)
            candidatesByNamespace.Add(namespaceName, candidates);
        return candidates;
    }

    private static int ComparePreference(PoolState left, PoolState right)
    {
        var byPriority = GetPreferenceKey(left).CompareTo(GetPreferenceKey(right));
        return byPriority != 0 ? byPriority : left.Name.CompareTo(right.Name);
    }

    private static (bool IsUnrestricted, bool HasNoPriority, int Priority) GetPreferenceKey(PoolState pool)
    {
        var allocation = pool.Definition.Allocation;
        var priority = allocation?.Priority ?? 0;
        return (allocation is null, priority == 0, priority);
    }
}
