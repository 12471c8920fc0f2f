using Clarion.Ipam.Addresses;
using Clarion.Ipam.Pools;

namespace Clarion.Ipam.Services;

/// <summary>Finds the address that a Service had before and may regain.</summary>
internal sealed class PreviousAddresses(PoolTable pools, AddressTable addresses, Reservations reservations)
{
    /// <summary>
    /// Returns the Service's current address of the IP family or a previous one, if the Service can have that address
    /// now. Returns null otherwise. The record takes precedence over a hold, so that a restore returns the Service to
    /// the state of the backup.
    /// </summary>
    /// <param name="requiredPool">The pool that must contain the address, or null to accept any usable pool.</param>
    public IpAddress? Find(ServiceState service, IpFamily family, PoolState? requiredPool)
    {
        ReadOnlySpan<IpAddress?> candidates =
        [
            service.Addresses.TryGet(family, out var current) ? current : null,
            service.Record.Find(family),
            service.OrphanedAddresses.TryGet(family, out var orphaned) ? orphaned : null,
            reservations.FindHeldAddress(service.Name, family),
        ];
        foreach (var candidate in candidates)
        {
            if (candidate is not { } address || pools.Find(address) is not { } pool)
                continue;
            var isPoolUsable = requiredPool is null ? MayUse(service, pool) : ReferenceEquals(pool, requiredPool);
            if (isPoolUsable && (service.Addresses.Contains(address) || IsAvailable(service, pool, address)))
                return address;
        }

        return null;
    }

    /// <summary>Returns the Service's recorded, orphaned and held addresses, whether or not they are free.</summary>
    public IEnumerable<IpAddress> GetAll(ServiceState service, IpFamily family)
    {
        if (service.Record.Find(family) is { } recorded)
            yield return recorded;
        if (service.OrphanedAddresses.TryGet(family, out var orphaned))
            yield return orphaned;
        if (reservations.FindHeldAddress(service.Name, family) is { } held)
            yield return held;
    }

    /// <summary>
    /// Returns whether the Service may regain an address in the pool. A record can be forged, so it gives access only
    /// to the pools that the Service could get an address from anyway. A Service that lost its address together with a
    /// pool also regains it if that pool has <c>autoAssign: false</c>.
    /// </summary>
    public bool MayUse(ServiceState service, PoolState pool)
    {
        if (!pools.Allows(pool, service.Request))
            return false;
        if (service.Request.RequestedPool is { } requested)
            return requested == pool.Name;
        var orphaned = service.OrphanedAddresses;
        return pool.Definition.AutoAssign || (orphaned.Count > 0 && ReferenceEquals(pools.Find(orphaned.First), pool));
    }

    private bool IsAvailable(ServiceState service, PoolState pool, IpAddress address)
    {
        var isShared = addresses.GetHolders(address).Count > 0;
        return pool.IsAssignable(address) && addresses.IsAvailableTo(address, service)
            && (isShared || !reservations.IsHeldForAnother(address, service.Name));
    }
}
