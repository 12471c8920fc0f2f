using System.Net.Sockets;
using System.Text;
using static Clarion.Tests.Integration.Proxy.Support.Http2Frames;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Sends request targets that an HTTP library would encode. Each character is one byte (Latin-1).</summary>
internal static class RawTargetClient
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>A token of <see cref="TestIssuer.Ecdsa"/> for the group staff. Every request has it.</summary>
    public static string Authorization { get; } =
        $"Bearer {TestIssuer.Ecdsa.Sign("""{"groups": ["staff"], "exp": 4000000000}""")}";

    /// <summary>Returns the target that a <see cref="TestBackend"/> has echoed, or null for a refusal.</summary>
    public static async Task<string?> ForwardAsync(int port, string target, bool usesHttp2)
    {
        await using var stream = new NetworkStream(await LoopbackClient.ConnectAsync("127.0.0.1", port), true);
        var body = usesHttp2 ? await GetOverHttp2Async(stream, target) : await GetOverHttp1Async(stream, target);
        return body.Split('\n')[0].Split(' ') is ["GET", var forwarded] ? forwarded : null;
    }

    private static async Task<string> GetOverHttp1Async(Stream stream, string target)
    {
        var request = $"GET {target} HTTP/1.0\r\nHost: a\r\nAuthorization: {Authorization}\r\n\r\n";
        await stream.WriteAsync(Encoding.Latin1.GetBytes(request), Cancellation);
        using var reader = new StreamReader(stream, Encoding.Latin1);
        return (await reader.ReadToEndAsync(Cancellation)).Split("\r\n\r\n")[1];
    }

    private static async Task<string> GetOverHttp2Async(Stream stream, string target)
    {
        byte[] headers =
        [
            .. EncodeHeader(":method", "GET"), .. EncodeHeader(":scheme", "http"), .. EncodeHeader(":authority", "a"),
            .. EncodeHeader(":path", target), .. EncodeHeader("authorization", Authorization),
        ];
        byte[] request = [.. Preface, .. Encode(HeadersFrame, EndStreamFlag | EndHeadersFlag, 1, headers)];
        await stream.WriteAsync(request, Cancellation);
        while (true)
        {
            var (type, _, payload) = await ReadAsync(stream, Cancellation);
            if (type is DataFrame or ResetFrame)
                return Encoding.Latin1.GetString(payload);
        }
    }
}
