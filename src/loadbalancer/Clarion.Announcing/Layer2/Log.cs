using Clarion.Linux.Interop;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Layer2;

/// <summary>The log messages of the announcer. Their event IDs are in the speaker's range.</summary>
internal static partial class Log
{
    [LoggerMessage(1350, LogLevel.Information, "Responding to ARP and NDP requests on {Interface} with MAC {Mac}")]
    public static partial void InterfaceOpened(ILogger logger, string @interface, MacAddress mac);

    [LoggerMessage(1351, LogLevel.Information,
        "Stopped responding to ARP and NDP requests on {Interface}: the interface is down, removed or excluded")]
    public static partial void InterfaceClosed(ILogger logger, string @interface);

    [LoggerMessage(1352, LogLevel.Warning, "Cannot respond to ARP and NDP requests on {Interface}: {Failure}")]
    public static partial void InterfaceOpenFailed(ILogger logger, string @interface, LinuxFailure failure);

    [LoggerMessage(1366, LogLevel.Warning,
        "Cannot record the hosts that send ARP requests on {Interface}, so a host that ignores gratuitous ARP notices "
        + "a failover late: {Failure}")]
    public static partial void ListenerOpenFailed(ILogger logger, string @interface, LinuxFailure failure);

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

    [LoggerMessage(1355, LogLevel.Information,
        "Announcing {Address} on {Interface}, but another node in the cluster ({Mac}) still responds for it")]
    public static partial void AddressInUseByNode(ILogger logger, IpAddress address, MacAddress mac, string @interface);

    [LoggerMessage(1356, LogLevel.Information, "{Mac} no longer uses {Address} on {Interface}")]
    public static partial void ConflictEnded(ILogger logger, IpAddress address, MacAddress mac, string @interface);
}
