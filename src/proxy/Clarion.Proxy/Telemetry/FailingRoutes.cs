using System.Collections.Concurrent;
using System.Numerics;
using Clarion.Api.Views;
using Clarion.Api.Vocabulary;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Finds the routes for which many of the latest requests or connections failed. A route is tracked only from a failure
/// until it has recovered, so a working route takes no memory and no lock. This class is thread-safe.
/// </summary>
/// <remarks>
/// The report of a partly failing route ends with time. A route that is down has an outage, which only a success or
/// <see cref="EndOutages"/> ends, because a lack of requests is no evidence of a repair.
/// </remarks>
internal sealed class FailingRoutes(TimeProvider time)
{
    /// <summary>The number of results that are kept for a route. It is the number of bits in its history.</summary>
    public const int HistoryLength = 64;

    /// <summary>The number of consecutive successes after which a route has recovered.</summary>
    public const int RecoverySuccesses = 32;

    /// <summary>The limit on tracked routes.</summary>
    public const int MaxRoutes = 10_000;

    /// <summary>The limit on the tracked routes of one namespace, which keeps room for other tenants.</summary>
    public const int MaxRoutesPerNamespace = 1_000;

    /// <summary>How long after its last failure a route without an outage is no longer tracked.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(10);

    private readonly Lock gate = new();

    /// <summary>The tracked routes. Only lookups are allowed without <see cref="gate"/>.</summary>
    private readonly ConcurrentDictionary<SiteRoute, History> histories = new();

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

    public void RecordSuccess(SiteRoute key, BackendId? backend = null)
    {
        if (count == 0 || !histories.TryGetValue(key, out var history))
            return;
        lock (gate)
        {
            history.AddSuccess(backend);
            if (history.HasRecovered || !IsRecent(history))
                Remove(KeyValuePair.Create(key, history));
        }
    }

    /// <param name="reason">The <see cref="LocalReplyReason"/>, or null if there is none.</param>
    /// <param name="site">The site of a request whose key has none, because it failed before it matched a rule.</param>
    public void RecordFailure(
        SiteRoute key, Failure failure, string? reason = null, string? site = null, BackendId? backend = null,
        string? endpoint = null)
    {
        var detail = FailureLog.ToPrintable(failure.Detail);
        lock (gate)
        {
            if (IsExpired(lastCleanupAt))
                RemoveExpired();
            var history = histories.GetValueOrDefault(key);
            if (history is null && !TryReserve(key.Name))
            {
                lastOverflowAt = time.GetTimestamp();
                return;
            }

            if (history is null || IsExpired(history))
            {
                history = new History();
                histories[key] = history;
            }

            history.AddFailure(time.GetTimestamp(), backend);
            history.LastFailureTime = time.GetUtcNow();
            history.Site = site ?? key.Site ?? key.Name;
            history.Cause = failure.Cause;
            history.Detail = detail;
            history.Reason = reason;
            history.Endpoint = endpoint;
        }
    }

    /// <summary>Returns the value of <see cref="ProxyFailuresView.FailingRoutes"/>.</summary>
    public List<FailingRouteView> Find() =>
        Find(history => IsRecent(history) && FailingRouteView.IsFailing(history.Failures, history.Length));

    /// <summary>Returns the value of <see cref="ProxyFailuresView.QuietOutages"/>.</summary>
    public List<FailingRouteView> FindQuietOutages() => Find(history => history.IsDown && !IsRecent(history));

    /// <summary>Forgets the outages of the sites that have changed, because their failures no longer apply.</summary>
    /// <param name="selectChanged">Returns those of the sites with an outage that have changed.</param>
    public void EndOutages(Func<HashSet<string>, HashSet<string>> selectChanged)
    {
        HashSet<string> sites;
        lock (gate)
            sites = [.. histories.Values.Where(history => history.IsDown).Select(history => history.Site)];
        if (sites.Count == 0)
            return;

        // The comparison can take a while, and requests must not wait for it.
        var changed = selectChanged(sites);
        lock (gate)
        {
            foreach (var entry in histories.Where(entry => entry.Value.IsDown && changed.Contains(entry.Value.Site)))
                Remove(entry);
        }
    }

    private List<FailingRouteView> Find(Func<History, bool> isReported)
    {
        lock (gate)
        {
            RemoveExpired();
            return
            [
                .. from entry in histories
                   let history = entry.Value
                   where isReported(history)
                   let route = new ReportedRouteId(entry.Key.Kind, RouteId.Parse(entry.Key.Name))
                   select new FailingRouteView(
                       route, history.Failures, history.Length,
                       (long)time.GetElapsedTime(history.LastFailureAt).TotalSeconds, history.Cause, history.Detail)
                   {
                       Site = entry.Key.Site,
                       Reason = history.Reason,
                       Backend = history.Backend,
                       HasSeveralBackends = history.HasSeveralBackends,
                       Endpoint = history.Endpoint,
                       Successes = history.Successes,
                       Outage = history.IsDown ? DescribeOutage(history) : null,
                   },
            ];
        }
    }

    private OutageView DescribeOutage(History history) => new(
        history.Site, history.LastFailureTime, (long)time.GetElapsedTime(history.OutageStartedAt).TotalMilliseconds);

    private static string GetNamespace(string name) => new QualifiedName(name).Namespace.ToString();

    private bool IsExpired(long timestamp) => time.GetElapsedTime(timestamp) >= Lifetime;

    private bool IsExpired(History history) => !history.IsDown && IsExpired(history.LastFailureAt);

    private bool IsRecent(History history) =>
        time.GetElapsedTime(history.LastFailureAt) < FailingRouteView.ReportDuration;

    private void RemoveExpired()
    {
        lastCleanupAt = time.GetTimestamp();
        foreach (var entry in histories)
        {
            if (IsExpired(entry.Value))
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

    private void Remove(KeyValuePair<SiteRoute, History> entry)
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
        /// <summary>The timestamps of the latest failures, newest first.</summary>
        private readonly long[] failedAt = new long[OutageView.MinFailures];

        /// <summary>One bit for each result, which is set for a failure. The lowest bit is the newest.</summary>
        private ulong results;

        public int Length { get; private set; }

        public int Failures => BitOperations.PopCount(results);

        /// <inheritdoc cref="FailingRouteView.Successes"/>
        public int Successes { get; private set; }

        public bool HasRecovered => BitOperations.TrailingZeroCount(results) >= RecoverySuccesses;

        /// <summary>Whether the route has only failed, or has failed often enough since its last success.</summary>
        public bool IsDown =>
            Length >= FailingRouteView.MinFailures && BitOperations.TrailingZeroCount(~results) >= OutageLength;

        public long OutageStartedAt => failedAt[OutageLength - 1];

        public long LastFailureAt => failedAt[0];

        public DateTimeOffset LastFailureTime { get; set; }

        /// <inheritdoc cref="OutageView.Site"/>
        public string Site { get; set; } = "";

        public string Cause { get; set; } = "";

        public string Detail { get; set; } = "";

        public string? Reason { get; set; }

        public BackendId? Backend { get; private set; }

        public bool HasSeveralBackends { get; private set; }

        public string? Endpoint { get; set; }

        private int OutageLength => Math.Min(Length, OutageView.MinFailures);

        public void AddSuccess(BackendId? backend)
        {
            if (Backend is null || Backend == backend)
                Successes++;
            Add(isFailure: false);
        }

        public void AddFailure(long timestamp, BackendId? backend)
        {
            HasSeveralBackends |= Length > 0 && Backend != backend;
            Backend = backend;
            Successes = 0;
            Array.Copy(failedAt, 0, failedAt, 1, failedAt.Length - 1);
            failedAt[0] = timestamp;
            Add(isFailure: true);
        }

        private void Add(bool isFailure)
        {
            results = (results << 1) | (isFailure ? 1u : 0u);
            Length = Math.Min(Length + 1, HistoryLength);
        }
    }
}

/// <summary>Identifies the traffic of a route. The kind and the name are those of <see cref="FailureKey"/>.</summary>
/// <param name="Site">The site of the requests, or null for the connections of a stream route.</param>
internal readonly record struct SiteRoute(string Kind, string Name, string? Site = null);
