using Clarion.Linux.Interop;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>The BGP log messages, with event IDs 1370 to 1389.</summary>
internal static partial class Log
{
    [LoggerMessage(1370, LogLevel.Information, "BGP session with {Peer} ({Address}, AS {Asn}) established")]
    public static partial void SessionEstablished(ILogger logger, string peer, string address, Asn asn);

    [LoggerMessage(1371, LogLevel.Warning, "BGP session with {Peer} ({Address}) lost: {Reason}")]
    public static partial void SessionLost(ILogger logger, string peer, string address, string reason);

    [LoggerMessage(1372, LogLevel.Warning, "No BGP session with {Peer} ({Address}): {Reason}")]
    public static partial void NoSession(ILogger logger, string peer, string address, string reason);

    [LoggerMessage(1379, LogLevel.Information,
        "The changed BGP session with {Peer} restarts in {Seconds} s, after the sessions of other nodes")]
    public static partial void RestartPostponed(ILogger logger, string peer, double seconds);

    [LoggerMessage(1374, LogLevel.Warning,
        "BGP peer {Peer} ({Address}) has advertised {Count} routes, which Clarion ignores. Filter them on the router "
        + "to reduce the load on both sides")]
    public static partial void ManyRoutesReceived(ILogger logger, string peer, string address, long count);

    [LoggerMessage(1375, LogLevel.Warning, "Cannot listen for BGP connections on port {Port}: {Reason}")]
    public static partial void ListenFailed(ILogger logger, int port, string reason);

    [LoggerMessage(1376, LogLevel.Warning,
        "Rejected a BGP connection from {Address}, which matches no BGPPeer of this node. Create a BGPPeer, or remove "
        + "this node from the router's neighbors")]
    public static partial void UnknownRouter(ILogger logger, IpAddress address);

    [LoggerMessage(1377, LogLevel.Warning, "--drop-unserved has no effect: {Failure}")]
    public static partial void DropUnservedFailed(ILogger logger, LinuxFailure failure);

    [LoggerMessage(1378, LogLevel.Warning, "Connections through {Peer} ({Address}) may fail: {Error}")]
    public static partial void SessionImpaired(ILogger logger, string peer, string address, string error);
}
