using System.Runtime.InteropServices;
using Clarion.Ipam.Addresses;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Pools;
using Clarion.Ipam.Reasons;
using Clarion.Model.Pools;
using Clarion.Model.Services;

namespace Clarion.Ipam.Services;

/// <summary>
/// Selects addresses for a Service without changing any state. Addresses that the Service already holds count as
/// available to it. If the selection fails, <see cref="AllocationFailureExplainer"/> reports the reason and
/// <see cref="WaitRegistrar"/> registers what the Service waits for.
/// </summary>
internal sealed class AddressSelector(
    PoolTable pools, AddressTable addresses, Reservations reservations, EventClock clock)
{
    private static readonly IpFamily[] FamilyOrder = [IpFamily.IPv4, IpFamily.IPv6];

    private static readonly Fallback[] FallbackOrder = [Fallback.None, Fallback.Reserved, Fallback.Any];

    private Instant? restoreEndsAt;

    /// <summary>Determines which addresses may be selected if a pool has no ordinary free address.</summary>
    private enum Fallback
    {
        None,

        /// <summary>The addresses in <see cref="Reservations"/>.</summary>
        Reserved,

        /// <summary>Also the addresses that a node, a subnet, another host or a leaving Service uses.</summary>
        Any,
    }

    public PreviousAddresses Previous { get; } = new(pools, addresses, reservations);

    /// <summary>
    /// Records that a Service was restored from a backup, so more Services may follow. Their records are still unknown
    /// but are probably at the start of a pool, so new addresses are taken from the end for a while. Otherwise, one
    /// Service without a usable record would displace a second one, which would displace a third.
    /// </summary>
    public void OnServiceRestored() => restoreEndsAt = clock.Now + Allocator.HoldTime;

    /// <summary>
    /// Selects the addresses that the Service requests. If it requests none, selects its previous addresses or else
    /// addresses from its candidate pools.
    /// </summary>
    public bool TrySelect(ServiceState service, out AddressSelection selection) =>
        service.Request.RequestedAddresses.IsEmpty
        ? TrySelectPrevious(service, out selection) || TrySelectFromCandidates(service, out selection)
        : TrySelectRequested(service, out selection);

    /// <summary>
    /// Selects only the addresses that the Service had before, provided that its request can currently be satisfied
    /// with them.
    /// </summary>
    public bool TrySelectOnlyPrevious(ServiceState service, out AddressSelection selection)
    {
        if (!TrySelectPrevious(service, out selection))
            return false;
        var selected = selection.Addresses;
        for (var i = 0; i < selected.Count; i++)
        {
            if (Previous.Find(service, selected[i].Family, pools.Find(selection.Pool)) is null)
                selection = selection with { Addresses = selection.Addresses.Without(selected[i]) };
        }

        return true;
    }

    /// <summary>
    /// Selects an address of the missing IP family from the same pool as the Service's current address. The current
    /// address remains first in the pair.
    /// </summary>
    public bool TrySelectSecondFamily(ServiceState service, out AddressSelection selection)
    {
        selection = default;
        var heldAddresses = service.Addresses;
        if (pools.Find(heldAddresses.First) is not { } pool)
            return false;
        var missingFamily = heldAddresses.First.Family == IpFamily.IPv4 ? IpFamily.IPv6 : IpFamily.IPv4;
        if (SelectAddress(service, pool, missingFamily, Fallback.Any) is not { } address)
            return false;
        selection = new AddressSelection(heldAddresses.With(address), pool.Name);
        return true;
    }

    /// <summary>
    /// Returns whether the Service requests exactly one address for each IP family of its ClusterIPs, apart from a
    /// family that it may omit.
    /// </summary>
    public static bool MatchesFamilies(ServiceState service)
    {
        var request = service.Request;
        return request.RequestedAddresses.All(address => request.Families.Contains(address.Family))
            && (request.RequestedAddresses.Length == request.Families.Length || MayOmitFamily(service));
    }

    /// <summary>
    /// Returns whether the Service may request an address of a pool, regardless of whether it is in use. An address
    /// that is not assignable, such as a gateway address, qualifies only if the Service already holds it.
    /// </summary>
    public static bool CanRequest(ServiceState service, PoolState pool, IpAddress address) =>
        pool.IsAssignable(address) || service.Addresses.Contains(address);

    /// <summary>
    /// Returns whether the Service may request only one of its two IP families. With <c>PreferDualStack</c>, such a
    /// request never takes a second address away. It replaces a single address only if the Service's previous
    /// request was accepted, so an upgrade or an adoption changes no IP.
    /// </summary>
    private static bool MayOmitFamily(ServiceState service)
    {
        var request = service.Request;
        if (request.AllowsPartialRequest)
            return true;
        if (request.FamilyPolicy != FamilyPolicy.PreferDualStack || service.Addresses.Count > 1)
            return false;
        if (service.Addresses.Count == 0 || request.RequestedAddresses.Contains(service.Addresses.First))
            return true;

        // Without its pool, the Service's families were not checked.
        return request.RecordedReason is not (null or nameof(AllocationReason.WrongFamily)
            or nameof(AllocationReason.NoPools) or nameof(AllocationReason.PoolMissing));
    }

    /// <summary>
    /// Selects at least one address that the Service has or had before, and completes the pair from the same pool.
    /// </summary>
    private bool TrySelectPrevious(ServiceState service, out AddressSelection selection)
    {
        selection = default;
        AddressSelection? singleAddress = null;
        foreach (var family in service.Request.Families)
        {
            if (Previous.Find(service, family, requiredPool: null) is not { } address)
                continue;
            var pool = pools.Find(address)!;
            if (TrySelectAllFamilies(service, pool, Fallback.Any, out selection))
                return true;
            singleAddress ??= new AddressSelection(AddressPair.None.With(address), pool.Name);
        }

        selection = singleAddress.GetValueOrDefault();
        return singleAddress is not null && service.Request.FamilyPolicy == FamilyPolicy.PreferDualStack;
    }

    private bool TrySelectRequested(ServiceState service, out AddressSelection selection)
    {
        selection = default;
        var request = service.Request;
        var pool = pools.Find(request.RequestedAddresses[0]);
        if (!MatchesFamilies(service) || pool is null || !pools.Allows(pool, request)
            || (request.RequestedPool is { } name && name != pool.Name))
            return false;
        var pair = AddressPair.None;
        foreach (var address in request.RequestedAddresses)
        {
            if (!ReferenceEquals(pools.Find(address), pool))
                return false;
            if (!CanRequest(service, pool, address) || !addresses.CanTake(address, service))
                return false;
            pair = pair.With(address);
        }

        selection = new AddressSelection(pair, pool.Name);
        return true;
    }

    /// <summary>
    /// Tries the pools that have a <c>serviceAllocation</c> before the unrestricted pools. For <c>PreferDualStack</c>,
    /// one address from a reserved pool takes precedence over two from an unrestricted pool.
    /// </summary>
    private bool TrySelectFromCandidates(ServiceState service, out AddressSelection selection)
    {
        var candidates = CollectionsMarshal.AsSpan(pools.GetCandidates(service.Request));
        if (service.Request.SharingScope == SharingScope.Cilium
            && TryJoinSharedAddress(service, candidates, out selection))
            return true;
        var reservedCount = 0;
        while (reservedCount < candidates.Length && candidates[reservedCount].Definition.Allocation is not null)
            reservedCount++;
        return TrySelectFromPools(service, candidates[..reservedCount], out selection)
            || TrySelectFromPools(service, candidates[reservedCount..], out selection);
    }

    /// <summary>Selects from the first pool that has an address which the Service can share.</summary>
    private bool TryJoinSharedAddress(
        ServiceState service, ReadOnlySpan<PoolState> candidates, out AddressSelection selection)
    {
        foreach (var pool in candidates)
        {
            var hasSharedAddress = service.Request.Families.Any(
                family => PreferEarlierSharedAddress(service, pool, family, freeAddress: null) is not null);
            if (hasSharedAddress && pool.MatchesServiceSelectors(service.Request)
                && TrySelectAllFamilies(service, pool, Fallback.Any, out selection))
                return true;
        }

        selection = default;
        return false;
    }

    /// <summary>
    /// Selects from the first pool that can provide all IP families. For <c>PreferDualStack</c>, falls back to a single
    /// family.
    /// </summary>
    private bool TrySelectFromPools(
        ServiceState service, ReadOnlySpan<PoolState> candidates, out AddressSelection selection)
    {
        foreach (var fallback in FallbackOrder)
        {
            foreach (var pool in candidates)
            {
                if (pool.MatchesServiceSelectors(service.Request)
                    && TrySelectAllFamilies(service, pool, fallback, out selection))
                    return true;
            }
        }

        selection = default;
        if (service.Request.FamilyPolicy != FamilyPolicy.PreferDualStack || service.Request.Families.Length < 2)
            return false;
        foreach (var fallback in FallbackOrder)
        {
            if (TrySelectOneFamily(service, candidates, fallback, out selection))
                return true;
        }

        return false;
    }

    private bool TrySelectOneFamily(
        ServiceState service, ReadOnlySpan<PoolState> candidates, Fallback fallback, out AddressSelection selection)
    {
        foreach (var family in service.Request.Families)
        {
            foreach (var pool in candidates)
            {
                if (!pool.MatchesServiceSelectors(service.Request)
                    || SelectAddress(service, pool, family, fallback) is not { } address)
                    continue;
                selection = new AddressSelection(AddressPair.None.With(address), pool.Name);
                return true;
            }
        }

        selection = default;
        return false;
    }

    /// <summary>Selects one address for each ClusterIP family from the pool. IPv4 comes first, as in MetalLB.</summary>
    private bool TrySelectAllFamilies(
        ServiceState service, PoolState pool, Fallback fallback, out AddressSelection selection)
    {
        selection = default;
        var pair = AddressPair.None;
        foreach (var family in FamilyOrder)
        {
            if (!service.Request.Families.Contains(family))
                continue;
            if (SelectAddress(service, pool, family, fallback) is not { } address)
                return false;
            pair = pair.With(address);
        }

        selection = new AddressSelection(pair, pool.Name);
        return true;
    }

    /// <summary>
    /// Selects the Service's current or previous address if it is in the pool, otherwise the first free or shareable
    /// address in the order of the pool's ranges. Returns null if there is none.
    /// </summary>
    private IpAddress? SelectAddress(ServiceState service, PoolState pool, IpFamily family, Fallback fallback)
    {
        if (Previous.Find(service, family, pool) is { } previousAddress)
            return previousAddress;
        var unreserved = clock.Now < restoreEndsAt ? pool.FindLastUnreserved(family) : pool.FindFirstUnreserved(family);
        var selected = PreferEarlierSharedAddress(service, pool, family, unreserved);
        if (fallback >= Fallback.Reserved)
            selected ??= pool.FindFree(family, service.Conflicts);
        if (fallback == Fallback.Any)
            selected ??= FindLastResort(service, pool, family);
        return selected;
    }

    /// <summary>
    /// Returns one of the Service's own <c>spec.externalIPs</c>, else an address of a node or a subnet, else an
    /// address that had a conflict, and else one whose holder requests a replacement. Returns null if there is none.
    /// </summary>
    private IpAddress? FindLastResort(ServiceState service, PoolState pool, IpFamily family)
    {
        foreach (var address in service.Request.ExternalAddresses)
        {
            if (address.Family == family && pool.OtherUses.Contains(address) && pool.IsAssignable(address)
                && addresses.IsAvailableTo(address, service))
                return address;
        }

        foreach (var address in pool.LastResorts)
        {
            if (address.Family == family && !addresses.IsUsed(address))
                return address;
        }

        return pool.FindFree(family, skipped: []) ?? FindUnwanted(service, pool, family);
    }

    private IpAddress? FindUnwanted(ServiceState service, PoolState pool, IpFamily family)
    {
        foreach (var address in addresses.Unwanted)
        {
            var isAssignable = address.Family == family && ReferenceEquals(pools.Find(address), pool)
                && pool.IsAssignable(address);
            if (isAssignable && !addresses.IsAvailableTo(address, service) && addresses.CanTake(address, service))
                return address;
        }

        return null;
    }

    /// <summary>
    /// Returns the first address that the Service can share, unless the free address precedes it. As in those products,
    /// a Cilium key always prefers a shared address, and kube-vip's annotation shares only requested addresses.
    /// </summary>
    private IpAddress? PreferEarlierSharedAddress(
        ServiceState service, PoolState pool, IpFamily family, IpAddress? freeAddress)
    {
        if (service.Request.SharingKey is not { } key || service.Request.SharingScope == SharingScope.KubeVip)
            return freeAddress;
        var selected = service.Request.SharingScope == SharingScope.Cilium ? null : freeAddress;
        foreach (var shared in addresses.GetSharedAddresses(key))
        {
            var isAssignable = shared.Family == family && ReferenceEquals(pools.Find(shared), pool)
                && pool.IsAssignable(shared);
            var isEarlier = isAssignable && (selected is not { } other || IsEarlier(pool, shared, other));
            if (isEarlier && addresses.IsAvailableTo(shared, service))
                selected = shared;
        }

        return selected ?? freeAddress;
    }

    private static bool IsEarlier(PoolState pool, IpAddress left, IpAddress right)
    {
        var leftRange = pool.GetRangeIndex(left);
        var rightRange = pool.GetRangeIndex(right);
        return leftRange != rightRange ? leftRange < rightRange : left < right;
    }
}

/// <summary>Holds the addresses that were selected for a Service and the pool that they belong to.</summary>
internal readonly record struct AddressSelection(AddressPair Addresses, PoolName Pool);
