using System.Net;
using System.Net.Sockets;
using Clarion.Linux.Interop;
using Clarion.Linux.Packets;

namespace Clarion.Linux.Streams;

/// <summary>
/// Keeps the kernel from replying with a RST to the TCP segments for a range of local ports. Each port has a listening
/// socket whose filter drops every segment. Packet sockets still receive the segments.
/// </summary>
public sealed class ResetSuppressor : IDisposable
{
    private readonly List<Socket> listeners = [];

    public ResetSuppressor(IpAddress local, int firstPort, int portCount)
    {
        var address = local.ToIPAddress();
        for (var port = firstPort; port < firstPort + portCount && Failure is null; port++)
        {
            try
            {
                Listen(new IPEndPoint(address, port));
            }
            catch (SocketException exception)
            {
                Failure = $"cannot listen on port {port} of {local}: {exception.Message}";
            }
        }
    }

    /// <summary>Why some of the ports are not covered, or null if all are.</summary>
    public string? Failure { get; }

    public void Dispose()
    {
        foreach (var listener in listeners)
            listener.Dispose();
    }

    private unsafe void Listen(IPEndPoint endpoint)
    {
        var listener = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        listeners.Add(listener);
        var dropAll = BpfInstruction.Accept(0);
        var program = new BpfProgram { Length = 1, Instructions = &dropAll };
        listener.SetRawSocketOption(
            LibC.SOL_SOCKET, LibC.SO_ATTACH_FILTER, new ReadOnlySpan<byte>(&program, sizeof(BpfProgram)));
        listener.Bind(endpoint);
        listener.Listen(1);
    }
}
