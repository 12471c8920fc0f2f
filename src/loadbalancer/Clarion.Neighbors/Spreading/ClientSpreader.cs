using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Conflicts;
using Clarion.Neighbors.Frames;
using Clarion.Neighbors.Ndp;

namespace Clarion.Neighbors.Spreading;

/// <summary>
/// Spreads the clients on a link across nodes. Each node redirects its share of the clients to itself.
/// </summary>
/// <remarks>
/// The owner of an address replies and announces as usual. Afterward, each client's assigned node sends the client a
/// unicast announcement (a redirect). If the redirect fails, the client stays with the owner. If nodes have seen
/// different sets of clients, several nodes may redirect the same client, and the last announcement wins.
/// </remarks>
public sealed class ClientSpreader(NodeName self, MacAddress mac)
{
    /// <summary>
    /// The maximum number of (client, address) pairs. When it is exceeded, the table is cleared and clients are
    /// learned again from their requests.
    /// </summary>
    public const int MaxClients = 4096;

    /// <summary>
    /// The number of times that a redirect is sent. Repeats are needed because a frame may be lost, and because the
    /// last redirect must arrive after the owner's reply.
    /// </summary>
    private const int RedirectCount = 3;

    private static readonly TimeSpan RedirectInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// All known clients. For a client assigned to this node, the value is the number of redirects left to send.
    /// </summary>
    private readonly Dictionary<TrackedClient, int> clients = [];

    /// <summary>
    /// Clients that this node knows only from unicast requests, for example because they cached its MAC address before
    /// the speaker restarted. Other nodes may not know these clients, so they are left out of the assignment.
    /// </summary>
    private readonly HashSet<TrackedClient> inheritedClients = [];

    private HashSet<TrackedClient> assignedClients = [];
    private bool isAssignmentStale;
    private SpreadPlan plan = SpreadPlan.None;
    private OwnedAddresses addresses = new(mac, []);

    public Instant? NextDeadline { get; private set; }

    public void SetPlan(SpreadPlan newPlan, Instant now)
    {
        isAssignmentStale |= newPlan.Nodes.Keys.Union(plan.Nodes.Keys)
            .Any(address => !newPlan.GetNodes(address).SequenceEqual(plan.GetNodes(address)));
        plan = newPlan;
        addresses = new OwnedAddresses(mac, newPlan.Nodes.Keys);
        if (isAssignmentStale)
            NextDeadline ??= now + RedirectInterval;
    }

    /// <summary>
    /// Processes a received frame. Only unicast requests get a reply. Clients send them to refresh a cache entry.
    /// </summary>
    /// <returns>The length of the reply in bytes, or 0 if there is no reply.</returns>
    public int OnFrameReceived(ReadOnlySpan<byte> frame, Span<byte> reply, Instant now)
    {
        if (!NeighborBinding.TryRead(default, frame, out var sender))
            return 0;
        var isMulticast = MacAddress.FromBytes(frame[..MacAddress.ByteCount]).IsGroup;
        if (isMulticast && addresses.Contains(sender.Address))
        {
            // The owner's announcement has pulled all clients back to the owner, so redirect them again.
            foreach (var affectedClient in clients.Keys.Where(client => client.Address == sender.Address).ToList())
                ScheduleRedirects(affectedClient, now);
        }

        int length;
        if (ArpResponder.TryReply(addresses, frame, reply, out var target, out _))
            length = ArpFrame.Length;
        else if (NdpResponder.TryReply(addresses, frame, reply, out target, out _))
            length = NdpFrame.MaxLength;
        else
            return 0;

        // An owner sends conflict probes from its node IP or link-local address. Do not treat that owner as a client,
        // because it would interpret a redirect as a conflict.
        var mayBeConflictProbe =
            isMulticast && (sender.Address.IsLinkLocal || plan.NodeAddresses.Contains(sender.Address));
        if (!mayBeConflictProbe)
            RecordClient(new TrackedClient(target, sender.Mac), isMulticast, now);
        return !isMulticast && plan.Nodes[target].Contains(self) ? length : 0;
    }

    /// <summary>Queues each client whose next redirect is due.</summary>
    public void OnDeadline(Instant now, Outbox<TrackedClient> outbox)
    {
        if (NextDeadline is not { } due || now < due)
            return;
        NextDeadline = null;
        var previouslyAssigned = assignedClients;
        if (isAssignmentStale)
        {
            assignedClients = FindAssignedClients();
            isAssignmentStale = false;
        }
        foreach (var client in assignedClients)
        {
            var remaining = previouslyAssigned.Contains(client) ? clients[client] : RedirectCount;
            if (remaining == 0)
                continue;
            outbox.Add(client);
            clients[client] = remaining - 1;
            if (remaining > 1)
                NextDeadline = now + RedirectInterval;
        }
    }

    private HashSet<TrackedClient> FindAssignedClients() =>
    [
        .. inheritedClients.Where(client => plan.GetNodes(client.Address).Contains(self)),
        .. clients.Keys.Except(inheritedClients).GroupBy(client => client.Address)
            .SelectMany(group => ClientAssignment.GetAssignedClients(self, plan.GetNodes(group.Key), [.. group])),
    ];

    private void RecordClient(TrackedClient client, bool isMulticast, Instant now)
    {
        var isNew = !clients.ContainsKey(client);
        if (isNew && clients.Count == MaxClients)
        {
            clients.Clear();
            inheritedClients.Clear();
        }

        if (isNew && !isMulticast)
            inheritedClients.Add(client);
        var wasInherited = !isNew && isMulticast && inheritedClients.Remove(client);
        isAssignmentStale |= isNew || wasInherited;
        ScheduleRedirects(client, now);
    }

    private void ScheduleRedirects(TrackedClient client, Instant now)
    {
        clients[client] = RedirectCount;
        NextDeadline ??= now + RedirectInterval;
    }
}

/// <summary>Lists the nodes that share the clients of each address.</summary>
/// <param name="Nodes">The nodes for each address. With an empty list, clients are tracked but not redirected.</param>
/// <param name="NodeAddresses">The IPs of all cluster nodes, which are not treated as clients.</param>
public sealed record SpreadPlan(
    IReadOnlyDictionary<IpAddress, IReadOnlyList<NodeName>> Nodes, IReadOnlySet<IpAddress> NodeAddresses)
{
    public static SpreadPlan None { get; } =
        new(new Dictionary<IpAddress, IReadOnlyList<NodeName>>(), new HashSet<IpAddress>());

    public IReadOnlyList<NodeName> GetNodes(IpAddress address) => Nodes.GetValueOrDefault(address) ?? [];
}

/// <summary>A host that has sent an ARP request or Neighbor Solicitation for a load balancer IP.</summary>
/// <param name="Address">The load balancer IP that the client requested.</param>
/// <param name="Mac">The MAC address of the client.</param>
public sealed record TrackedClient(IpAddress Address, MacAddress Mac)
{
    /// <summary>
    /// Writes an announcement with this client's MAC address as the Ethernet destination (RFC 6085 for IPv6) and
    /// returns its length in bytes.
    /// </summary>
    public int WriteAnnouncement(MacAddress localMac, Span<byte> frame)
    {
        var kind = Address.Family == IpFamily.IPv4 ? AnnouncementKind.ArpReply : AnnouncementKind.NeighborAdvertisement;
        var length = new Announcement(default, Address, kind).Write(localMac, frame);
        Mac.WriteBytes(frame);
        return length;
    }
}
