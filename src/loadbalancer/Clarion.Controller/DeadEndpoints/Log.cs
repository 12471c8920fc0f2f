using Clarion.Placement.DeadEndpoints;
using Clarion.Placement.Reasons;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>Defines the log messages about dead endpoints, which use event IDs 1280 to 1289.</summary>
internal static partial class Log
{
    [LoggerMessage(1280, LogLevel.Information, "Dead endpoint removal is active")]
    public static partial void DeadEndpointRemovalActive(ILogger logger);

    [LoggerMessage(EventId = 1281, Message = "{Reason}: {Explanation}")]
    public static partial void DeadEndpointDecision(
        ILogger logger, LogLevel level, DeadEndpointReason reason, string explanation);

    [LoggerMessage(1282, LogLevel.Information, "Node {Node} is no longer reported dead")]
    public static partial void NodeNoLongerReportedDead(ILogger logger, NodeName node);

    [LoggerMessage(1283, LogLevel.Information, "Pod {Pod} is already not ready or no longer exists")]
    public static partial void PodAlreadyNotReady(ILogger logger, PodIdentity pod);

    [LoggerMessage(1284, LogLevel.Warning,
        "An EndpointSlice lists pod {Pod} on dead node {Node}, but the pod runs on {ActualNode} and stays ready")]
    public static partial void PodRunsOnOtherNode(ILogger logger, PodIdentity pod, NodeName node, string? actualNode);

    [LoggerMessage(1285, LogLevel.Warning, "Cannot mark pod {Pod} as not ready: {Error}")]
    public static partial void PodReadinessUpdateFailed(ILogger logger, PodIdentity pod, string error);
}
