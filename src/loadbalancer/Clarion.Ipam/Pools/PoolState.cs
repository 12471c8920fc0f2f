using Clarion.Model.Hosts;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Primitives.Selectors;

namespace Clarion.Ipam.Pools;

/// <summary>
/// Tracks which addresses of an active pool are in use. The counter arrays have one element per IP family.
/// </summary>
internal sealed class PoolState
{
    private readonly PoolRange[] ranges;
    private readonly ImmutableArray<HostAddress> hosts;
    private readonly long[] usedCounts = new long[2];
    private readonly long[] capacity = new long[2];
    private readonly long[] protectedCounts = new long[2];

    /// <summary>
    /// The number of addresses in use that <c>avoidBuggyIPs</c> excludes. They are not part of the capacity, so they do
    /// not reduce the available count.
    /// </summary>
    private readonly long[] usedAvoidedCounts = new long[2];

    /// <summary>
    /// The index at which the search for a free address starts. Earlier ranges have no free address of that family.
    /// </summary>
    private readonly int[] searchStart = new int[2];

    /// <param name="hosts">
    /// The host addresses that the pool does not allow, sorted by address. Searches for a free address skip them.
    /// </param>
    public PoolState(AddressPool definition, ImmutableArray<HostAddress> hosts)
    {
        Definition = definition;
        this.hosts = hosts;
        ProtectedHosts = hosts.RemoveAll(host => !host.IsProtectedIn(definition));
        ranges = [.. definition.Ranges.Select(range => new PoolRange(range, definition.AvoidBuggyIps))];
        foreach (var range in ranges)
        {
            ref var sum = ref capacity[GetFamilyIndex(range.Range.Family)];
            sum = long.MaxValue - sum < range.Capacity ? long.MaxValue : sum + range.Capacity;
        }

        foreach (var (address, _, _) in hosts)
        {
            if (FindProtectedHost(address) is not null && !IsAvoided(address))
                protectedCounts[GetFamilyIndex(address.Family)]++;
            ranges[GetRangeIndex(address)].MarkUsed(address);
        }

        LastResorts = [.. hosts.OrderBy(host => host.Kind).Select(host => host.Address).Where(IsAssignable)];
    }

    public AddressPool Definition { get; }

    /// <summary>Gets the host addresses that the pool never assigns, sorted by address.</summary>
    public ImmutableArray<HostAddress> ProtectedHosts { get; }

    /// <summary>Gets the other host addresses, in the order to assign them if the pool is otherwise full.</summary>
    public ImmutableArray<IpAddress> LastResorts { get; }

    /// <summary>Gets the addresses that are in use although no managed Service holds them.</summary>
    public SortedSet<IpAddress> OtherUses { get; } = [];

    /// <summary>Gets whether <c>avoidBuggyIPs</c> excludes any address of the pool.</summary>
    public bool HasAvoidedAddresses =>
        ranges.Any(range => range.Range.Family == IpFamily.IPv4 && range.Capacity < (long)range.Range.Count);

    public PoolName Name => Definition.Name;

    /// <summary>
    /// Returns whether this state was created from the same definition instance and the same host addresses.
    /// </summary>
    public bool IsCreatedFrom(AddressPool definition, ImmutableArray<HostAddress> otherHosts) =>
        ReferenceEquals(Definition, definition) && hosts.AsSpan().SequenceEqual(otherHosts.AsSpan());

    public bool HasFamily(IpFamily family) => Definition.Ranges.Any(range => range.Family == family);

    /// <summary>
    /// Finds an IP family that the Service needs and the pool does not contain. Returns null if the pool contains all
    /// required families, even if it is full. With <c>PreferDualStack</c>, one family is enough.
    /// </summary>
    public IpFamily? FindMissingFamily(ServiceRequest request)
    {
        var missing = request.Families.RemoveAll(HasFamily);
        var isOneFamilyEnough = request.FamilyPolicy == FamilyPolicy.PreferDualStack;
        if (missing.IsEmpty || (isOneFamilyEnough && missing.Length < request.Families.Length))
            return null;
        return missing[0];
    }

    /// <summary>Returns the number of distinct addresses of the family that are in use.</summary>
    public long GetUsedCount(IpFamily family) => usedCounts[GetFamilyIndex(family)];

    public long GetAvailableCount(IpFamily family)
    {
        var index = GetFamilyIndex(family);
        var usedAssignable = usedCounts[index] - usedAvoidedCounts[index];
        return Math.Max(0, capacity[index] - protectedCounts[index] - usedAssignable);
    }

    /// <summary>
    /// Returns the first free address that is not skipped, even if it is reserved, or null. The ranges are searched in
    /// the order of <c>spec.addresses</c>.
    /// </summary>
    public IpAddress? FindFree(IpFamily family, ImmutableArray<IpAddress> skipped)
    {
        for (var i = SkipFullRanges(family); i < ranges.Length; i++)
        {
            if (ranges[i].Range.Family == family && ranges[i].FindFree(skipped) is { } address)
                return address;
        }

        return null;
    }

    /// <summary>Returns the first free address that is not reserved, or null.</summary>
    public IpAddress? FindFirstUnreserved(IpFamily family)
    {
        for (var i = SkipFullRanges(family); i < ranges.Length; i++)
        {
            if (ranges[i].Range.Family == family && ranges[i].FindLowestUnreserved() is { } address)
                return address;
        }

        return null;
    }

    /// <summary>Returns a free and unreserved address from the end of the pool, or null.</summary>
    public IpAddress? FindLastUnreserved(IpFamily family)
    {
        for (var i = ranges.Length - 1; i >= 0; i--)
        {
            if (ranges[i].Range.Family == family && ranges[i].FindHighestUnreserved() is { } address)
                return address;
        }

        return null;
    }

    /// <summary>Sets whether a free address is reserved. The call has no effect on an address that is in use.</summary>
    public void SetReserved(IpAddress address, bool isReserved) =>
        ranges[GetRangeIndex(address)].SetReserved(address, isReserved);

    /// <summary>
    /// Returns the index of the range that contains the address. Addresses are assigned by range index first and then
    /// in ascending order.
    /// </summary>
    public int GetRangeIndex(IpAddress address)
    {
        for (var i = 0; i < ranges.Length; i++)
        {
            if (ranges[i].Range.Contains(address))
                return i;
        }

        throw new InvariantException("the address belongs to the pool");
    }

    public bool IsAvoided(IpAddress address) => Definition.Avoids(address);

    /// <summary>
    /// Returns whether an address in this pool may be assigned to Services, regardless of whether it is free.
    /// </summary>
    public bool IsAssignable(IpAddress address) => !IsAvoided(address) && FindProtectedHost(address) is null;

    /// <summary>Returns whether the pool already treats an address at least as cautiously as a host requires.</summary>
    public bool AccountsFor(HostAddress host) => HostAddress.Find(hosts, host.Address)?.Kind <= host.Kind;

    /// <summary>Returns the entry of <see cref="ProtectedHosts"/> for an address, or null.</summary>
    public HostAddress? FindProtectedHost(IpAddress address) => HostAddress.Find(ProtectedHosts, address);

    /// <summary>
    /// Marks an address as in use. A protected address counts as neither used nor free, even if a Service has it.
    /// </summary>
    public void MarkUsed(IpAddress address)
    {
        if (FindProtectedHost(address) is not null)
            return;
        ranges[GetRangeIndex(address)].MarkUsed(address);
        usedCounts[GetFamilyIndex(address.Family)]++;
        if (IsAvoided(address))
            usedAvoidedCounts[GetFamilyIndex(address.Family)]++;
    }

    public void MarkFree(IpAddress address)
    {
        if (FindProtectedHost(address) is not null)
            return;
        var index = GetRangeIndex(address);
        if (HostAddress.Find(hosts, address) is null)
            ranges[index].MarkFree(address);
        usedCounts[GetFamilyIndex(address.Family)]--;
        if (IsAvoided(address))
            usedAvoidedCounts[GetFamilyIndex(address.Family)]--;
        ref var start = ref searchStart[GetFamilyIndex(address.Family)];
        start = Math.Min(start, index);
    }

    /// <summary>Returns whether the pool has no <c>serviceSelectors</c> or one of them matches the Service.</summary>
    public bool MatchesServiceSelectors(ServiceRequest request) =>
        Definition.Allocation is not { ServiceSelectors.IsEmpty: false } allocation
        || MatchesAny(allocation.ServiceSelectors, request.Labels);

    /// <summary>
    /// Returns whether the pool has no namespace restriction, lists the namespace in <c>namespaces</c>, or matches it
    /// with <c>namespaceSelectors</c>.
    /// </summary>
    /// <param name="labels">
    /// The namespace's labels, or null if they are unknown, in which case no selector matches.
    /// </param>
    public bool AllowsNamespace(string name, LabelSet? labels)
    {
        if (Definition.Allocation is not { } allocation
            || (allocation.Namespaces.IsEmpty && allocation.NamespaceSelectors.IsEmpty))
            return true;
        return allocation.Namespaces.Contains(name)
            || (labels is not null && MatchesAny(allocation.NamespaceSelectors, labels));
    }

    /// <summary>Returns the index of the first range that may have a free address of the family.</summary>
    private int SkipFullRanges(IpFamily family)
    {
        ref var start = ref searchStart[GetFamilyIndex(family)];
        while (start < ranges.Length && (ranges[start].Range.Family != family || ranges[start].IsFull))
            start++;
        return start;
    }

    private static bool MatchesAny(ImmutableArray<Selector> selectors, LabelSet labels) =>
        selectors.Any(selector => selector.Matches(labels));

    private static int GetFamilyIndex(IpFamily family) => family == IpFamily.IPv4 ? 0 : 1;
}
