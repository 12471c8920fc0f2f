using System.Net.Sockets;
using System.Text;
using static Clarion.Tests.Integration.Proxy.Support.Http2Frames;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Input that makes a proxy hold as much memory as possible.</summary>
public enum Attack
{
    /// <summary>HTTP/2 requests whose headers decode to 64 KB each, and whose bodies never arrive.</summary>
    CompressedHeaders,

    /// <summary>An HTTP/2 header block that decodes to 120 KB and never ends.</summary>
    IncompleteHeaderBlock,

    /// <summary>HTTP/2 requests with large headers that Kestrel rejects before the proxy sees them.</summary>
    RejectedStreams,

    /// <summary>Small HTTP/2 requests with trailers that decode to 60 KB each.</summary>
    CompressedTrailers,

    /// <summary>HTTP/2 requests with bodies of 256 KB, which the proxy must buffer.</summary>
    UnreadBodies,

    /// <summary>An HTTP/1.1 request line of 60 KB that never ends.</summary>
    IncompleteRequestLine,

    /// <summary>HTTP/1.1 headers of 60 KB that never end.</summary>
    IncompleteHeaders,
}

/// <summary>Opens connections that carry an <see cref="Attack"/>, and keeps them open until it is disposed.</summary>
internal sealed class HostileTraffic : IDisposable
{
    /// <summary>The HPACK reference to the newest entry of the dynamic table (RFC 7541, section 6.1).</summary>
    private const byte NewestEntry = 0xbe;

    /// <summary>A header of 4,000 bytes that is added to the dynamic table (RFC 7541, section 6.2.1).</summary>
    private static readonly byte[] LargeHeader =
        [0x40, 3, .. "x-a"u8, 0x7f, 0xa1, 0x1e, .. Enumerable.Repeat((byte)'a', 4_000)];

    private readonly List<Socket> sockets = [];

    /// <summary>Sends an attack on new connections. The proxy may close them at any time.</summary>
    /// <param name="host">The host of the requests. Its backend must not respond or read.</param>
    public async Task SendAsync(Attack attack, string source, int port, string host, int connections)
    {
        var payload = CreatePayload(attack, host);
        for (var i = 0; i < connections; i++)
        {
            try
            {
                var socket = await LoopbackClient.ConnectAsync(source, port);
                sockets.Add(socket);
                await socket.SendAsync(payload, TestContext.Current.CancellationToken);
            }
            catch (SocketException exception)
                when (exception.SocketErrorCode is SocketError.ConnectionReset or SocketError.Shutdown)
            {
                // The proxy has evicted the connection.
            }
        }
    }

    public void Dispose() => sockets.ForEach(socket => socket.Close(timeout: 0));

    /// <summary>Returns the bytes that an attack sends on each connection.</summary>
    public static byte[] CreatePayload(Attack attack, string host, int streams = 100)
    {
        if (attack == Attack.IncompleteRequestLine)
            return Encoding.ASCII.GetBytes($"GET /{new string('a', 60_000)}");
        if (attack == Attack.IncompleteHeaders)
        {
            var headers = Enumerable.Range(0, 900).Select(i => $"x-{i}: {new string('a', 55)}\r\n");
            return Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nHost: {host}\r\n{string.Concat(headers)}");
        }

        using var output = new MemoryStream();
        output.Write(Preface);
        var streamCount = attack == Attack.IncompleteHeaderBlock ? 1 : streams;
        for (var i = 0; i < streamCount; i++)
            WriteStream(output, attack, 1 + (2 * i), host);
        return output.ToArray();
    }

    private static void WriteStream(MemoryStream output, Attack attack, int stream, string host)
    {
        // The static table has :method POST, :scheme http and :path / (RFC 7541, appendix A).
        byte[] request = [0x83, 0x86, 0x84, 1, (byte)host.Length, .. Encoding.ASCII.GetBytes(host)];
        byte[] large = [.. stream == 1 ? LargeHeader : [NewestEntry], .. Enumerable.Repeat(NewestEntry, 14)];
        switch (attack)
        {
            case Attack.CompressedHeaders:
                WriteFrame(output, HeadersFrame, EndHeadersFlag, stream, [.. request, .. large]);
                break;
            case Attack.IncompleteHeaderBlock:
                WriteFrame(output, HeadersFrame, 0, stream, [.. request, .. large, .. large[^14..]]);
                break;
            case Attack.RejectedStreams:
                // The request has no :method.
                WriteFrame(output, HeadersFrame, EndHeadersFlag, stream, [.. request[1..], .. large]);
                break;
            case Attack.CompressedTrailers:
                WriteFrame(output, HeadersFrame, EndHeadersFlag, stream, request);
                WriteFrame(output, HeadersFrame, EndHeadersFlag | EndStreamFlag, stream, large);
                break;
            default:
                WriteFrame(output, HeadersFrame, EndHeadersFlag, stream, request);
                for (var i = 0; i < 16; i++)
                    WriteFrame(output, DataFrame, 0, stream, new byte[16 * 1024]);
                break;
        }
    }

    private static void WriteFrame(MemoryStream output, byte type, byte flags, int stream, byte[] payload) =>
        output.Write(Encode(type, flags, stream, payload));
}
