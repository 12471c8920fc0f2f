using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Requests;

/// <summary>Tests the unusual requests that docs/reference/nginx-differences.md lists, and similar ones.</summary>
public sealed class UnusualRequestTests : ProxyTest
{
    /// <summary>The UTF-8 bytes of <c>/?q=köln</c>, as one character per byte.</summary>
    private const string RawUtf8Target = "/?q=k\u00c3\u00b6ln";

    [Theory]
    [InlineData($"GET {RawUtf8Target} HTTP/1.1\r\nHost: a\r\n\r\n")]
    [InlineData("POST / HTTP/1.0\r\nHost: a\r\n\r\n")]
    public async Task Kestrel_rejects_raw_UTF_8_over_HTTP_1_and_an_HTTP_1_0_POST_without_a_length(string request)
    {
        await ServeAsync(CreateRule());
        Assert.StartsWith("HTTP/1.1 400", await SendRawAsync(request), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Raw_UTF_8_in_an_HTTP_2_query_matches_rules_and_is_forwarded_unchanged()
    {
        var received = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var backend = new LoopbackListener(async socket =>
        {
            using var reader = new StreamReader(new NetworkStream(socket, ownsSocket: true), Encoding.Latin1);
            received.TrySetResult(await reader.ReadLineAsync());
        });
        var rule = CreateRule() with { Matches = [new HttpRouteMatch(QueryParams: [new HttpValueMatch("q", "köln")])] };
        await ServeEndpointAsync(rule, backend.Endpoint);
        Assert.Equal($"GET {RawUtf8Target} HTTP/1.1", await SendHttp2Async("http", RawUtf8Target, received.Task));
    }

    [Theory]
    [InlineData("http", RawUtf8Target, "http ?q=k%C3%B6ln")]
    [InlineData("https", "/?a", "http ?a")]
    public async Task Cleartext_HTTP_2_request_reaches_an_HTTP_2_backend_with_the_real_scheme(
        string scheme, string target, string expected)
    {
        var received = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var backend = await TestBackend.StartAsync(context =>
        {
            received.TrySetResult($"{context.Request.Headers["X-Forwarded-Proto"]} {context.Request.QueryString}");
            return context.Response.CompleteAsync();
        });
        await ServeEndpointAsync(
            CreateRule() with { Backends = [new WeightedBackend("pod", 1, [], UsesHttp2: true)] },
            backend.Http2Endpoint);
        Assert.Equal(expected, await SendHttp2Async(scheme, target, received.Task));
    }

    [Fact]
    public async Task Client_can_negotiate_HTTP_1_0_over_TLS()
    {
        using var authority = new TestCertificateAuthority();
        var listener = new GatewayListener("https", "", [CreateRule()], ["site"]);
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener], PortProtocol.Tls)],
            new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint] })
        {
            Certificates = new Dictionary<string, TlsCertificate> { ["site"] = authority.Issue("a.example") },
        });
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await using var stream = new SslStream(client.GetStream());
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "a.example",
            ApplicationProtocols = [new SslApplicationProtocol("http/1.0")],
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
        };
        await stream.AuthenticateAsClientAsync(options, Cancellation);
        await stream.WriteAsync("GET / HTTP/1.0\r\nHost: a.example\r\n\r\n"u8.ToArray(), Cancellation);
        using var reader = new StreamReader(stream);
        Assert.Contains(
            "\nX-Forwarded-Proto: https\n", await reader.ReadToEndAsync(Cancellation), StringComparison.Ordinal);
    }

    /// <summary>Encodes a short header field without indexing or Huffman coding (RFC 7541, section 6.2.2).</summary>
    private static string EncodeField(string name, string value) =>
        $"\0{(char)name.Length}{name}{(char)value.Length}{value}";

    private Task ServeEndpointAsync(HttpRule rule, string endpoint) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [CreatePort(rule)], new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [endpoint] }));

    /// <summary>Sends a request with prior knowledge, and keeps the connection open until the task completes.</summary>
    private async Task<string?> SendHttp2Async(string scheme, string target, Task<string?> received)
    {
        const string PrefaceAndSettings = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\u0004\0\0\0\0\0";
        var fields = EncodeField(":method", "GET") + EncodeField(":scheme", scheme) + EncodeField(":authority", "a")
            + EncodeField(":path", target);
        // The HEADERS frame has the flags END_STREAM and END_HEADERS, and opens stream 1 (RFC 9113, section 6.2).
        var headersFrame = $"\0\0{(char)fields.Length}\u0001\u0005\0\0\0\u0001{fields}";
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, Port, Cancellation);
        await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(PrefaceAndSettings + headersFrame), Cancellation);
        return await received.WaitAsync(TimeSpan.FromSeconds(30), Cancellation);
    }
}
