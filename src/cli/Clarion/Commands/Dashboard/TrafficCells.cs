using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Api.Views;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// The request rate, the shares of the status classes and the latency of one or more sites, summed over all proxies.
/// The text of a cell describes the last minute, and its chart has all intervals.
/// </summary>
/// <param name="Errors">The share of the requests with a 5xx status.</param>
/// <param name="Statuses">The share of each status class that has occurred.</param>
/// <param name="Latency">The 95th percentile of the durations.</param>
internal sealed record TrafficCells(Cell Requests, Cell Errors, Cell Statuses, Cell Latency)
{
    /// <summary>The share of errors from which the chart's alert fires.</summary>
    private const double HighErrorShare = 0.05;

    private const double Percentile = 0.95;

    private const int ErrorClass = 5;

    /// <param name="reports">The proxies' reports. Without any, the traffic is unknown rather than zero.</param>
    public static TrafficCells Create(IReadOnlyList<SiteTrafficView> reports)
    {
        if (reports.Count == 0)
            return new TrafficCells(Cell.None, Cell.None, Cell.None, Cell.None);
        var history = Enumerable.Range(0, SiteTrafficView.MaxIntervals).Reverse()
            .Select(age => Sum(reports.Select(report => report.Intervals.ElementAtOrDefault(age)))).ToList();
        var recent = Sum(history.TakeLast(SiteTrafficView.RecentIntervals));
        var intervals = Math.Clamp(reports.Max(report => report.Intervals.Count), 1, SiteTrafficView.RecentIntervals);
        var rate = CountRequests(recent) / (intervals * SiteTrafficView.Interval.TotalSeconds);
        var rateCell = new Cell($"{FormatNumber(rate)}/s", JsonValue.Create(rate));
        var errorTone = GetShare(recent, ErrorClass) switch
        {
            >= HighErrorShare => Tone.Bad,
            > 0 => Tone.Warning,
            _ => Tone.Plain,
        };
        return new TrafficCells(
            rateCell with { History = [.. history.Select(CountRequests)] },
            CreateCell(interval => GetShare(interval, ErrorClass), FormatShare).WithTone(errorTone),
            DescribeStatuses(recent),
            CreateCell(GetLatency, milliseconds => $"{FormatNumber(milliseconds)} ms"));

        Cell CreateCell(Func<TrafficInterval, double> measure, Func<double, string> format)
        {
            var value = measure(recent);
            var cell = CountRequests(recent) == 0 ? Cell.None : new Cell(format(value), JsonValue.Create(value));
            return cell with { History = [.. history.Select(measure)] };
        }
    }

    public Fact[] ToFacts() =>
    [
        new Fact("Requests", "requests", Requests), new Fact("5xx errors", "errors", Errors),
        new Fact("p95 latency", "latency", Latency), new Fact("Responses", "statuses", Statuses),
    ];

    private static TrafficInterval Sum(IEnumerable<TrafficInterval?> intervals)
    {
        var statuses = new int[TrafficInterval.StatusClasses];
        var latencies = new int[TrafficInterval.LatencyBuckets];
        foreach (var interval in intervals.OfType<TrafficInterval>())
        {
            foreach (var (index, count) in interval.Statuses.Take(statuses.Length).Index())
                statuses[index] += count;
            foreach (var (index, count) in interval.Latencies.Take(latencies.Length).Index())
                latencies[index] += count;
        }

        return new TrafficInterval(statuses, latencies);
    }

    private static double CountRequests(TrafficInterval interval) => interval.Statuses.Sum();

    private static double GetShare(TrafficInterval interval, int statusClass) =>
        interval.Statuses[statusClass] / Math.Max(CountRequests(interval), 1);

    /// <summary>Lists the status classes, the most frequent first. The value is the share of 2xx.</summary>
    private static Cell DescribeStatuses(TrafficInterval interval)
    {
        var parts =
            from entry in interval.Statuses.Index()
            where entry.Item > 0
            orderby entry.Item descending
            let name = entry.Index == 0 ? "none" : $"{entry.Index}xx"
            select $"{name}\u00a0{FormatShare(GetShare(interval, entry.Index))}";
        return CountRequests(interval) == 0
            ? Cell.None
            : new Cell(string.Join(", ", parts), JsonValue.Create(GetShare(interval, 2)));
    }

    /// <summary>Returns the percentile in milliseconds. Like Prometheus, it interpolates within a bucket.</summary>
    private static double GetLatency(TrafficInterval interval)
    {
        var rank = interval.Latencies.Sum() * Percentile;
        foreach (var (bucket, count) in interval.Latencies.Index())
        {
            var upper = 1 << bucket;
            var lower = upper / 2;
            if (count > 0 && rank <= count)
                return lower + ((upper - lower) * rank / count);
            rank -= count;
        }

        return 0;
    }

    private static string FormatShare(double share) => $"{FormatNumber(share * 100)}%";

    private static string FormatNumber(double value) => value switch
    {
        > 0 and < 0.1 => "<0.1",
        _ => value.ToString(value < 10 ? "0.#" : "N0", CultureInfo.InvariantCulture),
    };
}
