using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>Tests a BGPPeer that takes its settings from the annotations of a Node.</summary>
public sealed class PeerFromNodeTests(EmbeddedApiServerFixture api)
{
    /// <summary>A fixed port, because the CRD does not allow ephemeral ports. No other test uses the address.</summary>
    private const int PeerPort = 11_790;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Speaker_reports_a_missing_annotation_and_connects_once_it_is_added()
    {
        using var router = new TcpListener(IPAddress.Parse("127.0.0.9"), PeerPort);
        router.Start();
        await using var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
        await cluster.SendAsync(
            HttpMethod.Post, $"/apis/metallb.io/v1beta2/namespaces/{cluster.Namespace}/bgppeers", $$$"""
            {"apiVersion": "metallb.io/v1beta2", "kind": "BGPPeer",
             "metadata": {"name": "tor", "annotations": {
               "clarion-lb.dev/local-asn-from": "clarion-lb.dev/asn",
               "clarion-lb.dev/peer-asn-from": "clarion-lb.dev/tor-asn",
               "clarion-lb.dev/peer-address-from": "clarion-lb.dev/tor"}},
             "spec": {"myASN": 1, "peerASN": 2, "peerAddress": "192.0.2.1", "peerPort": {{{PeerPort}}},
                      "enableGracefulRestart": true}}
            """);
        cluster.StartSpeaker("a");
        var session = await WaitForProblemAsync(cluster, BgpProblemKind.NodeAnnotation);
        Assert.StartsWith("the Node has no annotation clarion-lb.dev/asn", session!.Error, StringComparison.Ordinal);

        var patch = Patch.Merge(JsonNode.Parse("""
            {"metadata": {"annotations": {
              "clarion-lb.dev/asn": "64500", "clarion-lb.dev/tor-asn": "64501", "clarion-lb.dev/tor": "127.0.0.9"}}}
            """)!);
        var nodeKey = new ObjectKey("", cluster.GetNodeName("a"));
        _ = (await cluster.Client.PatchAsync(Kinds.Node, nodeKey, patch, Cancellation)).ValueOrThrow;

        // The test router accepts only AS 64500, is in AS 64501, and does not support graceful restart.
        using var socket = await router.AcceptSocketAsync(Cancellation);
        LoopbackSession.Establish(socket);
        session = await WaitForProblemAsync(cluster, BgpProblemKind.GracefulRestartNotNegotiated);
        Assert.Equal(BgpSessionReport.Established, session!.State);
        await Eventually.WaitUntilAsync(
            "the BGPPeer has an Event", TimeSpan.FromSeconds(60),
            cluster.ListEventsAsync,
            events => events.Any(item => item is { Reason: "sessionImpaired", InvolvedObject.Name: "tor" }),
            Cancellation);
    }

    private static Task<BgpSessionReport?> WaitForProblemAsync(Cluster cluster, BgpProblemKind kind) =>
        Eventually.WaitUntilAsync(
            $"the report has the problem {kind}", TimeSpan.FromSeconds(60),
            async token =>
            {
                var key = new ObjectKey(cluster.Namespace, cluster.GetNodeName("a"));
                var result = await cluster.Client.GetAsync(Kinds.SpeakerReport, key, token);
                return result.TryGet(out var report, out _) ? report.Bgp.Sessions.SingleOrDefault() : null;
            },
            session => session?.Problems.Any(problem => problem.Kind == kind.ToString()) == true, Cancellation);
}
