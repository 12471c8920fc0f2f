using Clarion.Api.Views;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests when a proxy reports that the requests of a route often fail.</summary>
public sealed class FailingRoutesTests
{
    /// <param name="events">
    /// F is a failure, and a period is a success. A hyphen is a pause of 70 s, and a space is a pause of 10 min.
    /// </param>
    [Theory]
    [InlineData("FF", null)]
    [InlineData("....................FFF", "3/3")]
    [InlineData("F...F...F...F...F...", "5/20")]
    [InlineData("F..........F..........F..........F", null)]
    [InlineData("FFFFFFFF...............................", "8/39")]
    [InlineData("FFFFFFFF................................", null)]
    [InlineData("FFFFF-", "5/5")]
    [InlineData("FFFFF   ", "5/5")]
    [InlineData("FFFFF-.", null)]
    [InlineData("FFFFF.-", null)]
    [InlineData("F.F.F.F", "4/7")]
    [InlineData("F.F.F.F-", null)]
    [InlineData("F.FFFFFFF-", null)]
    [InlineData("F.FFFFFFFF ", "9/10")]
    [InlineData("F-F-F", "3/3")]
    [InlineData("FFFFF-.F", null)]
    [InlineData("FFFFF F", "6/6")]
    [InlineData("F.F.F F", null)]
    public void Route_is_reported_while_many_of_its_latest_requests_fail(string events, string? expected)
    {
        var time = new ManualTime();
        var routes = new FailingRoutes(time);
        foreach (var item in events)
        {
            if (item == 'F')
                routes.RecordFailure(new SiteRoute("HTTPRoute", "a/www"), Failure.InvalidBackend);
            else if (item == '.')
                routes.RecordSuccess(new SiteRoute("HTTPRoute", "a/www"));
            else
                time.Advance(item == '-' ? FailingRouteView.ReportDuration : FailingRoutes.Lifetime);
        }

        var reports = routes.Find().Concat(routes.FindQuietOutages());
        Assert.Equal(expected, reports.Select(route => $"{route.Failures}/{route.Total}").SingleOrDefault());
    }

    [Fact]
    public void Full_table_is_reported_as_incomplete_until_its_entries_expire()
    {
        var time = new ManualTime();
        var routes = new FailingRoutes(time);
        for (var i = 0; i <= FailingRoutes.MaxRoutes; i++)
            routes.RecordFailure(new SiteRoute("HTTPRoute", $"{i}/www"), Failure.InvalidBackend);
        Assert.False(routes.IsComplete);
        time.Advance(FailingRoutes.Lifetime);
        routes.RecordFailure(new SiteRoute("HTTPRoute", "b/www"), Failure.InvalidBackend);
        Assert.True(routes.IsComplete);
    }

    [Fact]
    public void One_namespace_cannot_fill_the_table()
    {
        var routes = new FailingRoutes(new ManualTime());
        for (var i = 0; i < FailingRoutes.MaxRoutes; i++)
            routes.RecordFailure(new SiteRoute("HTTPRoute", $"a/{i}"), Failure.InvalidBackend);
        for (var i = 0; i < FailingRouteView.MinFailures; i++)
            routes.RecordFailure(new SiteRoute("HTTPRoute", "b/www"), Failure.InvalidBackend);
        Assert.Equal("HTTPRoute/b/www", Assert.Single(routes.Find()).Route.ToString());
        Assert.False(routes.IsComplete);

        // A route that recovers makes room for another route of its namespace.
        for (var i = 0; i < FailingRoutes.HistoryLength; i++)
            routes.RecordSuccess(new SiteRoute("HTTPRoute", "a/0"));
        for (var i = 0; i < FailingRouteView.MinFailures; i++)
            routes.RecordFailure(new SiteRoute("HTTPRoute", "a/www"), Failure.InvalidBackend);
        Assert.Equal(2, routes.Find().Count);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(PortProtocol.Tcp)]
    public async Task Real_traffic_starts_and_ends_the_report(PortProtocol? streamProtocol)
    {
        await using var rig = new UpstreamRig(UpstreamProtocol.Http1) { StreamProtocol = streamProtocol };
        await rig.SetEndpointsAsync();
        await SendUntilAsync(rig, reportedRoutes: 1);
        await rig.ServeAsync(connection => connection.RespondAsync("alive"));
        await SendUntilAsync(rig, reportedRoutes: 0);
    }

    private static Task<int> SendUntilAsync(UpstreamRig rig, int reportedRoutes) => Eventually.WaitUntilAsync(
        $"{reportedRoutes} routes are reported", UpstreamRig.WaitTimeout,
        async _ =>
        {
            // A TCPRoute counts connections, so each request needs a new one.
            using var client = rig.CreateClient();
            await Record.ExceptionAsync(
                () => client.GetStringAsync(new Uri("/", UriKind.Relative), TestContext.Current.CancellationToken));
            return rig.Statistics.FailingRoutes.Find().Count;
        },
        count => count == reportedRoutes, TestContext.Current.CancellationToken);
}
