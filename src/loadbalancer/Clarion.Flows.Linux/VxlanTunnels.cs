using System.Text;
using Clarion.Flows.Planning;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Netlink;

namespace Clarion.Flows.Linux;

/// <summary>Manages the one-way VXLAN tunnels of one IP family.</summary>
/// <remarks>
/// A tunnel's VNI identifies the receiving node. A node therefore has one interface for each node that it sends to and
/// a single interface for receiving. All receiving interfaces have the same MAC address, so each interface needs only
/// one permanent neighbor entry.
/// </remarks>
internal sealed class VxlanTunnels(NetlinkClient client, IpFamily family)
{
    private const ushort IFLA_ADDRESS = 1, IFLA_IFNAME = 3, IFLA_MTU = 4, IFLA_LINKINFO = 18, IFLA_AF_SPEC = 26;
    private const ushort IFLA_INFO_KIND = 1, IFLA_INFO_DATA = 2, IFLA_INET_CONF = 1, IPV4_DEVCONF_RP_FILTER = 8;
    private const ushort IFLA_VXLAN_ID = 1, IFLA_VXLAN_GROUP = 2, IFLA_VXLAN_LOCAL = 4, IFLA_VXLAN_LEARNING = 7;
    private const ushort IFLA_VXLAN_PORT = 15, IFLA_VXLAN_GROUP6 = 16, IFLA_VXLAN_LOCAL6 = 17;
    private const ushort IFA_LOCAL = 2, RTM_NEWNEIGH = 28, NDA_DST = 1, NDA_LLADDR = 2, NUD_PERMANENT = 0x80;
    private const ushort NLM_F_REPLACE = 0x100;
    private const byte RT_SCOPE_LINK = 253;
    private const int LinkHeaderLength = 16;
    private const int LooseRpFilter = 2;
    private const ushort CreateExclusiveFlags = NetlinkMessage.NLM_F_CREATE | NetlinkMessage.NLM_F_EXCL;

    private static ReadOnlySpan<byte> ReceiverMac => [2, 0, 0, 0, 0, 1];

    private static ReadOnlySpan<byte> SenderMac => [2, 0, 0, 0, 0, 2];

    private bool IsIPv4 => family == IpFamily.IPv4;

    private string NamePrefix => IsIPv4 ? "clarion4" : "clarion6";

    /// <summary>
    /// Returns the interface name for a tunnel. The name is derived from both addresses, so comparing names is enough
    /// to detect changes.
    /// </summary>
    public string GetInterfaceName(IpAddress local, IpAddress remote) =>
        NamePrefix + StableHash.ComputeDigest([$"{local} {remote}"])[..7];

    /// <summary>
    /// Creates the tunnel interface if it does not exist. A new interface is down, so its UDP port is closed.
    /// </summary>
    public Errno Create(IpAddress local, IpAddress remote)
    {
        var request = CreateLinkRequest(NetlinkMessage.RTM_NEWLINK, CreateExclusiveFlags, LinkFlags.NoArp)
            .Add(IFLA_IFNAME, GetInterfaceName(local, remote))
            .Add(IFLA_ADDRESS, remote == local ? ReceiverMac : SenderMac)
            .BeginNested(IFLA_LINKINFO).Add(IFLA_INFO_KIND, "vxlan").BeginNested(IFLA_INFO_DATA)
            .Add(IFLA_VXLAN_ID, (int)((IsIPv4 ? remote.Value : StableHash.Compute($"{remote}")) & 0xff_ffff))
            .Add(IFLA_VXLAN_PORT, [NodeFlowNetwork.TunnelPort >> 8, NodeFlowNetwork.TunnelPort & 0xff])
            .Add(IFLA_VXLAN_LEARNING, [0]).Add(IsIPv4 ? IFLA_VXLAN_LOCAL : IFLA_VXLAN_LOCAL6, local);
        if (remote != local)
            request.Add(IsIPv4 ? IFLA_VXLAN_GROUP : IFLA_VXLAN_GROUP6, remote);
        return InterfaceIndexes.Find(GetInterfaceName(local, remote)) is null
            ? client.SendRequest(request.EndNested().EndNested())
            : Errno.None;
    }

    /// <summary>
    /// Brings a tunnel interface up and adds the address and neighbor entry that make the next hop reachable. Replies
    /// do not leave through the tunnel, so <c>rp_filter</c> is set to loose mode.
    /// </summary>
    /// <param name="mtu">The MTU in bytes.</param>
    public Errno BringUp(InterfaceIndex index, int mtu)
    {
        var nextHop = NodeFlowNetwork.GetTunnelNextHop(family);
        var indexBytes = BitConverter.GetBytes(index.Value);
        var linkUpRequest = CreateLinkRequest(NetlinkMessage.RTM_NEWLINK, 0, LinkFlags.Up, index.Value)
            .Add(IFLA_MTU, mtu).BeginNested(IFLA_AF_SPEC).BeginNested(LibC.AF_INET).BeginNested(IFLA_INET_CONF)
            .Add(IPV4_DEVCONF_RP_FILTER, LooseRpFilter)
            .EndNested().EndNested().EndNested();
        var addressFamily = (byte)(IsIPv4 ? LibC.AF_INET : LibC.AF_INET6);
        // The request headers are struct ifaddrmsg and struct ndmsg.
        var addressRequest = new NetlinkRequest(
                NetlinkMessage.RTM_NEWADDR, CreateExclusiveFlags,
                [addressFamily, (byte)(nextHop.BitCount - 1), 0, RT_SCOPE_LINK, .. indexBytes])
            .Add(IFA_LOCAL, nextHop with { Value = nextHop.Value ^ 1 });
        var neighborRequest = new NetlinkRequest(
                RTM_NEWNEIGH, NetlinkMessage.NLM_F_CREATE | NLM_F_REPLACE,
                [addressFamily, 0, 0, 0, .. indexBytes, .. BitConverter.GetBytes(NUD_PERMANENT), 0, 0])
            .Add(NDA_DST, nextHop).Add(NDA_LLADDR, ReceiverMac);
        return new[] { linkUpRequest, addressRequest, neighborRequest }.Select(request => client.SendRequest(request))
            .FirstOrDefault(errno => errno is not (Errno.None or Errno.EEXIST));
    }

    /// <summary>
    /// Removes all of Clarion's tunnel interfaces in this family except the given ones. Errors are ignored, because the
    /// next call tries again.
    /// </summary>
    public void RemoveAllExcept(IEnumerable<string> desiredNames)
    {
        var existingNames = new List<string>();
        var dumpRequest = CreateLinkRequest(NetlinkMessage.RTM_GETLINK, NetlinkMessage.NLM_F_DUMP);
        client.SendRequest(
            dumpRequest.BeginNested(IFLA_LINKINFO).Add(IFLA_INFO_KIND, "vxlan").EndNested(),
            link => existingNames.Add(
                Encoding.UTF8.GetString(link.Payload[LinkHeaderLength..].FindAttribute(IFLA_IFNAME)).TrimEnd('\0')));
        foreach (var name in existingNames.Except(desiredNames).Where(IsClarionTunnel))
            client.SendRequest(CreateLinkRequest(NetlinkMessage.RTM_DELLINK, 0).Add(IFLA_IFNAME, name));
    }

    private bool IsClarionTunnel(string name) => name.StartsWith(NamePrefix, StringComparison.Ordinal);

    /// <summary>
    /// Creates a request with a <c>struct ifinfomsg</c> header: family, type, index, flags and change mask.
    /// </summary>
    private static NetlinkRequest CreateLinkRequest(
        ushort type, ushort flags, LinkFlags linkFlags = default, int index = 0)
    {
        var flagBytes = BitConverter.GetBytes((uint)linkFlags);
        return new NetlinkRequest(
            type, flags, [0, 0, 0, 0, .. BitConverter.GetBytes(index), .. flagBytes, .. flagBytes]);
    }
}
