using Clarion.Ipam.Addresses;
using Clarion.Ipam.Pools;
using Clarion.Ipam.Reasons;
using Clarion.Ipam.Waiting;
using Clarion.Model.Services;

namespace Clarion.Ipam.Services;

/// <summary>
/// Reconciles the addresses of one Service at a time, and offers released addresses to waiting Services.
/// </summary>
internal sealed class Assigner(
    PoolTable pools,
    AddressTable addresses,
    WaitIndex waitIndex,
    Assignments assignments,
    AddressSelector selector,
    MissingPoolTracker missingPools,
    OutcomePublisher publisher)
{
    private readonly AssignmentChecker checker = new(pools);
    private readonly AllocationFailureExplainer explainer = new(pools, addresses);
    private readonly WaitRegistrar registrar = new(pools, selector.Previous, waitIndex);

    /// <summary>Gets a cached delegate, to avoid allocating one for each offer.</summary>
    private Func<ServiceState, bool> TryAssignWaitingCallback => field ??= TryAssignWaiting;

    /// <summary>
    /// Reconciles the Service's addresses with its request and the pools. Returns the time at which the Service must be
    /// reconciled again, or null if only another event can change the outcome.
    /// </summary>
    public Instant? Reconcile(ServiceState service)
    {
        waitIndex.Remove(service);
        var state = ReleaseInvalidAddresses(service);
        if (FindIneligibilityReason(service) is { } reason)
        {
            publisher.Publish(service, reason);
            return null;
        }

        assignments.OfferUnwantedAddresses(service);
        if (state == AssignmentState.Orphaned)
            return PublishOrphan(service);
        if (state == AssignmentState.None && UpdateWaitForPool(service) is { } waitEnd)
        {
            PublishMissingPool(service);
            return waitEnd;
        }

        SatisfyRequest(service, state);
        return null;
    }

    /// <summary>
    /// Releases the addresses that the Service may not keep, and returns the state of the remaining ones. The state is
    /// never <see cref="AssignmentState.Forbidden"/>.
    /// </summary>
    public AssignmentState ReleaseInvalidAddresses(ServiceState service)
    {
        if (FindIneligibilityReason(service) is not null)
        {
            assignments.ReleaseAll(service, LossReason.RequestRemoved);
            return AssignmentState.None;
        }

        ReleaseRemovedFamilies(service);
        var state = checker.GetState(service, out var pool);
        if (state == AssignmentState.Orphaned)
        {
            if (missingPools.KeepsOrphanedAddresses(service))
                return state;
            ReleaseOrphanedAddresses(service);
            state = checker.GetState(service, out pool);
        }

        service.GraceDeadline = null;
        if (state is AssignmentState.Forbidden or AssignmentState.Orphaned or AssignmentState.None)
        {
            assignments.ReleaseAll(service, checker.FindLossReason(service) ?? LossReason.PoolNotAllowed);
            return AssignmentState.None;
        }

        service.Pool = pool;
        MissingPoolTracker.OnPoolFound(service);
        return state;
    }

    /// <summary>
    /// Gives a Service without addresses those that it had before, and no others. A dual-stack Service gets any missing
    /// address in <see cref="Reconcile"/>, after the other Services have regained theirs.
    /// </summary>
    public void RegainPreviousAddresses(ServiceState service)
    {
        var isPending = service.Addresses.Count == 0 && service.Request.Error is null
            && FindIneligibilityReason(service) is null;
        if (isPending && UpdateWaitForPool(service) is null
            && selector.TrySelectOnlyPrevious(service, out var selection))
            Assign(service, selection);
    }

    /// <summary>
    /// Offers each address whose holders changed to the waiting Services, until no further assignment is possible.
    /// </summary>
    public void OfferChangedAddresses()
    {
        while (assignments.TryDequeueChangedAddress(out var address))
        {
            while (assignments.DisplacedServices.TryDequeue(out var displaced))
                Reconcile(displaced);
            if (addresses.IsUsed(address))
                OfferUsedAddress(address);
            if (pools.Find(address) is { } pool)
                OfferToPool(address, pool);
        }

        foreach (var pool in addresses.PoolsWithChangedOtherUses)
            UpdateExhaustionMessages(pool);
        addresses.PoolsWithChangedOtherUses.Clear();
    }

    /// <summary>Returns the reason why the Service cannot have any address, or null if it is eligible.</summary>
    private static AllocationReason? FindIneligibilityReason(ServiceState service)
    {
        if (service.IsLeftToCilium)
            return AllocationReason.AssignedByCilium;
        var request = service.DeclaredRequest;
        if (!request.IsLoadBalancer)
            return AllocationReason.NotLoadBalancer;
        if (request.Families.IsEmpty)
            return AllocationReason.NoClusterIPs;
        return request.FamilyPolicy == FamilyPolicy.RequireDualStack && request.Families.Length < 2
            ? AllocationReason.DualStackUnavailable
            : null;
    }

    /// <summary>
    /// Returns the time until which a Service without addresses must not take one from another pool, or null. A Service
    /// with an explicit request does not need to wait, because it cannot get an address from another pool.
    /// </summary>
    private Instant? UpdateWaitForPool(ServiceState service)
    {
        var isAutomatic = service.Request is { RequestedAddresses.IsEmpty: true, RequestedPool: null, Error: null };
        return isAutomatic && pools.All.Count > 0 ? missingPools.UpdateWait(service) : null;
    }

    private Instant? PublishOrphan(ServiceState service)
    {
        if (!missingPools.HasSeenPool)
        {
            publisher.Publish(service, AllocationReason.NoPools);
            return null;
        }

        var deadline = missingPools.UpdateOrphanDeadline(service);
        if (deadline > service.GraceDeadline)
            PublishMissingPool(service);
        else
            publisher.Publish(service, AllocationReason.Allocated);
        return deadline;
    }

    private void PublishMissingPool(ServiceState service) => publisher.Publish(
        service, AllocationReason.PoolMissing,
        $"The Service is waiting for its previous pool \"{MissingPoolTracker.GetPreviousPool(service)}\", which is "
            + "missing or invalid");

    private void Assign(ServiceState service, AddressSelection selection)
    {
        assignments.Assign(service, selection);
        MissingPoolTracker.OnPoolFound(service);
    }

    private void SatisfyRequest(ServiceState service, AssignmentState state)
    {
        if (service.Request.Error is { } error)
        {
            publisher.Publish(
                service, AllocationReason.InvalidRequest, DiagnosticText.FormatProblem(error, DiagnosticPrefix.Field));
        }
        else if (state == AssignmentState.Extendable)
        {
            if (selector.TrySelectSecondFamily(service, out var extension))
                Assign(service, extension);
            CompleteAssignment(service);
        }
        else if (state == AssignmentState.Satisfied)
        {
            publisher.Publish(service, AllocationReason.Allocated);
        }
        else if (selector.TrySelect(service, out var selection))
        {
            Assign(service, selection);
            CompleteAssignment(service);
        }
        else
        {
            registrar.Register(service);
            PublishFailure(service);
        }
    }

    /// <summary>
    /// Emits a successful outcome. A <c>PreferDualStack</c> Service that got only one address keeps waiting for the
    /// other family, unless it requests only that address.
    /// </summary>
    private void CompleteAssignment(ServiceState service)
    {
        if (service.Addresses.Count < service.Request.Families.Length && service.Request.RequestedAddresses.IsEmpty)
            registrar.RegisterForSecondFamily(service);
        publisher.Publish(service, AllocationReason.Allocated);
    }

    private bool TryAssignWaiting(ServiceState service)
    {
        var isExtension = checker.GetState(service, out _) == AssignmentState.Extendable;
        var isSelected = isExtension
            ? selector.TrySelectSecondFamily(service, out var selection)
            : selector.TrySelect(service, out selection);
        if (isSelected)
        {
            waitIndex.Remove(service);
            Assign(service, selection);
            CompleteAssignment(service);
            return true;
        }

        // The holder of a requested address may have changed, so update the message. A Service that requests no
        // specific address needs no update, because its pools are still full.
        if (!service.Request.RequestedAddresses.IsEmpty)
            PublishFailure(service);
        return false;
    }

    /// <summary>Offers an address to the Services that wait for its pool, while it is free or unwanted.</summary>
    private void OfferToPool(IpAddress address, PoolState pool)
    {
        var poolWaitKey = WaitKey.FromPool(pool.Name, address.Family);
        while ((!addresses.IsUsed(address) || addresses.Unwanted.Contains(address))
            && waitIndex.Offer(address, poolWaitKey, TryAssignWaitingCallback))
        {
            // The Service that was served may have taken a different address, so offer this one again.
        }
    }

    /// <summary>
    /// Offers an address that is in use to Services that could share it. An unshared address is offered too, which
    /// updates the holder's name in the error messages of Services that request the address.
    /// </summary>
    private void OfferUsedAddress(IpAddress address)
    {
        var sharingWaitKey = addresses.GetSharingKey(address) is { } key ? WaitKey.FromSharingKey(key) : WaitKey.None;
        while (waitIndex.Offer(address, sharingWaitKey, TryAssignWaitingCallback))
        {
            // Several Services may be able to share the address.
        }
    }

    /// <summary>Releases the address of an IP family that the Service no longer has, without a grace period.</summary>
    private void ReleaseRemovedFamilies(ServiceState service)
    {
        var heldAddresses = service.Addresses;
        for (var i = 0; i < heldAddresses.Count; i++)
        {
            if (!service.Request.Families.Contains(heldAddresses[i].Family))
                assignments.ReleaseAddress(service, heldAddresses[i], LossReason.RequestRemoved);
        }

        if (service.Addresses.Count == 0)
            service.Pool = null;
    }

    /// <summary>
    /// Releases only the addresses that are outside every pool, so that removing one IP family from a pool does not
    /// affect the Service's address of the other family.
    /// </summary>
    private void ReleaseOrphanedAddresses(ServiceState service)
    {
        var heldAddresses = service.Addresses;
        for (var i = 0; i < heldAddresses.Count; i++)
        {
            if (pools.Find(heldAddresses[i]) is null && !pools.IsFrozen(heldAddresses[i], service.Pool))
                assignments.ReleaseAddress(service, heldAddresses[i], LossReason.AddressNotInPool);
        }
    }

    private void UpdateExhaustionMessages(PoolState pool)
    {
        var waiting = waitIndex.GetWaiting(WaitKey.FromPool(pool.Name, IpFamily.IPv4))
            .Union(waitIndex.GetWaiting(WaitKey.FromPool(pool.Name, IpFamily.IPv6)));
        foreach (var service in waiting.Where(service => service.Outcome.Reason == AllocationReason.PoolExhausted))
            PublishFailure(service);
    }

    private void PublishFailure(ServiceState service)
    {
        var (reason, detail) = explainer.Explain(service);
        publisher.Publish(service, reason, detail, explainer.FindFix(service, reason));
    }
}
