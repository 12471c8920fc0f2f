using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Clarion.Gateway.Proxy.Capacity;

/// <summary>Publishes how much of its capacity the proxy uses, and how much load it sheds.</summary>
internal sealed class CapacityMetrics
{
    private readonly ConcurrentDictionary<string, long> shedCounts = new(StringComparer.Ordinal);

    public CapacityMetrics(Meter meter)
    {
        meter.CreateObservableCounter(
            "clarion_gateway_load_shed_total",
            () => shedCounts.Select(count => CreateMeasurement(count.Value, "reason", count.Key)),
            null, "Requests, connections and UDP sessions that were rejected or closed for lack of capacity.");
        meter.CreateObservableGauge(
            "clarion_gateway_capacity_used_bytes",
            () => Measure(
                Source?.Connections.Budget.UsedBytes, Source?.UsedRequestBytes, Source?.UdpSessions.UsedBytes),
            null, "The part of each capacity budget that is in use.");
        meter.CreateObservableGauge(
            "clarion_gateway_capacity_limit_bytes",
            () => Measure(Source?.Limits.MemoryBytes, Source?.Limits.RequestBytes, Source?.UdpSessionLimitBytes),
            null, "The size of each capacity budget, which is derived from the container's memory limit.");
    }

    /// <summary>The capacity to report, or null before the proxy has started.</summary>
    public ProxyCapacity? Source { get; set; }

    /// <summary>The number of rejected or closed requests, connections and sessions, by reason.</summary>
    public IReadOnlyDictionary<string, long> ShedCounts => shedCounts;

    /// <param name="reason">A label value from a small, fixed set.</param>
    public void CountShedding(string reason) => shedCounts.AddOrUpdate(reason, 1, (_, count) => count + 1);

    private static IEnumerable<Measurement<long>> Measure(long? memoryBytes, long? requestBytes, long? udpBytes)
    {
        yield return CreateMeasurement(memoryBytes ?? 0, "budget", "memory");
        yield return CreateMeasurement(requestBytes ?? 0, "budget", "requests");
        yield return CreateMeasurement(udpBytes ?? 0, "budget", "udp_sessions");
    }

    private static Measurement<long> CreateMeasurement(long value, string label, string labelValue) =>
        new(value, new KeyValuePair<string, object?>(label, labelValue));
}
