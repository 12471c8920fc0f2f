using Clarion.Linux.Interop;
using Clarion.Membership.Interfaces;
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

    [LoggerMessage(1341, LogLevel.Warning, "This node's kube-proxy fails its health check ({Status}); check its log")]
    public static partial void KubeProxyUnhealthy(ILogger logger, KubeProxyStatus status);

    [LoggerMessage(1398, LogLevel.Information, "The terminating pods of {Service} on this node refuse connections")]
    public static partial void ListenersClosed(ILogger logger, ServiceName service);

    [LoggerMessage(1399, LogLevel.Debug, "Cannot probe the terminating endpoint {Endpoint}: {Error}")]
    public static partial void ListenerProbeFailed(ILogger logger, System.Net.IPEndPoint endpoint, string error);

    [LoggerMessage(1391, LogLevel.Warning,
        "Cannot serve 'clarion nodes' and similar commands on {Address} port {Port}: {Error}. If the port is in use, "
        + "the speaker waits for the previous one to exit. Otherwise, set --host to the node's IP address")]
    public static partial void ViewListenFailed(ILogger logger, string address, int port, string error);

    [LoggerMessage(1395, LogLevel.Warning,
        "The API server is not responding; continuing with a snapshot of the cluster from {Seconds} s ago")]
    public static partial void SnapshotRestored(ILogger logger, double seconds);

    [LoggerMessage(1396, LogLevel.Warning, "Ignoring the snapshot {File}: {Error}")]
    public static partial void SnapshotIgnored(ILogger logger, string file, string error);

    [LoggerMessage(1397, LogLevel.Warning,
        "Cannot write the snapshot {File}: {Error}. If this process restarts during an API server outage, it will "
        + "have to wait for the API server")]
    public static partial void SnapshotWriteFailed(ILogger logger, string file, string error);
}
