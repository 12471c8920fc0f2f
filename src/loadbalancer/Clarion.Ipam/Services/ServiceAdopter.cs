using Clarion.Ipam.Addresses;
using Clarion.Ipam.Pools;
using Clarion.Model.Services;

namespace Clarion.Ipam.Services;

/// <summary>
/// Adopts the addresses in the status of a Service that the allocator starts to handle: one that it sees for the first
/// time, or one that is no longer left to Cilium (<see cref="CiliumAddresses"/>).
/// </summary>
internal sealed class ServiceAdopter(PoolTable pools, Assignments assignments, AddressSelector selector)
{
    /// <summary>Handles a Service that the allocator sees for the first time.</summary>
    /// <returns>The number of its addresses that another Service holds and cannot share.</returns>
    public int Adopt(ServiceState service)
    {
        var request = service.Request;
        UpdateIsLeftToCilium(service);
        if (!request.IsLoadBalancer || service.IsLeftToCilium)
            return 0;
        var duplicateCount = AdoptAddresses(service);
        // The controller writes the record together with the condition, so only a restore separates the two.
        if (request.Record.HasAddresses && request.AssignedAddresses.IsEmpty && !request.HasAllocationCondition)
            selector.OnServiceRestored();
        return duplicateCount;
    }

    /// <summary>Handles a change of a known Service or of the pools. The Service must be reconciled next.</summary>
    /// <inheritdoc cref="Adopt" path="/returns"/>
    public int Update(ServiceState service)
    {
        var wasLeftToCilium = service.IsLeftToCilium;
        UpdateIsLeftToCilium(service);
        return wasLeftToCilium && !service.IsLeftToCilium ? AdoptAddresses(service) : 0;
    }

    /// <summary>A dual-stack Service that is left to Cilium can have one IP in a pool, which is not free.</summary>
    private void UpdateIsLeftToCilium(ServiceState service)
    {
        var request = service.DeclaredRequest;
        service.IsLeftToCilium = CiliumAddresses.IsLeftToCilium(request, pools.Configuration);
        assignments.SetOtherUse(
            new OtherUse(OtherUseKind.UnmanagedService, service.Name),
            service.IsLeftToCilium ? request.AssignedAddresses : []);
    }

    /// <summary>Skips Cilium's own addresses, because the Service's request replaces them without a wait.</summary>
    private int AdoptAddresses(ServiceState service)
    {
        var request = service.DeclaredRequest;
        var addresses = request.IsStatusFromCilium
            ? CiliumAddresses.GetAddressesInPools(request, pools.Configuration)
            : request.AssignedAddresses;
        return assignments.AdoptExistingAddresses(service, addresses);
    }
}
