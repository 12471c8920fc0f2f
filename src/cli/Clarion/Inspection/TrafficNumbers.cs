using System.Globalization;
using Clarion.Api.Views;

namespace Clarion.Inspection;

/// <summary>Computes and formats the rates, shares and latencies that the proxies measure.</summary>
internal static class TrafficNumbers
{
    /// <summary>The first bucket of <see cref="TrafficInterval.Latencies"/> whose requests take over 1 s.</summary>
    public const int FirstSlowBucket = 11;

    private const double Percentile = 0.95;

    /// <summary>Adds up lists of counters, which can omit their trailing zeros.</summary>
    public static int[] Sum(IEnumerable<IReadOnlyList<int>> lists, int length)
    {
        var sums = new int[length];
        foreach (var (index, count) in lists.SelectMany(list => list.Take(length).Index()))
            sums[index] += count;
        return sums;
    }

    /// <summary>Returns the upper bound in milliseconds of the bucket with the 95th percentile, or 0.</summary>
    public static double GetP95(IReadOnlyList<int> latencies)
    {
        var rank = latencies.Sum() * Percentile;
        foreach (var (bucket, count) in latencies.Index())
        {
            if (count > 0 && rank <= count)
                return 1 << bucket;
            rank -= count;
        }

        return 0;
    }

    /// <summary>Formats the result of <see cref="GetP95"/> as a range, because the buckets are coarse.</summary>
    public static string FormatP95(double upperBound) => upperBound switch
    {
        0 => Cell.None.Text,
        1 => "<1 ms",
        < 1024 => $"{upperBound / 2}-{upperBound} ms",
        < 1 << (TrafficInterval.LatencyBuckets - 1) => $"{FormatNumber(upperBound / 2048)}-{upperBound / 1024} s",
        _ => $">{upperBound / 2048} s",
    };

    public static string FormatDuration(double seconds) =>
        seconds < 1 ? $"{FormatNumber(seconds * 1000)} ms" : $"{FormatNumber(seconds)} s";

    public static string FormatShare(double share) => $"{FormatNumber(share * 100)}%";

    /// <summary>Returns the tone for a share of failed requests. It is bad from the share of the alert.</summary>
    public static Tone GetErrorTone(double share) => share switch
    {
        >= 0.05 => Tone.Bad,
        > 0 => Tone.Warning,
        _ => Tone.Plain,
    };

    public static string FormatNumber(double value) => value switch
    {
        > 0 and < 0.1 => "<0.1",
        _ => value.ToString(value < 10 ? "0.#" : "N0", CultureInfo.InvariantCulture),
    };
}
