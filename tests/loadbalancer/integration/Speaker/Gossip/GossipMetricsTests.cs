using System.Buffers;
using System.Diagnostics.Metrics;
using System.Text;
using Clarion.Announcing.Gossip;
using Clarion.Hosting.Metrics;
using Clarion.Membership;
using Clarion.Speaker.Gossip;

namespace Clarion.Tests.Integration.Speaker.Gossip;

/// <summary>Tests the metrics and the peer view that report on pings and gossip.</summary>
[NeedsTools]
public sealed class GossipMetricsTests : IDisposable
{
    private readonly LoopbackSpeakers speakers = new(3);

    public void Dispose() => speakers.Dispose();

    [Fact]
    public void Metrics_report_pings_scheduling_delay_takeovers_and_dropped_datagrams()
    {
        speakers.Start();
        speakers.Send("garbage"u8);
        speakers.Run(seconds: 1);
        speakers.Time.Advance(TimeSpan.FromMilliseconds(140));
        speakers.Run(seconds: 1);
        var statistics = speakers.Statistics[0];
        statistics.Takeovers.Increment(Takeovers.GetCause(MemberStatus.Gone));
        statistics.Takeovers.RecordFailover(TimeSpan.FromMilliseconds(430));

        var text = ScrapeMetrics(new FakeGossip { Statistics = statistics });
        string[] expected =
        [
            "clarion_pings_unanswered_total{node=\"node-1\"} 0",
            "clarion_ping_latency_seconds{node=\"node-2\"} 0.",
            "clarion_gossip_lateness_seconds 0.1",
            "clarion_gossip_dropped_datagrams_total{reason=\"NotGossip\"} 1",
            "clarion_takeovers_total{cause=\"NodeGone\"} 1",
            "clarion_last_failover_seconds 0.43",
        ];
        Assert.All(expected, line => Assert.Contains($"\n{line}", text, StringComparison.Ordinal));
    }

    [Fact]
    public void Peer_view_lists_every_node_that_the_speaker_pings()
    {
        speakers.Start();
        var gossip = new FakeGossip { Statistics = speakers.Statistics[0] };
        foreach (var (node, status) in speakers.State.Members)
            gossip.SetMemberStatus(node.Value, status);

        Assert.Contains("\nclarion_members{status=\"Present\"} 3\n", ScrapeMetrics(gossip), StringComparison.Ordinal);
        var peers = PeerViewBuilder.Build(gossip);
        Assert.Equal(["node-1 Present", "node-2 Present"], peers.Select(peer => $"{peer.Node} {peer.Status}"));
        Assert.All(peers, peer => Assert.True(peer is { PingsSent: >= 199, PingTimeouts: 0 }, peer.ToString()));
    }

    private static string ScrapeMetrics(FakeGossip gossip)
    {
        using var meter = new Meter("test");
        GossipMetrics.AddTo(meter, gossip);
        var output = new ArrayBufferWriter<byte>();
        using var text = new MetricsText(meter);
        text.Write(output);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }
}
