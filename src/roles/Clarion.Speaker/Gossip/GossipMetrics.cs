using System.Diagnostics.Metrics;

namespace Clarion.Speaker.Gossip;

/// <summary>What speakers tell of each other.</summary>
internal static class GossipMetrics
{
    public static void AddTo(Meter meter, IGossip gossip)
    {
        var statistics = gossip.Statistics;
        meter.CreateObservableGauge(
            "clarion_members", () => gossip.State.Members.CountBy(member => member.Value).Select(
                each => new Measurement<long>(each.Value, Label("status", each.Key))), null,
            "Nodes with a speaker, by what this one hears of them.");
        meter.CreateObservableCounter(
            "clarion_pings_unanswered_total", () => statistics.Pings.Where(each => each.Value.SentCount > 0).Select(
                each => new Measurement<long>(each.Value.UnansweredCount, Label("node", each.Key))), null,
            "Pings that a node did not answer in time.");
        meter.CreateObservableGauge(
            "clarion_ping_latency_seconds", () => statistics.Pings.Where(each => each.Value.SentCount > 0).Select(
                each => new Measurement<double>(each.Value.Latency.Value.TotalSeconds, Label("node", each.Key))), null,
            "The longest time that a node took to answer a ping, in the last one to two minutes.");
        meter.CreateObservableGauge(
            "clarion_gossip_lateness_seconds", () => statistics.Lateness.Value.TotalSeconds, null,
            "The longest time that the thread of pings was late, in the last one to two minutes.");
        meter.CreateObservableCounter(
            "clarion_gossip_dropped_datagrams_total", () => Enum.GetValues<DatagramDropReason>().Select(
                reason => new Measurement<long>(statistics.Dropped[reason], Label("reason", reason))), null,
            "Datagrams of other speakers, or of unknown senders, that were ignored.");
        meter.CreateObservableCounter(
            "clarion_takeovers_total", () => Enum.GetValues<TakeoverCause>().Select(
                cause => new Measurement<long>(statistics.Takeovers[cause], Label("cause", cause))), null,
            "Addresses that this node has taken.");
        meter.CreateObservableGauge(
            "clarion_last_failover_seconds", () => statistics.Takeovers.LastFailover.TotalSeconds, null,
            "From the last answer of a dead node until this one began to announce its addresses; the last time.");
    }

    private static KeyValuePair<string, object?> Label(string name, object value) => new(name, value);
}
