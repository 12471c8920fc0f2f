using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Clarion.Proxy.Telemetry;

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
            () => Measure(GetUsage()),
            null, "The part of each capacity budget that is in use.");
        meter.CreateObservableGauge(
            "clarion_gateway_capacity_limit_bytes",
            () => Measure(GetLimits()),
            null, "The current size of each capacity budget, which depends on the container's memory limit.");
    }

    /// <summary>Returns the size of each budget. The sizes are zero until the proxy has started.</summary>
    public Func<BudgetSizes> GetLimits { get; set; } = () => default;

    /// <summary>Returns the part of each budget that is in use.</summary>
    public Func<BudgetSizes> GetUsage { get; set; } = () => default;

    /// <summary>The number of rejected or closed requests, connections and sessions, by reason.</summary>
    public IReadOnlyDictionary<string, long> ShedCounts => shedCounts;

    /// <param name="reason">A label value from a small, fixed set.</param>
    public void CountShedding(string reason) => shedCounts.AddOrUpdate(reason, 1, (_, count) => count + 1);

    private static IEnumerable<Measurement<long>> Measure(BudgetSizes sizes)
    {
        yield return CreateMeasurement(sizes.MemoryBytes, "budget", "memory");
        yield return CreateMeasurement(sizes.RequestBytes, "budget", "requests");
        yield return CreateMeasurement(sizes.UdpSessionBytes, "budget", "udp_sessions");
    }

    private static Measurement<long> CreateMeasurement(long value, string label, string labelValue) =>
        new(value, new KeyValuePair<string, object?>(label, labelValue));
}

/// <summary>A number of bytes for each of the proxy's capacity budgets.</summary>
internal readonly record struct BudgetSizes(long MemoryBytes, long RequestBytes, long UdpSessionBytes);
