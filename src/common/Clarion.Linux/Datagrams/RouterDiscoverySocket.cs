using Clarion.Linux.Interop;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Linux.Datagrams;

/// <summary>
/// Discovers the IPv6 routers on one link and advertises this node to them without becoming a default router (RFC 4861,
/// section 4). Requires CAP_NET_RAW. Sending and receiving never block or allocate.
/// </summary>
public sealed unsafe class RouterDiscoverySocket : KernelSocket
{
    private const byte RouterSolicitation = 133;
    private const byte RouterAdvertisement = 134;
    private const int SolicitationLength = 8;
    private const int AdvertisementLength = 16;
    private const int MaxPacketLength = 1_500;

    private static readonly IpAddress AllNodes = IpAddress.ParseOrThrow("ff02::1");
    private static readonly IpAddress AllRouters = IpAddress.ParseOrThrow("ff02::2");

    private RouterDiscoverySocket(SafeFileHandle handle)
        : base(handle)
    {
    }

    /// <summary>Opens a socket on the named interface.</summary>
    public static bool TryOpen(string interfaceName, out RouterDiscoverySocket? socket, out LinuxFailure failure)
    {
        var handle = Open(IpFamily.IPv6, LibC.SOCK_RAW, LibC.IPPROTO_ICMPV6);
        socket = null;
        failure = new LinuxFailure(
            LinuxOperation.OpenRouterDiscoverySocket, handle.IsInvalid ? LibC.LastErrno : Errno.None);
        if (!handle.IsInvalid)
        {
            SetIcmpV6TypeFilter(handle, RouterAdvertisement);
            SetTtlSecurity(handle, IpFamily.IPv6, 0);
            SetOption(handle, LibC.IPPROTO_IPV6, LibC.IPV6_MULTICAST_HOPS, byte.MaxValue);
            SetOption(handle, LibC.IPPROTO_IPV6, LibC.IPV6_MULTICAST_LOOP, 0);
            if (TryBindToDevice(handle, interfaceName))
                socket = new RouterDiscoverySocket(handle);
            else
                failure = new LinuxFailure(LinuxOperation.BindToInterface, LibC.LastErrno);
        }

        if (socket is null)
            handle.Dispose();
        return socket is not null;
    }

    /// <summary>
    /// Sends a Router Solicitation. Returns <c>false</c> if the kernel does not accept it immediately.
    /// </summary>
    public bool TrySolicit()
    {
        Span<byte> message = stackalloc byte[SolicitationLength];
        message.Clear();
        message[0] = RouterSolicitation;
        return TrySendTo(message, AllRouters, 0);
    }

    /// <summary>
    /// Sends a Router Advertisement with a router lifetime of 0, so that no host uses this node as its default router.
    /// The kernel computes the checksum.
    /// </summary>
    public bool TryAdvertise()
    {
        Span<byte> message = stackalloc byte[AdvertisementLength];
        message.Clear();
        message[0] = RouterAdvertisement;
        return TrySendTo(message, AllNodes, 0);
    }

    /// <summary>
    /// Receives the next Router Advertisement, if there is one, and returns the sender's link-local address.
    /// </summary>
    public bool TryReceive(out IpAddress router)
    {
        Span<byte> buffer = stackalloc byte[MaxPacketLength];
        while (TryReceiveFrom(buffer, out var length, out router, out _))
        {
            if (length >= AdvertisementLength && buffer[1] == 0 && router.IsLinkLocal)
                return true;
        }

        return false;
    }
}
