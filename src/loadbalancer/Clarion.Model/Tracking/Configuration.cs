using Clarion.Model.Advertisements;
using Clarion.Model.Hosts;
using Clarion.Model.Peers;
using Clarion.Model.Pools;

namespace Clarion.Model.Tracking;

/// <summary>
/// The active configuration, which consists of the newest valid version of each object. Unchanged parts keep their
/// identity from one configuration to the next, so they can be compared by reference.
/// </summary>
public sealed record Configuration
{
    public static readonly Configuration Empty = new();

    /// <summary>Gets the active pools, sorted by name. They do not overlap.</summary>
    public ImmutableArray<AddressPool> Pools { get; init; } = [];

    /// <summary>Gets the invalid pools that have no usable valid version, sorted by name.</summary>
    public ImmutableArray<FrozenPool> FrozenPools { get; init; } = [];

    /// <summary>Gets the pools that have the same addresses as an older active pool, sorted by name.</summary>
    public ImmutableArray<StandbyPool> StandbyPools { get; init; } = [];

    /// <summary>
    /// Gets the layer 2 advertisements, sorted by name. They include frozen ones
    /// (<see cref="AdvertisementRule.IsFrozen"/>).
    /// </summary>
    public ImmutableArray<L2Rule> L2Rules { get; init; } = [];

    /// <summary>Gets the BGP advertisements, sorted by name. They include frozen ones.</summary>
    public ImmutableArray<BgpRule> BgpRules { get; init; } = [];

    /// <summary>
    /// Gets the BGP peers, oldest first. A node opens one session per router, with the settings of the oldest peer.
    /// </summary>
    public ImmutableArray<PeerDefinition> Peers { get; init; } = [];

    /// <summary>Gets the sorted names of the BFDProfiles, including those that no peer uses.</summary>
    public ImmutableArray<string> BfdProfiles { get; init; } = [];

    /// <summary>Gets the validation errors. The last valid version of an invalid object may still be active.</summary>
    public ImmutableArray<Diagnostic> Errors { get; init; } = [];

    /// <summary>Gets the problems that should be fixed but do not make an object invalid.</summary>
    public ImmutableArray<Diagnostic> Warnings { get; init; } = [];

    /// <summary>Gets the sorted pool addresses that belong to a node or the API server.</summary>
    public ImmutableArray<HostAddress> HostAddresses { get; init; } = [];

    /// <summary>Returns the node or API server that uses an address, or null if there is none.</summary>
    public HostAddress? FindHost(IpAddress address) => HostAddress.Find(HostAddresses, address);

    /// <summary>Returns the <see cref="HostAddresses"/> that are in a pool.</summary>
    public ImmutableArray<HostAddress> GetHostAddresses(AddressPool pool) =>
        HostAddresses.RemoveAll(host => !pool.Contains(host.Address));

    /// <summary>
    /// Returns whether an active or frozen pool names the address individually. See
    /// <see cref="AddressPool.NamesIndividually"/>.
    /// </summary>
    public bool NamesIndividually(IpAddress address) => Pools.Any(pool => pool.NamesIndividually(address))
        || FrozenPools.Any(pool => pool.Ranges.Contains(new IpRange(address, address)));

    /// <summary>Returns the range of an active pool that contains an address, or null if there is none.</summary>
    public IpRange? FindPoolRange(IpAddress address)
    {
        foreach (var range in Pools.SelectMany(pool => pool.Ranges))
        {
            if (range.Contains(address))
                return range;
        }

        return null;
    }

    /// <summary>Returns whether the pool of an address has <see cref="AddressPool.IgnoresConflicts"/> set.</summary>
    public bool IgnoresConflicts(IpAddress address) =>
        Pools.Any(pool => pool.IgnoresConflicts && pool.Contains(address));

    /// <summary>
    /// Returns the pool that an assigned address belongs to, or null if there is none. A frozen recorded pool takes
    /// precedence, because its ranges may be unknown. Next comes the active pool that contains the address, then a
    /// frozen pool that may contain the address.
    /// </summary>
    /// <param name="recordedPool">The Service's annotation <c>metallb.io/ip-allocated-from-pool</c>.</param>
    public OwningPool? FindPool(IpAddress address, PoolName? recordedPool)
    {
        FrozenPool? frozen = null;
        foreach (var pool in FrozenPools)
        {
            if (pool.Name == recordedPool)
                return new OwningPool(pool.Name, pool.Labels, true);
            if (pool.MatchesAnyAddress || pool.Ranges.Any(range => range.Contains(address)))
                frozen ??= pool;
        }

        foreach (var pool in Pools)
        {
            if (pool.Contains(address))
                return new OwningPool(pool.Name, pool.Labels, false);
        }

        return frozen is null ? null : new OwningPool(recordedPool ?? frozen.Name, frozen.Labels, true);
    }
}
