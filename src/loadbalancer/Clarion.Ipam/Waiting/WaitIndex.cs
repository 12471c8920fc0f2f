using Clarion.Ipam.Services;
using Clarion.Model.Pools;

namespace Clarion.Ipam.Waiting;

/// <summary>Indexes waiting Services by the resource that they wait for, oldest Service first.</summary>
internal sealed class WaitIndex
{
    private readonly Dictionary<WaitKey, SortedSet<ServiceState>> byKey = [];

    public int CountWaiting(WaitKey key) => byKey.TryGetValue(key, out var waiting) ? waiting.Count : 0;

    /// <summary>Counts the distinct Services that wait for either key.</summary>
    public int CountWaiting(WaitKey first, WaitKey second)
    {
        if (!byKey.TryGetValue(first, out var firstWaiters))
            return CountWaiting(second);
        return byKey.TryGetValue(second, out var secondWaiters)
            ? firstWaiters.Count + secondWaiters.Count(service => !firstWaiters.Contains(service))
            : firstWaiters.Count;
    }

    /// <summary>Returns the Services that wait for a key, oldest first.</summary>
    public IEnumerable<ServiceState> GetWaiting(WaitKey key) => byKey.GetValueOrDefault(key) ?? [];

    public void Add(ServiceState service, WaitKey key)
    {
        if (!byKey.TryGetValue(key, out var waiting))
            byKey.Add(key, waiting = []);
        if (waiting.Add(service))
            service.WaitKeys.Add(key);
    }

    /// <summary>
    /// Removes all registrations of the Service. Call this before the Service's creation time or name changes, because
    /// the index is sorted by these values.
    /// </summary>
    public void Remove(ServiceState service)
    {
        foreach (var key in service.WaitKeys)
        {
            var waiting = byKey[key];
            waiting.Remove(service);
            if (waiting.Count == 0)
                byKey.Remove(key);
        }

        service.WaitKeys.Clear();
    }

    /// <summary>
    /// Offers an address to the waiting Services until one accepts it: first to those that request it, then to those
    /// that have it in their record, and then to the rest. Returns whether a Service accepted.
    /// </summary>
    /// <param name="otherKey">The key under which the remaining Services wait: a pool or a sharing key.</param>
    /// <param name="tryAccept">
    /// Returns true if the Service accepts the offer. The callback may modify this index only if it returns true.
    /// </param>
    public bool Offer(IpAddress address, WaitKey otherKey, Func<ServiceState, bool> tryAccept) =>
        OfferOldestFirst(WaitKey.FromAddress(address), tryAccept)
        || OfferOldestFirst(WaitKey.FromRecord(address), tryAccept)
        || OfferOldestFirst(otherKey, tryAccept);

    private bool OfferOldestFirst(WaitKey key, Func<ServiceState, bool> tryAccept)
    {
        if (!byKey.TryGetValue(key, out var waiting))
            return false;
        foreach (var service in waiting)
        {
            if (tryAccept(service))
                return true;
        }

        return false;
    }
}

/// <summary>
/// Identifies a resource that a Service can wait for: a pool's IP family, a specific address or a sharing key.
/// </summary>
internal readonly record struct WaitKey(
    PoolName Pool, IpFamily Family, IpAddress Address, string? SharingKey, bool IsRecorded = false)
{
    /// <summary>A key that no Service waits for.</summary>
    public static readonly WaitKey None;

    /// <summary>Creates a key for any address of an IP family in a pool.</summary>
    public static WaitKey FromPool(PoolName pool, IpFamily family) => new(pool, family, default, null);

    /// <summary>Creates a key for an explicitly requested address.</summary>
    public static WaitKey FromAddress(IpAddress address) => new(default, default, address, null);

    /// <summary>Creates a key for an address that a Service had before or lists in <c>spec.externalIPs</c>.</summary>
    public static WaitKey FromRecord(IpAddress address) => new(default, default, address, null, IsRecorded: true);

    /// <summary>Creates a key for any address that is shared under a sharing key.</summary>
    public static WaitKey FromSharingKey(string sharingKey) => new(default, default, default, sharingKey);
}
