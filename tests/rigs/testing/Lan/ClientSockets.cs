using System.Net;
using System.Net.Sockets;

namespace Clarion.Testing.Lan;

/// <summary>Creates TCP sockets whose source ports differ from those of earlier connections.</summary>
/// <remarks>
/// A node keeps the conntrack entry of a connection whose end it did not see, for example because the router moved the
/// connection to another node. The node would mistake a new connection from the same port for the old one, and send it
/// to a pod that may no longer exist.
/// </remarks>
public static class ClientSockets
{
    /// <summary>The start of the source port range, which lies below the kernel's ephemeral ports.</summary>
    private const int FirstPort = 1_024;
    private const int PortCount = 31_744;

    private static int portsUsed;

    /// <summary>Creates a socket in the current thread's network namespace, and binds it to the next port.</summary>
    public static Socket Create(AddressFamily family)
    {
        var socket = new Socket(family, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(
            family == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any,
            FirstPort + (Interlocked.Increment(ref portsUsed) % PortCount)));
        return socket;
    }
}
