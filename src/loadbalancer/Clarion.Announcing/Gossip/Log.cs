using Clarion.Linux.Interop;
using Microsoft.Extensions.Logging;

namespace Clarion.Announcing.Gossip;

/// <summary>The log messages of the gossip sockets. Their event IDs are in the speaker's range.</summary>
internal static partial class Log
{
    [LoggerMessage(1314, LogLevel.Warning, "Cannot open an {Family} socket for gossip or pings: {Failure}")]
    public static partial void SocketOpenFailed(ILogger logger, IpFamily family, LinuxFailure failure);

    [LoggerMessage(1322, LogLevel.Warning,
        "Gossip is unavailable because no key was found in Secret memberlist or clarion-gossip in namespace "
        + "{Namespace}. Check that the controller is running, or create the Secret memberlist")]
    public static partial void MissingKey(ILogger logger, string @namespace);

    [LoggerMessage(1323, LogLevel.Warning,
        "Dropping datagrams on the gossip port that are not from Clarion (first sender: {From}). The sender may be a "
        + "MetalLB speaker or another program that uses this port")]
    public static partial void ForeignDatagram(ILogger logger, IpAddress from);

    [LoggerMessage(1324, LogLevel.Warning,
        "Dropping gossip datagrams that are encrypted with an unknown key (first sender: {From}). If the sender is a "
        + "node of this cluster, it has read a different version of Secret memberlist or clarion-gossip, or of the "
        + "key file of clarion vip")]
    public static partial void WrongKey(ILogger logger, IpAddress from);

    [LoggerMessage(1325, LogLevel.Warning,
        "Dropping malformed gossip messages (first sender: {From}). This is a bug in Clarion. Please report it with "
        + "the versions of Clarion on both nodes")]
    public static partial void MalformedMessage(ILogger logger, IpAddress from);

    [LoggerMessage(1326, LogLevel.Warning,
        "The node at {From} uses an incompatible gossip protocol version, so its messages are dropped. Finish the "
        + "upgrade so that all nodes run the same version of Clarion")]
    public static partial void IncompatibleVersion(ILogger logger, IpAddress from);

    [LoggerMessage(1327, LogLevel.Warning,
        "Ignoring gossip from {From} because it uses this node's name {Node}. For a speaker, set --node-name or "
        + "METALLB_NODE_NAME to the name of its node. For clarion vip, give each node its own address")]
    public static partial void DuplicateNodeName(ILogger logger, IpAddress from, NodeName node);

    [LoggerMessage(1347, LogLevel.Warning, "Cannot open a packet socket for gossip on {Interface}: {Failure}")]
    public static partial void FrameSocketOpenFailed(ILogger logger, string @interface, LinuxFailure failure);
}
