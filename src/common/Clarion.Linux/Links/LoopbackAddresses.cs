using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Links;

/// <summary>
/// Adds and removes addresses of the loopback interface, which requires CAP_NET_ADMIN. The kernel does not select them
/// as source addresses, because they have host scope in IPv4 and are deprecated in IPv6 (RFC 6724, section 5, rule 3).
/// </summary>
public static class LoopbackAddresses
{
    // <linux/rtnetlink.h>, <linux/if_addr.h>
    private const ushort RTM_DELADDR = 21;
    private const ushort NLM_F_REPLACE = 0x100;
    private const ushort IFA_ADDRESS = 1;
    private const ushort IFA_LOCAL = 2;
    private const ushort IFA_CACHEINFO = 6;
    private const ushort IFA_FLAGS = 8;
    private const int IFA_F_NODAD = 2;
    private const int IFA_F_NOPREFIXROUTE = 0x200;
    private const byte RT_SCOPE_HOST = 254;
    private const int LoopbackIndex = 1;

    /// <summary>Returns whether an address has the form that <see cref="Set"/> gives it.</summary>
    public static bool IsManaged(InterfaceSubnet entry) => entry.Interface == "lo"
        && entry.Subnet.Length == entry.Address.BitCount
        && entry.Flags.HasFlag(AddressFlags.Deprecated);

    /// <summary>Adds an address that was on another host, and redirects this host's sockets to it.</summary>
    /// <inheritdoc cref="Set" path="/param"/>
    public static Errno TakeOver(IpAddress address, TimeSpan lifetime)
    {
        // Connected sockets cache their route, and the kernel discards cached IPv6 routes only when an address is
        // removed. If the removal fails, the address is still needed, and new connections reach it.
        if (address.Family == IpFamily.IPv6 && Set(address, lifetime) == Errno.None)
            Remove(address);
        return Set(address, lifetime);
    }

    /// <summary>Adds an address, or renews it without disturbing its connections.</summary>
    /// <param name="lifetime">The whole seconds after which the kernel removes the address.</param>
    public static Errno Set(IpAddress address, TimeSpan lifetime)
    {
        // struct ifa_cacheinfo has the preferred lifetime, the valid lifetime and two timestamps.
        ReadOnlySpan<uint> lifetimes = [0, (uint)lifetime.TotalSeconds, 0, 0];
        return Send(CreateRequest(NetlinkMessage.RTM_NEWADDR, NetlinkMessage.NLM_F_CREATE | NLM_F_REPLACE, address)
            .Add(IFA_CACHEINFO, MemoryMarshal.AsBytes(lifetimes))
            // The kernel's prefix route would outlive an IPv6 address, and keep this node from reaching the next owner.
            .Add(IFA_FLAGS, IFA_F_NODAD | IFA_F_NOPREFIXROUTE));
    }

    /// <summary>Removes an address. A missing address is not an error.</summary>
    public static Errno Remove(IpAddress address)
    {
        var errno = Send(CreateRequest(RTM_DELADDR, 0, address));
        return errno == Errno.EADDRNOTAVAIL ? Errno.None : errno;
    }

    /// <summary>Returns whether this process may change addresses, without changing any.</summary>
    public static bool IsPermitted() => Remove(new IpAddress(IpFamily.IPv4, 0)) != Errno.EPERM;

    private static NetlinkRequest CreateRequest(ushort type, ushort flags, IpAddress address)
    {
        var family = address.Family == IpFamily.IPv4 ? LibC.AF_INET : LibC.AF_INET6;
        byte[] header =
            [(byte)family, (byte)address.BitCount, 0, RT_SCOPE_HOST, .. BitConverter.GetBytes(LoopbackIndex)];
        return new NetlinkRequest(type, flags, header).Add(IFA_LOCAL, address).Add(IFA_ADDRESS, address);
    }

    private static Errno Send(NetlinkRequest request) =>
        NetlinkClient.Run(NetlinkSocket.NETLINK_ROUTE, client => client.SendRequest(request));
}
