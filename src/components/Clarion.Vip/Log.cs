using Clarion.Linux.Interop;
using Clarion.Membership.ControlPlane;
using Microsoft.Extensions.Logging;

namespace Clarion.Vip;

/// <summary>The log messages of the agent, with event IDs from 1700.</summary>
internal static partial class Log
{
    [LoggerMessage(1700, LogLevel.Information, "This node is {Address} on {Interface}")]
    public static partial void UsingInterface(ILogger logger, IpAddress address, string @interface);

    [LoggerMessage(1701, LogLevel.Information, "Other agents: {Nodes}")]
    public static partial void MembersChanged(ILogger logger, string nodes);

    [LoggerMessage(1702, LogLevel.Information, "The API server is {Health} ({Url}: {Detail})")]
    public static partial void LevelChanged(ILogger logger, ApiServerLevel health, Uri url, string detail);

    [LoggerMessage(1703, LogLevel.Information, "Took {Address} because {Cause}")]
    public static partial void Took(ILogger logger, IpAddress address, string cause);

    [LoggerMessage(1704, LogLevel.Information, "Released {Address} because {Cause}")]
    public static partial void Released(ILogger logger, IpAddress address, string cause);

    [LoggerMessage(1705, LogLevel.Warning,
        "{Url} returns 401, so readiness is not checked, and the API server counts as Ready whenever it responds. "
        + "Allow anonymous requests for /readyz")]
    public static partial void ReadyzDenied(ILogger logger, Uri url);

    [LoggerMessage(1706, LogLevel.Warning,
        "Waiting for {Address}, which another host ({Mac}) is using. Remove it from that host, or give its agent the "
        + "same key. If the reply comes from proxy ARP, use --ignore-conflicts")]
    public static partial void WaitingForHost(ILogger logger, IpAddress address, MacAddress mac);

    [LoggerMessage(1707, LogLevel.Warning,
        "Another host ({Mac}) also uses {Address}, so clients may reach either host. Remove it from that host, or give "
        + "its agent the same key")]
    public static partial void DuplicateAddress(ILogger logger, IpAddress address, MacAddress mac);

    [LoggerMessage(1708, LogLevel.Warning,
        "Waiting for {Address}, which another program has added to {Interface}. Stop that program, and remove the "
        + "address")]
    public static partial void LocalConflict(ILogger logger, IpAddress address, string @interface);

    [LoggerMessage(1709, LogLevel.Warning,
        "Cannot reset the connections to {Address} ({Errno}), so idle clients notice the move late. Use a kernel with "
        + "CONFIG_INET_DIAG_DESTROY")]
    public static partial void ResetFailed(ILogger logger, IpAddress address, Errno errno);

    [LoggerMessage(1710, LogLevel.Warning,
        "Cannot announce on {Interface}, so this node counts as Down. Check that the interface is up, has a carrier "
        + "and is not a container bridge, and that the agent has the capability NET_RAW")]
    public static partial void InterfaceUnusable(ILogger logger, string @interface);
}
