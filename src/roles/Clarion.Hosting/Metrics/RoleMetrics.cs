using System.Diagnostics;
using System.Diagnostics.Metrics;
using Clarion.Kubernetes.Informers;

namespace Clarion.Hosting.Metrics;

/// <summary>What every role tells: how it follows the API server, and what its process takes.</summary>
public static class RoleMetrics
{
    public static void AddTo(Meter meter, IReadOnlyList<IInformer> informers)
    {
        meter.CreateObservableCounter(
            "metallb_k8s_client_updates_total", () => informers.Sum(informer => informer.Counts.Changes), null,
            "Changes of objects that the API server told.");
        meter.CreateObservableCounter(
            "metallb_k8s_client_update_errors_total", () => informers.Sum(informer => informer.Counts.Unreadable), null,
            "Changes of objects of which something could not be read.");
        meter.CreateObservableGauge(
            "clarion_unreadable_objects", () => UnreadableOf(informers), null,
            "Objects of which something cannot be read now.");
        AddProcessTo(meter);
    }

    private static IEnumerable<Measurement<long>> UnreadableOf(IEnumerable<IInformer> informers) =>
        // Two may follow objects of one resource.
        informers.GroupBy(informer => informer.Resource, informer => informer.Counts.UnreadableNow)
            .Select(each => new Measurement<long>(each.Max(), new KeyValuePair<string, object?>("resource", each.Key)));

    /// <summary>Named as Prometheus' own libraries name them.</summary>
    public static void AddProcessTo(Meter meter)
    {
        using var process = Process.GetCurrentProcess();
        var start = new DateTimeOffset(process.StartTime).ToUnixTimeSeconds();
        meter.CreateObservableCounter(
            "process_cpu_seconds_total", () => Environment.CpuUsage.TotalTime.TotalSeconds, null,
            "CPU time that the process took.");
        meter.CreateObservableGauge(
            "process_resident_memory_bytes", () => Environment.WorkingSet, null, "Memory that the process has.");
        meter.CreateObservableGauge(
            "process_start_time_seconds", () => start, null, "When the process began, in Unix time.");
        meter.CreateObservableCounter(
            "clarion_gc_collections_total", () => (long)GC.CollectionCount(0), null,
            "Garbage collections of all generations.");
        meter.CreateObservableCounter(
            "clarion_gc_pause_seconds_total", () => GC.GetTotalPauseDuration().TotalSeconds, null,
            "Time for which garbage collections paused the process.");
    }
}
