using System.Runtime.InteropServices;
using Clarion.Ipam.Pools;
using Clarion.Ipam.Services;
using Clarion.Model.Services;

namespace Clarion.Ipam.Addresses;

/// <summary>
/// Tracks which Services hold which addresses across all pools, and keeps the free lists of the pools in sync. A
/// Service's sharing key, backend key and ports must not change while it is in this table: remove the Service, change
/// its request, and add it again.
/// </summary>
internal sealed class AddressTable(PoolTable pools, Reservations reservations)
{
    private readonly Dictionary<IpAddress, AddressUse> uses = [];
    private readonly Dictionary<IpAddress, List<OtherUse>> otherUses = [];
    private readonly Dictionary<string, List<IpAddress>> bySharingKey = new(StringComparer.Ordinal);
    private readonly Stack<AddressUse> spareEntries = [];

    /// <summary>Gets the number of distinct addresses that managed Services hold.</summary>
    public int Count => uses.Count;

    /// <summary>
    /// Gets the pools in which <see cref="PoolState.OtherUses"/> or their Services changed. The reader clears the set.
    /// </summary>
    public HashSet<PoolState> PoolsWithChangedOtherUses { get; } = [];

    /// <summary>
    /// Gets the held addresses for which a holder has requested a replacement. The request may have changed since, so
    /// <see cref="CanTake"/> decides whether another Service gets such an address.
    /// </summary>
    public SortedSet<IpAddress> Unwanted { get; } = [];

    /// <summary>Returns whether a Service holds the address or it has an <see cref="OtherUse"/>.</summary>
    public bool IsUsed(IpAddress address) => uses.ContainsKey(address) || otherUses.ContainsKey(address);

    /// <summary>Returns the managed Services that hold the address.</summary>
    public IReadOnlyList<ServiceState> GetHolders(IpAddress address) =>
        uses.TryGetValue(address, out var use) ? use.Holders : Array.Empty<ServiceState>();

    /// <summary>Returns the addresses that are held under a sharing key.</summary>
    public ReadOnlySpan<IpAddress> GetSharedAddresses(string key) =>
        bySharingKey.TryGetValue(key, out var addresses) ? CollectionsMarshal.AsSpan(addresses) : [];

    /// <summary>Returns the sharing key of an address, or null if the address is free or not shared.</summary>
    public string? GetSharingKey(IpAddress address) => uses.GetValueOrDefault(address)?.SharingKey;

    /// <summary>
    /// Finds a managed Service that holds the address and cannot share it with the given Service. Returns null if there
    /// is none.
    /// </summary>
    /// <param name="skipLeaving">
    /// Whether to skip the holders that request a replacement for the address. The Ingress is never skipped, because
    /// the names of all its sites would lead to the other Service.
    /// </param>
    public ServiceState? FindConflictingHolder(IpAddress address, ServiceState service, bool skipLeaving = false)
    {
        if (!uses.TryGetValue(address, out var use))
            return null;
        foreach (var other in use.Holders)
        {
            if (skipLeaving && other.RequestsReplacement(address) && !IsIngress(other))
                continue;
            if (!ReferenceEquals(other, service) && !SharingRules.CanShare(other.Request, service.Request))
                return other;
        }

        return null;
    }

    /// <summary>Returns whether the address can be assigned to the Service, either exclusively or shared.</summary>
    public bool IsAvailableTo(IpAddress address, ServiceState service) =>
        FindConflictingHolder(address, service) is null && FindBlockingUse(address, service) is null;

    /// <summary>Returns whether the address is available once the holders that request a replacement lose it.</summary>
    public bool CanTake(IpAddress address, ServiceState service) =>
        FindConflictingHolder(address, service, skipLeaving: true) is null && FindBlockingUse(address, service) is null;

    /// <summary>
    /// Describes the Service that prevents this Service from using the address. Returns null if there is no conflict.
    /// </summary>
    public string? DescribeConflict(IpAddress address, ServiceState service)
    {
        if (FindConflictingHolder(address, service, skipLeaving: true) is { } holder)
            return SharingRules.DescribeConflict(address, holder.Request, service.Request);
        return FindBlockingUse(address, service)?.Describe(address);
    }

    /// <summary>Returns the fix for the conflict that <see cref="DescribeConflict"/> describes first.</summary>
    /// <returns>The fix for an <see cref="OtherUse"/>, or null if a managed Service holds the address.</returns>
    public string? FindConflictFix(ServiceState service)
    {
        var address = service.Request.RequestedAddresses.First(requested => !CanTake(requested, service));
        var holder = FindConflictingHolder(address, service, skipLeaving: true);
        return holder is null ? FindBlockingUse(address, service)?.Fix : null;
    }

    /// <summary>Returns the other use of an address whose Service has the lowest name, or null.</summary>
    public OtherUse? FindOtherUse(IpAddress address) => otherUses.GetValueOrDefault(address)?.MinBy(use => use.Service);

    public void Add(IpAddress address, ServiceState service)
    {
        var wasUsed = IsUsed(address);
        ref var use = ref CollectionsMarshal.GetValueRefOrAddDefault(uses, address, out var hasEntry);
        if (!hasEntry)
            use = spareEntries.Count > 0 ? spareEntries.Pop() : new AddressUse();
        if (!wasUsed)
            pools.Find(address)?.MarkUsed(address);
        use!.Holders.Add(service);
        UpdateOtherUses(address);
        if (use.Holders.Count == 1 && service.Request.SharingKey is { } key)
            AddToSharingIndex(key, address);
    }

    public void Remove(IpAddress address, ServiceState service)
    {
        var use = uses[address];
        var isRemoved = use.Holders.Remove(service);
        Invariant.Check(isRemoved, "only a Service that holds an address can release it");
        if (use.Holders.Count > 0)
            return;
        if (service.Request.SharingKey is { } key)
            RemoveFromSharingIndex(key, address);
        uses.Remove(address);
        Unwanted.Remove(address);
        spareEntries.Push(use);
        MarkFreeIfUnused(address);
        UpdateOtherUses(address);
    }

    public void AddOtherUse(IpAddress address, OtherUse use)
    {
        if (!IsUsed(address))
            pools.Find(address)?.MarkUsed(address);
        if (otherUses.TryGetValue(address, out var existing))
            existing.Add(use);
        else
            otherUses.Add(address, [use]);
        UpdateOtherUses(address);
    }

    public void RemoveOtherUse(IpAddress address, OtherUse use)
    {
        var existing = otherUses[address];
        existing.Remove(use);
        if (existing.Count == 0)
            otherUses.Remove(address);
        MarkFreeIfUnused(address);
        UpdateOtherUses(address);
    }

    /// <summary>Initializes a newly created pool by marking the addresses that Services already hold.</summary>
    public void MarkExistingAddressesUsed(PoolState pool)
    {
        foreach (var address in uses.Keys.Union(otherUses.Keys))
        {
            if (!ReferenceEquals(pools.Find(address), pool))
                continue;
            pool.MarkUsed(address);
            UpdateOtherUses(address);
        }
    }

    private static bool IsIngressService(ServiceState service, OtherUse use, IpAddress address) =>
        service.Name.Namespace == use.Service.Namespace && service.Request.RequestedAddresses.Contains(address);

    private bool IsIngress(ServiceState service) => service.Request.RequestedAddresses.Any(
        address => otherUses.GetValueOrDefault(address)?.Any(
            use => use.Kind == OtherUseKind.Ingress && IsIngressService(service, use, address)) == true);

    private void UpdateOtherUses(IpAddress address)
    {
        if (pools.Find(address) is not { } pool)
            return;
        if (otherUses.ContainsKey(address) && !uses.ContainsKey(address))
            pool.OtherUses.Add(address);
        else if (!pool.OtherUses.Remove(address))
            return;
        PoolsWithChangedOtherUses.Add(pool);
    }

    private void MarkFreeIfUnused(IpAddress address)
    {
        if (IsUsed(address) || pools.Find(address) is not { } pool)
            return;
        pool.MarkFree(address);
        pool.SetReserved(address, reservations.IsReserved(address));
    }

    /// <summary>
    /// Finds another use that prevents the Service from getting the address, or returns null. A Service keeps an
    /// address that it already holds, regardless of other uses.
    /// </summary>
    private OtherUse? FindBlockingUse(IpAddress address, ServiceState service)
    {
        if (!otherUses.TryGetValue(address, out var existing) || service.Addresses.Contains(address))
            return null;
        // Any tenant can set spec.externalIPs, so the field must not keep a Service from an address that it released.
        var ignoresExternalIPs = service.Request.ExternalAddresses.Contains(address)
            || service.OrphanedAddresses.Contains(address) || reservations.IsHeldFor(address, service.Name);
        foreach (var use in existing)
        {
            var isBlocking = use.Kind switch
            {
                OtherUseKind.ExternalIP => !ignoresExternalIPs,
                // Once a Service holds the address, the sharing rules decide.
                OtherUseKind.Ingress => !uses.ContainsKey(address) && !IsIngressService(service, use, address),
                _ => true,
            };
            if (isBlocking)
                return use;
        }

        return null;
    }

    private void AddToSharingIndex(string key, IpAddress address)
    {
        if (!bySharingKey.TryGetValue(key, out var addresses))
            bySharingKey.Add(key, addresses = []);
        addresses.Add(address);
    }

    private void RemoveFromSharingIndex(string key, IpAddress address)
    {
        var addresses = bySharingKey[key];
        addresses.Remove(address);
        if (addresses.Count == 0)
            bySharingKey.Remove(key);
    }
}

/// <summary>Lists the Services that hold one address. There is more than one only if the address is shared.</summary>
internal sealed class AddressUse
{
    /// <summary>Gets the Services that hold the address. The list is never empty while the address is in use.</summary>
    public List<ServiceState> Holders { get; } = new(1);

    /// <summary>Gets the sharing key of the holders, or null if the address is not shared.</summary>
    public string? SharingKey => Holders[0].Request.SharingKey;
}
