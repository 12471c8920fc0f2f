using System.Diagnostics.Metrics;
using Clarion.Announcing.Gossip;
using Clarion.Membership;

namespace Clarion.Speaker.Gossip;

/// <summary>Registers the metrics for membership, probes and failover.</summary>
internal static class GossipMetrics
{
    public static void AddTo(Meter meter, IGossip gossip)
    {
        var statistics = gossip.Statistics;
        meter.CreateObservableGauge(
            "clarion_members", () => ObserveMembers(gossip), null,
            "Nodes that run a speaker, by the membership status that this speaker observes.");
        meter.CreateObservableCounter(
            "clarion_pings_unanswered_total", () => ObservePeers(statistics, pings => pings.TimeoutCount), null,
            "Pings that the node did not reply to before the next ping was due.");
        meter.CreateObservableGauge(
            "clarion_ping_latency_seconds",
            () => ObservePeers(statistics, pings => pings.Latency.Value.TotalSeconds), null,
            "Maximum round-trip time of pings to the node in the last one to two minutes.");
        meter.CreateObservableGauge(
            "clarion_gossip_lateness_seconds", () => statistics.SchedulingDelay.Value.TotalSeconds, null,
            "Maximum scheduling delay of the gossip thread in the last one to two minutes.");
        meter.CreateObservableCounter(
            "clarion_gossip_dropped_datagrams_total", () => ObserveDroppedDatagrams(statistics.Dropped), null,
            "Datagrams that were received on the gossip port and dropped.");
        meter.CreateObservableCounter(
            "clarion_takeovers_total", () => ObserveTakeovers(statistics.Takeovers), null,
            "Load balancer IPs that this node has taken over.");
        meter.CreateObservableGauge(
            "clarion_last_failover_seconds", () => statistics.Takeovers.LastFailoverDuration.TotalSeconds, null,
            "Duration of the last failover to this node, from the dead node's last reply to the first announcement.");
    }

    private static IEnumerable<Measurement<long>> ObserveMembers(IGossip gossip)
    {
        foreach (var (status, count) in gossip.State.Members.CountBy(member => member.Value))
            yield return new Measurement<long>(count, CreateLabel("status", status));
    }

    /// <summary>Returns one measurement for each peer that this speaker has probed.</summary>
    private static IEnumerable<Measurement<T>> ObservePeers<T>(
        GossipStatistics statistics, Func<PingStatistics, T> getValue)
        where T : struct
    {
        foreach (var (node, pings) in statistics.Pings)
        {
            if (pings.SentCount > 0)
                yield return new Measurement<T>(getValue(pings), CreateLabel("node", node));
        }
    }

    private static IEnumerable<Measurement<long>> ObserveDroppedDatagrams(DroppedDatagrams dropped)
    {
        foreach (var reason in Enum.GetValues<DatagramDropReason>())
            yield return new Measurement<long>(dropped[reason], CreateLabel("reason", reason));
    }

    private static IEnumerable<Measurement<long>> ObserveTakeovers(Takeovers takeovers)
    {
        foreach (var cause in Enum.GetValues<TakeoverCause>())
            yield return new Measurement<long>(takeovers[cause], CreateLabel("cause", cause));
    }

    private static KeyValuePair<string, object?> CreateLabel(string name, object value) => new(name, value);
}
