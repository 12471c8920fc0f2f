using System.Net;
using System.Net.Sockets;

namespace Clarion.Testing.Network;

/// <summary>
/// Reserves ports for listeners that cannot bind port 0 and report the result: external programs, and components that
/// read their port from a snapshot or a flag. All other listeners bind port 0.
/// </summary>
/// <remarks>
/// A reserved port stays free for TCP and UDP until the process exits. The kernel does not assign it, because it is
/// below the ephemeral range. Other test processes do not take it, because each process locks its blocks of ports.
/// </remarks>
public static class FreePorts
{
    private const int RangeStart = 10_000;

    /// <summary>The end of the range, which is below the default health probe port and the ports of Gateways.</summary>
    private const int RangeEnd = 17_400;

    private const int BlockLength = 50;

    private static readonly Lock Gate = new();

    /// <summary>The locks of this process. The list keeps the garbage collector from closing them.</summary>
    private static readonly List<Socket> BlockLocks = [];

    private static readonly Queue<int> Reserved = new();

    private static readonly Lazy<int> LazyClosedPort = new(() => Take(1)[0]);

    /// <summary>A port that refuses all connections and datagrams. No test may bind it.</summary>
    public static int Closed => LazyClosedPort.Value;

    /// <summary>Returns ports that no other caller receives.</summary>
    /// <exception cref="InvalidOperationException">All ports are reserved.</exception>
    public static int[] Take(int count)
    {
        lock (Gate)
        {
            while (Reserved.Count < count)
                ReserveBlock();
            return [.. Enumerable.Range(0, count).Select(_ => Reserved.Dequeue())];
        }
    }

    private static void ReserveBlock()
    {
        for (var start = RangeStart; start < RangeEnd; start += BlockLength)
        {
            // An abstract socket belongs to the network namespace like the ports, and the kernel releases it on exit.
            var blockLock = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            if (!TryBind(blockLock, new UnixDomainSocketEndPoint($"\0clarion-test-ports/{start}")))
            {
                blockLock.Dispose();
                continue;
            }

            BlockLocks.Add(blockLock);
            foreach (var port in Enumerable.Range(start, BlockLength).Where(IsFree))
                Reserved.Enqueue(port);
            return;
        }

        throw new InvalidOperationException($"All ports from {RangeStart} to {RangeEnd} are reserved.");
    }

    /// <summary>Returns whether no unrelated program listens on a TCP port.</summary>
    private static bool IsFree(int port)
    {
        // The probe must not listen. A child process that another test starts holds a copy of the socket until its
        // exec, and a listening copy would occupy the port. A bound copy does not, because of SO_REUSEADDR.
        using var probe = new Socket(SocketType.Stream, ProtocolType.Tcp);
        return TryBind(probe, new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, port));
    }

    private static bool TryBind(Socket socket, EndPoint endPoint)
    {
        try
        {
            socket.Bind(endPoint);
            return true;
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
