using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Distribution;

namespace Clarion.Translation.Results;

/// <summary>
/// Decides which proxies are stale. An instance belongs to one term of the leader, which calls it about once per
/// second. Only pods that receive new connections count: those that are ready and not terminating. If there are none,
/// the pods that report errors count, because a proxy that can open no port is not ready.
/// </summary>
/// <param name="termStart">The time at which this replica became the leader.</param>
public sealed class StaleProxyDetector(Instant termStart)
{
    /// <summary>
    /// How long a proxy may be behind or disconnected. Together with the 15 s that it takes to notice a dead
    /// connection, this is longer than the 50 s after which Kubernetes marks the pods of a dead node as not ready.
    /// </summary>
    public static readonly TimeSpan StaleTimeout = TimeSpan.FromSeconds(40);

    /// <summary>How long an error must last. A proxy retries every 5 s, which resolves a transient error.</summary>
    public static readonly TimeSpan ErrorTimeout = TimeSpan.FromSeconds(10);

    private Dictionary<string, Progress> progressByPod = new(StringComparer.Ordinal);
    private bool isComplete;

    /// <param name="version">The version that the leader has published.</param>
    /// <param name="pods">All proxy pods.</param>
    /// <param name="reports">The latest report of each proxy, by pod name.</param>
    public ProxyHealth Evaluate(
        string version, IEnumerable<Pod> pods, IReadOnlyDictionary<string, ReceivedReport> reports, Instant now)
    {
        ArgumentNullException.ThrowIfNull(reports);
        var nextProgress = new Dictionary<string, Progress>(StringComparer.Ordinal);
        var stale = ImmutableArray.CreateBuilder<StaleProxy>();
        var isEveryProxyKnown = true;
        var relevantPods = pods.Any(ReceivesTraffic)
            ? pods.Where(ReceivesTraffic)
            : pods.Where(pod => reports.GetValueOrDefault(pod.Metadata.Name)
                is { IsConnected: true, Report.Errors.Count: > 0 });
        foreach (var pod in relevantPods.OrderBy(pod => pod.Metadata.Name, StringComparer.Ordinal))
        {
            var name = pod.Metadata.Name;
            var received = reports.GetValueOrDefault(name);
            var progress = progressByPod.GetValueOrDefault(name) ?? new Progress(now);
            progress.Observe(received, version, now);
            nextProgress.Add(name, progress);
            var problems = FindProblems(pod, received, progress, now);
            stale.AddRange(problems);
            isEveryProxyKnown &= problems.Count > 0 || (progress.MadeAt == now && IsFlawless(received));
        }

        progressByPod = nextProgress;
        isComplete |= isEveryProxyKnown || now - termStart > StaleTimeout + ErrorTimeout;
        return new ProxyHealth(stale.ToImmutable(), isComplete);
    }

    /// <summary>Returns whether a proxy pod is ready and not terminating.</summary>
    public static bool ReceivesTraffic(Pod pod) => pod is { Metadata.DeletionTimestamp: null }
        && (pod.Status.Conditions ?? []).Any(
            condition => condition is { Type: ConditionTypes.Ready, Status: ConditionTypes.True });

    private static bool IsFlawless(ReceivedReport? received) =>
        received is { IsConnected: true, Report: { Errors.Count: 0, Rejection: null } };

    private static List<StaleProxy> FindProblems(Pod pod, ReceivedReport? received, Progress progress, Instant now)
    {
        var name = pod.Metadata.Name;
        var subject = $"Proxy {pod.Metadata.Key} on node {pod.Spec.NodeName}";
        var hasLastingError = now - progress.FailingSince >= ErrorTimeout;
        if (hasLastingError && received?.Report.Rejection is { } rejection)
        {
            var detail = $"{subject} rejected the configuration: {rejection.TrimEnd('.')}.";
            return [new StaleProxy(name, StaleCause.Rejected, detail)];
        }

        if (now - progress.MadeAt >= StaleTimeout)
        {
            if (received is { IsConnected: true })
            {
                var detail = $"{subject} is connected, but has not acknowledged the current configuration.";
                return [new StaleProxy(name, StaleCause.NotAcknowledged, detail)];
            }

            var reason = $"{subject} is ready, but not connected to the leading gateway controller.";
            return [new StaleProxy(name, StaleCause.NotConnected, reason)];
        }

        if (!hasLastingError)
            return [];
        return
        [
            .. received!.Report.Errors.Select(error => new StaleProxy(
                name, StaleCause.PartiallyApplied, $"{subject} reports an error: {error.Message}", error.Subject)),
            .. (received.Report.UnlistedNamespaces ?? []).Select(ns => CreateUnlistedProblem(name, subject, ns)),
        ];
    }

    /// <summary>Marks all Gateways of a namespace, because the report does not show which ones have errors.</summary>
    private static StaleProxy CreateUnlistedProblem(string pod, string subject, string ns)
    {
        var isEveryNamespace = ns == ProxyReport.AllNamespaces;
        var scope = isEveryNamespace ? "many namespaces" : $"namespace {ns}";
        return new StaleProxy(
            pod, StaleCause.PartiallyApplied,
            $"{subject} has more errors for Gateways in {scope} than it can report, and only its log lists them all.",
            Namespace: isEveryNamespace ? null : ns);
    }

    private sealed class Progress(Instant firstSeenAt)
    {
        private string? lastVersion;

        /// <summary>The last time at which the proxy was current or had acknowledged another version.</summary>
        public Instant MadeAt { get; private set; } = firstSeenAt;

        /// <summary>The time since which every report has contained an error, or null.</summary>
        public Instant? FailingSince { get; private set; }

        public void Observe(ReceivedReport? received, string currentVersion, Instant now)
        {
            var report = received?.Report;
            var hasError = report is { Errors.Count: > 0 } or { Rejection: not null };
            FailingSince = hasError ? FailingSince ?? now : null;
            if (received is not { IsConnected: true, Report: { Rejection: null, Version: var version } })
                return;

            // While changes follow each other closely, a healthy proxy is always a version behind.
            if (version == currentVersion || (lastVersion is not null && version != lastVersion))
                MadeAt = now;
            lastVersion = version;
        }
    }
}
