using Clarion.Membership.Wire;

namespace Clarion.Membership.Paths;

/// <summary>
/// Detects that the node interface, the served interface with the node IP, is disconnected while peers still reach this
/// node on another served network. The node must then hand its addresses over. Otherwise, its responses on the other
/// network would prevent the failover of the addresses that it can no longer serve.
/// </summary>
/// <remarks>
/// Silent peers do not show which side is disconnected. Either the interface's gateway must have fallen silent too, or
/// a peer must confirm that the network still connects the other nodes.
/// </remarks>
internal sealed class NodeInterfaceMonitor(MembershipTiming timing)
{
    /// <summary>
    /// The silence that a peer's confirmation requires. Behind a firewall, a working interface receives frames only
    /// once per second. The peer's contact with the other nodes can also be up to two seconds old.
    /// </summary>
    private static readonly TimeSpan SilenceBeforeConfirmation = TimeSpan.FromSeconds(3);

    private readonly int roundsBeforeConfirmation =
        Math.Max(timing.MaxMissedProbes + 1, (int)(SilenceBeforeConfirmation / timing.PingInterval));

    /// <summary>The interfaces on which a gateway has ever replied. A node has only a few default routes.</summary>
    private readonly HashSet<string> gatewayInterfaces = new(StringComparer.Ordinal);
    private string? nodeInterface;
    private bool hasGateway;
    private int silentRounds;
    private long gatewayProbes;
    private bool isGatewaySilent;
    private Evidence evidence;

    /// <summary>The messages on the other served networks since the node interface fell silent.</summary>
    private enum Evidence
    {
        None,
        PeerIsAlive,

        /// <summary>A peer is leaving too, so the whole network may have failed. A handover would not help.</summary>
        PeerIsLeaving,

        /// <summary>A peer reaches the node IPs of other nodes, so the fault is at this node.</summary>
        ConfirmedByPeer,
    }

    public bool IsDisconnected => evidence switch
    {
        Evidence.ConfirmedByPeer => true,
        Evidence.PeerIsAlive => hasGateway && isGatewaySilent && HasTimedOut,
        _ => false,
    };

    /// <summary>Whether the silence is longer than a tolerated outage. The last round has only just begun.</summary>
    private bool HasTimedOut =>
        silentRounds >= timing.MaxMissedProbes && timing.PingInterval * (silentRounds - 1) >= timing.LinkLossDelay;

    public void SetInterfaces(ImmutableArray<ServedInterface> interfaces)
    {
        // An interface that loses its carrier is no longer listed, but it remains the node interface.
        nodeInterface = interfaces.Where(served => served.HasNodeAddress).Select(served => served.Name)
            .FirstOrDefault() ?? nodeInterface;
        hasGateway = nodeInterface is not null && gatewayInterfaces.Contains(nodeInterface);
    }

    /// <summary>Records a probe ack or a datagram, which arrived through the node interface.</summary>
    public void OnTraffic()
    {
        silentRounds = 0;
        gatewayProbes = 0;
        isGatewaySilent = false;
        evidence = Evidence.None;
    }

    public void OnGatewayProbe() => gatewayProbes++;

    public void OnGatewayReply(string interfaceName)
    {
        gatewayInterfaces.Add(interfaceName);
        if (interfaceName != nodeInterface)
            return;
        hasGateway = true;
        OnTraffic();
    }

    public void OnFrame(GossipMessage message, string interfaceName)
    {
        if (interfaceName == nodeInterface)
            OnTraffic();
        if (nodeInterface is null || evidence == Evidence.ConfirmedByPeer || interfaceName == nodeInterface)
            return;

        if (message is GossipMessage.NodeIpUnreachable && silentRounds >= roundsBeforeConfirmation)
            evidence = Evidence.ConfirmedByPeer;
        else if (message is GossipMessage.Leaving)
            evidence = Evidence.PeerIsLeaving;
        else if (evidence == Evidence.None && silentRounds > 1)
            evidence = Evidence.PeerIsAlive;
    }

    /// <summary>Counts rounds rather than time, so that a stall of this speaker does not count as silence.</summary>
    public void OnProbeRound()
    {
        silentRounds = Math.Min(silentRounds + 1, roundsBeforeConfirmation);
        isGatewaySilent = gatewayProbes >= GatewayProbeSchedule.MaxAttempts;
    }
}
