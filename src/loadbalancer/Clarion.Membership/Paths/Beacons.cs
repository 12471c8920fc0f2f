using Clarion.Membership.Wire;

namespace Clarion.Membership.Paths;

/// <summary>
/// Detects a served network that fails without a loss of carrier while the cluster network keeps working. Each speaker
/// broadcasts a beacon on the served interfaces that do not have its node IP, because probes do not cover them.
/// </summary>
/// <remarks>
/// <para>
/// An interface counts as disconnected if it receives no beacons and a peer confirms that the network still works for
/// the other nodes. This takes at least three nodes.
/// </para>
/// <para>
/// Silence is measured in the peer's digests rather than in time. A peer that stalls or restarts sends neither digests
/// nor beacons, so it does not look disconnected. A peer is notified when its beacons are overdue, and responds if it
/// has stopped them on purpose or if its own firewall drops them.
/// </para>
/// </remarks>
internal sealed class Beacons(NodeName self, Peers peers)
{
    /// <summary>The interval grows with the cluster, so that a network carries at most this many per second.</summary>
    private const int MaxBeaconsPerSecond = 25;

    private const int MinIntervalSeconds = 2;

    /// <summary>The number of beacon intervals without a beacon after which the peer is notified.</summary>
    private const int OverdueAfterIntervals = 2;

    /// <summary>The number of beacon intervals without a beacon after which a link is silent.</summary>
    private const int SilentAfterIntervals = 4;

    /// <summary>The links on which beacons have arrived, at most one per served interface and watched peer.</summary>
    private readonly List<BeaconLink> links = [];

    /// <summary>The local interfaces on which this node's firewall dropped the latest beacon.</summary>
    private readonly HashSet<string> filteredInterfaces = new(StringComparer.Ordinal);

    /// <summary>The intervals in which each interface has sent beacons and could have received some.</summary>
    private readonly Dictionary<string, int> observedIntervals = new(StringComparer.Ordinal);
    private ImmutableArray<Transmission> transmissions = [];
    private Instant nextBeaconAt;

    /// <summary>The links that have fallen silent. The instance changes only with its content.</summary>
    public ImmutableArray<SilentLink> SilentLinks { get; private set; } = [];

    /// <summary>
    /// The senders on each interface that has been observed for long enough to know all of them. The instance changes
    /// only with its content.
    /// </summary>
    public ImmutableArray<BeaconSenders> Senders { get; private set; } = [];

    /// <summary>The local interfaces that are disconnected. The instance changes only with its content.</summary>
    public ImmutableHashSet<string> DisconnectedInterfaces { get; private set; } = [];

    private int IntervalSeconds => Math.Max(MinIntervalSeconds, (peers.All.Length / MaxBeaconsPerSecond) + 1);

    public void SetInterfaces(ImmutableArray<ServedInterface> interfaces)
    {
        transmissions =
        [
            .. interfaces.Where(served => !served.HasNodeAddress)
                .Select(served => Transmission.CreateBeacon(new GossipMessage.Beacon(self, served.Name))),
        ];
        links.RemoveAll(link => !interfaces.Any(served => served.Name == link.Interface));
        foreach (var name in observedIntervals.Keys.Where(name => !interfaces.Contains(new(name, false))))
            observedIntervals.Remove(name);
        Publish();
    }

    /// <summary>Forgets all links, which a holder of a previous key may have forged.</summary>
    public void Reset()
    {
        links.Clear();
        observedIntervals.Clear();
        Publish();
    }

    /// <summary>Sends the beacons and the reports of missing beacons if they are due.</summary>
    public void Send(Instant now, Outbox<Transmission> outbox)
    {
        if (now < nextBeaconAt || peers.All.Length == 0)
            return;
        nextBeaconAt = now + TimeSpan.FromSeconds(IntervalSeconds);
        filteredInterfaces.Clear();
        foreach (var transmission in transmissions)
        {
            outbox.Add(transmission);
            CountInterval(((GossipMessage.Beacon)transmission.Message).Interface);
        }

        foreach (var link in links)
        {
            if (!IsOverdue(link))
                continue;
            var message = new GossipMessage.BeaconsMissing(self, link.PeerInterface, ReceivesBeacons(link.Interface));
            outbox.Add(Transmission.CreateMessage(link.Peer.Endpoint, message));
        }
    }

    /// <summary>Handles a peer's report. A replayed report has no effect while beacons arrive.</summary>
    public void OnBeaconsMissing(Peer sender, GossipMessage.BeaconsMissing report, Outbox<Transmission> outbox)
    {
        var beacon = new GossipMessage.Beacon(self, report.Interface);
        var isStopped = !transmissions.Any(transmission => transmission.Message == beacon);
        if (isStopped || filteredInterfaces.Contains(report.Interface))
        {
            var response = new GossipMessage.BeaconsStopped(self, report.Interface);
            outbox.Add(Transmission.CreateMessage(sender.Endpoint, response));
        }
        else if (report.ReceivesOtherNodes && HasFallenSilent(report.Interface))
        {
            DisconnectedInterfaces = DisconnectedInterfaces.Add(report.Interface);
        }
    }

    /// <summary>Forgets the links on which a peer no longer sends beacons.</summary>
    public void OnBeaconsStopped(Peer sender, string peerInterface)
    {
        links.RemoveAll(link => link.Peer == sender && link.PeerInterface == peerInterface);
        Publish();
    }

    /// <summary>
    /// Stops expecting beacons on an interface. A firewall that drops unknown EtherTypes, such as Cilium's host
    /// firewall, does so in both directions, and clients are not affected.
    /// </summary>
    public void OnBeaconDropped(string localInterface)
    {
        filteredInterfaces.Add(localInterface);
        observedIntervals.Remove(localInterface, out var intervals);
        if (links.RemoveAll(link => link.Interface == localInterface) > 0 || intervals > SilentAfterIntervals)
            Publish();
    }

    public void OnBeacon(Peer sender, string localInterface, string peerInterface)
    {
        if (!sender.IsWatched)
            return;

        // The interface has just recovered, so the beacons of the other peers have had no time to arrive.
        if (HasFallenSilent(localInterface))
        {
            foreach (var other in links.Where(other => other.Interface == localInterface))
                other.DigestsSinceBeacon = 0;
        }

        var link = links.Find(known => known.Peer == sender && known.Interface == localInterface);
        var isNew = link is null;
        if (link is null)
        {
            link = new BeaconLink(sender, localInterface);
            links.Add(link);
        }

        link.PeerInterface = peerInterface;
        link.DigestsSinceBeacon = 0;
        if (isNew || !SilentLinks.IsEmpty)
            Publish();
    }

    /// <summary>Counts a digest that arrived over UDP. It does not allocate unless a beacon is overdue.</summary>
    public void OnDigest(Peer sender)
    {
        foreach (var link in links)
        {
            if (link.Peer != sender || IsSilent(link))
                continue;
            link.DigestsSinceBeacon++;
            if (IsOverdue(link))
                Publish();
        }
    }

    /// <summary>Forgets the peers that are dead, removed or no longer watched.</summary>
    public void OnMembershipChanged()
    {
        links.RemoveAll(link => link.Peer.IsDead || !link.Peer.IsWatched || peers.Find(link.Peer.Node) != link.Peer);

        // The beacons of a peer that has just returned have had no time to arrive.
        foreach (var name in observedIntervals.Keys.Where(name => !links.Exists(link => link.Interface == name)))
            observedIntervals.Remove(name);
        Publish();
    }

    private void CountInterval(string localInterface)
    {
        var intervals = observedIntervals.GetValueOrDefault(localInterface);
        if (intervals > SilentAfterIntervals)
            return;
        observedIntervals[localInterface] = intervals + 1;
        if (intervals == SilentAfterIntervals)
            Publish();
    }

    private void PublishSenders()
    {
        ImmutableArray<BeaconSenders> senders =
        [
            .. observedIntervals.Where(entry => entry.Value > SilentAfterIntervals).Select(entry => entry.Key)
                .Order(StringComparer.Ordinal)
                .Select(name => new BeaconSenders(
                    name, [.. links.Where(link => link.Interface == name).Select(link => link.Peer.Node).Order()])),
        ];
        if (!senders.SequenceEqual(Senders))
            Senders = senders;
    }

    private void Publish()
    {
        ImmutableArray<SilentLink> silentLinks =
        [
            .. links.Where(IsSilent)
                .OrderBy(link => link.Interface, StringComparer.Ordinal)
                .ThenBy(link => link.Peer.Node)
                .Select(link => new SilentLink(
                    link.Interface,
                    link.Peer.Node,
                    link.PeerInterface,
                    ReceivesBeacons(link.Interface))),
        ];
        if (!silentLinks.SequenceEqual(SilentLinks))
            SilentLinks = silentLinks;
        PublishSenders();
        foreach (var name in DisconnectedInterfaces.Where(name => !HasFallenSilent(name)))
            DisconnectedInterfaces = DisconnectedInterfaces.Remove(name);
    }

    private bool IsOverdue(BeaconLink link) => link.DigestsSinceBeacon >= OverdueAfterIntervals * IntervalSeconds;

    private bool IsSilent(BeaconLink link) => link.DigestsSinceBeacon >= SilentAfterIntervals * IntervalSeconds;

    private bool ReceivesBeacons(string localInterface) =>
        links.Exists(link => link.Interface == localInterface && !IsOverdue(link));

    private bool HasFallenSilent(string localInterface) =>
        SilentLinks.Any(link => link.Interface == localInterface && !link.ReceivesOtherNodes);

    private sealed class BeaconLink(Peer peer, string localInterface)
    {
        public Peer Peer => peer;

        public string Interface => localInterface;

        public string PeerInterface { get; set; } = "";

        public int DigestsSinceBeacon { get; set; }
    }
}
