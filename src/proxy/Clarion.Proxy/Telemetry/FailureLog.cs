using System.Diagnostics.Metrics;
using Clarion.Api.Views;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Counts failures by route and cause, and keeps the latest example of each. The table feeds a metric, rate-limited
/// warnings and <c>clarion explain</c>. This class is thread-safe.
/// </summary>
internal sealed partial class FailureLog(TimeProvider time)
{
    /// <summary>
    /// The table size, which is also the metric's cardinality limit. If the table is full, the entry whose last failure
    /// is the oldest is dropped.
    /// </summary>
    public const int MaxEntries = 2_000;

    /// <summary>The limit on warnings per <see cref="WarningInterval"/>, across all entries.</summary>
    public const int MaxWarningsPerInterval = 100;

    /// <summary>The reason for a failed attempt that was followed by another attempt.</summary>
    public const string RetriedReason = "Retried";

    /// <summary>The reason for a failed copy of a request.</summary>
    public const string MirrorReason = "MirrorFailed";

    /// <summary>The reason for a failure to fetch an error page or a direct response from its backend.</summary>
    public const string ContentReason = "ContentFailed";

    /// <summary>The length limit for a detail, in characters. An endpoint can choose a part of the text.</summary>
    private const int MaxDetailLength = 400;

    /// <summary>The minimum time between two warnings for the same entry.</summary>
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(10);

    /// <summary>How long after its last failure an entry is reported as recent.</summary>
    private static readonly TimeSpan RecentDuration = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly Dictionary<FailureKey, LinkedListNode<Entry>> entriesByKey = [];

    /// <summary>The entries, ordered by their last failure. The newest is first.</summary>
    private readonly LinkedList<Entry> entries = [];

    private long intervalStart;
    private int warningsInInterval;

    /// <summary>Records a failed attempt that was followed by another attempt.</summary>
    public void RecordRetry(ILogger logger, FailureKey key, string endpoint, string detail) =>
        Record(logger, key with { Reason = RetriedReason }, endpoint, $"Retried: {detail}");

    /// <param name="endpoint">The address of the endpoint, or null if none was selected.</param>
    public void Record(ILogger logger, FailureKey key, string? endpoint, string detail)
    {
        var now = time.GetTimestamp();
        var printableDetail = ToPrintable(detail);
        long count;
        lock (gate)
        {
            var entry = MoveToFront(key);
            entry.Count++;
            entry.LastFailureAt = now;
            entry.Endpoint = endpoint;
            entry.Detail = printableDetail;
            if (!TryCountWarning(entry, now))
                return;
            count = entry.Count;
        }

        // The route name of an Ingress ends with its kind, which the message already contains.
        var name = key.Kind == IngressNames.Kind ? new QualifiedName(key.Name).WithoutKind.ToString() : key.Name;
        LogFailure(logger, key.Kind, name, key.Cause, endpoint ?? "none", count, printableDetail);
    }

    /// <summary>Returns the recent failures of the given objects, newest first.</summary>
    /// <param name="objects">The routes and Gateways, as KIND/NAMESPACE/NAME.</param>
    public ProxyFailuresView GetRecent(IReadOnlyCollection<string?> objects)
    {
        lock (gate)
        {
            return new ProxyFailuresView(
            [
                .. from entry in entries
                   let age = time.GetElapsedTime(entry.LastFailureAt)
                   where age < RecentDuration && objects.Contains($"{entry.Key.Kind}/{entry.Key.Name}")
                   select new ProxyFailureView(
                       entry.Key.Cause, entry.Count, (long)age.TotalSeconds, entry.Endpoint, entry.Detail),
            ]);
        }
    }

    /// <summary>Returns the metric's series. Routes of different kinds share a series if they share a name.</summary>
    public List<Measurement<long>> Measure()
    {
        lock (gate)
        {
            return
            [
                .. from entry in entries
                   let route = entry.Key.Kind == "Gateway" ? "" : entry.Key.Name
                   group entry.Count by (Route: route, entry.Key.Reason, entry.Key.Cause) into series
                   select new Measurement<long>(
                       series.Sum(),
                       new KeyValuePair<string, object?>("route", series.Key.Route),
                       new KeyValuePair<string, object?>("reason", series.Key.Reason),
                       new KeyValuePair<string, object?>("cause", series.Key.Cause)),
            ];
        }
    }

    /// <summary>Truncates a text and replaces control characters, which could manipulate a terminal or a log.</summary>
    public static string ToPrintable(string text) =>
        new string([.. text.Take(MaxDetailLength).Select(character => char.IsControl(character) ? '?' : character)]);

    private Entry MoveToFront(FailureKey key)
    {
        if (entriesByKey.TryGetValue(key, out var node))
        {
            entries.Remove(node);
            entries.AddFirst(node);
            return node.Value;
        }

        if (entries.Count == MaxEntries)
        {
            entriesByKey.Remove(entries.Last!.Value.Key);
            entries.RemoveLast();
        }

        node = entries.AddFirst(new Entry(key));
        entriesByKey.Add(key, node);
        return node.Value;
    }

    private bool TryCountWarning(Entry entry, long now)
    {
        if (entry.LastWarningAt is { } lastWarningAt && time.GetElapsedTime(lastWarningAt, now) < WarningInterval)
            return false;
        if (warningsInInterval == 0 || time.GetElapsedTime(intervalStart, now) >= WarningInterval)
        {
            intervalStart = now;
            warningsInInterval = 0;
        }

        if (warningsInInterval == MaxWarningsPerInterval)
            return false;
        warningsInInterval++;
        entry.LastWarningAt = now;
        return true;
    }

    [LoggerMessage(1550, LogLevel.Warning,
        "Traffic for {Kind} {Name} failed with cause {Cause}, endpoint {Endpoint}, {Count} in total: {Detail}")]
    private static partial void LogFailure(
        ILogger logger, string kind, string name, string cause, string endpoint, long count, string detail);

    private sealed class Entry(FailureKey key)
    {
        public FailureKey Key => key;

        public long Count { get; set; }

        public long LastFailureAt { get; set; }

        public long? LastWarningAt { get; set; }

        public string? Endpoint { get; set; }

        public string Detail { get; set; } = "";
    }
}

/// <summary>Identifies an entry of the <see cref="FailureLog"/>.</summary>
/// <param name="Kind">The kind of the route, or <c>Gateway</c> if the request failed before it matched a route.</param>
/// <param name="Name">The object, as NAMESPACE/NAME or, for an Ingress, as NAMESPACE/NAME (Ingress).</param>
/// <param name="Reason">
/// The <see cref="LocalReplyReason"/>, <see cref="FailureLog.RetriedReason"/>, <see cref="FailureLog.MirrorReason"/>,
/// or an empty string if none of them applies.
/// </param>
/// <param name="Cause">The <see cref="FailureCause"/>.</param>
internal readonly record struct FailureKey(string Kind, string Name, string Reason, string Cause)
{
    public static FailureKey Create(HttpRule rule, string reason, Failure failure) =>
        new FailureKey(GetKind(rule), rule.Route.Text, reason, failure.Cause);

    public static string GetKind(HttpRule rule)
    {
        if (rule.Route.IsIngress)
            return IngressNames.Kind;
        return rule.IsGrpc ? "GRPCRoute" : "HTTPRoute";
    }
}
