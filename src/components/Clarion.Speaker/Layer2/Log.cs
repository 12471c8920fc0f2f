using Clarion.Linux.Interop;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Layer2;

/// <summary>The layer 2 log messages, with event IDs 1350 to 1369.</summary>
internal static partial class Log
{
    [LoggerMessage(1350, LogLevel.Information, "Responding to ARP and NDP requests on {Interface} with MAC {Mac}")]
    public static partial void InterfaceOpened(ILogger logger, string @interface, MacAddress mac);

    [LoggerMessage(1351, LogLevel.Information,
        "Stopped responding to ARP and NDP requests on {Interface}: the interface is down, removed or excluded")]
    public static partial void InterfaceClosed(ILogger logger, string @interface);

    [LoggerMessage(1352, LogLevel.Warning, "Cannot respond to ARP and NDP requests on {Interface}: {Failure}")]
    public static partial void InterfaceOpenFailed(ILogger logger, string @interface, LinuxFailure failure);

    [LoggerMessage(1353, LogLevel.Warning,
        "Switches with MLD snooping may not deliver NDP requests for {Address} to {Interface}: {Failure}")]
    public static partial void MulticastJoinFailed(
        ILogger logger, string @interface, IpAddress address, LinuxFailure failure);

    [LoggerMessage(1354, LogLevel.Warning,
        "Not announcing {Address} on {Interface}: another host ({Mac}) is using it. Remove the IP from that host, or "
        + "annotate the IPAddressPool with clarion-lb.dev/ignore-conflicts=true to announce it anyway")]
    public static partial void AddressInUseByExternalHost(
        ILogger logger, IpAddress address, MacAddress mac, string @interface);

    [LoggerMessage(1361, LogLevel.Warning,
        "Another host ({Mac}) on {Interface} also uses {Address}, which this node announces, so traffic may reach "
        + "either host. Change that host's address, or remove the IP from its pool")]
    public static partial void DefendingAddress(
        ILogger logger, IpAddress address, MacAddress mac, string @interface);

    [LoggerMessage(1362, LogLevel.Warning, "{Error} {Remedy}")]
    public static partial void HostProblem(ILogger logger, string error, string remedy);

    [LoggerMessage(1365, LogLevel.Warning,
        "Cannot read the routing tables ({Errno}), so gateways and on-link routes are unknown. Check that the speaker "
        + "may open netlink sockets")]
    public static partial void RoutesUnreadable(ILogger logger, Errno errno);

    [LoggerMessage(1355, LogLevel.Information,
        "Announcing {Address} on {Interface}, but another node in the cluster ({Mac}) still responds for it")]
    public static partial void AddressInUseByNode(ILogger logger, IpAddress address, MacAddress mac, string @interface);

    [LoggerMessage(1356, LogLevel.Information, "{Mac} no longer uses {Address} on {Interface}")]
    public static partial void ConflictEnded(ILogger logger, IpAddress address, MacAddress mac, string @interface);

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
