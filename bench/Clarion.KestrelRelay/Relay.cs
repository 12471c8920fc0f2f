using System.Buffers;
using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Unicode;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.KestrelRelay;

/// <summary>
/// Does the least work that a reverse proxy on Kestrel can do: it sends the method, the target and the host to one
/// backend on a pooled connection, and returns the status code and the body.
/// </summary>
/// <remarks>
/// The relay is only a benchmark baseline. It has no routing, limits, timeouts or metrics, forwards no other headers
/// and no request bodies, and requires a response that has a <c>Content-Length</c> and fits into one buffer.
/// </remarks>
internal sealed class Relay(IPEndPoint backend) : IHttpApplication<IFeatureCollection>
{
    private const int BufferLength = 4 * 1024;

    private readonly ConcurrentQueue<Connection> idleConnections = new();

    private static ReadOnlySpan<byte> ContentLengthPrefix => "\r\nContent-Length: "u8;

    public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

    public void DisposeContext(IFeatureCollection context, Exception? exception)
    {
    }

    public async Task ProcessRequestAsync(IFeatureCollection context)
    {
        if (!idleConnections.TryDequeue(out var connection))
            connection = await ConnectAsync();
        var (socket, buffer) = connection;
        var request = context.GetRequiredFeature<IHttpRequestFeature>();
        Utf8.TryWrite(
            buffer, $"{request.Method} {request.RawTarget} HTTP/1.1\r\nHost: {request.Headers.Host[0]}\r\n\r\n",
            out var requestLength);
        await socket.SendAsync(buffer.AsMemory(0, requestLength), SocketFlags.None);

        var length = 0;
        do
        {
            var received = await socket.ReceiveAsync(buffer.AsMemory(length), SocketFlags.None);
            if (received == 0)
                throw new IOException($"The backend closed the connection, or sent more than {BufferLength} bytes.");
            length += received;
        }
        while (!TryWriteResponse(buffer.AsSpan(0, length), context));

        idleConnections.Enqueue(connection);
    }

    /// <returns>False if the response is not complete yet.</returns>
    private static bool TryWriteResponse(ReadOnlySpan<byte> received, IFeatureCollection context)
    {
        var headerEnd = received.IndexOf("\r\n\r\n"u8);
        if (headerEnd < 0)
            return false;
        var lengthIndex = received[..headerEnd].IndexOf(ContentLengthPrefix);
        if (lengthIndex < 0
            || !Utf8Parser.TryParse(received[(lengthIndex + ContentLengthPrefix.Length)..], out int bodyLength, out _)
            || !Utf8Parser.TryParse(received["HTTP/1.1 ".Length..], out int status, out _))
            throw new IOException("The backend's response has no status code or no Content-Length.");
        var body = received[(headerEnd + "\r\n\r\n".Length)..];
        if (body.Length < bodyLength)
            return false;

        var response = context.GetRequiredFeature<IHttpResponseFeature>();
        response.StatusCode = status;
        response.Headers.ContentLength = bodyLength;
        context.GetRequiredFeature<IHttpResponseBodyFeature>().Writer.Write(body);
        return true;
    }

    private async Task<Connection> ConnectAsync()
    {
        var socket = new Socket(backend.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(backend);
        return new Connection(socket, new byte[BufferLength]);
    }

    private sealed record Connection(Socket Socket, byte[] Buffer);
}
