using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace Clarion.Hosting.Metrics;

/// <summary>The resource usage of the process, which every component reports.</summary>
public static class ProcessMetrics
{
    /// <summary>
    /// Adds the process metrics. The <c>process_</c> metrics have the same names as in the Prometheus client libraries.
    /// </summary>
    public static void AddTo(Meter meter)
    {
        using var process = Process.GetCurrentProcess();
        var startTimeUnixSeconds = new DateTimeOffset(process.StartTime).ToUnixTimeSeconds();
        meter.CreateObservableCounter(
            "process_cpu_seconds_total", () => Environment.CpuUsage.TotalTime.TotalSeconds, null,
            "CPU time used by the process.");
        meter.CreateObservableGauge(
            "process_resident_memory_bytes", () => Environment.WorkingSet, null, "Resident memory of the process.");
        meter.CreateObservableGauge(
            "process_start_time_seconds", () => startTimeUnixSeconds, null,
            "Start time of the process as a Unix timestamp.");
        meter.CreateObservableCounter(
            "clarion_gc_collections_total", () => (long)GC.CollectionCount(0), null,
            "Garbage collections of all generations.");
        meter.CreateObservableCounter(
            "clarion_gc_pause_seconds_total", () => GC.GetTotalPauseDuration().TotalSeconds, null,
            "Time that the process was paused for garbage collection.");
    }
}
