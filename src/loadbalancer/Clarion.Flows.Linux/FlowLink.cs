using System.Runtime.InteropServices;
using Clarion.Linux.Netlink;

namespace Clarion.Flows.Linux;

/// <summary>The properties of a network interface that determine how flows can be forwarded through it.</summary>
/// <param name="Mtu">The MTU in bytes.</param>
/// <param name="IsInVrf">Whether the interface is a VRF or belongs to one.</param>
public sealed record FlowLink(string Name, InterfaceIndex Index, int Mtu, bool IsBridge, bool IsInVrf)
{
    private const int HeaderLength = 16;
    private const ushort IFLA_IFNAME = 3, IFLA_MTU = 4, IFLA_LINKINFO = 18;
    private const ushort IFLA_INFO_KIND = 1, IFLA_INFO_SLAVE_KIND = 4;

    /// <summary>Reads an interface from the kernel, or returns <c>null</c> if it does not exist.</summary>
    public static FlowLink? Find(string name)
    {
        FlowLink? link = null;
        var request = new NetlinkRequest(NetlinkMessage.RTM_GETLINK, 0, new byte[HeaderLength]).Add(IFLA_IFNAME, name);
        NetlinkClient.Run(
            NetlinkSocket.NETLINK_ROUTE,
            client => client.SendRequest(request, message => link = Parse(name, message.Payload)));
        return link;
    }

    private static FlowLink Parse(string name, ReadOnlySpan<byte> payload)
    {
        var attributes = payload[HeaderLength..];
        var linkInfo = attributes.FindAttribute(IFLA_LINKINFO);
        var kind = linkInfo.FindAttribute(IFLA_INFO_KIND);
        var masterKind = linkInfo.FindAttribute(IFLA_INFO_SLAVE_KIND);
        return new FlowLink(
            name,
            new InterfaceIndex(MemoryMarshal.Read<int>(payload[4..])),
            MemoryMarshal.Read<int>(attributes.FindAttribute(IFLA_MTU)),
            kind.SequenceEqual("bridge\0"u8),
            kind.SequenceEqual("vrf\0"u8) || masterKind.SequenceEqual("vrf\0"u8));
    }
}
