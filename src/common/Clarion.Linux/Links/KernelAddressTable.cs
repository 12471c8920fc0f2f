using System.Net.Sockets;
using System.Runtime.InteropServices;
using Clarion.Linux.Interop;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Links;

/// <summary>
/// Lists the addresses of all interfaces in this network namespace through netlink. The .NET API returns wrong results
/// or throws while an interface is being added or removed, which happens constantly with pod interfaces.
/// </summary>
public static class KernelAddressTable
{
    /// <summary>
    /// The length of <c>struct ifaddrmsg</c>: family, prefix length, flags, scope and interface index.
    /// </summary>
    private const int HeaderLength = 8;

    private const ushort IFA_ADDRESS = 1;
    private const ushort IFA_LOCAL = 2;
    private const int MaxAttempts = 10;

    /// <summary>Returns all interface addresses, or an empty array if they cannot be read.</summary>
    public static ImmutableArray<InterfaceSubnet> Read() => Read(out var addresses) == Errno.None ? addresses : [];

    /// <summary>Lists all interface addresses.</summary>
    /// <returns>The kernel's last error, or <see cref="Errno.None"/> on success.</returns>
    public static Errno Read(out ImmutableArray<InterfaceSubnet> addresses)
    {
        addresses = [];
        var errno = Errno.None;
        for (var attempt = 1; attempt <= MaxAttempts; attempt++)
        {
            if (!NetlinkClient.TryOpen(out var netlink, out var failure))
                return failure.Errno;
            using var client = netlink!;
            try
            {
                errno = Dump(client, out addresses);
                if (errno == Errno.None)
                    break;
            }
            catch (SocketException exception)
            {
                // The receive buffer overflowed with events. Retry with a new socket.
                errno = (Errno)exception.NativeErrorCode;
            }
        }

        return errno;
    }

    /// <summary>
    /// Returns whether an address is directly reachable according to the subnets of the local interfaces. Also returns
    /// <c>true</c> if the subnets cannot be read.
    /// </summary>
    public static bool IsOnLink(IpAddress address)
    {
        if (address.IsLinkLocal)
            return true;
        var subnets = Read();
        return subnets.IsEmpty || subnets.Any(entry => entry.Subnet.Contains(address));
    }

    /// <returns>The error if a dump failed or was interrupted by a change, or <see cref="Errno.None"/>.</returns>
    private static Errno Dump(NetlinkClient netlink, out ImmutableArray<InterfaceSubnet> table)
    {
        table = [];
        var links = new Dictionary<InterfaceIndex, Link>();
        var errno = netlink.SendRequest(LinkMessage.DumpRequest, message =>
        {
            if (message.Type == NetlinkMessage.RTM_NEWLINK && LinkMessage.TryRead(message.Payload, out var link))
                links[link!.Index] = link;
        });
        if (errno != Errno.None)
            return errno;
        var addresses = ImmutableArray.CreateBuilder<InterfaceSubnet>();
        errno = netlink.SendRequest(
            new NetlinkRequest(NetlinkMessage.RTM_GETADDR, NetlinkMessage.NLM_F_DUMP, new byte[HeaderLength]),
            message =>
            {
                if (message.Type == NetlinkMessage.RTM_NEWADDR && Parse(message.Payload, links) is { } address)
                    addresses.Add(address);
            });
        if (errno == Errno.None)
            table = addresses.DrainToImmutable();
        return errno;
    }

    private static InterfaceSubnet? Parse(ReadOnlySpan<byte> payload, Dictionary<InterfaceIndex, Link> links)
    {
        if (payload.Length < HeaderLength || payload[0] is not (LibC.AF_INET or LibC.AF_INET6)
            || !links.TryGetValue(new InterfaceIndex(MemoryMarshal.Read<int>(payload[4..])), out var link))
            return null;
        var prefixLength = payload[1];
        var attributes = payload[HeaderLength..];
        // On a point-to-point link, IFA_ADDRESS is the remote address and IFA_LOCAL is the local address.
        IpAddress? addressAttribute = null;
        IpAddress? localAddress = null;
        while (NetlinkAttribute.TryRead(ref attributes, out var attribute))
        {
            if (attribute.Type == IFA_ADDRESS)
                addressAttribute = IpAddress.FromBytes(attribute.Value);
            else if (attribute.Type == IFA_LOCAL)
                localAddress = IpAddress.FromBytes(attribute.Value);
        }

        return addressAttribute is { } linkAddress
            ? new InterfaceSubnet(
                link.Name, localAddress ?? linkAddress, Prefix.Create(linkAddress, prefixLength), link.Mac)
            {
                Flags = (AddressFlags)payload[2],
            }
            : null;
    }
}

/// <summary>A local address, with its interface and its directly connected subnet.</summary>
public readonly record struct InterfaceSubnet(string Interface, IpAddress Address, Prefix Subnet, MacAddress? Mac)
{
    public AddressFlags Flags { get; init; }
}

/// <summary>The address flags from <c>linux/if_addr.h</c>. Flags that are not listed here are preserved.</summary>
[Flags]
public enum AddressFlags
{
    None = 0,
    SecondaryOrTemporary = 0x1, // A secondary IPv4 address, or a temporary IPv6 address (RFC 8981).
    Deprecated = 0x20, // The preferred lifetime has expired.
    Tentative = 0x40, // Duplicate address detection is running or has failed.
    Permanent = 0x80, // The address has no lifetime.
}
