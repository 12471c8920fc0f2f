using Clarion.Api.Views;

namespace Clarion.Inspection;

/// <summary>The recent requests that one site has sent to one backend.</summary>
/// <param name="Reports">One report from each proxy that has had such requests.</param>
internal sealed record BackendTraffic(BackendId Backend, IReadOnlyList<BackendTrafficView> Reports)
{
    public int Requests { get; } = Reports.Sum(report => report.Requests);

    public int Failures { get; } = Reports.Sum(report => report.Failures);

    /// <summary>The durations of the successful requests, without WebSockets and long polls.</summary>
    public int[] Latencies { get; } =
        TrafficNumbers.Sum(Reports.Select(report => report.Latencies), TrafficInterval.LatencyBuckets);

    /// <summary>The requests per second. A period starts with a request, so a short one would exaggerate.</summary>
    public double Rate =>
        Reports.Sum(report => report.Requests / Math.Max(report.Seconds, SiteTrafficView.Interval.TotalSeconds));

    /// <summary>The average seconds that a request in <see cref="Latencies"/> waits for each party.</summary>
    public IReadOnlyList<(WaitedParty Party, double Seconds)> Waits =>
    [
        (WaitedParty.Backend, GetAverage(report => report.BackendSeconds)),
        (WaitedParty.Login, GetAverage(report => report.LoginSeconds)),
        (WaitedParty.Client, GetAverage(report => report.ClientSeconds)),
    ];

    /// <summary>Returns the backends of a site that have had requests, sorted by name.</summary>
    public static List<BackendTraffic> FindAll(IEnumerable<SiteTrafficView> reports) =>
    [
        .. from report in reports.SelectMany(site => site.Backends ?? [])
           where report.Requests > 0
           group report by report.Backend.WithoutVariant into backend
           orderby backend.Key.Text
           select new BackendTraffic(backend.Key, [.. backend]),
    ];

    private double GetAverage(Func<BackendTrafficView, double> getSeconds) =>
        Reports.Sum(getSeconds) / Math.Max(Latencies.Sum(), 1);
}

/// <summary>A party for which a request waits.</summary>
internal enum WaitedParty
{
    Backend,
    Login,
    Client,
}
