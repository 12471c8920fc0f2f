using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Clarion.Proxy.Backends;
using Clarion.Proxy.Capacity;
using Clarion.Proxy.Configuration;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.HealthChecks;

/// <summary>
/// Runs the active health checks of the active snapshot. The loop that receives snapshots owns this object, and any
/// thread can call <see cref="Find"/>.
/// </summary>
internal sealed partial class HealthChecker : IDisposable
{
    /// <summary>The limit on the targets of one namespace. Further targets wait until another one is removed.</summary>
    public const int MaxTargetsPerNamespace = HealthCheckTarget.MaxPerNamespace;

    /// <summary>The cardinality limit of the metric.</summary>
    private const int MaxSeries = 2_000;

    private readonly HealthCheckIndex index = new();
    private readonly ConcurrentDictionary<HealthCheckTarget, HealthCheckLoop> loops = new();
    private readonly Dictionary<string, NamespaceState> namespaces = [];
    private readonly NamespaceQueue queue = HealthCheckLoop.CreateQueue();
    private readonly Func<ServedSnapshot> getSnapshot;
    private readonly TimeProvider time;
    private readonly ILogger logger;

    /// <param name="getSnapshot">Returns the active snapshot.</param>
    public HealthChecker(
        Func<ServedSnapshot> getSnapshot, RequestStatistics statistics, TimeProvider time, ILogger logger)
    {
        this.getSnapshot = getSnapshot;
        this.time = time;
        this.logger = logger;
        statistics.MeasureUnhealthyEndpoints = Measure;
    }

    public void Dispose()
    {
        foreach (var loop in loops.Values)
            loop.Dispose();
        loops.Clear();
    }

    /// <summary>Returns the results of a check, or null if the check is not running.</summary>
    public BackendHealth? Find(HealthCheckTarget target) =>
        loops.TryGetValue(target, out var loop) ? loop.Health : null;

    /// <summary>Starts and stops checks after a snapshot has been activated. The others keep their results.</summary>
    public void Update(RoutingSnapshot snapshot)
    {
        foreach (var changes in index.Update(snapshot).GroupBy(change => change.Target.Namespace))
        {
            var state = namespaces.GetValueOrDefault(changes.Key) ?? new NamespaceState();
            var waitingBefore = state.Waiting.Count;
            foreach (var (target, isUsed) in changes)
            {
                if (!isUsed)
                    Stop(state, target);
                else if (!loops.ContainsKey(target))
                    state.Waiting.Add(target);
            }

            StartWaiting(state);
            if (state.Waiting.Count > waitingBefore)
                LogTooManyTargets(logger, changes.Key, MaxTargetsPerNamespace, state.Waiting.Count);
            if (state.RunningCount > 0)
                namespaces[changes.Key] = state;
            else
                namespaces.Remove(changes.Key);
        }
    }

    private void Stop(NamespaceState state, HealthCheckTarget target)
    {
        state.Waiting.Remove(target);
        if (!loops.TryRemove(target, out var loop))
            return;
        loop.Dispose();
        state.RunningCount--;
    }

    private void StartWaiting(NamespaceState state)
    {
        foreach (var target in state.Waiting.Take(MaxTargetsPerNamespace - state.RunningCount).ToList())
        {
            state.Waiting.Remove(target);
            state.RunningCount++;
            loops[target] = new HealthCheckLoop(target, queue, getSnapshot, time, logger);
            loops[target].Start();
        }
    }

    private IEnumerable<Measurement<int>> Measure() => (
        from entry in loops
        group entry.Value.Health.UnhealthyCount by (entry.Key.Namespace, entry.Key.Backend) into series
        let count = series.Max()
        orderby count descending
        select new Measurement<int>(
            count,
            new KeyValuePair<string, object?>("route_namespace", series.Key.Namespace),
            new KeyValuePair<string, object?>("backend", series.Key.Backend.Text))).Take(MaxSeries);

    [LoggerMessage(1555, LogLevel.Warning,
        "The routes in namespace {Namespace} have more than {Limit} health checks, so {Count} checks do not run. "
        + "Check fewer backends, or use the same settings for all routes of a backend")]
    private static partial void LogTooManyTargets(ILogger logger, string @namespace, int limit, int count);

    private sealed class NamespaceState
    {
        public HashSet<HealthCheckTarget> Waiting { get; } = [];

        public int RunningCount { get; set; }
    }
}
