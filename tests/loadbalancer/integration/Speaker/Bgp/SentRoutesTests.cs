using Clarion.Api.Reports;
using Clarion.Model.Advertisements;
using Clarion.Placement.Bgp;
using Clarion.Primitives;
using Clarion.Speaker.Bgp;
using Clarion.Testing.Logging;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>Tests that the speaker's report contains the routes that a session has actually sent.</summary>
public sealed class SentRoutesTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Report_lists_routes_only_while_an_established_session_has_sent_them()
    {
        await using var session = new LoopbackSession(new CapturingLogger());
        var builder = new BgpSectionBuilder(() => [session.Loop.Status], TimeProvider.System);
        session.Advertise(CreateRoutes("10.7.0.1", "10.7.0.2", "10.7.0.3"));
        using var socket = await session.AcceptAsync(Cancellation);
        Assert.Empty(builder.Build().Sessions[0].Routes);

        LoopbackSession.Establish(socket);
        var report = await WaitForAsync(builder, current => current.Routes is [{ Prefixes: ["10.7.0.1-10.7.0.3"] }]);
        Assert.Equal(("127.0.0.1", 7u), (report.Routes[0].NextHop, report.Routes[0].Med));
        Assert.Equal([64500u], report.Routes[0].AsPath);

        session.Advertise(CreateRoutes("10.7.0.1", "10.7.0.3"));
        await WaitForAsync(builder, current => current.Routes is [{ Prefixes: ["10.7.0.1/32", "10.7.0.3/32"] }]);

        socket.Close();
        await WaitForAsync(builder, current => current is { State: BgpSessionReport.Down, Routes: [] });
    }

    private static Dictionary<Prefix, RoutePolicy> CreateRoutes(params string[] addresses) => addresses.ToDictionary(
        address => Prefix.Create(IpAddress.ParseOrThrow(address), 32),
        _ => RoutePolicy.FromRule(new BgpRule("all") { Med = 7 }, null));

    private static Task<BgpSessionReport> WaitForAsync(
        BgpSectionBuilder builder, Func<BgpSessionReport, bool> isExpected) => Eventually.WaitUntilAsync(
        "the session is reported as expected", TimeSpan.FromSeconds(60),
        _ => Task.FromResult(builder.Build().Sessions[0]), isExpected, Cancellation);
}
