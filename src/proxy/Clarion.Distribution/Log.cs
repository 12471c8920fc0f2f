using Microsoft.Extensions.Logging;

namespace Clarion.Distribution;

/// <summary>Defines the log messages of snapshot distribution, with event IDs between 1500 and 1599.</summary>
internal static partial class Log
{
    [LoggerMessage(1501, LogLevel.Warning,
        "Cannot get updates from the gateway controller at {Address}: {Error}. The proxy keeps its current "
        + "configuration and retries")]
    public static partial void ControllerUnreachable(ILogger logger, string address, string error);

    [LoggerMessage(1503, LogLevel.Warning,
        "Cannot use snapshot file {File}: {Error}. Without it, a starting proxy waits for a gateway controller")]
    public static partial void SnapshotFileFailed(ILogger logger, string file, string error);

    [LoggerMessage(1504, LogLevel.Error,
        "Cannot apply the controller's snapshot, so the proxy keeps its current configuration. This is a bug: please "
        + "report it")]
    public static partial void SnapshotApplyFailed(ILogger logger, Exception exception);

    [LoggerMessage(1527, LogLevel.Error,
        "Closing all ports, because the proxy cannot determine which traffic an unreadable snapshot restricts. Run the "
        + "same version in proxies and controllers. {Error}")]
    public static partial void SnapshotUnreadable(ILogger logger, string error);

    [LoggerMessage(1513, LogLevel.Warning, "Cannot listen for proxies on port {Port}, retrying: {Error}")]
    public static partial void SnapshotServerListenFailed(ILogger logger, int port, string error);

    [LoggerMessage(1526, LogLevel.Warning, "Cannot apply a part of the configuration of {Subject}: {Error}")]
    public static partial void PartNotApplied(ILogger logger, string subject, string error);

    [LoggerMessage(1521, LogLevel.Warning, "Proxy {Pod} reports an error: {Error}")]
    public static partial void ProxyReportedError(ILogger logger, string pod, string error);

    [LoggerMessage(1522, LogLevel.Warning, "Lost the connection to proxy {Pod}: {Error}")]
    public static partial void ProxyConnectionLost(ILogger logger, string pod, string error);

    [LoggerMessage(1523, LogLevel.Warning, "Rejected a connection from {Address} to the port for proxies: {Error}")]
    public static partial void ProxyHandshakeFailed(ILogger logger, string address, string error);

    [LoggerMessage(1525, LogLevel.Warning,
        "Logged {Count} different errors within {Minutes} minutes. Further errors in this interval are not logged")]
    public static partial void ErrorsSuppressed(ILogger logger, int count, double minutes);
}
