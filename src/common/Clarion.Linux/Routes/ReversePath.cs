using System.Net.Sockets;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Linux.Netlink;

namespace Clarion.Linux.Routes;

/// <summary>
/// Checks the kernel's reverse path filtering (<c>rp_filter</c>, RFC 3704), which applies only to IPv4.
/// </summary>
public static class ReversePath
{
    private const int Disabled = 0;
    private const int StrictMode = 1;

    /// <summary>
    /// Represents a client behind a router. 192.88.99.1 is deprecated (RFC 7526), so no local network uses it. Test
    /// networks often use the documentation ranges.
    /// </summary>
    private static readonly IpAddress RemoteClientAddress = new(IpFamily.IPv4, 0xc0586301);

    /// <summary>
    /// Returns whether the kernel drops packets from remote clients on this interface because replies would leave
    /// through a different interface. On an interface without an IPv4 address, loose mode is as strict as strict mode.
    /// </summary>
    public static bool DropsRemoteClients(string interfaceName)
    {
        var mode = InterfaceSetting.GetEffectiveValue(interfaceName, "rp_filter");
        if (mode == Disabled)
            return false;
        var ownAddress = InterfaceAddress.Find(interfaceName, IpFamily.IPv4);
        if (mode != StrictMode && ownAddress is not null)
            return false;
        if ((ownAddress ?? FindAnyLocalAddress()) is not { } localAddress
            || InterfaceIndexes.Find(interfaceName) is not { } index
            || !NetlinkClient.TryOpen(out var openedClient, out _))
            return false;
        using var client = openedClient!;
        try
        {
            // This is equivalent to "ip route get LOCAL from CLIENT iif NAME", which fails if the kernel would drop the
            // packet.
            var request = new NetlinkRequest(
                    NetlinkMessage.RTM_GETROUTE, 0, [(byte)LibC.AF_INET, 32, 32, 0, 0, 0, 0, 0, 0, 0, 0, 0])
                .Add(NetlinkMessage.RTA_DST, localAddress).Add(NetlinkMessage.RTA_SRC, RemoteClientAddress)
                .Add(NetlinkMessage.RTA_IIF, index.Value);
            return client.SendRequest(request) != Errno.None;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static IpAddress? FindAnyLocalAddress() => KernelAddressTable.Read()
        .Select(entry => (IpAddress?)entry.Address)
        .FirstOrDefault(address => address is { Family: IpFamily.IPv4, IsLoopback: false });
}
