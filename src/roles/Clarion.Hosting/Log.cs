using Microsoft.Extensions.Logging;

namespace Clarion.Hosting;

/// <summary>What this project says; ids 1390 to 1399.</summary>
internal static partial class Log
{
    [LoggerMessage(1390, LogLevel.Error,
        "Loop '{Loop}' failed because of a bug in Clarion; restarting it in {Seconds} s")]
    public static partial void LoopFailed(ILogger logger, string loop, double seconds, Exception exception);

    [LoggerMessage(1391, LogLevel.Warning,
        "Cannot serve 'clarion nodes' and similar commands on {Address} port {Port}: {Problem}. Everything else "
        + "works; set --host to the node's own address")]
    public static partial void ViewNotServed(ILogger logger, string address, int port, string problem);

    [LoggerMessage(1392, LogLevel.Warning,
        "Metrics cannot be served on {Address} port {Port}: {Problem}. Everything else works; set --port to a free "
        + "port, or to 0 for no metrics")]
    public static partial void MetricsNotServed(ILogger logger, string address, int port, string problem);

    [LoggerMessage(1394, LogLevel.Warning,
        "Cannot serve health checks on {Address} port {Port}, retrying: {Problem}. A pod that is being replaced frees "
        + "the port when it ends; else set --health-probe-port to a free port")]
    public static partial void HealthNotServed(ILogger logger, string address, int port, string problem);

    [LoggerMessage(1395, LogLevel.Warning,
        "The API server does not answer; continuing with the cluster's state of {Seconds} s ago")]
    public static partial void SnapshotRestored(ILogger logger, double seconds);

    [LoggerMessage(1396, LogLevel.Warning, "Ignoring the snapshot {File}: {Problem}")]
    public static partial void SnapshotIgnored(ILogger logger, string file, string problem);

    [LoggerMessage(1397, LogLevel.Warning,
        "Cannot write the snapshot {File}: {Problem}. Everything else works; if this process restarts while the API "
        + "server is unreachable, it must wait for it")]
    public static partial void SnapshotNotWritten(ILogger logger, string file, string problem);
}
