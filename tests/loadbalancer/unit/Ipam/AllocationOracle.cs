using Clarion.Ipam;
using Clarion.Ipam.Reasons;
using Clarion.Model.Hosts;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Ipam;

/// <summary>
/// Checks the allocator's invariants by recomputing them from the objects in a simple, brute-force way.
/// </summary>
internal sealed class AllocationOracle(Cluster cluster)
{
    private readonly Dictionary<string, Instant> orphanedSince = [];
    private readonly Dictionary<string, Instant> waitingSince = [];
    private HashSet<(string Uid, IpAddress Address)>? previousAssignments;

    /// <summary>Restarts the grace period for addresses that belong to no pool, as a controller restart does.</summary>
    public void ResetGracePeriods()
    {
        orphanedSince.Clear();
        waitingSince.Clear();
    }

    public void Check()
    {
        foreach (var name in cluster.Requests.Keys)
        {
            CheckConflicts(name);
            CheckPools(name);
            CheckPending(name);
            CheckWaitForPool(name);
        }

        var uids = cluster.Requests.Values.Select(request => request.Uid);
        foreach (var deletedUid in waitingSince.Keys.Except(uids).ToList())
            waitingSince.Remove(deletedUid);
        foreach (var deletedName in orphanedSince.Keys.Where(name => !cluster.Requests.ContainsKey(name)).ToList())
            orphanedSince.Remove(deletedName);
        CheckCounters();
        CheckNewAssignments();
    }

    /// <summary>Returns whether the address is a protected host's and is inside a range of several addresses.</summary>
    public bool IsProtected(IpAddress address) =>
        FindPool(address)?.Ranges.Single(range => range.Contains(address)).Count > 1
        && cluster.Reports.Values.SelectMany(node => node.Hosts).Concat(cluster.Configuration.HostAddresses)
            .Any(host => host.Address == address && host.Kind == HostAddressKind.Protected);

    private void CheckNewAssignments()
    {
        var assignments = cluster.Requests.Values
            .SelectMany(request => request.AssignedAddresses, (request, address) => (request.Uid, Address: address))
            .ToHashSet();
        if (previousAssignments is not null)
            Assert.DoesNotContain(assignments.Except(previousAssignments), entry => IsProtected(entry.Address));
        previousAssignments = assignments;
    }

    private void CheckConflicts(string name)
    {
        foreach (var address in cluster.GetAddresses(name))
            Assert.False(
                FindConflicts(address, cluster.Requests[name]).Any(),
                $"{name} has {address}, which conflicts with another Service");
    }

    private void CheckPools(string name)
    {
        var request = cluster.Requests[name];
        var assignedAddresses = cluster.GetAddresses(name);
        if (!cluster.HasSeenPool || cluster.GetReason(name) == AllocationReason.PoolMissing)
        {
            orphanedSince[name] = cluster.Now;
            return;
        }

        if (assignedAddresses.Any(address => FindPool(address) is null && !IsFrozen(address, request)))
        {
            orphanedSince.TryAdd(name, cluster.Now);
            Assert.True(
                cluster.Now - orphanedSince[name] < Cluster.GracePeriod,
                $"{name} kept its address after the grace period");
            return;
        }

        orphanedSince.Remove(name);
        if (assignedAddresses.All(address => IsFrozen(address, request)))
            return;
        var pool = Assert.Single(assignedAddresses.Select(FindPool).Distinct());
        Assert.True(IsAllowed(pool!, request), $"{name} must not use {pool!.Name}");
        Assert.DoesNotContain(assignedAddresses, address => IsAvoided(pool!, address));
        Assert.Equal(pool!.Name, cluster.Outcomes[name].Pool);
        Assert.All(assignedAddresses, address => Assert.Contains(address.Family, request.Families));
    }

    /// <summary>Adds the foreign request, unless the requested pool or a held address contradicts it.</summary>
    private ServiceRequest GetEffectiveRequest(string name)
    {
        var request = cluster.Requests[name];
        if (request.ForeignRequest is not { } foreign)
            return request;
        var held = cluster.GetAddresses(name);
        var isPoolChanging = false;
        if (request.RequestedPool is { } pool)
        {
            if (FindPool(foreign.Addresses[0])?.Name != pool)
                return request;
            isPoolChanging = !held.IsEmpty && FindPool(held[0]) is { } current && current.Name != pool;
        }

        var wouldMove = held.Except(foreign.Addresses).Select(address => address.Family)
            .Except(request.RequestedAddresses.Select(address => address.Family)).Any();
        return wouldMove && !isPoolChanging ? request : foreign.MergeInto(request);
    }

    private void CheckPending(string name)
    {
        var request = GetEffectiveRequest(name);
        if (!request.IsLoadBalancer || request.Families.IsEmpty || orphanedSince.ContainsKey(name)
            || (request.Families.Length < 2 && request.FamilyPolicy == FamilyPolicy.RequireDualStack))
        {
            Assert.True(cluster.GetAddresses(name).IsEmpty || orphanedSince.ContainsKey(name));
            return;
        }

        var assignedAddresses = cluster.GetAddresses(name);
        if (IsSatisfied(request, cluster.GetReason(name), assignedAddresses.Length))
        {
            Assert.Empty(request.RequestedAddresses.Except(assignedAddresses));
            var hasAllFamilies = assignedAddresses.Length == request.Families.Length || MayOmitFamily(request)
                || assignedAddresses.Any(address => IsFrozen(address, request));
            Assert.True(hasAllFamilies || !HasAvailableAddresses(FindPool(assignedAddresses[0])!, request),
                $"{name} has one address although the other IP family has a free one");
            return;
        }

        Assert.DoesNotContain(cluster.Configuration.Pools, pool => CanSatisfy(pool, request));
    }

    /// <summary>Checks that a Service waits only for a pool that is missing, and not for too long.</summary>
    private void CheckWaitForPool(string name)
    {
        var request = cluster.Requests[name];
        if (cluster.GetReason(name) != AllocationReason.PoolMissing)
        {
            waitingSince.Remove(request.Uid);
            return;
        }

        waitingSince.TryAdd(request.Uid, cluster.Now);
        Assert.DoesNotContain(cluster.Configuration.Pools, pool => pool.Name == request.Record.Pool);
        Assert.True(
            cluster.Now - waitingSince[request.Uid] < Allocator.HoldTime
                || cluster.Now - cluster.LastReconfiguredAt < Allocator.HoldTime,
            $"{name} waits too long for its previous pool");
    }

    private static bool IsSatisfied(ServiceRequest request, AllocationReason reason, int count)
    {
        var isAllocated = reason == AllocationReason.Allocated;
        Assert.True(!isAllocated || count > 0, $"{request.Name} is reported as allocated but has no address");
        return isAllocated;
    }

    private bool MayOmitFamily(ServiceRequest request) => request.AllowsPartialRequest
        || (request is { FamilyPolicy: FamilyPolicy.PreferDualStack, RequestedAddresses: [var requested] }
            && cluster.GetAddresses(request.Name.Name).All(address => address == requested));

    private bool CanSatisfy(AddressPool pool, ServiceRequest request)
    {
        if (!IsAllowed(pool, request) || (request.RequestedPool is { } requestedPool && requestedPool != pool.Name))
            return false;
        if (!request.RequestedAddresses.IsEmpty)
        {
            var families = request.RequestedAddresses.Select(address => address.Family).ToHashSet();
            return families.IsSubsetOf(request.Families)
                && (MayOmitFamily(request) || families.Count == request.Families.Length)
                && request.RequestedAddresses.All(
                    address => pool.Contains(address) && IsAvailable(pool, address, request));
        }

        return (request.RequestedPool is not null || (pool.AutoAssign && CanAutoAssign(request)))
            && (HasAvailableAddresses(pool, request) || (request.FamilyPolicy == FamilyPolicy.PreferDualStack
                && request.Families.Any(family => HasAvailableAddresses(pool, request with { Families = [family] }))));
    }

    /// <summary>
    /// Returns whether automatic assignment can proceed. If any pool selects namespaces by label, the allocator waits
    /// until it knows the namespace's labels.
    /// </summary>
    private bool CanAutoAssign(ServiceRequest request) =>
        cluster.Namespaces.ContainsKey(request.Name.Namespace)
        || cluster.Configuration.Pools.All(
            pool => !pool.AutoAssign || pool.Allocation is not { NamespaceSelectors.IsEmpty: false });

    private bool HasAvailableAddresses(AddressPool pool, ServiceRequest request) => request.Families.All(family =>
        EnumerateAddresses(pool).Any(address => address.Family == family && IsAvailable(pool, address, request)
            && (request.SharingScope != SharingScope.KubeVip || !IsHeldByAnother(address, request))));

    private bool IsHeldByAnother(IpAddress address, ServiceRequest request) =>
        !cluster.GetAddresses(request.Name.Name).Contains(address)
        && cluster.Requests.Keys.Any(name => cluster.GetAddresses(name).Contains(address));

    private static bool Consents(ServiceRequest request, ServiceRequest other) =>
        request.SharingScope != SharingScope.Cilium
        || request.SharingNamespaces.Append(request.Name.Namespace).Intersect(["*", other.Name.Namespace]).Any();

    private bool IsAvailable(AddressPool pool, IpAddress address, ServiceRequest request) =>
        !IsAvoided(pool, address) && FindConflicts(address, request).All(holder => IsLeaving(holder, address))
        && (cluster.GetAddresses(request.Name.Name).Contains(address)
            || !(IsUsedByUnmanagedService(address) || IsProtected(address)));

    private bool IsUsedByUnmanagedService(IpAddress address) =>
        cluster.UnmanagedServices.Values.Any(addresses => addresses.Contains(address))
        || cluster.Requests.Values.Any(request => request.ExternalAddresses.Contains(address));

    private bool IsLeaving(ServiceRequest holder, IpAddress address) => !holder.RequestedAddresses.Contains(address)
        && (holder.RequestedAddresses.Where(requested => requested.Family == address.Family).ToList() is [var next, ..]
            ? cluster.Configuration.Pools.Any(pool => pool.Contains(next))
            : cluster.Configuration.Pools.Any(pool => pool.Name == holder.RequestedPool && !pool.Contains(address)));

    private IEnumerable<ServiceRequest> FindConflicts(IpAddress address, ServiceRequest request) =>
        cluster.Requests.Values.Where(other => other.Name != request.Name
            && cluster.GetAddresses(other.Name.Name).Contains(address) && !CanShare(request, other));

    private static bool CanShare(ServiceRequest request, ServiceRequest other) =>
        request.SharingKey is not null && request.SharingKey == other.SharingKey
        && request.SharingScope == other.SharingScope && Consents(request, other) && Consents(other, request)
        && request.BackendKey == other.BackendKey && !request.Ports.Intersect(other.Ports).Any();

    private bool IsAllowed(AddressPool pool, ServiceRequest request)
    {
        if (pool.Allocation is not { } allocation)
            return true;
        var labels = cluster.Namespaces.GetValueOrDefault(request.Name.Namespace);
        var isNamespaceAllowed = (allocation.Namespaces.IsEmpty && allocation.NamespaceSelectors.IsEmpty)
            || allocation.Namespaces.Contains(request.Name.Namespace)
            || (labels is not null && allocation.NamespaceSelectors.Any(selector => selector.Matches(labels)));
        return isNamespaceAllowed && (allocation.ServiceSelectors.IsEmpty
            || allocation.ServiceSelectors.Any(selector => selector.Matches(request.Labels)));
    }

    private AddressPool? FindPool(IpAddress address) =>
        cluster.Configuration.Pools.FirstOrDefault(pool => pool.Contains(address));

    private bool IsFrozen(IpAddress address, ServiceRequest request) =>
        cluster.Configuration.FindPool(address, request.RecordedPool) is { IsFrozen: true };

    private static bool IsAvoided(AddressPool pool, IpAddress address) =>
        pool.AvoidBuggyIps && address.Family == IpFamily.IPv4 && (address.Value & 255) is var lastOctet
        && (lastOctet == 0 || lastOctet == 255);

    private static IEnumerable<IpAddress> EnumerateAddresses(AddressPool pool) => pool.Ranges.SelectMany(range =>
        Enumerable.Range(0, (int)range.Count).Select(i => range.First with { Value = range.First.Value + (UInt128)i }));

    private void CheckCounters()
    {
        var assignedAddresses = cluster.Requests.Keys.SelectMany(name => cluster.GetAddresses(name)).ToHashSet();
        foreach (var pool in cluster.Configuration.Pools)
        {
            var usage = cluster.GetUsage(pool.Name.Value);
            var assignable = EnumerateAddresses(pool)
                .Where(address => !IsProtected(address)).ToList();
            var used =
                assignable.Where(address => assignedAddresses.Contains(address) || IsUsedByUnmanagedService(address))
                .ToList();
            var free = assignable.Except(used).Where(address => !IsAvoided(pool, address)).ToList();
            Assert.Equal(
                (CountByFamily(used, IpFamily.IPv4), CountByFamily(used, IpFamily.IPv6)),
                (usage.AssignedIPv4, usage.AssignedIPv6));
            Assert.Equal(
                (CountByFamily(free, IpFamily.IPv4), CountByFamily(free, IpFamily.IPv6)),
                (usage.AvailableIPv4, usage.AvailableIPv6));
        }

        Assert.Equal(assignedAddresses.Count, cluster.Allocator.AddressCount);
    }

    private static long CountByFamily(List<IpAddress> addresses, IpFamily family) =>
        addresses.Count(address => address.Family == family);
}
