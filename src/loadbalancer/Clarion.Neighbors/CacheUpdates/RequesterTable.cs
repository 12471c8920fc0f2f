using Clarion.Neighbors.Arp;

namespace Clarion.Neighbors.CacheUpdates;

/// <summary>Records the IPv4 hosts that have sent an ARP request for a load balancer IP, on any node.</summary>
/// <remarks>
/// Any host can forge requests, so a new entry never displaces a recent one. Entries expire only when a limit is
/// reached, because a client that keeps using its cache entry may not send another broadcast for days.
/// </remarks>
/// <param name="isLoadBalancerIp">Returns whether an address may move to this node. It must not allocate.</param>
/// <param name="isNodeIp">Returns whether an address belongs to a node whose requests are only probes.</param>
public sealed class RequesterTable(Func<IpAddress, bool> isLoadBalancerIp, Func<IpAddress, bool> isNodeIp)
{
    /// <summary>The maximum number of (interface, address, host) entries.</summary>
    public const int MaxEntries = 4_096;

    /// <summary>The limit for one address on one interface, so that a flood affects no other address.</summary>
    public const int MaxHostsPerAddress = 256;

    /// <summary>The limit for one host, so that a scan of the pools does not fill the table.</summary>
    public const int MaxAddressesPerHost = 256;

    /// <summary>How long an entry stays at least after a request. It is the ARP timeout of Cisco devices.</summary>
    public static readonly TimeSpan MinLifetime = TimeSpan.FromHours(4);

    /// <summary>The minimum time between two searches for expired entries, which bounds the cost of a flood.</summary>
    private static readonly TimeSpan ExpiryInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<(InterfaceIndex Interface, uint Address, uint Host), Entry> entries = new(MaxEntries);
    private readonly Dictionary<(InterfaceIndex Interface, uint Address), int> countsByAddress = new(MaxEntries);
    private readonly Dictionary<uint, int> countsByHost = new(MaxEntries);
    private Instant nextExpiryAt;

    /// <summary>Records the sender of a frame if it is a client's ARP request. It does not allocate.</summary>
    public void OnFrameReceived(InterfaceIndex index, ReadOnlySpan<byte> frame, Instant now)
    {
        if (!ArpFrame.TryRead(frame, out var request, out _) || !IsFromClient(request))
            return;

        var address = (uint)request.TargetIp.Value;
        var host = (uint)request.SenderIp.Value;
        if (!entries.ContainsKey((index, address, host)))
        {
            if (!HasRoom(index, address, host))
                RemoveExpiredEntries(now);
            if (!HasRoom(index, address, host))
                return;
            AddToCount(countsByAddress, (index, address), 1);
            AddToCount(countsByHost, host, 1);
        }

        entries[(index, address, host)] = new Entry(request.SenderMac, now);
    }

    /// <summary>Returns the hosts that have requested an address on an interface, the most recent first.</summary>
    public IEnumerable<CacheUpdateTarget> GetRequesters(InterfaceIndex index, IpAddress address)
    {
        if (address.Family != IpFamily.IPv4 || !countsByAddress.ContainsKey((index, (uint)address.Value)))
            return [];
        return
            from entry in entries
            where entry.Key.Interface == index && entry.Key.Address == address.Value
            orderby entry.Value.RequestedAt descending
            select new CacheUpdateTarget(new IpAddress(IpFamily.IPv4, entry.Key.Host), entry.Value.Mac);
    }

    private static void AddToCount<TKey>(Dictionary<TKey, int> counts, TKey key, int change)
        where TKey : notnull
    {
        var count = counts.GetValueOrDefault(key) + change;
        if (count == 0)
            counts.Remove(key);
        else
            counts[key] = count;
    }

    /// <summary>
    /// Rejects ARP probes, whose sender is 0.0.0.0, and the announcements, cache updates and conflict probes of nodes.
    /// </summary>
    private bool IsFromClient(in ArpFrame request) => request.Operation == ArpOperation.Request
        && request.SenderIp.IsUnicast && !request.SenderMac.IsGroup && request.SenderMac != default
        && isLoadBalancerIp(request.TargetIp) && !isLoadBalancerIp(request.SenderIp) && !isNodeIp(request.SenderIp);

    private bool HasRoom(InterfaceIndex index, uint address, uint host) => entries.Count < MaxEntries
        && countsByAddress.GetValueOrDefault((index, address)) < MaxHostsPerAddress
        && countsByHost.GetValueOrDefault(host) < MaxAddressesPerHost;

    private void RemoveExpiredEntries(Instant now)
    {
        if (now < nextExpiryAt)
            return;
        nextExpiryAt = now + ExpiryInterval;
        foreach (var (key, entry) in entries)
        {
            if (now - entry.RequestedAt < MinLifetime)
                continue;
            entries.Remove(key);
            AddToCount(countsByAddress, (key.Interface, key.Address), -1);
            AddToCount(countsByHost, key.Host, -1);
        }
    }

    private readonly record struct Entry(MacAddress Mac, Instant RequestedAt);
}
