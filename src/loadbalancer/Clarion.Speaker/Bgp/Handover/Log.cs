using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp.Handover;

/// <summary>The log messages of the handover of BGP sessions, with event IDs 1373 and 1420 to 1429.</summary>
internal static partial class Log
{
    [LoggerMessage(1420, LogLevel.Information, "Handed {Count} BGP session(s) over to the next speaker on this node")]
    public static partial void HandedOver(ILogger logger, int count);

    [LoggerMessage(1421, LogLevel.Warning,
        "Cannot hand the BGP sessions over to the next speaker, so they restart: {Reason}")]
    public static partial void HandoverFailed(ILogger logger, string reason);

    [LoggerMessage(1422, LogLevel.Warning, "A handover of BGP sessions to this speaker failed: {Reason}")]
    public static partial void HandoverRejected(ILogger logger, string reason);

    [LoggerMessage(1423, LogLevel.Information,
        "Closing the previous speaker's BGP session with {Address}, which matches no BGPPeer of this node")]
    public static partial void PeerDeconfigured(ILogger logger, IpAddress address);

    [LoggerMessage(1424, LogLevel.Warning, "Cannot confirm the handover to the previous speaker: {Reason}")]
    public static partial void HandoverNotAcknowledged(ILogger logger, string reason);

    [LoggerMessage(1425, LogLevel.Information,
        "Restarting the previous speaker's BGP session with {Peer}, because its settings have changed")]
    public static partial void SessionRestarts(ILogger logger, string peer);

    [LoggerMessage(1426, LogLevel.Warning, "{Count} BGP session(s) restart, because a handover has at most {Limit}")]
    public static partial void TooManySessions(ILogger logger, int count, int limit);

    [LoggerMessage(1427, LogLevel.Warning,
        "The next speaker has not confirmed the handover of the BGP sessions in time")]
    public static partial void SuccessorIsSlow(ILogger logger);

    [LoggerMessage(1428, LogLevel.Information, "Continuing the previous speaker's BGP session with {Peer}")]
    public static partial void SessionContinues(ILogger logger, string peer);

    [LoggerMessage(1373, LogLevel.Information,
        "Waiting for another speaker on this node to stop before taking over the BGP sessions")]
    public static partial void WaitingForOtherSpeaker(ILogger logger);
}
