using System.Globalization;
using System.Text;
using Clarion.Linux.Interop;

namespace Clarion.Linux.Links;

/// <summary>Finds the source address that an interface uses on its own link.</summary>
public static unsafe class InterfaceAddress
{
    // The layout of struct ifreq: the interface name followed by a struct sockaddr_in.
    private const int RequestLength = 40;
    private const int NameLength = 16;
    private const int AddressOffset = NameLength + 4;

    private const string Ipv6AddressesPath = "/proc/net/if_inet6";
    private const string LinkScope = "20";

    /// <summary>
    /// Returns the interface's primary IPv4 address or its link-local IPv6 address, or <c>null</c> if it has none.
    /// </summary>
    public static IpAddress? Find(string interfaceName, IpFamily family) =>
        family == IpFamily.IPv4 ? FindIPv4(interfaceName) : FindIPv6(interfaceName);

    private static IpAddress? FindIPv4(string interfaceName)
    {
        using var socket = LibC.Socket(LibC.AF_INET, LibC.SOCK_DGRAM | LibC.SOCK_CLOEXEC, 0);
        var request = stackalloc byte[RequestLength];
        var bytes = new Span<byte>(request, RequestLength);
        bytes.Clear();
        if (socket.IsInvalid || !Encoding.UTF8.TryGetBytes(interfaceName, bytes[..(NameLength - 1)], out _))
            return null;
        return LibC.IoCtl(socket, LibC.SIOCGIFADDR, request) == 0
            ? IpAddress.FromBytes(bytes.Slice(AddressOffset, 4)) : null;
    }

    /// <summary>
    /// Searches /proc/net/if_inet6, whose columns are address, index, prefix length, scope, flags and interface name.
    /// </summary>
    private static IpAddress? FindIPv6(string interfaceName)
    {
        // The file does not exist if the kernel has no IPv6 support.
        if (!File.Exists(Ipv6AddressesPath))
            return null;
        var address = File.ReadLines(Ipv6AddressesPath)
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .FirstOrDefault(fields => fields is [_, _, _, LinkScope, _, var name] && name == interfaceName)?[0];
        return address is null ? null
            : new IpAddress(
                IpFamily.IPv6, UInt128.Parse(address, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
    }
}
