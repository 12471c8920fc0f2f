using Clarion.Linux.Interop;
using Microsoft.Extensions.Logging;

namespace Clarion.Linux;

/// <summary>Defines the log messages of the Linux platform layer (event IDs 1100 to 1199).</summary>
internal static partial class Log
{
    [LoggerMessage(1100, LogLevel.Error,
        "Cannot monitor network interfaces; keeping their last known state: {Failure}")]
    public static partial void LinkMonitoringFailed(ILogger logger, LinuxFailure failure);

    [LoggerMessage(1101, LogLevel.Information,
        "Missed some network interface events; listing all interfaces again")]
    public static partial void LinkEventsLost(ILogger logger);
}
