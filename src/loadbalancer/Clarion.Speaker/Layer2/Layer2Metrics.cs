using System.Diagnostics.Metrics;
using Clarion.Announcing.Layer2;

namespace Clarion.Speaker.Layer2;

/// <summary>Registers the layer 2 metrics.</summary>
internal static class Layer2Metrics
{
    public static void Register(Meter meter, Layer2Protocol layer2)
    {
        void AddCounter(string name, string description, Func<AddressCounters, long> getValue) =>
            meter.CreateObservableCounter(
                $"metallb_layer2_{name}", () => layer2.AnnouncerView.Counters.Select(entry => new Measurement<long>(
                    getValue(entry.Value), new KeyValuePair<string, object?>("ip", entry.Key))), null, description);

        AddCounter("requests_received", "ARP and NDP requests received for an IP that this node announces.",
            counters => counters.RequestsReceived);
        AddCounter("responses_sent", "ARP and NDP replies sent for the IP.", counters => counters.ResponsesSent);
        AddCounter("gratuitous_sent", "Gratuitous ARP and unsolicited neighbor advertisements sent for the IP.",
            counters => counters.GratuitousSent);
        meter.CreateObservableCounter(
            "clarion_layer2_dropped_frames_total", () => layer2.AnnouncerView.Unanswered.DroppedCount, null,
            "ARP and NDP frames that were dropped because they arrived faster than the speaker could process them.");
        meter.CreateObservableCounter(
            "clarion_layer2_unanswered_frames_total", () => layer2.AnnouncerView.Unanswered.ByReason
                .Select(entry => new Measurement<long>(
                    entry.Count, new KeyValuePair<string, object?>("reason", entry.Reason))),
            null, "ARP and NDP frames that the speaker received and did not reply to.");
        meter.CreateObservableGauge(
            "clarion_layer2_address_conflicts", () => ObserveConflicts(layer2), null,
            "1 for each load balancer IP that a host outside the cluster also uses.");
        meter.CreateObservableCounter(
            "clarion_status_write_errors_total", () => layer2.StatusFailureCount, null,
            "Failed status updates. Failed updates are retried.");
    }

    private static IEnumerable<Measurement<long>> ObserveConflicts(Layer2Protocol layer2) =>
        from outcome in layer2.AnnouncerView.Outcomes.Values
        where outcome.Conflicts.Any(conflict => !conflict.IsNode)
        select new Measurement<long>(1, new KeyValuePair<string, object?>("ip", outcome.Address));
}
