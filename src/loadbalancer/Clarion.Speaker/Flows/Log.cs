using Clarion.Flows.Planning;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Flows;

/// <summary>Defines the log messages for stable flows (event IDs 1380 to 1389).</summary>
internal static partial class Log
{
    [LoggerMessage(1380, LogLevel.Information, "Stable flows are enabled on this node")]
    public static partial void StableFlowsEnabled(ILogger logger);

    [LoggerMessage(1381, LogLevel.Warning, "Stable flows are disabled on this node. {Error} {Remedy}")]
    public static partial void StableFlowsDisabled(ILogger logger, string error, string remedy);

    [LoggerMessage(1382, LogLevel.Warning,
        "Interface {Name} from --flow-interfaces does not exist on this node. Check the name, because flows on "
        + "unlisted interfaces are not stable")]
    public static partial void FlowInterfaceMissing(ILogger logger, string name);

    [LoggerMessage(1383, LogLevel.Warning,
        "The forwarding path to node {Node} ({Address}) is in state {State}, so kube-proxy handles the affected new "
        + "flows. Run clarion warnings for the fix")]
    public static partial void PathFailed(ILogger logger, NodeName node, IpAddress address, PathState state);

    [LoggerMessage(1384, LogLevel.Information, "The forwarding path to node {Node} ({Address}) works again")]
    public static partial void PathRecovered(ILogger logger, NodeName node, IpAddress address);

    [LoggerMessage(1389, LogLevel.Warning,
        "Cannot look up the route to node {Node} ({Address}): {Error}. Stable flows need a route to each node's "
        + "InternalIP")]
    public static partial void RouteLookupFailed(ILogger logger, NodeName node, IpAddress address, string error);
}
