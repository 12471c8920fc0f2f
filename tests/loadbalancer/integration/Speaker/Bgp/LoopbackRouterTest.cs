using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Bgp.Messages;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>The base of tests in which speakers peer with a router on loopback, which the test imitates.</summary>
/// <param name="routerAddress">A loopback address that no other test class uses.</param>
public abstract class LoopbackRouterTest(EmbeddedApiServerFixture api, string routerAddress) : IAsyncLifetime
{
    /// <summary>A fixed port, because the CRD does not allow ephemeral ports.</summary>
    private const int PeerPort = 11_791;

    protected static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private readonly TcpListener router = new(IPAddress.Parse(routerAddress), PeerPort);

    private protected Cluster Cluster { get; private set; } = null!;

    /// <summary>Whether a speaker has opened a connection that the test has not accepted.</summary>
    protected bool HasPendingConnection => router.Pending();

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    protected string PeersPath => $"/apis/metallb.io/v1beta2/namespaces/{Cluster.Namespace}/bgppeers";

    public async ValueTask InitializeAsync()
    {
        router.Start();
        Cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a", "b");
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        router.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static bool HasProblem(BgpSessionReport report, BgpProblemKind kind) =>
        report.Problems.Any(problem => problem.Kind == kind.ToString());

    /// <summary>Reads until the node closes the connection, and returns the code of its NOTIFICATION, if any.</summary>
    protected static NotificationCode? ReadNotification(Socket session)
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

    private protected async Task<RunningSpeaker> StartSpeakerAsync(string fields = "", string node = "a")
    {
        await Cluster.SendAsync(HttpMethod.Post, PeersPath, $$$"""
            {"apiVersion": "metallb.io/v1beta2", "kind": "BGPPeer", "metadata": {"name": "tor"},
             "spec": {"myASN": 64500, "peerASN": 64501, "peerAddress": "{{{routerAddress}}}",
                      "peerPort": {{{PeerPort}}}{{{fields}}} }}
            """);
        return Cluster.StartSpeaker(node);
    }

    protected async Task AdvertiseAsync()
    {
        await Cluster.CreatePoolAsync("routed", "203.0.113.0/24");
        await Cluster.SendAsync(
            HttpMethod.Post, $"/apis/metallb.io/v1beta1/namespaces/{Cluster.Namespace}/bgpadvertisements",
            """{"apiVersion": "metallb.io/v1beta1", "kind": "BGPAdvertisement", "metadata": {"name": "routed"}}""");
        await Cluster.CreateServiceAsync("web", "203.0.113.1");
        await WaitForReportAsync(report => report.Routes.Count > 0);
    }

    protected async Task EditAsync(string spec)
    {
        var patch = Patch.Merge(new JsonObject { ["spec"] = JsonNode.Parse(spec) });
        var key = new ObjectKey(Cluster.Namespace, "tor");
        _ = (await Cluster.Client.PatchAsync(Kinds.BgpPeer, key, patch, Cancellation)).ValueOrThrow;
    }

    /// <summary>Accepts the node's next session, and asserts what the node offers in its OPEN message.</summary>
    protected async Task<Socket> AcceptAsync(
        int holdSeconds = 90, int? restartSeconds = null, bool supportsGracefulRestart = true)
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

    protected async Task<BgpSessionReport> WaitForReportAsync(
        Func<BgpSessionReport, bool> isExpected, string node = "a") =>
        (await Eventually.WaitUntilAsync(
            "the SpeakerReport has the expected session", WaitTimeout,
            async token =>
            {
                var key = new ObjectKey(Cluster.Namespace, Cluster.GetNodeName(node));
                var result = await Cluster.Client.GetAsync(Kinds.SpeakerReport, key, token);
                return result.TryGet(out var report, out _) ? report.Bgp.Sessions.SingleOrDefault() : null;
            },
            session => session is not null && isExpected(session), Cancellation))!;
}
