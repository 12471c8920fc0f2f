using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using static Clarion.Tests.Integration.Proxy.Support.Http2Frames;

namespace Clarion.Tests.Integration.Processes.Stalls;

internal enum ServerBehavior
{
    /// <summary>The server reads once, sends its reply and stops reading.</summary>
    RepliesOnce,
    ReadsEverything,

    /// <summary>The server replies to each HTTP/2 request, and never sends a WINDOW_UPDATE for a stream.</summary>
    RepliesToStreams,
    DropsSyn,
    DropsQueries,
}

/// <summary>The behavior of a <see cref="StallingServer"/>.</summary>
internal sealed record ServerScript(ServerBehavior Behavior)
{
    /// <summary>Returns the reply. The argument is the ID of the HTTP/2 stream.</summary>
    public Func<int, byte[]> CreateReply { get; init; } = _ => [];

    public bool IsHttp2 { get; init; }

    /// <summary>The bytes that half of the connections repeat after the reply.</summary>
    public byte[] Trickle { get; init; } = [];
}

/// <summary>The servers in <see cref="StallStates"/>.</summary>
internal static class ServerScripts
{
    private const string Ok = "HTTP/1.1 200 OK\r\nContent-Type: text/html\r\n";

    private const string Switching = "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\n"
        + "Upgrade: websocket\r\nSec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n";

    /// <summary>Data that does not fit into the buffers of a connection, and cannot be compressed.</summary>
    private static readonly byte[] Noise = RandomNumberGenerator.GetBytes(8 << 20);

    private static readonly byte[] LargeField = EncodeHeader("x-a", new string('a', 15_000));

    public static ServerScript DropsSyn => new(ServerBehavior.DropsSyn);

    public static ServerScript DropsQueries => new(ServerBehavior.DropsQueries);

    public static ServerScript Reads => new(ServerBehavior.ReadsEverything);

    public static ServerScript Silent => new(ServerBehavior.RepliesOnce);

    public static ServerScript PartialServerHello =>
        Send("", ClientScripts.CreatePartialHandshake(type: 2, records: 1)) with { Trickle = [0] };

    public static ServerScript PartialHeaders => SendAndTrickle($"{Ok}x-a: {new string('a', 60_000)}");

    public static ServerScript PartialTrailers =>
        SendAndTrickle($"{Ok}Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\nx-a: {new string('a', 60_000)}");

    public static ServerScript LargeResponse { get; } = Send($"{Ok}Content-Length: 1000000000000\r\n\r\n", Noise);

    public static ServerScript Upgrades => Send(Switching, []);

    public static ServerScript UpgradesAndSends => Send(Switching, Noise);

    public static ServerScript Http2NoSettings => Silent with { IsHttp2 = true };

    public static ServerScript Http2Silent => Http2(_ => []);

    /// <summary>No other frame can follow an incomplete header block, so only the first stream gets a reply.</summary>
    public static ServerScript Http2PartialHeaders =>
        Http2(stream => stream == 1 ? EncodePartialBlock(0, EncodeHeader(":status", "200")) : []);

    public static ServerScript Http2PartialTrailers =>
        Http2(stream => stream == 1 ? [.. EncodeResponse(1, [], [0]), .. EncodePartialBlock(EndStreamFlag, [])] : []);

    /// <summary>A body that fills the initial flow-control window.</summary>
    public static ServerScript Http2PartialBody => Http2(stream => EncodeResponse(stream, [], Noise[..65_535]));

    public static ServerScript StartedBody(int status, long length) =>
        SendAndTrickle($"HTTP/1.1 {status} Status\r\nContent-Length: {length}\r\n\r\na");

    public static ServerScript StartedGrpcMessage(int length)
    {
        var prefix = new byte[5];
        BinaryPrimitives.WriteInt32BigEndian(prefix.AsSpan(1), length - prefix.Length);
        return Http2(stream => EncodeResponse(stream, EncodeHeader("content-length", $"{length}"), prefix));
    }

    private static ServerScript Send(string text, byte[] data)
    {
        byte[] reply = [.. Encoding.ASCII.GetBytes(text), .. data];
        return Silent with { CreateReply = _ => reply };
    }

    private static ServerScript SendAndTrickle(string text) => Send(text, []) with { Trickle = [.. "a"u8] };

    private static ServerScript Http2(Func<int, byte[]> createReply) =>
        new(ServerBehavior.RepliesToStreams) { IsHttp2 = true, CreateReply = createReply };

    private static byte[] EncodeResponse(int stream, byte[] headers, byte[] body)
    {
        using var output = new MemoryStream();
        output.Write(Encode(HeadersFrame, EndHeadersFlag, stream, [.. EncodeHeader(":status", "200"), .. headers]));
        foreach (var chunk in body.Chunk(16 * 1024))
            output.Write(Encode(DataFrame, 0, stream, chunk));
        return output.ToArray();
    }

    private static byte[] EncodePartialBlock(byte flags, byte[] start) =>
    [
        .. Encode(HeadersFrame, flags, 1, start),
        .. Enumerable.Repeat(Encode(ContinuationFrame, 0, 1, LargeField), 4).SelectMany(frame => frame),
    ];
}
