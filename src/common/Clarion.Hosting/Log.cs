using Microsoft.Extensions.Logging;

namespace Clarion.Hosting;

/// <summary>The log messages of this project, with event IDs 1390 to 1399.</summary>
internal static partial class Log
{
    [LoggerMessage(1390, LogLevel.Error,
        "Loop '{Loop}' failed because of a bug in Clarion; restarting it in {Seconds} s")]
    public static partial void LoopFailed(ILogger logger, string loop, double seconds, Exception exception);

    [LoggerMessage(1392, LogLevel.Warning,
        "Cannot serve metrics on {Address} port {Port}, retrying: {Error}. A new speaker waits for the previous one "
        + "to exit. If the error persists, set --port to a free port, or to 0 to disable metrics")]
    public static partial void MetricsListenFailed(ILogger logger, string address, int port, string error);

    [LoggerMessage(1394, LogLevel.Warning,
        "Cannot serve health checks on {Address} port {Port}, retrying: {Error}. This is expected until the pod that "
        + "is being replaced exits. If it persists, set --health-probe-port to a free port")]
    public static partial void HealthListenFailed(ILogger logger, string address, int port, string error);
}
