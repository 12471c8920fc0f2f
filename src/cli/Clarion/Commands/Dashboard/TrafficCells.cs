using System.Text.Json.Nodes;
using Clarion.Api.Views;
using static Clarion.Inspection.TrafficNumbers;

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
        return new TrafficCells(
            rateCell with { History = [.. history.Select(CountRequests)] },
            CreateCell(interval => GetShare(interval, ErrorClass), FormatShare)
                .WithTone(GetErrorTone(GetShare(recent, ErrorClass))),
            DescribeStatuses(recent),
            CreateCell(interval => GetP95(interval.Latencies), FormatP95));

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
        var known = intervals.OfType<TrafficInterval>().ToList();
        return new TrafficInterval(
            TrafficNumbers.Sum(known.Select(interval => interval.Statuses), TrafficInterval.StatusClasses),
            TrafficNumbers.Sum(known.Select(interval => interval.Latencies), TrafficInterval.LatencyBuckets));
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
}
