using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Lab.Connections;

namespace Clarion.Lab.Pages;

/// <summary>The lab's backend application: an HTTP server that responds with the name of its node.</summary>
public sealed class WebServer(string name, TimeProvider time)
{
    /// <summary>The port on which the server listens, on all addresses of its machine.</summary>
    public const int Port = 8080;

    /// <summary>The request size limit, which is enough for the lab's clients.</summary>
    private const int MaxRequestBytes = 4096;

    private readonly byte[] response = Encoding.ASCII.GetBytes(
        "HTTP/1.1 200 OK\r\nContent-Type: text/plain\r\nConnection: keep-alive\r\n"
        + $"Content-Length: {name.Length + 1}\r\n\r\n{name}\n");

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var listener = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp);
        listener.DualMode = true;
        listener.Bind(new IPEndPoint(IPAddress.IPv6Any, Port));
        await using var server = new ConnectionServer(listener, ServeAsync, time);
        await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task ServeAsync(Socket connection, CancellationToken cancellationToken)
    {
        connection.NoDelay = true;
        var buffer = new byte[MaxRequestBytes];
        var length = 0;
        while (length < buffer.Length
            && await connection.ReceiveAsync(buffer.AsMemory(length), cancellationToken) is var count and > 0)
        {
            length += count;
            if (!buffer.AsSpan(0, length).EndsWith("\r\n\r\n"u8))
                continue;
            await connection.SendAsync(response, cancellationToken);
            length = 0;
        }
    }
}
