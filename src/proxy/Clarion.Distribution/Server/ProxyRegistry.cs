using Clarion.Routing.Distribution;
using Microsoft.Extensions.Logging;

namespace Clarion.Distribution.Server;

/// <summary>
/// Logs the errors that proxies report and, on the leader, keeps the latest report of each proxy. The class is
/// thread-safe.
/// </summary>
public sealed class ProxyRegistry(TimeProvider time, ILogger logger)
{
    /// <summary>Kubernetes supports 5,000 nodes, and each node has two proxies during a rolling update.</summary>
    private const int MaxProxies = 10_000;

    private readonly Lock gate = new();
    private readonly ErrorThrottle errors = new(time, logger);

    /// <summary>Tenants can cause part errors, so these must not use up the limit for the other errors.</summary>
    private readonly ErrorThrottle partErrors = new(time, logger);

    private readonly Dictionary<string, (ProxyReport Report, ProxySession? Session)> proxies = [];
    private bool isLeader;

    /// <summary>Whether this replica is the leader. A change discards all reports.</summary>
    public bool IsLeader
    {
        get => Volatile.Read(ref isLeader);
        set
        {
            lock (gate)
            {
                Volatile.Write(ref isLeader, value);
                proxies.Clear();
            }
        }
    }

    public void OnReport(ProxySession session, ProxyReport report)
    {
        foreach (var error in report.Errors.Where(error => partErrors.ShouldLog($"{report.Pod} {error.Message}")))
            Log.ProxyReportedError(logger, report.Pod, error.Message);
        if (report.Rejection is { } rejection && errors.ShouldLog($"{report.Pod} {rejection}"))
            Log.ProxyReportedError(logger, report.Pod, rejection);

        lock (gate)
        {
            if (isLeader && (proxies.Count < MaxProxies || proxies.ContainsKey(report.Pod)))
                proxies[report.Pod] = (report, session);
        }
    }

    /// <summary>Records the end of a session. The report stays, because it may explain the disconnection.</summary>
    /// <param name="error">The reason why the session ended, or null if it ended normally.</param>
    public void OnDisconnected(ProxySession session, string pod, string? error)
    {
        if (error is not null && errors.ShouldLog($"{pod} {error}"))
            Log.ProxyConnectionLost(logger, pod, error);
        lock (gate)
        {
            // The proxy may have reconnected before its previous connection timed out.
            if (proxies.TryGetValue(pod, out var entry) && entry.Session == session)
                proxies[pod] = (entry.Report, null);
        }
    }

    /// <summary>Returns the reports by pod name, and discards those of deleted, disconnected pods.</summary>
    public Dictionary<string, ReceivedReport> GetReports(Func<string, bool> podExists)
    {
        lock (gate)
        {
            foreach (var (pod, entry) in proxies)
            {
                if (entry.Session is null && !podExists(pod))
                    proxies.Remove(pod);
            }

            return proxies.ToDictionary(
                entry => entry.Key, entry => new ReceivedReport(entry.Value.Report, entry.Value.Session is not null));
        }
    }
}
