using Clarion.Api.Reports;
using Clarion.Bgp.Messages;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>Tests what a speaker offers to a router, and how its session ends after an edit or a shutdown.</summary>
public sealed class PeerEditTests(EmbeddedApiServerFixture api) : LoopbackRouterTest(api, "127.0.0.10")
{
    private const string GracefulRestart = """, "enableGracefulRestart": true""";
    private const int RestartPostponedEvent = 1379;

    [Theory]
    [InlineData("", null, false)]
    [InlineData(GracefulRestart, 120, true)]
    [InlineData(""", "enableGracefulRestart": false""", null, false)]
    public async Task Router_without_graceful_restart_is_a_problem_only_if_the_peer_requests_it(
        string fields, int? restartSeconds, bool isProblem)
    {
        await StartSpeakerAsync(fields);

        using var session = await AcceptAsync(holdSeconds: 90, restartSeconds, supportsGracefulRestart: false);

        var report = await WaitForReportAsync(report => report.State == BgpSessionReport.Established);
        Assert.Equal(isProblem, HasProblem(report, BgpProblemKind.GracefulRestartNotNegotiated));
    }

    [Theory]
    [InlineData("""{"holdTime": "9s"}""", 9, null)]
    [InlineData("""{"keepaliveTime": "2s"}""", 6, null)]
    [InlineData("""{"enableGracefulRestart": true}""", 90, 120)]
    public async Task Edit_of_a_negotiated_setting_restarts_the_session_without_a_notification(
        string edit, int holdSeconds, int? restartSeconds)
    {
        await StartSpeakerAsync();
        using var first = await AcceptAsync();
        await AdvertiseAsync();

        await EditAsync(edit);

        Assert.Null(ReadNotification(first));
        using var second = await AcceptAsync(holdSeconds, restartSeconds);
    }

    [Theory]
    [InlineData("""{"holdTime": "30s"}""")]
    [InlineData("""{"holdTime": "30s", "sourceAddress": "127.0.0.12"}""")]
    public async Task Second_node_postpones_an_edit_and_applies_it_when_its_session_goes_down(string edit)
    {
        var speaker = await StartSpeakerAsync(node: "b");
        using var first = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established, "b");

        await EditAsync(edit);

        await speaker.Log.WaitForMessageAsync(RestartPostponedEvent, "restarts in 10 s", Cancellation);
        first.Close();
        using var second = await AcceptAsync(holdSeconds: 30);
    }

    [Fact]
    [Slow]
    public async Task Second_node_restarts_its_session_in_its_turn()
    {
        var speaker = await StartSpeakerAsync(node: "b");
        using var first = await AcceptAsync();
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established, "b");

        await EditAsync("""{"holdTime": "30s"}""");

        await speaker.Log.WaitForMessageAsync(RestartPostponedEvent, "restarts in 10 s", Cancellation);
        Assert.Null(ReadNotification(first));
        using var second = await AcceptAsync(holdSeconds: 30);
    }

    [Fact]
    public async Task Speaker_that_is_replaced_lets_the_router_keep_its_routes()
    {
        var speaker = await StartSpeakerAsync(GracefulRestart);
        using var session = await AcceptAsync(restartSeconds: 120);
        await AdvertiseAsync();

        await Cluster.DeletePodAsync("a");
        await speaker.StopAsync();

        Assert.Null(ReadNotification(session));
    }

    [Fact]
    public async Task Speaker_without_routes_starts_no_graceful_restart()
    {
        var speaker = await StartSpeakerAsync(GracefulRestart);
        using var session = await AcceptAsync(restartSeconds: 120);
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established);

        await Cluster.DeletePodAsync("a");
        await speaker.StopAsync();

        Assert.Equal(NotificationCode.AdministrativeReset, ReadNotification(session));
    }

    [Fact]
    public async Task Speaker_that_leaves_makes_the_router_drop_its_routes()
    {
        var speaker = await StartSpeakerAsync();
        using var session = await AcceptAsync();
        await AdvertiseAsync();

        await speaker.StopAsync();

        Assert.Equal(NotificationCode.AdministrativeShutdown, ReadNotification(session));
    }

    [Fact]
    public async Task Deleted_peer_makes_the_router_drop_the_routes()
    {
        await StartSpeakerAsync();
        using var session = await AcceptAsync();

        await Cluster.SendAsync(HttpMethod.Delete, $"{PeersPath}/tor", null);

        Assert.Equal(NotificationCode.PeerDeconfigured, ReadNotification(session));
    }
}
