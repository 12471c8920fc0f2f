using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Conflicts;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Conflicts;

/// <summary>
/// Simulates a link in virtual time, with a conflict detector and hosts that reply to its probes.
/// </summary>
internal sealed class SimulatedLink(int framesPerSecond = AnnouncementPace.BurstFramesPerSecond, int nodeCount = 1)
{
    public static readonly InterfaceIndex Index = new(2);
    public static readonly MacAddress NodeMac = new(0x0200_0000_0011);
    public static readonly IpAddress NodeAddress = TestHosts.ParseIp("10.9.0.11");
    public static readonly IpRange Pool = new(TestHosts.ParseIp("10.9.0.200"), TestHosts.ParseIp("10.9.0.250"));

    private readonly ConflictDetector detector = new(CreateContext(nodeCount), new Pacer(framesPerSecond));
    private readonly PriorityQueue<NeighborBinding, Instant> replies = new();
    private readonly Instant start = new(1_000_000_000_000);
    private IpAddress[] desired = [];
    private Instant now = new(1_000_000_000_000);

    /// <summary>
    /// Maps each IP address on the link to the MAC address of its host. Initially, the only host is the other cluster
    /// node.
    /// </summary>
    public Dictionary<IpAddress, MacAddress> Owners { get; } = new() { [NodeAddress] = NodeMac };

    /// <summary>How long the hosts take to reply.</summary>
    public TimeSpan ReplyDelay { get; set; }

    /// <summary>Whether only broadcasts get a reply, as from a switch with ARP suppression.</summary>
    public bool IgnoresUnicast { get; set; }

    public int BroadcastCount { get; private set; }

    /// <summary>A proxy ARP router that replies for every address of the pool, or null for none.</summary>
    public MacAddress? ProxyArpRouter { get; set; }

    /// <summary>The probes sent, each with its time in milliseconds since the start.</summary>
    public List<(double Millis, IpAddress Address)> Probes { get; } = [];

    /// <summary>
    /// The time of each defensive announcement in milliseconds since the start. An IPv4 defense sends two frames.
    /// </summary>
    public List<double> DefenseTimes { get; } = [];

    public AddressVerdict GetVerdict(IpAddress address) =>
        detector.FindVerdict(Index, address) ?? AddressVerdict.Pending;

    public void SetDesired(params IpAddress[] addresses) => SetDesired(addresses, []);

    public void SetDesired(IpAddress[] addresses, IpAddress[] alreadyAnnounced)
    {
        foreach (var address in desired.Except(addresses))
            detector.RemoveAddress(Index, address);
        desired = addresses;
        foreach (var address in addresses)
            detector.SetAddress(Index, address, isNew: !alreadyAnnounced.Contains(address));
        Iterate();
    }

    public void RemoveInterface() => detector.RemoveInterface(Index);

    public void Reply(IpAddress address, MacAddress mac) =>
        detector.OnBindingObserved(new NeighborBinding(Index, address, mac), now);

    /// <summary>Advances the clock and only then handles the deadlines, to simulate a stalled loop.</summary>
    public void Stall(double millis)
    {
        now += TimeSpan.FromMilliseconds(millis);
        Iterate();
    }

    /// <summary>Advances the clock and handles every deadline on time.</summary>
    public void Advance(double millis)
    {
        var end = now + TimeSpan.FromMilliseconds(millis);
        for (var iterations = 0; GetNextDeadline() is { } deadline && deadline <= end; iterations++)
        {
            Assert.InRange(iterations, 0, 100_000);
            now = deadline > now ? deadline : now;
            Iterate();
        }

        now = end;
    }

    private static ConflictContext CreateContext(int nodeCount) => new()
    {
        GetOtherNodeIps = () => Enumerable.Range(0, nodeCount)
            .Select(i => NodeAddress with { Value = NodeAddress.Value + (uint)(256 * i) }),
        FindPoolRange = address => Pool.Contains(address) ? Pool : null,
    };

    private Instant? GetNextDeadline() =>
        Instant.Earliest(detector.NextDeadline, replies.TryPeek(out _, out var dueAt) ? dueAt : null);

    private void Iterate()
    {
        while (replies.TryPeek(out _, out var dueAt) && dueAt <= now)
            detector.OnBindingObserved(replies.Dequeue(), now);
        detector.OnDeadline(now);
        foreach (var probe in detector.Probes.Items)
        {
            Probes.Add(((now - start).TotalMilliseconds, probe.Address));
            if (probe.Destination is null)
                BroadcastCount++;
            if (Owners.TryGetValue(probe.Address, out var owner))
                Deliver(probe, owner);
            if (ProxyArpRouter is { } router && Pool.Contains(probe.Address))
                Deliver(probe, router);
        }

        DefenseTimes.AddRange(Enumerable.Repeat((now - start).TotalMilliseconds, detector.Defenses.Count));
        detector.Probes.Clear();
        detector.Defenses.Clear();
    }

    private void Deliver(AddressProbe probe, MacAddress host)
    {
        if (probe.Destination is null || (probe.Destination == host && !IgnoresUnicast))
            replies.Enqueue(new NeighborBinding(Index, probe.Address, host), now + ReplyDelay);
    }
}
