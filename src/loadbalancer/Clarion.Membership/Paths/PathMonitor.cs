using Clarion.Membership.Interfaces;
using Clarion.Membership.Wire;

namespace Clarion.Membership.Paths;

/// <summary>
/// Observes on which network path each packet arrives: between the node IPs, or on a served network. The failure
/// detector treats a message the same on either path.
/// </summary>
internal sealed class PathMonitor(NodeName self, Peers peers, MembershipTiming timing)
{
    private static readonly TimeSpan UnreachableReportInterval = TimeSpan.FromSeconds(1);

    private readonly ReachabilityTracker reachability = new(peers, timing);
    private readonly Beacons beacons = new(self, peers);
    private readonly NodeInterfaceMonitor nodeInterface = new(timing);
    private ImmutableArray<ServedInterface> servedInterfaces = [];
    private NodeInterfaces? usableInterfaces;

    /// <summary>The interfaces last marked as disconnected, or null if the usable ones have changed.</summary>
    private ImmutableHashSet<string>? markedInterfaces;
    private bool wasNodeInterfaceCut;
    private Instant nextUnreachableReportAt;

    /// <summary>Whether this node must hand its addresses over. See <see cref="NodeInterfaceMonitor"/>.</summary>
    public bool IsNodeInterfaceCut => nodeInterface.IsDisconnected;

    /// <summary>Returns whether <see cref="IsNodeInterfaceCut"/> has become true since the last call.</summary>
    public bool ConsumeDisconnection()
    {
        var isNew = IsNodeInterfaceCut && !wasNodeInterfaceCut;
        wasNodeInterfaceCut = IsNodeInterfaceCut;
        return isNew;
    }

    public void SetInterfaces(ImmutableArray<ServedInterface> interfaces)
    {
        servedInterfaces = interfaces;
        beacons.SetInterfaces(interfaces);
        nodeInterface.SetInterfaces(interfaces);
    }

    public void SetUsableInterfaces(NodeInterfaces interfaces)
    {
        usableInterfaces = interfaces;
        markedInterfaces = null;
    }

    /// <summary>
    /// Returns the interfaces to publish, or null if nothing has changed since the last call. A disconnected interface
    /// is marked, which moves its addresses only if another node can serve them.
    /// </summary>
    public NodeInterfaces? ConsumeInterfaceChange()
    {
        if (usableInterfaces is null || ReferenceEquals(markedInterfaces, beacons.DisconnectedInterfaces))
            return null;
        markedInterfaces = beacons.DisconnectedInterfaces;
        return new NodeInterfaces(
            usableInterfaces.Items.Select(item => item with { IsDisconnected = markedInterfaces.Contains(item.Name) }),
            usableInterfaces.KubeProxy);
    }

    public void OnKeysChanged() => beacons.Reset();

    public void OnBeaconDropped(string interfaceName) => beacons.OnBeaconDropped(interfaceName);

    public void OnProbeAck() => nodeInterface.OnTraffic();

    public void OnGatewayProbe() => nodeInterface.OnGatewayProbe();

    public void OnGatewayReply(string interfaceName) => nodeInterface.OnGatewayReply(interfaceName);

    public void OnDatagram(GossipMessage message, Instant now, Outbox<Transmission> outbox)
    {
        if (peers.Find(message.Sender) is not { } sender)
            return;
        sender.Paths.OnDatagram(now);
        nodeInterface.OnTraffic();
        if (message is GossipMessage.Digest)
            beacons.OnDigest(sender);
        else if (message is GossipMessage.BeaconsMissing report)
            beacons.OnBeaconsMissing(sender, report, outbox);
        else if (message is GossipMessage.BeaconsStopped stopped)
            beacons.OnBeaconsStopped(sender, stopped.Interface);
    }

    /// <summary>Records a message that arrived on a served network.</summary>
    /// <returns>The sender, or null if the sender is not a member or the message is only a beacon.</returns>
    public Peer? OnFrame(MembershipInput.FrameReceived frame, Instant now)
    {
        if (peers.Find(frame.Message.Sender) is not { } sender)
            return null;
        if (frame.Message is GossipMessage.Beacon beacon)
        {
            beacons.OnBeacon(sender, frame.Interface, beacon.Interface);
            return null;
        }

        sender.Paths.OnFrame(frame.Message, now);
        nodeInterface.OnFrame(frame.Message, frame.Interface);
        return sender;
    }

    public void BeginProbeRound(Instant now, Outbox<Transmission> outbox)
    {
        nodeInterface.OnProbeRound();
        beacons.Send(now, outbox);
        ReportUnreachableNodeIps(now, outbox);
    }

    /// <summary>Returns the state with the current observations, or the same instance if it has them already.</summary>
    public MembershipState AddObservations(MembershipState state, bool hasMembershipChanged, Instant now)
    {
        if (hasMembershipChanged)
            beacons.OnMembershipChanged();
        reachability.Update(state.Phase, now);
        var isCurrent = state.Reachability == reachability.Published
            && state.ServedInterfaces == servedInterfaces
            && state.SilentLinks == beacons.SilentLinks
            && state.BeaconSenders == beacons.Senders;
        if (isCurrent)
            return state;
        return state with
        {
            Reachability = reachability.Published,
            ServedInterfaces = servedInterfaces,
            SilentLinks = beacons.SilentLinks,
            BeaconSenders = beacons.Senders,
        };
    }

    /// <summary>
    /// Notifies each peer that responds only in frames, provided that this node reaches the node IP of another peer.
    /// The recipient cannot otherwise determine which side is disconnected.
    /// </summary>
    private void ReportUnreachableNodeIps(Instant now, Outbox<Transmission> outbox)
    {
        if (now < nextUnreachableReportAt)
            return;
        nextUnreachableReportAt = now + UnreachableReportInterval;
        if (!IsAnyNodeIpReachable(now))
            return;

        foreach (var peer in peers.Active)
        {
            if (peer.IsWatched && peer.Paths.HasRecentFrame(now) && !IsNodeIpReachable(peer, now))
                outbox.Add(Transmission.CreateMessage(peer.Endpoint, new GossipMessage.NodeIpUnreachable(self)));
        }
    }

    private bool IsAnyNodeIpReachable(Instant now)
    {
        foreach (var peer in peers.Active)
        {
            if (IsNodeIpReachable(peer, now))
                return true;
        }

        return false;
    }

    private bool IsNodeIpReachable(Peer peer, Instant now) =>
        peer.HasRecentAck(timing, now) || !peer.Paths.IsDatagramOverdue(now);
}
