using Clarion.Bgp.Session;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>Logs changes in the status of a BGP session.</summary>
internal static class SessionLog
{
    /// <summary>
    /// A warning is logged when a peer sends more routes than this. Clarion ignores received routes, so they only add
    /// load.
    /// </summary>
    private const int ReceivedRoutesWarningThreshold = 100_000;

    public static void LogChanges(ILogger logger, PeerStatus previous, PeerStatus current)
    {
        var wasUp = previous.State == PeerState.Established;
        var isUp = current.State == PeerState.Established;
        if (previous.ReceivedRouteCount <= ReceivedRoutesWarningThreshold
            && current.ReceivedRouteCount > ReceivedRoutesWarningThreshold)
            Log.ManyRoutesReceived(logger, current.Peer, current.Address, current.ReceivedRouteCount);
        if (isUp && !wasUp)
            Log.SessionEstablished(logger, current.Peer, current.Address, current.Parameters!.PeerAsn);
        else if (wasUp && !isUp)
            Log.SessionLost(logger, current.Peer, current.Address, current.LastError ?? "the session was stopped");
        else if (current.LastError is { } error && error != previous.LastError)
            Log.NoSession(logger, current.Peer, current.Address, error);
        foreach (var problem in current.Impairments.Except(previous.Impairments))
            Log.SessionImpaired(logger, current.Peer, current.Address, problem.ToString());
    }
}
