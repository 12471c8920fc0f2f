using Clarion.Ipam.Addresses;
using Clarion.Ipam.Pools;
using Clarion.Ipam.Reasons;
using Clarion.Model.Pools;
using Clarion.Model.Services;

namespace Clarion.Ipam.Services;

/// <summary>
/// Explains why <see cref="AddressSelector"/> found no address for a Service. It repeats the selector's checks in the
/// same order and describes the one that fails.
/// </summary>
internal sealed class AllocationFailureExplainer(PoolTable pools, AddressTable addresses)
{
    /// <summary>The maximum number of pools in a message. A longer list would be truncated in an Event.</summary>
    private const int MaxListedPools = 5;

    private readonly UnavailableAddresses unavailable = new(addresses);

    public (AllocationReason Reason, string? Detail) Explain(ServiceState service)
    {
        var request = service.Request;
        if (pools.Configuration.Pools.IsEmpty && pools.Configuration.FrozenPools.IsEmpty)
            return (AllocationReason.NoPools, null);
        if (!request.RequestedAddresses.IsEmpty)
            return ExplainRequestedAddresses(service);
        return request.RequestedPool is { } name ? ExplainRequestedPool(request, name) : ExplainAutoAssignment(request);
    }

    /// <summary>Describes a mismatch between the requested addresses and the Service's IP families.</summary>
    public static string DescribeFamilyMismatch(ServiceRequest request) =>
        $"The Service requests {Join(request.RequestedAddresses)}, but its ClusterIPs are {Join(request.Families)}";

    /// <summary>Returns the fix for a result of <see cref="Explain"/>, or null if the catalog's remedy fits.</summary>
    public string? FindFix(ServiceState service, AllocationReason reason)
    {
        if (reason == AllocationReason.AddressInUse)
            return addresses.FindConflictFix(service);
        if (reason == AllocationReason.WrongFamily && service.Request is
            { FamilyPolicy: FamilyPolicy.PreferDualStack, Families.Length: 2, RequestedAddresses: [var address] })
        {
            return service.Addresses.Count == 1
                ? $"Request its current IP {service.Addresses.First}. You can then change the request to {address}."
                : $"Request one IP of each family, or recreate the Service to give it only {address}.";
        }

        if (reason != AllocationReason.PoolExhausted)
            return null;
        var request = service.Request;
        return pools.GetCandidates(request)
            .Where(pool => pool.MatchesServiceSelectors(request) && pool.FindMissingFamily(request) is null)
            .Select(pool => unavailable.FindFix(pool, request.Families)).FirstOrDefault(fix => fix is not null);
    }

    private (AllocationReason Reason, string? Detail) ExplainRequestedAddresses(ServiceState service)
    {
        var request = service.Request;
        if (!AddressSelector.MatchesFamilies(service))
            return (AllocationReason.WrongFamily, DescribeFamilyMismatch(request));

        // Report configuration errors first, because a conflict may resolve itself when the holder releases the
        // address.
        foreach (var address in request.RequestedAddresses)
        {
            if (ExplainAddress(service, address) is { } failure)
                return failure;
        }

        foreach (var address in request.RequestedAddresses)
        {
            if (addresses.DescribeConflict(address, service) is { } conflict)
                return (AllocationReason.AddressInUse, conflict);
        }

        throw new InvariantException("a requested address that passes every check is assigned");
    }

    private (AllocationReason Reason, string? Detail)? ExplainAddress(ServiceState service, IpAddress address)
    {
        var request = service.Request;
        var pool = pools.Find(address);
        if (pool is null)
        {
            return pools.IsFrozen(address, request.RequestedPool)
                ? (AllocationReason.PoolInvalid, $"The pool for requested address {address} is invalid")
                : (AllocationReason.AddressNotInPool, $"Requested address {address} is not in any pool");
        }

        var canRequest = AddressSelector.CanRequest(service, pool, address);
        if (!canRequest && pool.FindProtectedHost(address) is { } owner)
            return (AllocationReason.AddressReserved, $"Requested address {owner}");
        if (request.RequestedPool is { } name && name != pool.Name)
        {
            if (ExplainStandby(name) is { } standby)
                return standby;
            return (AllocationReason.AddressInOtherPool,
                $"Requested address {address} is in pool \"{pool.Name}\", but the Service requests pool \"{name}\"");
        }

        if (!pools.Allows(pool, request))
        {
            return (AllocationReason.PoolNotAllowed,
                $"Requested address {address} is in pool \"{pool.Name}\", which is reserved for other Services");
        }

        if (!canRequest && pool.IsAvoided(address))
        {
            return (AllocationReason.AddressAvoided,
                $"Requested address {address} is excluded by avoidBuggyIPs in pool \"{pool.Name}\"");
        }

        var firstAddress = request.RequestedAddresses[0];
        if (pools.Find(firstAddress) is { } firstPool && !ReferenceEquals(firstPool, pool))
        {
            return (AllocationReason.AddressInOtherPool,
                $"Requested address {address} is in pool \"{pool.Name}\", "
                + $"but {firstAddress} is in pool \"{firstPool.Name}\"");
        }

        return null;
    }

    private (AllocationReason Reason, string? Detail) ExplainRequestedPool(ServiceRequest request, PoolName name)
    {
        if (ExplainStandby(name) is { } standby)
            return standby;
        if (pools.Find(name) is not { } pool)
        {
            return pools.IsFrozen(name)
                ? (AllocationReason.PoolInvalid, $"Requested pool \"{name}\" is invalid")
                : (AllocationReason.UnknownPool, $"Requested pool {UserText.Quote(name.Value)} does not exist");
        }

        if (!pools.Allows(pool, request))
            return (AllocationReason.PoolNotAllowed, $"Requested pool \"{name}\" is reserved for other Services");
        if (pool.FindMissingFamily(request) is { } missing)
            return (AllocationReason.WrongFamily, $"Requested pool \"{name}\" has no {missing} addresses");
        return (AllocationReason.PoolExhausted,
            $"Requested pool \"{name}\" has no free {Join(request.Families)} address{DescribeCauses(pool, request)}");
    }

    private (AllocationReason Reason, string? Detail)? ExplainStandby(PoolName name)
    {
        if (pools.Configuration.StandbyPools.FirstOrDefault(pool => pool.Name == name) is not { } standby)
            return null;
        return (AllocationReason.PoolOnStandby,
            $"Requested pool \"{name}\" is on standby, because the older pool \"{standby.ActivePool}\" has the same "
            + "addresses");
    }

    private (AllocationReason Reason, string? Detail) ExplainAutoAssignment(ServiceRequest request)
    {
        var namespaceName = request.Name.Namespace;
        if (pools.IsWaitingForNamespaceLabels(namespaceName))
            return (AllocationReason.NoMatchingPool,
                $"The labels of namespace \"{namespaceName}\" have not been loaded yet");

        // The selection failed, so every usable pool is full. List those first, because extending one of them helps.
        var fullPools = pools.All.Where(pool => IsUsable(pool, request)).ToHashSet();
        var listedPools = pools.All
            .OrderBy(pool => !fullPools.Contains(pool))
            .ThenBy(pool => pool.Name)
            .Take(MaxListedPools);
        var parts = new List<string>();
        foreach (var pool in listedPools)
        {
            var cause = fullPools.Contains(pool)
                ? $"is full{DescribeCauses(pool, request)}"
                : DescribeUnusablePool(pool, request);
            parts.Add($"pool \"{pool.Name}\" {cause}");
        }

        if (pools.All.Count > MaxListedPools)
            parts.Add($"and {pools.All.Count - MaxListedPools} more");
        foreach (var pool in pools.Configuration.FrozenPools)
            parts.Add(pool.MatchesAnyAddress ? "the ConfigMap is invalid" : $"pool \"{pool.Name}\" is invalid");

        var detail = string.Join("; ", parts);
        if (pools.All.Count == 0)
            return (AllocationReason.PoolInvalid, detail);
        return (fullPools.Count > 0 ? AllocationReason.PoolExhausted : AllocationReason.NoMatchingPool, detail);
    }

    private bool IsUsable(PoolState pool, ServiceRequest request) =>
        pool.Definition.AutoAssign && pools.Allows(pool, request) && pool.FindMissingFamily(request) is null;

    private string DescribeUnusablePool(PoolState pool, ServiceRequest request)
    {
        if (!pool.Definition.AutoAssign)
            return "assigns addresses only on request (autoAssign: false)";
        return pools.Allows(pool, request)
            ? $"has no {pool.FindMissingFamily(request)} addresses"
            : "is reserved for other Services";
    }

    private string DescribeCauses(PoolState pool, ServiceRequest request) =>
        unavailable.Describe(pool, request.Families) is { } causes ? $" ({causes})" : "";

    private static string Join<T>(IEnumerable<T> items) => string.Join(" and ", items);
}
