namespace Clarion.Primitives;

/// <summary>
/// An inclusive range of IP addresses of one family. The first address is never greater than the last.
/// </summary>
public readonly record struct IpRange
{
    /// <summary>Creates the inclusive range from <paramref name="first"/> to <paramref name="last"/>.</summary>
    /// <exception cref="ArgumentException">The families differ, or the range is reversed.</exception>
    public IpRange(IpAddress first, IpAddress last)
    {
        if (first.Family != last.Family)
            throw new ArgumentException($"Range start {first} and range end {last} belong to different IP families.");
        if (first > last)
            throw new ArgumentException($"Range start {first} is greater than range end {last}.");
        First = first;
        Last = last;
    }

    public IpAddress First { get; }

    public IpAddress Last { get; }

    public IpFamily Family => First.Family;

    /// <summary>
    /// The number of addresses, capped at <see cref="UInt128.MaxValue"/>. Only ::/0 exceeds the cap, by one address.
    /// </summary>
    public UInt128 Count => Last.Value - First.Value == UInt128.MaxValue
        ? UInt128.MaxValue
        : Last.Value - First.Value + 1;

    public static IpRange FromPrefix(Prefix prefix) => new(prefix.Network, prefix.Last);

    public bool Contains(IpAddress address) => address.Family == Family && address >= First && address <= Last;

    public bool Overlaps(IpRange other) => other.Family == Family && First <= other.Last && other.First <= Last;

    /// <summary>Returns the smallest set of CIDR prefixes that covers exactly this range, in ascending order.</summary>
    public IEnumerable<Prefix> ToPrefixes()
    {
        var next = First;
        var last = Last.Value;
        while (true)
        {
            // Find the largest aligned block that starts at this address and ends within the range.
            var hostBits = Math.Min(next.BitCount, (int)UInt128.TrailingZeroCount(next.Value));
            while (Prefix.Create(next, next.BitCount - hostBits).Last.Value > last)
                hostBits--;
            var prefix = Prefix.Create(next, next.BitCount - hostBits);
            yield return prefix;
            if (prefix.Last.Value == last)
                yield break;
            next = next with { Value = prefix.Last.Value + 1 };
        }
    }

    public override string ToString() => $"{First}-{Last}";
}
