using Clarion.Ipam.Pools;
using Clarion.Ipam.Waiting;

namespace Clarion.Ipam.Services;

/// <summary>
/// Adds a Service with an unsatisfied request to the <see cref="WaitIndex"/>, under each address, pool and sharing key
/// that could satisfy the request. A registration does not depend on which addresses are free, so it stays valid until
/// the request or the pool configuration changes.
/// </summary>
internal sealed class WaitRegistrar(PoolTable pools, PreviousAddresses previous, WaitIndex waits)
{
    public void Register(ServiceState service)
    {
        var request = service.Request;
        if (request.SharingKey is { } key)
            waits.Add(service, WaitKey.FromSharingKey(key));
        foreach (var address in request.RequestedAddresses)
            waits.Add(service, WaitKey.FromAddress(address));
        if (!request.RequestedAddresses.IsEmpty)
            return;
        foreach (var pool in pools.GetCandidates(request))
        {
            if (pool.MatchesServiceSelectors(request) && pool.FindMissingFamily(request) is null)
                Register(service, pool);
        }

        // The Service may also regain an address from a pool that is not a candidate.
        foreach (var address in request.Families.SelectMany(family => previous.GetAll(service, family)))
        {
            if (pools.Find(address) is { } pool && previous.MayUse(service, pool))
                Register(service, pool);
        }
    }

    /// <summary>Registers a Service for its second IP family in the pool of its current address.</summary>
    public void RegisterForSecondFamily(ServiceState service)
    {
        if (pools.Find(service.Addresses.First) is { } pool)
            Register(service, pool);
        if (service.Request.SharingKey is { } key)
            waits.Add(service, WaitKey.FromSharingKey(key));
    }

    private void Register(ServiceState service, PoolState pool)
    {
        foreach (var family in service.Request.Families)
        {
            var hasAddressFromPool = service.Addresses.TryGet(family, out var currentAddress)
                && ReferenceEquals(pools.Find(currentAddress), pool);
            if (!pool.HasFamily(family) || hasAddressFromPool)
                continue;
            waits.Add(service, WaitKey.FromPool(pool.Name, family));
            foreach (var address in previous.GetAll(service, family).Concat(service.Request.ExternalAddresses))
                waits.Add(service, WaitKey.FromRecord(address));
        }
    }
}
