using Clarion.Linux.Interop;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2;

/// <summary>The layer 2 log messages, with event IDs 1350 to 1369.</summary>
internal static partial class Log
{
    [LoggerMessage(1362, LogLevel.Warning, "{Error} {Remedy}")]
    public static partial void HostProblem(ILogger logger, string error, string remedy);

    [LoggerMessage(1365, LogLevel.Warning,
        "Cannot read the routing tables ({Errno}), so gateways and on-link routes are unknown. Check that the speaker "
        + "may open netlink sockets")]
    public static partial void RoutesUnreadable(ILogger logger, Errno errno);

    [LoggerMessage(1357, LogLevel.Warning,
        "Invalid list of excluded interfaces. The last valid list stays in effect. If there is none, the valid "
        + "entries and the default list apply. {Error}")]
    public static partial void InvalidExclusionList(ILogger logger, string error);

    [LoggerMessage(1359, LogLevel.Warning, "This node cannot announce load balancer IPs: {Error}")]
    public static partial void NoUsableInterface(ILogger logger, string error);

    [LoggerMessage(1360, LogLevel.Information,
        "This node has a usable network interface again and can announce load balancer IPs")]
    public static partial void InterfaceUsable(ILogger logger);

    [LoggerMessage(1363, LogLevel.Warning,
        "Ignoring invalid ARP or NDP frames ({Reason}). If clarion_layer2_unanswered_frames_total keeps growing, use "
        + "tcpdump to find the sender")]
    public static partial void InvalidFrames(ILogger logger, string reason);

    [LoggerMessage(1364, LogLevel.Warning,
        "Dropped ARP or NDP requests that arrived faster than the speaker could process them. If "
        + "clarion_layer2_dropped_frames_total keeps growing, check the network for a loop or a flood")]
    public static partial void FramesDropped(ILogger logger);
}
