using System.Runtime.InteropServices;
using System.Text;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Links;

/// <summary>Parses RTM_NEWLINK and RTM_DELLINK messages (<c>struct ifinfomsg</c>).</summary>
internal static class LinkMessage
{
    private const int HeaderLength = 16;
    private const byte AF_UNSPEC = 0;
    private const ushort ARPHRD_ETHER = 1;
    private const ushort IFLA_ADDRESS = 1;
    private const ushort IFLA_IFNAME = 3;
    private const ushort IFLA_MTU = 4;
    private const ushort IFLA_LINK = 5;
    private const ushort IFLA_MASTER = 10;
    private const ushort IFLA_LINKINFO = 18;
    private const ushort IFLA_CARRIER_CHANGES = 35;
    private const ushort IFLA_LINK_NETNSID = 37;
    private const ushort IFLA_EVENT = 44;
    private const int IFLA_EVENT_BONDING_FAILOVER = 3;
    private const int IFLA_EVENT_NOTIFY_PEERS = 4;
    private const ushort IFLA_INFO_KIND = 1;
    private const ushort IFLA_INFO_SLAVE_KIND = 4;
    private const ushort IFLA_INFO_SLAVE_DATA = 5;
    private const ushort IFLA_BOND_SLAVE_STATE = 1;
    private const ushort IFLA_BOND_SLAVE_MII_STATUS = 2;

    /// <summary>A new request that dumps all links.</summary>
    public static NetlinkRequest DumpRequest =>
        new NetlinkRequest(NetlinkMessage.RTM_GETLINK, NetlinkMessage.NLM_F_DUMP, new byte[HeaderLength]);

    /// <summary>
    /// Parses a link message. Messages with a family other than AF_UNSPEC are ignored because they do not describe the
    /// link itself. For example, RTM_DELLINK with AF_BRIDGE only means that a port has left a bridge.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> payload, out Link? link)
    {
        link = null;
        if (payload.Length < HeaderLength || payload[0] != AF_UNSPEC)
            return false;
        var isEthernet = MemoryMarshal.Read<ushort>(payload[2..]) == ARPHRD_ETHER;
        string? name = null;
        MacAddress? mac = null;
        InterfaceIndex? master = null;
        var mtu = Link.DefaultMtu;
        var attributes = payload[HeaderLength..];
        while (NetlinkAttribute.TryRead(ref attributes, out var attribute))
        {
            if (attribute.Type == IFLA_IFNAME)
                name = ReadText(attribute.Value);
            else if (attribute.Type == IFLA_ADDRESS && isEthernet && attribute.Value.Length == MacAddress.ByteCount)
                mac = MacAddress.FromBytes(attribute.Value);
            else if (attribute.Type == IFLA_MASTER && attribute.Value.Length == sizeof(int))
                master = new InterfaceIndex(MemoryMarshal.Read<int>(attribute.Value));
            else if (attribute.Type == IFLA_MTU && attribute.Value.Length == sizeof(uint))
                mtu = int.CreateSaturating(MemoryMarshal.Read<uint>(attribute.Value));
        }

        if (name is null)
            return false;
        var kind = ReadText(payload[HeaderLength..].FindAttribute(IFLA_LINKINFO).FindAttribute(IFLA_INFO_KIND));
        link = new Link()
        {
            Index = new InterfaceIndex(MemoryMarshal.Read<int>(payload[4..])),
            Name = name,
            Mac = mac,
            Flags = (LinkFlags)MemoryMarshal.Read<uint>(payload[8..]),
            Master = master,
            Mtu = mtu,
            Kind = kind,
            Parent = ReadParent(payload[HeaderLength..], kind),
            PathState = ReadPathState(payload[HeaderLength..]),
        };
        return true;
    }

    /// <summary>
    /// Returns whether the kernel sent a message because switches must relearn the interface's MAC address. The kernel
    /// then announces only the addresses that are configured on the interface.
    /// </summary>
    /// <param name="payload">A payload that <see cref="TryRead"/> has accepted.</param>
    public static bool IsPathEvent(ReadOnlySpan<byte> payload) =>
        ReadNumber(payload[HeaderLength..], IFLA_EVENT) is IFLA_EVENT_BONDING_FAILOVER or IFLA_EVENT_NOTIFY_PEERS;

    private static InterfaceIndex? ReadParent(ReadOnlySpan<byte> attributes, string kind)
    {
        // For a veth, IFLA_LINK is the other end. With IFLA_LINK_NETNSID, it is an index in another namespace.
        if (kind == "veth" || !attributes.FindAttribute(IFLA_LINK_NETNSID).IsEmpty)
            return null;
        return ReadNumber(attributes, IFLA_LINK) is var index and > 0 ? new InterfaceIndex(index) : null;
    }

    /// <summary>
    /// Combines the carrier counter, which also reveals a loss that was too short for its own message, with the state
    /// of a bond member, which changes when LACP starts or stops using the member.
    /// </summary>
    private static int ReadPathState(ReadOnlySpan<byte> attributes)
    {
        var carrierChanges = ReadNumber(attributes, IFLA_CARRIER_CHANGES);
        var info = attributes.FindAttribute(IFLA_LINKINFO);
        if (!info.FindAttribute(IFLA_INFO_SLAVE_KIND).StartsWith("bond"u8))
            return carrierChanges;
        var member = info.FindAttribute(IFLA_INFO_SLAVE_DATA);
        return HashCode.Combine(
            carrierChanges, ReadNumber(member, IFLA_BOND_SLAVE_STATE), ReadNumber(member, IFLA_BOND_SLAVE_MII_STATUS));
    }

    /// <summary>Reads an attribute of one or four bytes. Returns 0 if it is missing.</summary>
    private static int ReadNumber(ReadOnlySpan<byte> attributes, ushort type) => attributes.FindAttribute(type) switch
    {
        [var value] => value,
        { Length: sizeof(int) } value => MemoryMarshal.Read<int>(value),
        _ => 0,
    };

    private static string ReadText(ReadOnlySpan<byte> value) => Encoding.UTF8.GetString(value.TrimEnd((byte)0));
}
