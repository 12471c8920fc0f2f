using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Requests;

/// <summary>Tests the unusual requests that docs/reference/nginx-differences.md lists, and similar ones.</summary>
public sealed class UnusualRequestTests : ProxyTest
{
    /// <summary>The UTF-8 bytes of <c>/?q=köln</c>, as one character per byte.</summary>
    private const string RawUtf8Target = "/?q=k\u00c3\u00b6ln";

    [Theory]
    [InlineData("POST / HTTP/1.0\r\nHost: a\r\n\r\n")]
    [InlineData("GET / HTTP/1.1\nHost: a\n\n")]
    [InlineData("GET http://b/ HTTP/1.1\r\nHost: a\r\n\r\n")]
    public async Task Kestrel_rejects_a_request_that_nginx_accepts(string request)
    {
        await ServeAsync(CreateRule());
        Assert.StartsWith("HTTP/1.1 400", await SendRawAsync(request), StringComparison.Ordinal);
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
    public async Task Request_with_two_framing_headers_is_the_last_of_its_connection()
    {
        await ServeAsync(CreateRule());
        var response = await SendRawAsync(
            "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 99\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n"
            + "GET /second HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Assert.DoesNotContain("/second", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Response_header_without_a_value_is_forwarded(bool usesHttp2)
    {
        await using var backend = await TestBackend.StartAsync(context =>
        {
            context.Response.Headers["X-Empty"] = "";
            return Task.CompletedTask;
        });
        await ServeEndpointAsync(
            CreateRule() with { Backends = [new WeightedBackend("pod", 1, [], usesHttp2)] },
            usesHttp2 ? backend.Http2Endpoint : backend.Endpoint);
        using var response = await GetAsync("/");
        Assert.True(response.Headers.Contains("X-Empty"));
    }

    [Fact]
    public async Task HTTP_2_client_can_have_128_requests_in_flight_on_one_connection()
    {
        const int Count = 128;
        var arrived = 0;
        var allArrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var backend = await TestBackend.StartAsync(context =>
        {
            if (Interlocked.Increment(ref arrived) == Count)
                allArrived.SetResult();
            return allArrived.Task.WaitAsync(TimeSpan.FromSeconds(30), context.RequestAborted);
        });
        await ServeEndpointAsync(CreateRule(), backend.Endpoint);
        Client.DefaultRequestVersion = HttpVersion.Version20;
        Client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;

        var responses = await Task.WhenAll(Enumerable.Range(0, Count)
            .Select(_ => Client.GetAsync(new Uri($"http://127.0.0.1:{Port}/"), Cancellation)));

        Assert.All(responses, response => Assert.Equal(HttpStatusCode.OK, response.StatusCode));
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
