using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Ndp;

namespace Clarion.Neighbors.Announcing;

/// <summary>
/// A gratuitous ARP packet (IPv4) or unsolicited Neighbor Advertisement (IPv6) that is due to be sent.
/// </summary>
public readonly record struct Announcement(InterfaceIndex Interface, IpAddress Address, AnnouncementKind Kind)
{
    /// <summary>The size of the largest announcement frame, in bytes.</summary>
    public const int MaxLength = NdpFrame.MaxLength;

    /// <summary>Creates one announcement of each kind that applies to the address family.</summary>
    public static ImmutableArray<Announcement> CreateAllKinds(InterfaceIndex index, IpAddress address) =>
        address.Family == IpFamily.IPv6
            ? [new Announcement(index, address, AnnouncementKind.NeighborAdvertisement)]
            : [new Announcement(index, address, AnnouncementKind.ArpRequest),
                new Announcement(index, address, AnnouncementKind.ArpReply)];

    /// <summary>Writes the announcement as an Ethernet frame and returns its length in bytes.</summary>
    /// <param name="mac">The MAC address of the sending interface.</param>
    /// <param name="frame">A buffer of at least <see cref="MaxLength"/> bytes.</param>
    public int Write(MacAddress mac, Span<byte> frame)
    {
        if (Kind == AnnouncementKind.NeighborAdvertisement)
        {
            return new NdpFrame(
                NdpType.Advertisement,
                Ipv6Multicast.ToMacAddress(Ipv6Multicast.AllNodes),
                EthernetSource: mac,
                Source: Address,
                Destination: Ipv6Multicast.AllNodes,
                Target: Address,
                LinkLayer: mac,
                NdpFlags.Override).Write(frame);
        }

        var isRequest = Kind == AnnouncementKind.ArpRequest;
        return new ArpFrame(
            MacAddress.Broadcast,
            Source: mac,
            isRequest ? ArpOperation.Request : ArpOperation.Reply,
            SenderMac: mac,
            SenderIp: Address,
            // A request has a zero target MAC (RFC 5227, section 2.3). A reply repeats the sender MAC (RFC 5944,
            // section 4.6), because Linux otherwise ignores it for a neighbor entry less than one second old.
            TargetMac: isRequest ? default : mac,
            TargetIp: Address).Write(frame);
    }
}

/// <summary>The kinds of unsolicited frame that update the neighbor caches on a link.</summary>
public enum AnnouncementKind
{
    /// <summary>
    /// A gratuitous ARP request. Linux accepts it even for a neighbor entry less than one second old.
    /// </summary>
    ArpRequest,

    /// <summary>A gratuitous ARP reply. Both forms are sent because some devices accept only one of them.</summary>
    ArpReply,

    /// <summary>An unsolicited Neighbor Advertisement (RFC 4861, section 7.2.6).</summary>
    NeighborAdvertisement,
}
