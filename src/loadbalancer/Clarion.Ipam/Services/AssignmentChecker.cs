using Clarion.Ipam.Pools;
using Clarion.Ipam.Reasons;
using Clarion.Model.Pools;
using Clarion.Model.Services;

namespace Clarion.Ipam.Services;

/// <summary>
/// Checks a Service's current addresses against its request and the pools, without changing any state.
/// </summary>
internal sealed class AssignmentChecker(PoolTable pools)
{
    /// <summary>Returns the state of the Service's addresses.</summary>
    /// <param name="pool">
    /// The pool that contains the addresses, or the Service's recorded pool if they are not valid in any active pool.
    /// </param>
    public AssignmentState GetState(ServiceState service, out PoolName? pool)
    {
        pool = service.Pool;
        if (service.Addresses.Count == 0)
            return AssignmentState.None;
        if (IsFrozen(service))
        {
            pool ??= pools.Configuration.FindPool(service.Addresses.First, service.Pool)?.Name;
            return CompareWithRequest(service, pool, canExtend: false);
        }

        if (FindLossReason(service) is { } lossReason)
            return lossReason == LossReason.AddressNotInPool ? AssignmentState.Orphaned : AssignmentState.Forbidden;
        pool = pools.Find(service.Addresses.First)!.Name;
        return CompareWithRequest(service, pool, canExtend: true);
    }

    /// <summary>Returns the reason why the Service may not keep its addresses, or null if it may keep them.</summary>
    public LossReason? FindLossReason(ServiceState service)
    {
        var firstPool = pools.Find(service.Addresses.First);
        for (var i = 0; i < service.Addresses.Count; i++)
        {
            var address = service.Addresses[i];
            if (pools.Find(address) is not { } pool)
                return LossReason.AddressNotInPool;
            if (pool.IsAvoided(address))
                return LossReason.AddressAvoided;
            if (!ReferenceEquals(pool, firstPool))
                return LossReason.AddressInOtherPool;
        }

        return firstPool is not null && pools.Allows(firstPool, service.Request) ? null : LossReason.PoolNotAllowed;
    }

    private bool IsFrozen(ServiceState service)
    {
        for (var i = 0; i < service.Addresses.Count; i++)
        {
            if (!pools.IsFrozen(service.Addresses[i], service.Pool))
                return false;
        }

        return true;
    }

    private static AssignmentState CompareWithRequest(ServiceState service, PoolName? pool, bool canExtend)
    {
        var request = service.Request;
        if (request.RequestedPool is { } requested && requested != pool)
            return AssignmentState.Unsatisfied;
        if (!request.RequestedAddresses.IsEmpty)
            return HasRequestedAddresses(service) ? AssignmentState.Satisfied : AssignmentState.Unsatisfied;
        if (service.Addresses.Count == request.Families.Length)
            return AssignmentState.Satisfied;
        if (request.FamilyPolicy != FamilyPolicy.PreferDualStack)
            return AssignmentState.Unsatisfied;
        return canExtend ? AssignmentState.Extendable : AssignmentState.Satisfied;
    }

    private static bool HasRequestedAddresses(ServiceState service) =>
        service.Addresses.Count == service.Request.RequestedAddresses.Length
        && service.Request.RequestedAddresses.All(service.Addresses.Contains)
        && AddressSelector.MatchesFamilies(service);
}

/// <summary>Describes how a Service's current addresses relate to its request and the pools.</summary>
internal enum AssignmentState
{
    /// <summary>The Service has no addresses.</summary>
    None,

    /// <summary>The addresses satisfy the request.</summary>
    Satisfied,

    /// <summary>The Service has one address and prefers a second one of the other IP family.</summary>
    Extendable,

    /// <summary>
    /// The addresses do not satisfy the request, but the Service keeps them until suitable addresses are available.
    /// </summary>
    Unsatisfied,

    /// <summary>An address is no longer in any pool. The Service keeps it for the grace period.</summary>
    Orphaned,

    /// <summary>The Service must release its addresses.</summary>
    Forbidden,
}
