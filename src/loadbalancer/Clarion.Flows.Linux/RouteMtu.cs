using System.Net.Sockets;
using System.Runtime.InteropServices;
using Clarion.Flows.Probing;
using Clarion.Linux.Interop;

namespace Clarion.Flows.Linux;

/// <summary>Reads the MTU of the kernel's routes, including what path MTU discovery has found.</summary>
public static class RouteMtu
{
    private const int IP_MTU = 14, IPV6_MTU = 24;

    /// <summary>Returns the MTU toward an address in bytes, or <c>null</c> without a route. Sends no packet.</summary>
    /// <param name="error">The operating system's description of the failure, or an empty string.</param>
    public static int? Find(IpAddress destination, out string error)
    {
        error = "";
        try
        {
            var address = destination.ToIPAddress();
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(address, ProbeFrame.Port);
            Span<byte> value = stackalloc byte[sizeof(int)];
            if (destination.Family == IpFamily.IPv4)
                socket.GetRawSocketOption(LibC.IPPROTO_IP, IP_MTU, value);
            else
                socket.GetRawSocketOption(LibC.IPPROTO_IPV6, IPV6_MTU, value);
            return MemoryMarshal.Read<int>(value);
        }
        catch (SocketException exception)
        {
            error = exception.Message;
            return null;
        }
    }
}
