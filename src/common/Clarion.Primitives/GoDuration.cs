using System.Buffers;
using System.Globalization;

namespace Clarion.Primitives;

/// <summary>A duration in the syntax of Go's <c>time.ParseDuration</c>, such as 1h30m, 1.5s or 0.</summary>
/// <param name="Nanoseconds">The duration in nanoseconds. As in Go, the maximum is about 292 years.</param>
public readonly record struct GoDuration(long Nanoseconds)
{
    /// <summary>
    /// The unit suffixes and their lengths in nanoseconds. <c>ms</c> must precede <c>m</c> so that it matches first.
    /// </summary>
    private static readonly (string Name, decimal Nanoseconds)[] Units =
    [
        ("ns", 1), ("us", 1_000), ("µs", 1_000), ("ms", 1_000_000), ("s", 1_000_000_000), ("m", 60_000_000_000m),
        ("h", 3_600_000_000_000m),
    ];

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789.");

    public TimeSpan ToTimeSpan() => TimeSpan.FromTicks(Nanoseconds / TimeSpan.NanosecondsPerTick);

    /// <summary>Parses a duration. Returns false if the syntax is invalid or the value exceeds Go's range.</summary>
    public static bool TryParse(string text, out GoDuration duration)
    {
        duration = default;
        var remaining = text.AsSpan().TrimStart('-');
        if (remaining is "0")
            return true;
        if (remaining.IsEmpty || text.Length - remaining.Length > 1)
            return false;
        var sum = 0m;
        while (!remaining.IsEmpty)
        {
            if (!TryReadTerm(ref remaining, out var nanoseconds))
                return false;
            sum += nanoseconds;
            if (sum > long.MaxValue)
                return false;
        }

        duration = new GoDuration((long)sum * (text[0] == '-' ? -1 : 1));
        return true;
    }

    private static bool TryReadTerm(ref ReadOnlySpan<char> remaining, out decimal nanoseconds)
    {
        nanoseconds = 0;
        var digitCount = remaining.IndexOfAnyExcept(Digits);
        if (digitCount is <= 0 or > 20 || !decimal.TryParse(
            remaining[..digitCount], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number))
            return false;
        remaining = remaining[digitCount..];
        foreach (var (name, unitNanoseconds) in Units)
        {
            if (!remaining.StartsWith(name, StringComparison.Ordinal))
                continue;
            // Check the range before multiplying, because the product could overflow even a decimal.
            if (number > long.MaxValue / unitNanoseconds)
                return false;
            nanoseconds = number * unitNanoseconds;
            remaining = remaining[name.Length..];
            return true;
        }

        return false;
    }
}
