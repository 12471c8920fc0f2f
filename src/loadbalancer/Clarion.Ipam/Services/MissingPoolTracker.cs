using Clarion.Ipam.Pools;
using Clarion.Model.Pools;

namespace Clarion.Ipam.Services;

/// <summary>
/// Decides how long a Service waits for its previous pool before it accepts an address from another pool. A missing
/// pool may be about to return, because it is being renamed or Clarion is being reinstalled.
/// </summary>
/// <remarks>
/// After a reinstallation, this allocator has never seen the pool, and the Service waits for
/// <see cref="Allocator.HoldTime"/>. It waits only for the orphan grace period if this allocator saw the pool's
/// deletion, or if the Service was restored into a cluster that has other pools. Each added pool restarts the wait,
/// because pools may be restored one at a time.
/// </remarks>
internal sealed class MissingPoolTracker(PoolTable pools, EventClock clock, TimeSpan orphanGracePeriod)
{
    private ImmutableArray<AddressPool> activePools = [];
    private Instant lastPoolAddedAt;

    /// <summary>Gets whether any configuration so far had a pool, whether valid or not.</summary>
    public bool HasSeenPool { get; private set; }

    /// <summary>Records the pools that were added. Call this after the pool table is updated.</summary>
    public void OnPoolsChanged()
    {
        var current = pools.Configuration.Pools;
        HasSeenPool |= !current.IsEmpty || !pools.Configuration.FrozenPools.IsEmpty;
        if (current.ExceptBy(activePools.Select(pool => pool.Name), pool => pool.Name).Any())
            lastPoolAddedAt = clock.Now;
        activePools = current;
    }

    /// <summary>Records that the Service has addresses from an active pool.</summary>
    public static void OnPoolFound(ServiceState service)
    {
        service.PoolMissingSince = null;
        service.WasSeenInPool = true;
    }

    /// <summary>Returns the end of the Service's wait for its previous pool, or null if it is not waiting.</summary>
    public Instant? UpdateWait(ServiceState service)
    {
        if (!IsPoolMissing(service) || RequestsExistingPool(service))
        {
            service.PoolMissingSince = null;
            return null;
        }

        var missingSince = service.PoolMissingSince ??= clock.Now;
        var isShort = service.WasSeenInPool || service.IsCreatedAfterPools || orphanGracePeriod > Allocator.HoldTime;
        var start = missingSince > lastPoolAddedAt ? missingSince : lastPoolAddedAt;
        var end = start + (isShort ? orphanGracePeriod : Allocator.HoldTime);
        return clock.Now < end ? end : null;
    }

    /// <summary>Returns whether the Service still keeps its addresses that are in no pool.</summary>
    public bool KeepsOrphanedAddresses(ServiceState service) =>
        !HasSeenPool || clock.Now < UpdateOrphanDeadline(service);

    /// <summary>
    /// Returns the time until which the Service keeps addresses that are in no pool. If this allocator has never seen
    /// their pool, as after a reinstallation, the Service keeps them for as long as it waits for that pool.
    /// </summary>
    public Instant UpdateOrphanDeadline(ServiceState service)
    {
        var graceDeadline = service.GraceDeadline ??= clock.Now + orphanGracePeriod;
        var waitEnd = UpdateWait(service);
        return !service.WasSeenInPool && waitEnd > graceDeadline ? waitEnd.Value : graceDeadline;
    }

    /// <summary>Returns the pool of the Service's current addresses or, if it has none, of its record.</summary>
    public static PoolName? GetPreviousPool(ServiceState service) =>
        service.Addresses.Count > 0 ? service.Pool : service.Record.Pool;

    private bool IsPoolMissing(ServiceState service)
    {
        if (GetPreviousPool(service) is not { } name || pools.Find(name) is not null)
            return false;
        var hasAddress = false;
        foreach (var family in service.Request.Families)
        {
            var previous = service.Addresses.TryGet(family, out var current) ? current : service.Record.Find(family);
            if (previous is not { } address)
                continue;
            if (pools.Find(address) is not null)
                return false;
            hasAddress = true;
        }

        return hasAddress;
    }

    private bool RequestsExistingPool(ServiceState service)
    {
        var request = service.Request;
        return (request.RequestedPool is { } name && pools.Find(name) is not null)
            || (request.RequestedAddresses is [var address, ..] && pools.Find(address) is not null);
    }
}
