using System.Collections.Concurrent;
using System.Numerics;
using Clarion.Api.Views;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Finds the routes for which most of the latest requests or connections failed. A route is tracked only from a failure
/// until it has recovered, so a working route takes no memory and no lock. This class is thread-safe.
/// </summary>
internal sealed class FailingRoutes(TimeProvider time)
{
    /// <summary>The number of results that are kept for a route. It is the number of bits in its history.</summary>
    public const int HistoryLength = 16;

    /// <summary>The number of failures from which a route is reported.</summary>
    public const int MinFailures = 3;

    /// <summary>The limit on tracked routes.</summary>
    public const int MaxRoutes = 10_000;

    /// <summary>The limit on the tracked routes of one namespace, which keeps room for other tenants.</summary>
    public const int MaxRoutesPerNamespace = 1_000;

    /// <summary>How long after its last failure a route is no longer tracked.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    private readonly Lock gate = new();

    /// <summary>The tracked routes. Only lookups are allowed without <see cref="gate"/>.</summary>
    private readonly ConcurrentDictionary<(string Kind, string Name), History> histories = new();

    private readonly Dictionary<string, int> countsByNamespace = [];

    private volatile int count;
    private long lastCleanupAt = time.GetTimestamp();
    private long? lastOverflowAt;

    /// <summary>Whether no recent failure was dropped because of a limit on tracked routes.</summary>
    public bool IsComplete
    {
        get
        {
            lock (gate)
                return lastOverflowAt is not { } overflowAt || IsExpired(overflowAt);
        }
    }

    /// <summary>Records a success. The parameters are those of <see cref="FailureKey"/>.</summary>
    public void RecordSuccess(string kind, string name)
    {
        if (count == 0 || !histories.TryGetValue((kind, name), out var history))
            return;
        lock (gate)
        {
            history.Add(isFailure: false);
            if (history.Failures == 0)
                Remove(KeyValuePair.Create((kind, name), history));
        }
    }

    /// <summary>Records a failure. The kind and the name are those of <see cref="FailureKey"/>.</summary>
    public void RecordFailure(string kind, string name, Failure failure)
    {
        var detail = FailureLog.ToPrintable(failure.Detail);
        lock (gate)
        {
            if (IsExpired(lastCleanupAt))
                RemoveExpired();
            var history = histories.GetValueOrDefault((kind, name));
            if (history is null && !TryReserve(name))
            {
                lastOverflowAt = time.GetTimestamp();
                return;
            }

            if (history is null || IsExpired(history.LastFailureAt))
            {
                history = new History();
                histories[(kind, name)] = history;
            }

            history.Add(isFailure: true);
            history.LastFailureAt = time.GetTimestamp();
            history.Cause = failure.Cause;
            history.Detail = detail;
        }
    }

    public List<FailingRouteView> Find()
    {
        lock (gate)
        {
            RemoveExpired();
            return
            [
                .. from entry in histories
                   let history = entry.Value
                   where history.Failures >= MinFailures && history.Failures * 2 > history.Length
                   select new FailingRouteView(
                       $"{entry.Key.Kind}/{entry.Key.Name}", history.Failures, history.Length,
                       (long)time.GetElapsedTime(history.LastFailureAt).TotalSeconds, history.Cause, history.Detail),
            ];
        }
    }

    private static string GetNamespace(string name) => name.Split('/')[0];

    private bool IsExpired(long timestamp) => time.GetElapsedTime(timestamp) >= Lifetime;

    private void RemoveExpired()
    {
        lastCleanupAt = time.GetTimestamp();
        foreach (var entry in histories)
        {
            if (IsExpired(entry.Value.LastFailureAt))
                Remove(entry);
        }
    }

    private bool TryReserve(string name)
    {
        var ns = GetNamespace(name);
        var namespaceCount = countsByNamespace.GetValueOrDefault(ns);
        if (count == MaxRoutes || namespaceCount == MaxRoutesPerNamespace)
            return false;
        countsByNamespace[ns] = namespaceCount + 1;
        count++;
        return true;
    }

    private void Remove(KeyValuePair<(string Kind, string Name), History> entry)
    {
        if (!histories.TryRemove(entry))
            return;
        count--;
        var ns = GetNamespace(entry.Key.Name);
        countsByNamespace[ns]--;
        if (countsByNamespace[ns] == 0)
            countsByNamespace.Remove(ns);
    }

    private sealed class History
    {
        /// <summary>One bit for each result, which is set for a failure. The lowest bit is the newest.</summary>
        private ushort results;

        public int Length { get; private set; }

        public int Failures => BitOperations.PopCount(results);

        public long LastFailureAt { get; set; }

        public string Cause { get; set; } = "";

        public string Detail { get; set; } = "";

        public void Add(bool isFailure)
        {
            results = (ushort)((results << 1) | (isFailure ? 1 : 0));
            Length = Math.Min(Length + 1, HistoryLength);
        }
    }
}
