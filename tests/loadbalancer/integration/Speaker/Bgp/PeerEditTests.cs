using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Bgp.Messages;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>Tests what a speaker offers to a router, and how its session ends after an edit or a shutdown.</summary>
public sealed class PeerEditTests(EmbeddedApiServerFixture api) : IAsyncLifetime
{
    /// <summary>A fixed port, because the CRD does not allow ephemeral ports. No other test uses the address.</summary>
    private const int PeerPort = 11_791;

    private const string PeerAddress = "127.0.0.10";

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly TcpListener router = new(IPAddress.Parse(PeerAddress), PeerPort);
    private Cluster cluster = null!;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    private string PeersPath => $"/apis/metallb.io/v1beta2/namespaces/{cluster.Namespace}/bgppeers";

    public async ValueTask InitializeAsync()
    {
        router.Start();
        cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
    }

    public async ValueTask DisposeAsync()
    {
        await cluster.DisposeAsync();
        router.Dispose();
    }

    [Theory]
    [InlineData("", 15, false)]
    [InlineData(""", "enableGracefulRestart": true""", 120, true)]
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
    [InlineData("""{"holdTime": "9s"}""", 9, 15)]
    [InlineData("""{"keepaliveTime": "2s"}""", 6, 15)]
    [InlineData("""{"enableGracefulRestart": true}""", 90, 120)]
    [InlineData("""{"enableGracefulRestart": false}""", 90, null)]
    public async Task Edit_of_a_negotiated_setting_restarts_the_session_without_a_notification(
        string edit, int holdSeconds, int? restartSeconds)
    {
        await StartSpeakerAsync();
        using var first = await AcceptAsync(holdSeconds: 90, restartSeconds: 15);
        await AdvertiseAsync();

        await EditAsync(edit);

        Assert.Null(ReadNotification(first));
        using var second = await AcceptAsync(holdSeconds, restartSeconds);
    }

    [Fact]
    [NeedsTools]
    public async Task BFD_profile_changes_the_default_of_graceful_restart_only_for_the_next_session()
    {
        TestTools.RequireRoot("a raw socket, without which the session reports a problem");
        await StartSpeakerAsync();
        using var first = await AcceptAsync(holdSeconds: 90, restartSeconds: 15);

        // Only an established session has this problem, and the router accepts no other session meanwhile.
        await EditAsync("""{"bfdProfile": "missing", "holdTime": "90s", "keepaliveTime": "10s"}""");
        await WaitForReportAsync(report => HasProblem(report, BgpProblemKind.BfdNotUp));
        first.Close();
        using var second = await AcceptAsync(holdSeconds: 90, restartSeconds: null);
        await WaitForReportAsync(report => HasProblem(report, BgpProblemKind.BfdNotUp));

        await EditAsync("""{"bfdProfile": null}""");
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established && report.Problems is []);
        second.Close();
        using var third = await AcceptAsync(holdSeconds: 90, restartSeconds: 15);
    }

    [Fact]
    public async Task Speaker_that_is_replaced_lets_the_router_keep_its_routes()
    {
        var speaker = await StartSpeakerAsync();
        using var session = await AcceptAsync(holdSeconds: 90, restartSeconds: 15);
        await AdvertiseAsync();

        await cluster.DeletePodAsync("a");
        await speaker.StopAsync();

        Assert.Null(ReadNotification(session));
    }

    [Fact]
    public async Task Speaker_without_routes_starts_no_graceful_restart()
    {
        var speaker = await StartSpeakerAsync();
        using var session = await AcceptAsync(holdSeconds: 90, restartSeconds: 15);
        await WaitForReportAsync(report => report.State == BgpSessionReport.Established);

        await cluster.DeletePodAsync("a");
        await speaker.StopAsync();

        Assert.Equal(NotificationCode.AdministrativeReset, ReadNotification(session));
    }

    [Fact]
    public async Task Speaker_that_leaves_makes_the_router_drop_its_routes()
    {
        var speaker = await StartSpeakerAsync();
        using var session = await AcceptAsync(holdSeconds: 90, restartSeconds: 15);
        await AdvertiseAsync();

        await speaker.StopAsync();

        Assert.Equal(NotificationCode.AdministrativeShutdown, ReadNotification(session));
    }

    [Fact]
    public async Task Deleted_peer_makes_the_router_drop_the_routes()
    {
        await StartSpeakerAsync();
        using var session = await AcceptAsync(holdSeconds: 90, restartSeconds: 15);

        await cluster.SendAsync(HttpMethod.Delete, $"{PeersPath}/tor", null);

        Assert.Equal(NotificationCode.PeerDeconfigured, ReadNotification(session));
    }

    private static bool HasProblem(BgpSessionReport report, BgpProblemKind kind) =>
        report.Problems.Any(problem => problem.Kind == kind.ToString());

    /// <summary>Reads until the node closes the connection, and returns the code of its NOTIFICATION, if any.</summary>
    private static NotificationCode? ReadNotification(Socket session)
    {
        using var stream = new NetworkStream(session);
        var header = new byte[MessageHeader.Size];
        while (stream.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) > 0)
        {
            Assert.Null(MessageHeader.Read(header, MessageHeader.MaxLength, out var parsed));
            var body = new byte[parsed.Length - MessageHeader.Size];
            stream.ReadExactly(body);
            if (parsed.Type == MessageType.Notification)
                return Notification.Read(body).Code;
        }

        return null;
    }

    private async Task<RunningSpeaker> StartSpeakerAsync(string fields = "")
    {
        await cluster.SendAsync(HttpMethod.Post, PeersPath, $$$"""
            {"apiVersion": "metallb.io/v1beta2", "kind": "BGPPeer", "metadata": {"name": "tor"},
             "spec": {"myASN": 64500, "peerASN": 64501, "peerAddress": "{{{PeerAddress}}}",
                      "peerPort": {{{PeerPort}}}{{{fields}}} }}
            """);
        return cluster.StartSpeaker("a");
    }

    private async Task AdvertiseAsync()
    {
        await cluster.CreatePoolAsync("routed", "203.0.113.0/24");
        await cluster.SendAsync(
            HttpMethod.Post, $"/apis/metallb.io/v1beta1/namespaces/{cluster.Namespace}/bgpadvertisements",
            """{"apiVersion": "metallb.io/v1beta1", "kind": "BGPAdvertisement", "metadata": {"name": "routed"}}""");
        await cluster.CreateServiceAsync("web", "203.0.113.1");
        await WaitForReportAsync(report => report.Routes.Count > 0);
    }

    private async Task EditAsync(string spec)
    {
        var patch = Patch.Merge(new JsonObject { ["spec"] = JsonNode.Parse(spec) });
        var key = new ObjectKey(cluster.Namespace, "tor");
        _ = (await cluster.Client.PatchAsync(Kinds.BgpPeer, key, patch, Cancellation)).ValueOrThrow;
    }

    /// <summary>Accepts the node's next session, and asserts what the node offers in its OPEN message.</summary>
    private async Task<Socket> AcceptAsync(int holdSeconds, int? restartSeconds, bool supportsGracefulRestart = true)
    {
        var session = await router.AcceptSocketAsync(Cancellation).AsTask().WaitAsync(WaitTimeout, Cancellation);
        session.ReceiveTimeout = (int)WaitTimeout.TotalMilliseconds;
        var message = new byte[MessageHeader.MaxLength];
        var length = await session.ReceiveAsync(message, SocketFlags.Peek, Cancellation);
        Assert.Null(OpenMessage.Read(message.AsSpan(MessageHeader.Size..length), out var open));
        Assert.Equal(
            (holdSeconds, restartSeconds),
            (open.HoldTimeSeconds, open.Capabilities.GracefulRestart?.RestartTimeSeconds));
        LoopbackSession.Establish(session, supportsGracefulRestart);
        return session;
    }

    private async Task<BgpSessionReport> WaitForReportAsync(Func<BgpSessionReport, bool> isExpected) =>
        (await Eventually.WaitUntilAsync(
            "the SpeakerReport has the expected session", WaitTimeout,
            async token =>
            {
                var key = new ObjectKey(cluster.Namespace, cluster.GetNodeName("a"));
                var result = await cluster.Client.GetAsync(Kinds.SpeakerReport, key, token);
                return result.TryGet(out var report, out _) ? report.Bgp.Sessions.SingleOrDefault() : null;
            },
            session => session is not null && isExpected(session), Cancellation))!;
}
