using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Gossip;

/// <summary>
/// Log messages about membership and gossip. Event IDs are 1309 to 1314, 1320 to 1329 and 1342 to 1347.
/// </summary>
internal static partial class Log
{
    [LoggerMessage(1309, LogLevel.Warning,
        "No other node or gateway is reachable. This node keeps announcing its IPs, and takes over the IPs of another "
        + "node that stays silent. If other nodes are running, check this node's network connection")]
    public static partial void Isolated(ILogger logger);

    [LoggerMessage(1310, LogLevel.Warning,
        "This node was temporarily unreachable, so other nodes may have taken over its IPs. Announcements are paused "
        + "until it has received the other speakers' claims")]
    public static partial void Resyncing(ILogger logger);

    [LoggerMessage(1311, LogLevel.Information, "Connected to {Speakers} other speakers")]
    public static partial void Connected(ILogger logger, int speakers);

    [LoggerMessage(1312, LogLevel.Warning, "Node {Node} is unreachable. Its IPs fail over to other nodes")]
    public static partial void NodeDead(ILogger logger, NodeName node);

    [LoggerMessage(1313, LogLevel.Information, "Node {Node} is reachable again")]
    public static partial void NodeRecovered(ILogger logger, NodeName node);

    [LoggerMessage(1320, LogLevel.Warning,
        "ICMP echo from node {LocalNode} to node {Node} gets no reply although the speaker on {Node} is reachable, so "
        + "a failover from that node takes at least 6s. Allow ICMP echo between nodes in the firewall")]
    public static partial void IcmpBlocked(ILogger logger, NodeName localNode, NodeName node);

    [LoggerMessage(1321, LogLevel.Warning,
        "Node {Node} replies to pings, but its speaker is unreachable. Check the speaker pod on that node")]
    public static partial void SpeakerDead(ILogger logger, NodeName node);

    [LoggerMessage(1328, LogLevel.Warning, "{Message}")]
    public static partial void ShortOutage(ILogger logger, string message);

    [LoggerMessage(1329, LogLevel.Warning,
        "No other node has replied to pings or gossip since this speaker started, so failover happens only when "
        + "Kubernetes marks a node NotReady. If other nodes are running, allow ICMP echo and UDP port {Port} between "
        + "nodes in the firewall")]
    public static partial void NoPeerEverReached(ILogger logger, ushort port);

    [LoggerMessage(1342, LogLevel.Information,
        "Transferring {Count} IPs, including {First}, to node {Node} because this node is no longer eligible and no "
        + "other node has claimed them")]
    public static partial void TransferringAfterHandoverTimeout(
        ILogger logger, int count, IpAddress first, NodeName node);

    [LoggerMessage(1343, LogLevel.Warning,
        "Gossip from node {Node} to node {LocalNode} does not arrive on UDP port {Port}, although the speaker on "
        + "{Node} responds on the served network. Allow UDP port {Port} between nodes in the firewall")]
    public static partial void GossipBlocked(ILogger logger, NodeName node, NodeName localNode, ushort port);

    [LoggerMessage(1344, LogLevel.Warning,
        "Node {Node} replies to pings, but no gossip from it has reached node {LocalNode} for 15s. If its speaker is "
        + "running, allow UDP port {Port} between nodes in the firewall")]
    public static partial void GossipSilent(ILogger logger, NodeName node, NodeName localNode, ushort port);

    [LoggerMessage(1345, LogLevel.Information, "Gossip from node {Node} arrives again")]
    public static partial void GossipRestored(ILogger logger, NodeName node);

    [LoggerMessage(1346, LogLevel.Warning,
        "Frames from interface {PeerInterface} of node {Node} no longer arrive on {Interface}, although that node is "
        + "reachable on the cluster network. Check the switch ports and VLANs of both interfaces")]
    public static partial void LinkSilent(ILogger logger, string peerInterface, NodeName node, string @interface);
}
