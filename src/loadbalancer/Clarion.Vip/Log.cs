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
    public static partial void Took(ILogger logger, IpAddress address, string? cause);

    [LoggerMessage(1704, LogLevel.Information, "Released {Address} because {Cause}")]
    public static partial void Released(ILogger logger, IpAddress address, string? cause);

    [LoggerMessage(1705, LogLevel.Warning, "{Reason}: {Problem} {Fix}")]
    public static partial void ProblemFound(ILogger logger, string reason, string problem, string fix);

    [LoggerMessage(1706, LogLevel.Information, "Using the keys with the IDs {KeyIds}")]
    public static partial void KeysChanged(ILogger logger, string keyIds);

    [LoggerMessage(1707, LogLevel.Information, "Resetting {Count} connections of the previous owner")]
    public static partial void ResettingClients(ILogger logger, int count);

    [LoggerMessage(1708, LogLevel.Warning,
        "Cannot reset the connections to {Address} ({Errno}), so idle clients notice the move late. Use a kernel with "
        + "CONFIG_INET_DIAG_DESTROY")]
    public static partial void ResetFailed(ILogger logger, IpAddress address, Errno errno);

    [LoggerMessage(1709, LogLevel.Warning,
        "Cannot broadcast hello messages over UDP on {Interface} ({Errno}). Check that the interface is up and has "
        + "its address, and that the firewall allows UDP port {Port}")]
    public static partial void HelloFailed(ILogger logger, string @interface, Errno errno, ushort port);
}
