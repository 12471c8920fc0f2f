using System.Numerics;

namespace Clarion.Routing.Addresses;

/// <summary>An immutable set of IP addresses, which does not depend on how its prefixes were written.</summary>
internal sealed class AddressSet
{
    /// <summary>The number of the first IPv6 address. All IPv4 addresses precede it.</summary>
    private static readonly BigInteger FirstIPv6 = BigInteger.One << 32;

    private static readonly BigInteger AddressCount = FirstIPv6 + (BigInteger.One << 128);

    /// <summary>The intervals in ascending order. They exclude their ends, and neither overlap nor touch.</summary>
    private readonly List<(BigInteger Start, BigInteger End)> intervals = [];

    private AddressSet(IEnumerable<(BigInteger Start, BigInteger End)> unordered)
    {
        foreach (var (start, end) in unordered.Where(interval => interval.Start < interval.End).Order())
        {
            if (intervals is [.., var last] && start <= last.End)
                intervals[^1] = (last.Start, BigInteger.Max(last.End, end));
            else
                intervals.Add((start, end));
        }
    }

    public static AddressSet Empty { get; } = new([]);

    public static AddressSet All { get; } = Empty.Invert();

    public int IntervalCount => intervals.Count;

    public static AddressSet Create(IEnumerable<Prefix> prefixes) =>
        new(prefixes.Select(prefix => (ToNumber(prefix.Network), ToNumber(prefix.Last) + 1)));

    public AddressSet Invert()
    {
        var starts = intervals.Select(interval => interval.End).Prepend(BigInteger.Zero);
        var ends = intervals.Select(interval => interval.Start).Append(AddressCount);
        return new AddressSet(starts.Zip(ends));
    }

    /// <summary>Returns one of the two sets if possible, so that the rules of one policy share its memory.</summary>
    public AddressSet Union(AddressSet other)
    {
        if (Contains(other))
            return this;
        return other.Contains(this) ? other : new AddressSet(intervals.Concat(other.intervals));
    }

    public bool Contains(AddressSet other)
    {
        var index = 0;
        foreach (var (start, end) in other.intervals)
        {
            while (index < intervals.Count && intervals[index].End < end)
                index++;
            if (index == intervals.Count || intervals[index].Start > start)
                return false;
        }

        return true;
    }

    private static BigInteger ToNumber(IpAddress address) =>
        address.Family == IpFamily.IPv4 ? address.Value : FirstIPv6 + address.Value;
}
