using Clarion.Linux.Interop;
using Clarion.Model.Services;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker;

/// <summary>The speaker's log messages, with event IDs 1300 to 1349.</summary>
internal static partial class Log
{
    [LoggerMessage(1301, LogLevel.Information,
        "Initial sync complete: {Services} Services with addresses, {Nodes} nodes; this node announces {Own}")]
    public static partial void InitialSyncComplete(ILogger logger, int services, int nodes, int own);

    [LoggerMessage(1302, LogLevel.Information, "Announcing {Service}: {Addresses}. {Reason}")]
    public static partial void Announcing(ILogger logger, ServiceName service, string addresses, string reason);

    [LoggerMessage(1303, LogLevel.Information, "No longer announcing {Service}; new owner: {Owner}. {Reason}")]
    public static partial void Withdrawn(ILogger logger, ServiceName service, string owner, string reason);

    [LoggerMessage(1304, LogLevel.Warning, "Invalid configuration; the last valid version stays in effect: {Error}")]
    public static partial void InvalidConfiguration(ILogger logger, string error);

    [LoggerMessage(1307, LogLevel.Warning,
        "The API server is unreachable; keeping the current announcements. {Error}")]
    public static partial void ApiServerUnreachable(ILogger logger, string error);

    [LoggerMessage(1308, LogLevel.Information, "The API server is reachable again")]
    public static partial void ApiServerReachable(ILogger logger);

    [LoggerMessage(1315, LogLevel.Information, "Handing over {Count} Services to other nodes before stopping")]
    public static partial void HandingOver(ILogger logger, int count);

    [LoggerMessage(1331, LogLevel.Warning, "BFD is unavailable because of a socket error: {Failure}")]
    public static partial void BfdSocketFailed(ILogger logger, LinuxFailure failure);

    [LoggerMessage(1330, LogLevel.Warning, "Cannot write the status object of {Service}, retrying: {Error}")]
    public static partial void StatusWriteFailed(ILogger logger, ServiceName service, string error);

    [LoggerMessage(1332, LogLevel.Warning, "Cannot write SpeakerReport {Name}, retrying: {Error}")]
    public static partial void ReportWriteFailed(ILogger logger, string name, string error);

    [LoggerMessage(1348, LogLevel.Debug, "The kernel may reset the connections of a path check: {Failure}")]
    public static partial void ResetsNotSuppressed(ILogger logger, string failure);

    [LoggerMessage(1341, LogLevel.Warning, "This node's kube-proxy reports that it is unhealthy; check its log")]
    public static partial void KubeProxyUnhealthy(ILogger logger);
}
