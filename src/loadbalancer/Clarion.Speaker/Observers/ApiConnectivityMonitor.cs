using Clarion.Kubernetes.Informers;
using Clarion.Placement.Cluster;

namespace Clarion.Speaker.Observers;

/// <summary>Detects API server outages and distinguishes them from routine watch reconnects.</summary>
internal sealed class ApiConnectivityMonitor(IReadOnlyCollection<IInformer> informers)
{
    /// <summary>
    /// How long errors must persist to count as an outage. A broken watch normally reconnects within one or two
    /// seconds.
    /// </summary>
    public static readonly TimeSpan OutageTimeout = TimeSpan.FromSeconds(5);

    private Instant? failingSince;
    private bool hasEverConnected;
    private bool isUnreachable;

    /// <summary>The current connectivity error, or null if there is none.</summary>
    public string? Error { get; private set; }

    /// <summary>
    /// Checks connectivity. Returns a placement input if the API server has become unreachable or has recovered since
    /// the last call. Otherwise returns null.
    /// </summary>
    public PlacementInput? Check(Instant now)
    {
        Error = informers.Select(informer => informer.ErrorMessage).FirstOrDefault(error => error is not null);
        failingSince = Error is null ? null : failingSince ?? now;
        hasEverConnected |= informers.All(informer => informer.ListCount > 0);
        var wasUnreachable = isUnreachable;
        var hasTimedOut = failingSince is { } since && now - since >= OutageTimeout;

        // Informers that are synced without ever having reached the API server were loaded from the snapshot file.
        var isUsingSnapshotFile = !hasEverConnected && informers.All(informer => informer.IsSynced);
        isUnreachable = hasTimedOut || isUsingSnapshotFile;
        return (wasUnreachable, isUnreachable) switch
        {
            (false, true) => new PlacementInput.ApiServerLost(),
            (true, false) => new PlacementInput.ApiServerRecovered(),
            _ => null,
        };
    }
}
