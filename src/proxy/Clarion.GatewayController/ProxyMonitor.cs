using System.Diagnostics.Metrics;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Distribution;
using Clarion.Distribution.Server;
using Clarion.Routing.Distribution;
using Clarion.Translation.Results;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController;

/// <summary>
/// Compares the proxies' reports with the proxy pods and the published version. It runs only on the leader.
/// </summary>
/// <param name="proxyNamespace">The namespace of the proxy pods.</param>
internal sealed class ProxyMonitor(
    GatewayInformers informers,
    string proxyNamespace,
    SnapshotSource source,
    ProxyRegistry registry,
    TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan EvaluationInterval = TimeSpan.FromSeconds(1);

    private readonly ErrorThrottle errors = new(time, logger);

    /// <summary>Tenants can cause part errors, so these must not use up the limit for the other errors.</summary>
    private readonly ErrorThrottle partErrors = new(time, logger);

    private volatile ProxyHealth health = ProxyHealth.Unknown;

    /// <summary>The latest result. The instance changes only when its content does.</summary>
    public ProxyHealth Health => health;

    /// <summary>The problems in <see cref="Health"/> that are reported as Events.</summary>
    public IEnumerable<(ObjectReference Target, Diagnostic Problem)> Problems =>
        ProxyErrorEvents.Find(health, informers);

    public void AddMetrics(Meter meter) => meter.CreateObservableGauge(
        "clarion_gateway_proxy_stale", MeasureStaleProxies, null,
        "1 for each ready proxy that does not serve the current configuration. Only the leader reports it.");

    /// <summary>Runs for one leadership term.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Without a snapshot, this replica has nothing to offer to the proxies.
            if (source.Version is { Name: "" } initial)
                await initial.Next.WaitAsync(cancellationToken);
            registry.IsLeader = true;
            var detector = new StaleProxyDetector(Instant.Now(time));
            while (true)
            {
                var pods = informers.Proxies.Store;
                var reports = registry.GetReports(pod => pods.TryGet(new ObjectKey(proxyNamespace, pod), out _));
                Publish(detector.Evaluate(source.Version.Name, pods.Objects, reports, Instant.Now(time)));
                await Task.Delay(EvaluationInterval, time, cancellationToken);
            }
        }
        finally
        {
            registry.IsLeader = false;
            health = ProxyHealth.Unknown;
        }
    }

    private void Publish(ProxyHealth next)
    {
        if (next.IsComplete == health.IsComplete && next.Stale.SequenceEqual(health.Stale))
            return;
        foreach (var proxy in next.Stale.Except(health.Stale))
        {
            var throttle = proxy.Cause == StaleCause.PartiallyApplied ? partErrors : errors;
            if (throttle.ShouldLog(proxy.Detail))
                Log.ProxyStale(logger, proxy.Detail);
        }

        health = next;
    }

    /// <summary>
    /// A tenant's key set URL must not alert the operator. An unreadable policy counts through its users.
    /// </summary>
    private IEnumerable<Measurement<long>> MeasureStaleProxies() => health.Stale
        .Where(proxy => new QualifiedName(proxy.Subject ?? "").Kind is not nameof(PartKind.Policy))
        .DistinctBy(proxy => proxy.Pod)
        .Select(proxy => new Measurement<long>(
            1,
            new KeyValuePair<string, object?>("proxy", proxy.Pod),
            new KeyValuePair<string, object?>("cause", proxy.Cause.ToString())));
}
