using Clarion.Membership.Wire;

namespace Clarion.Membership.Paths;

/// <summary>
/// Detects that the node interface, the served interface with the node IP, is disconnected while peers still reach this
/// node on another served network. The node must then hand its addresses over. Otherwise, its responses on the other
/// network would prevent the failover of the addresses that it can no longer serve.
/// </summary>
/// <remarks>
/// Silent peers do not show which side is disconnected, so the interface's gateway must have fallen silent too.
/// </remarks>
internal sealed class NodeInterfaceMonitor(MembershipTiming timing)
{
    /// <summary>The interfaces on which a gateway has ever replied. A node has only a few default routes.</summary>
    private readonly HashSet<string> gatewayInterfaces = new(StringComparer.Ordinal);
    private string? nodeInterface;
    private bool hasGateway;
    private int silentRounds;
    private Evidence evidence;

    /// <summary>The messages on the other served networks since the node interface fell silent.</summary>
    private enum Evidence
    {
        None,
        PeerIsAlive,

        /// <summary>A peer is leaving too, so the whole network may have failed. A handover would not help.</summary>
        PeerIsLeaving,
    }

    public bool IsDisconnected =>
        hasGateway && evidence == Evidence.PeerIsAlive && silentRounds >= timing.MaxMissedProbes;

    public void SetInterfaces(ImmutableArray<ServedInterface> interfaces)
    {
        nodeInterface = interfaces.Where(served => served.HasNodeAddress).Select(served => served.Name)
            .FirstOrDefault();
        hasGateway = nodeInterface is not null && gatewayInterfaces.Contains(nodeInterface);
    }

    /// <summary>Records a probe ack or a datagram, which arrived through the node interface.</summary>
    public void OnTraffic()
    {
        silentRounds = 0;
        evidence = Evidence.None;
    }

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
        else if (message is GossipMessage.Leaving)
            evidence = Evidence.PeerIsLeaving;
        else if (evidence == Evidence.None && silentRounds > 1)
            evidence = Evidence.PeerIsAlive;
    }

    /// <summary>Counts rounds rather than time, so that a stall of this speaker does not count as silence.</summary>
    public void OnProbeRound() => silentRounds = Math.Min(silentRounds + 1, timing.MaxMissedProbes);
}
