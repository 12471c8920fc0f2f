using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using Clarion.Tests.Integration.Proxy.Support;
using static Clarion.Tests.Integration.Proxy.Support.Http2Frames;

namespace Clarion.Tests.Integration.Processes.Stalls;

internal enum ClientTransport
{
    Cleartext,

    /// <summary>The script is sent to the TLS port in place of a handshake.</summary>
    RawTls,

    /// <summary>The script is sent after a handshake.</summary>
    Tls,
}

/// <summary>The bytes that a stalling client sends. The client never reads.</summary>
/// <param name="CreatePayload">Returns the first bytes for a host and a number of HTTP/2 streams.</param>
internal sealed record ClientScript(Func<string, int, byte[]> CreatePayload)
{
    /// <summary>More connections than the proxy accepts with <see cref="StallRig.OpenFileLimit"/>.</summary>
    public const int Many = 1_800;

    public int Connections { get; init; } = Many;

    public ClientTransport Transport { get; init; }

    public bool IsHttp2 { get; init; }

    /// <summary>The bytes that half of the clients repeat after the payload. The other half stays silent.</summary>
    public byte[] Trickle { get; init; } = [];
}

/// <summary>The clients in <see cref="StallStates"/>.</summary>
internal static class ClientScripts
{
    private const int BufferBytes = 1024 * 1024;
    private const int FileBytes = 30_000;
    private const string Chunked = "Transfer-Encoding: chunked";

    /// <summary>The number of connections with a large body. Together they exceed the memory limit.</summary>
    private const int LargeUploads = 360;

    private static readonly string Token = TestIssuer.Ecdsa.Sign("""{"exp":4000000000}""");

    public static ClientScript NoBytes => Raw([]);

    /// <summary>A version 2 header that announces 16,000 bytes.</summary>
    public static ClientScript PartialProxyHeader =>
        Raw([.. "\r\n\r\n\0\r\nQUIT\n"u8, 0x21, 0x11, 0x3e, 0x80, .. new byte[15_000]]) with { Trickle = [0] };

    public static ClientScript PartialClientHello => RawTls(CreatePartialHandshake(type: 1, records: 1));

    public static ClientScript PartialCertificate =>
        RawTls([.. CreateClientHello(), .. CreatePartialHandshake(type: 11, records: 2)]) with { Connections = 576 };

    public static ClientScript CleartextOnTlsPort => RawTls([.. "POST / HTTP/1.1\r\n"u8]);

    /// <summary>A complete request line with 60,000 bytes above 127, and no headers.</summary>
    public static ClientScript LongRawTarget =>
        Raw([.. "GET /?"u8, .. Enumerable.Repeat((byte)0xff, 60_000), .. " HTTP/1.1\r\n"u8]);

    public static ClientScript PartialPreface => Raw(Preface[..20]);

    public static ClientScript PartialHeaderBlock => Http2Attack(Attack.IncompleteHeaderBlock) with
    {
        Connections = ClientScript.Many,
        Trickle = Encode(ContinuationFrame, 0, 1, []),
    };

    public static ClientScript Get => Http1("GET", "Accept-Encoding: br, gzip");

    public static ClientScript Upgrade => Http1(
        "GET",
        "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
        + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==");

    public static ClientScript StartedUpload => Post($"Content-Length: {long.MaxValue}", "a");

    public static ClientScript LargeUpload =>
        Post($"Content-Length: {BufferBytes}", AlmostFullBuffer) with { Connections = LargeUploads };

    public static ClientScript UploadInFile => Post($"Content-Length: {BufferBytes}", new string('a', FileBytes));

    public static ClientScript ChunkInFile => Post(Chunked, $"7fffffff\r\n{new string('a', FileBytes)}");

    public static ClientScript StartedChunk => Post(Chunked, "7fffffff\r\na");

    public static ClientScript LargeChunk =>
        Post(Chunked, $"7fffffff\r\n{AlmostFullBuffer}") with { Connections = LargeUploads };

    public static ClientScript PartialRequestTrailers =>
        Post(Chunked, $"1\r\na\r\n0\r\nx-a: {new string('a', 60_000)}");

    public static ClientScript Http2Gets => Http2((host, stream) => EncodeGet(host, stream, []));

    public static ClientScript Http2Get =>
        new((host, _) => [.. Preface, .. EncodeGet(host, 1, [])]) { IsHttp2 = true };

    public static ClientScript Http2GetsWithToken => Http2(
        (host, stream) => EncodeGet(host, stream, EncodeHeader("authorization", $"Bearer {Token}")));

    /// <summary>Requests after a SETTINGS_INITIAL_WINDOW_SIZE of 0.</summary>
    public static ClientScript Http2ZeroWindow =>
        Http2((host, stream) => EncodeGet(host, stream, []), settings: [0, 4, 0, 0, 0, 0]);

    public static ClientScript Http2Uploads => Http2(EncodeUpload) with { Trickle = Encode(DataFrame, 0, 1, [0]) };

    /// <summary>Bodies that fill the flow-control window of each stream.</summary>
    public static ClientScript Http2LargeUploads => Http2(EncodeLargeUpload) with { Connections = 12 };

    private static string AlmostFullBuffer => new('a', BufferBytes - 1_000);

    /// <summary>Handshakes are slow, so the attack starts with fewer connections and adds more if needed.</summary>
    public static ClientScript OverTls(ClientScript script) => script with
    {
        Transport = ClientTransport.Tls,
        Connections = Math.Min(script.Connections, ClientScript.Many / 2),
    };

    public static ClientScript Http1Attack(Attack attack) =>
        new((host, _) => HostileTraffic.CreatePayload(attack, host)) { Trickle = [.. "a"u8] };

    public static ClientScript Http2Attack(Attack attack) =>
        Http2Gets with { CreatePayload = (host, streams) => HostileTraffic.CreatePayload(attack, host, streams) };

    /// <summary>Returns a handshake message in TLS records of 16,128 bytes, without its last 1,000 bytes.</summary>
    public static byte[] CreatePartialHandshake(byte type, int records)
    {
        const int RecordBytes = 0x3f00;
        var length = (records * RecordBytes) - 4;
        byte[] message = [type, (byte)(length >> 16), (byte)(length >> 8), (byte)length, 3, 3, .. new byte[length - 2]];
        byte[] recordHeader = [22, 3, 3, RecordBytes >> 8, 0];
        return [.. message.Chunk(RecordBytes).SelectMany(chunk => recordHeader.Concat(chunk)).SkipLast(1_000)];
    }

    private static ClientScript Raw(byte[] payload) => new((_, _) => payload);

    private static ClientScript RawTls(byte[] payload) =>
        Raw(payload) with { Transport = ClientTransport.RawTls, Trickle = [0] };

    private static ClientScript Http1(string method, string headers, string body = "") =>
        new((host, _) => Encoding.ASCII.GetBytes($"{method} / HTTP/1.1\r\nHost: {host}\r\n{headers}\r\n\r\n{body}"));

    private static ClientScript Post(string framing, string body) =>
        Http1("POST", framing, body) with { Trickle = [.. "a"u8] };

    private static ClientScript Http2(Func<string, int, byte[]> encodeStream, byte[]? settings = null)
    {
        return new ClientScript(CreatePayload) { IsHttp2 = true, Connections = 36 };

        byte[] CreatePayload(string host, int streams) =>
        [
            .. Preface,
            .. Encode(SettingsFrame, 0, 0, settings ?? []),
            .. Enumerable.Range(0, streams).SelectMany(index => encodeStream(host, 1 + (2 * index))).ToArray(),
        ];
    }

    private static byte[] EncodeGet(string host, int stream, byte[] headers) =>
        Encode(HeadersFrame, EndHeadersFlag | EndStreamFlag, stream, [.. EncodeRequest("GET", host), .. headers]);

    private static byte[] EncodeUpload(string host, int stream) =>
    [
        .. Encode(HeadersFrame, EndHeadersFlag, stream, EncodeRequest("POST", host)),
        .. Encode(DataFrame, 0, stream, [0]),
    ];

    private static byte[] EncodeLargeUpload(string host, int stream)
    {
        var frames = Enumerable.Repeat(Encode(DataFrame, 0, stream, new byte[16 * 1024]), 31);
        return frames.Prepend(EncodeUpload(host, stream)).SelectMany(frame => frame).ToArray();
    }

    private static byte[] EncodeRequest(string method, string host) =>
    [
        .. EncodeHeader(":method", method),
        .. EncodeHeader(":scheme", "http"),
        .. EncodeHeader(":path", "/"),
        .. EncodeHeader(":authority", host),
    ];

    /// <summary>Returns a ClientHello for TLS 1.2, in which the certificate that follows is not encrypted.</summary>
    private static byte[] CreateClientHello()
    {
        using var output = new MemoryStream();
        using var tls = new SslStream(output);
#pragma warning disable CA5398 // The script depends on the version.
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = StallRoutes.GetHost(0),
            EnabledSslProtocols = SslProtocols.Tls12,
        };
#pragma warning restore CA5398
        Assert.Throws<IOException>(() => tls.AuthenticateAsClient(options));
        return output.ToArray();
    }
}
