using Clarion.Linux.Interop;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Detours;

/// <summary>Defines the log messages of dead node avoidance (event IDs 1385 to 1388).</summary>
internal static partial class Log
{
    [LoggerMessage(1385, LogLevel.Information,
        "New connections to {Count} load balancer ports avoid the pods on dead nodes: {Nodes}")]
    public static partial void DetoursStarted(ILogger logger, int count, string nodes);

    [LoggerMessage(1386, LogLevel.Information, "kube-proxy selects the pods for all new connections again")]
    public static partial void DetoursEnded(ILogger logger);

    [LoggerMessage(1387, LogLevel.Warning,
        "Cannot update the nftables rules that avoid the pods on dead nodes: {Error}. The speaker keeps trying")]
    public static partial void DetourFailed(ILogger logger, Errno error);

    [LoggerMessage(1388, LogLevel.Warning,
        "New connections to {Count} load balancer ports can still go to a dead node, because the limit of {Limit} "
        + "rules is reached. Set controller.removeDeadEndpoints to cover them")]
    public static partial void DetoursOmitted(ILogger logger, int count, int limit);
}
