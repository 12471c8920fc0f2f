using Clarion.Model.Pools;

namespace Clarion.Ipam.Pools;

/// <summary>Tracks the free addresses in one range of a pool, and which of them are reserved.</summary>
internal sealed class PoolRange(IpRange range, bool avoidBuggyIps)
{
    /// <summary>
    /// The highest offset at which a descending search starts. The limit keeps IPv6 addresses short and away from the
    /// anycast addresses at the end of a subnet (RFC 2526).
    /// </summary>
    private const uint MaxDescendingOffset = 0xfffe;

    private readonly IntervalSet free = new(range.First.Value, range.Last.Value);
    private readonly IntervalSet unreserved = new(range.First.Value, range.Last.Value);

    public bool IsFull => free.IsEmpty;

    public IpRange Range => range;

    /// <summary>
    /// Gets the number of assignable addresses, whether free or in use. The value saturates at 2^63 − 1.
    /// </summary>
    public long Capacity { get; } = CalculateCapacity(range, avoidBuggyIps);

    /// <summary>Returns the lowest free address that is not skipped, even if it is reserved, or null.</summary>
    public IpAddress? FindFree(ImmutableArray<IpAddress> skipped)
    {
        var candidate = FindLowest(free, range.First.Value);
        while (candidate is { } address && skipped.Contains(address))
            candidate = address == range.Last ? null : FindLowest(free, address.Value + 1);
        return candidate;
    }

    /// <summary>Returns the lowest free address that is not reserved, or null.</summary>
    public IpAddress? FindLowestUnreserved() => FindLowest(unreserved, range.First.Value);

    /// <summary>
    /// Returns a free and unreserved address from the end of the range, or null. It skips IPv4 addresses that end in .0
    /// or .255, because the last address of a range is often a broadcast address.
    /// </summary>
    public IpAddress? FindHighestUnreserved()
    {
        var limit = range.First.Value + UInt128.Min(range.Count - 1, MaxDescendingOffset);
        while (unreserved.FindAtOrBelow(limit) is { } value)
        {
            var address = range.First with { Value = value };
            if (!AddressPool.IsBuggy(address))
                return address;
            if (address == range.First)
                break;
            limit = value - 1;
        }

        return FindLowestUnreserved();
    }

    /// <summary>
    /// Returns whether <c>avoidBuggyIPs</c> excludes the address. The option excludes IPv4 addresses that end in .0 or
    /// .255.
    /// </summary>
    public bool IsAvoided(IpAddress address) => avoidBuggyIps && AddressPool.IsBuggy(address);

    public void MarkUsed(IpAddress address)
    {
        free.Remove(address.Value);
        unreserved.Remove(address.Value);
    }

    public void MarkFree(IpAddress address)
    {
        free.Add(address.Value);
        unreserved.Add(address.Value);
    }

    public void SetReserved(IpAddress address, bool isReserved)
    {
        if (isReserved)
            unreserved.Remove(address.Value);
        else if (free.Contains(address.Value))
            unreserved.Add(address.Value);
    }

    private IpAddress? FindLowest(IntervalSet candidates, UInt128 start)
    {
        while (candidates.FindAtOrAbove(start) is { } value)
        {
            var address = range.First with { Value = value };
            if (!IsAvoided(address))
                return address;
            // An avoided address is never assigned, so remove it once instead of skipping it in every search.
            MarkUsed(address);
        }

        return null;
    }

    private static long CalculateCapacity(IpRange range, bool avoidBuggyIps)
    {
        var count = range.Count;
        if (avoidBuggyIps && range.Family == IpFamily.IPv4)
            count -= CountBuggyIpsBelow(range.Last.Value + 1) - CountBuggyIpsBelow(range.First.Value);
        return count > long.MaxValue ? long.MaxValue : (long)count;
    }

    /// <summary>Counts the IPv4 addresses below the limit that end in .0 or .255.</summary>
    private static UInt128 CountBuggyIpsBelow(UInt128 limit) => ((limit + 255) / 256) + (limit / 256);
}
