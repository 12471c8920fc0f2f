using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Ndp;

namespace Clarion.Checks.Probes;

/// <summary>
/// Sends ARP requests (RFC 826) or Neighbor Solicitations (RFC 4861) for addresses of one IP family, and collects the
/// MAC addresses that reply. Received packets start at the Ethernet header.
/// </summary>
public sealed class NeighborProbe : IProbe
{
    /// <summary>The maximum number of MAC addresses that are recorded for one address. Two prove a conflict.</summary>
    public const int MaxRepliers = 16;

    /// <summary>
    /// How long to wait after each round of requests. The total exceeds 0.8 s, the time for which Linux delays a proxy
    /// ARP or proxy NDP reply (<c>proxy_delay</c>).
    /// </summary>
    private static readonly ImmutableArray<TimeSpan> Timeouts =
        [TimeSpan.FromMilliseconds(200), TimeSpan.FromMilliseconds(300), TimeSpan.FromMilliseconds(700)];

    private readonly MacAddress localMac;
    private readonly IpAddress source;
    private readonly ImmutableArray<IpAddress> targets;
    private readonly Dictionary<IpAddress, List<MacAddress>> repliers;
    private int sentRequests;
    private Instant? dueAt;

    /// <param name="localAddresses">The addresses of the interface. The list may be empty.</param>
    /// <param name="targets">The distinct addresses to resolve. There must be at least one.</param>
    public NeighborProbe(MacAddress localMac, IEnumerable<IpAddress> localAddresses, ImmutableArray<IpAddress> targets)
    {
        this.localMac = localMac;
        this.targets = targets;
        source = ChooseSource(localMac, localAddresses, targets[0]);
        repliers = targets.ToDictionary(target => target, _ => new List<MacAddress>());
    }

    /// <summary>Whether the first reply completes the probe. Otherwise the probe waits for further replies.</summary>
    public bool StopsAtFirstReply { get; init; }

    public bool IsComplete { get; private set; }

    /// <summary>Returns the MAC addresses that replied for one of the targets, in the order of arrival.</summary>
    public IReadOnlyList<MacAddress> GetRepliers(IpAddress target) => repliers[target];

    public void OnReceived(ReadOnlySpan<byte> packet)
    {
        // Only solicited replies count. With stable flows, other nodes send gratuitous replies to spread the clients.
        if (ArpFrame.TryRead(packet, out var arp, out _))
        {
            if (arp.Operation == ArpOperation.Reply && arp.TargetIp == source)
                AddReplier(arp.SenderIp, arp.SenderMac);
        }
        else if (NdpFrame.TryRead(packet, NdpType.Advertisement, out var advertisement, out _)
            && advertisement.Flags.HasFlag(NdpFlags.Solicited) && advertisement.Destination == source)
        {
            AddReplier(advertisement.Target, advertisement.LinkLayer ?? advertisement.EthernetSource);
        }
    }

    public int WriteDueFrame(Instant now, Span<byte> frame)
    {
        if (IsComplete || now < dueAt)
            return 0;
        var round = sentRequests / targets.Length;
        if (round == Timeouts.Length)
        {
            IsComplete = true;
            return 0;
        }

        var target = targets[sentRequests % targets.Length];
        sentRequests++;
        if (sentRequests % targets.Length == 0)
            dueAt = now + Timeouts[round];
        if (target.Family == IpFamily.IPv4)
            return ArpFrame.CreateRequest(localMac, source, target).Write(frame);
        var group = Ipv6Multicast.GetSolicitedNodeAddress(target);
        return new NdpFrame(
            NdpType.Solicitation, Ipv6Multicast.ToMacAddress(group), localMac, source, group, target, localMac,
            NdpFlags.None).Write(frame);
    }

    /// <summary>
    /// Chooses the interface's address that is closest to the target. Without an address, IPv4 uses an ARP probe from
    /// 0.0.0.0 (RFC 5227). IPv6 uses the EUI-64 link-local address (RFC 4291, appendix A), because a solicitation from
    /// the unspecified address would make duplicate address detection fail on other hosts.
    /// </summary>
    private static IpAddress ChooseSource(MacAddress mac, IEnumerable<IpAddress> localAddresses, IpAddress target)
    {
        var candidates = localAddresses.Where(address => address.Family == target.Family && address != target).ToList();
        if (candidates.Count > 0)
            return candidates.MinBy(address => address.Value ^ target.Value);
        if (target.Family == IpFamily.IPv4)
            return new IpAddress(IpFamily.IPv4, 0);
        var interfaceId = ((mac.Value >> 24 << 40) | (0xfffeUL << 24) | (mac.Value & 0xff_ffff)) ^ (0x02UL << 56);
        return new IpAddress(IpFamily.IPv6, new UInt128(0xfe80_0000_0000_0000, interfaceId));
    }

    private void AddReplier(IpAddress address, MacAddress mac)
    {
        if (!repliers.TryGetValue(address, out var macs) || macs.Count == MaxRepliers || macs.Contains(mac))
            return;
        macs.Add(mac);
        IsComplete |= StopsAtFirstReply;
    }
}
