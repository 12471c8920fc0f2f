using System.Net;
using System.Net.WebSockets;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters;

/// <summary>Tests the filters and other settings of an HTTPRoute rule (<c>spec.rules[]</c>).</summary>
public sealed class FilterTests : ManualTimeProxyTest
{
    [Fact]
    public async Task Redirect_includes_the_response_headers_of_its_rule_with_one_header_per_cookie()
    {
        var cookies = new HttpHeaderFilter(
            Set: [new HttpHeader("Set-Cookie", "a=1")], Add: [new HttpHeader("Set-Cookie", "b=2")]);
        await ServeAsync(CreateRule() with
        {
            Filters = [new HttpRouteFilter("RequestRedirect", RequestRedirect: new HttpRequestRedirect()),
                new HttpRouteFilter("", ResponseHeaderModifier: cookies)],
        });
        using var response = await GetAsync("/");
        Assert.Equal(["a=1", "b=2"], response.Headers.GetValues("Set-Cookie"));
    }

    [Fact]
    public async Task Backend_that_a_rule_lists_twice_uses_the_authorization_of_the_selected_entry()
    {
        var invalidServer = new AuthServer(null, new HttpExternalAuth("HTTP", new BackendReference("")));
        var open = new WeightedBackend("pod", 0, []);
        await ServeAsync(CreateRule() with
        {
            Backends = [open, open with { Weight = 1, AuthServers = [invalidServer] }],
        });
        using var response = await GetAsync("/");
        Assert.Equal(HttpStatusCode.InternalServerError, response.StatusCode);
    }

    [Fact]
    public async Task Header_modifiers_change_request_and_response_headers()
    {
        var requestFilter = new HttpHeaderFilter(
            [new HttpHeader("X-Set", "new")], [new HttpHeader("X-Add", "2")], ["X-Remove"]);
        var responseFilter = new HttpHeaderFilter(Set: [new HttpHeader("X-Pod", "changed")]);
        await ServeAsync(CreateRule() with
        {
            Filters =
            [
                new HttpRouteFilter("RequestHeaderModifier", requestFilter),
                new HttpRouteFilter("ResponseHeaderModifier", null, responseFilter),
            ],
        });
        var response = await SendRawAsync(
            "GET / HTTP/1.0\r\nHost: a\r\nConnection: x-set\r\nX-Set: old\r\nX-Add: 1\r\nX-Remove: 1\r\n\r\n");
        Assert.Contains("X-Add: 1,2\n", response, StringComparison.Ordinal);
        Assert.Contains("X-Set: new\n", response, StringComparison.Ordinal);
        Assert.DoesNotContain("X-Remove", response, StringComparison.Ordinal);
        Assert.Contains("X-Pod: changed\r\n", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, null, null, null, "http://a.example:PORT/x?y=1", 302)]
    [InlineData("https", null, null, 301, "https://a.example/x?y=1", 301)]
    [InlineData("https", "b.example", 8443, 308, "https://b.example:8443/x?y=1", 308)]
    [InlineData(null, null, 80, null, "http://a.example/x?y=1", 302)]
    public async Task Redirect_replaces_only_the_configured_URL_parts(
        string? scheme, string? hostname, int? port, int? code, string location, int status)
    {
        await ServeAsync(CreateRule() with
        {
            Filters = [new HttpRouteFilter(
                "RequestRedirect", RequestRedirect: new HttpRequestRedirect(scheme, hostname, port, code))],
        });
        using var response = await GetAsync("/x?y=1");
        Assert.Equal(status, (int)response.StatusCode);
        Assert.Equal(
            location.Replace("PORT", $"{Port}", StringComparison.Ordinal), response.Headers.Location!.OriginalString);
    }

    [Fact]
    public async Task URL_rewrite_changes_path_and_host_and_keeps_the_original_host_in_X_Forwarded_Host()
    {
        await ServeAsync(CreateRule() with
        {
            Filters =
            [
                new HttpRouteFilter(
                    "URLRewrite",
                    UrlRewrite: new HttpUrlRewrite(
                        "b.example", new HttpPathModifier("ReplacePrefixMatch", null, "/new"))),
            ],
        });
        var response = await SendRawAsync("GET /x%2Fy?z=1 HTTP/1.0\r\nHost: a.example\r\n\r\n");
        Assert.Contains("GET /new/x%2Fy?z=1\n", response, StringComparison.Ordinal);
        Assert.Contains("\nHost: b.example\n", response, StringComparison.Ordinal);
        Assert.Contains("\nX-Forwarded-Host: a.example\n", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.0/8", HttpStatusCode.OK)]
    [InlineData("10.0.0.0/8", HttpStatusCode.Forbidden)]
    public async Task Client_outside_the_source_ranges_gets_403(string range, HttpStatusCode status)
    {
        Assert.True(Prefix.TryParse(range, out var source));
        await ServeAsync(CreateRule() with { Policies = AllowOnly(source) });
        Assert.Equal(status, (await GetAsync("/")).StatusCode);
    }

    [Fact]
    public async Task Request_that_exceeds_the_rule_timeout_gets_504()
    {
        var timeout = TimeSpan.FromSeconds(8);
        await ServeAsync(CreateRule() with { Timeout = timeout });
        Client.DefaultRequestHeaders.Add("x-action", "never");
        var request = GetAsync("/");
        await ExpireAsync(request, timeout);
        Assert.Equal(HttpStatusCode.GatewayTimeout, (await request).StatusCode);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task WebSocket_works_in_both_directions_and_outlives_the_rule_timeout(int version)
    {
        var timeout = TimeSpan.FromSeconds(8);
        await ServeAsync(CreateRule() with { Timeout = timeout });
        using var socket = new ClientWebSocket();
        socket.Options.HttpVersion = new Version(version, version == 1 ? 1 : 0);
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{Port}/"), Client, Cancellation);
        for (var i = 0; i < 3; i++)
        {
            await socket.SendAsync(
                Encoding.ASCII.GetBytes($"message {i}"), WebSocketMessageType.Text, true, Cancellation);
            var received = new byte[100];
            var result = await socket.ReceiveAsync(received, Cancellation);
            Assert.Equal($"message {i}", Encoding.ASCII.GetString(received, 0, result.Count));
            Time.Advance(timeout * 2);
        }

        await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, Cancellation);
        Assert.Equal(WebSocketState.Closed, socket.State);
    }

    [Fact]
    public async Task Grpc_backend_is_reached_over_HTTP_2_and_its_trailers_are_forwarded()
    {
        await ServeAsync(
            CreateRule() with { Backends = [new Routing.Snapshots.WeightedBackend("http2", 1, [], UsesHttp2: true)] });
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{Port}/")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new StringContent("request"),
        };
        using var response = await Client.SendAsync(request, Cancellation);
        Assert.EndsWith("\nrequest", await response.Content.ReadAsStringAsync(Cancellation), StringComparison.Ordinal);
        Assert.Equal(["trailers"], response.TrailingHeaders.GetValues("X-Last"));
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/")).StatusCode);
    }

    [Theory]
    [InlineData("http2", true)]
    [InlineData("pod", false)]
    public async Task Response_can_complete_before_the_request_body_ends(string backend, bool usesHttp2)
    {
        await ServeAsync(
            usesHttp2 ? new Routing.Snapshots.ProxyPolicy() : StreamsBodies,
            CreateRule() with { Backends = [new Routing.Snapshots.WeightedBackend(backend, 1, [], usesHttp2)] });
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{Port}/")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new EndlessContent(),
        };
        request.Headers.Add("x-action", "early");
        using var response = await Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, Cancellation);
        Assert.Equal("early", await response.Content.ReadAsStringAsync(Cancellation));
        Assert.Equal(HttpStatusCode.OK, (await GetAsync("/")).StatusCode);
    }

    [Fact]
    public async Task Proxy_does_not_tunnel_h2c_upgrades_or_CONNECT()
    {
        await ServeAsync(CreateRule());
        var response = await SendRawAsync(
            "GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade, HTTP2-Settings, close\r\nUpgrade: h2c\r\n"
            + "HTTP2-Settings: AAMAAABkAAQAAP__\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Assert.DoesNotContain("h2c", response, StringComparison.Ordinal);
        response = await SendRawAsync("CONNECT a:80 HTTP/1.1\r\nHost: a:80\r\nConnection: close\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 405", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("https://a.example", true, "GET", "x-custom", "https://a.example GET, PUT x-custom")]
    [InlineData("https://x.y.b.example", true, "PUT", "x-custom", "https://x.y.b.example GET, PUT x-custom")]
    [InlineData("https://b.example", true, "GET", "x-custom", "  ")]
    [InlineData("http://a.example", true, "GET", "x-custom", "  ")]
    [InlineData("https://a.example", false, "GET", "x-custom", "https://a.example GET, PUT *")]
    public async Task Proxy_responds_to_a_CORS_preflight_without_the_backend(
        string origin, bool hasCredentials, string method, string headers, string expected)
    {
        await ServeCorsAsync(hasCredentials);
        using var response = await SendWithOriginAsync(HttpMethod.Options, origin, request =>
        {
            request.Headers.Add("Access-Control-Request-Method", method);
            request.Headers.Add("Access-Control-Request-Headers", headers);
        });
        Assert.Equal(HttpStatusCode.NoContent, response.StatusCode);
        var headerNames = new[] { "Allow-Origin", "Allow-Methods", "Allow-Headers" };
        Assert.Equal(expected, string.Join(' ', headerNames.Select(name => GetCorsHeader(response, name))));
        Assert.Equal(expected == "  " ? "" : "5", GetCorsHeader(response, "Max-Age"));
    }

    [Theory]
    [InlineData("https://a.example", "https://a.example")]
    [InlineData("https://c.example", "")]
    [InlineData("https://x.b.example", "https://x.b.example")]
    [InlineData("https://.b.example", "")]
    [InlineData("http://www.b.example", "")]
    [InlineData("https://evilb.example", "")]
    [InlineData("https://x.b.example.evil.example", "")]
    public async Task Backend_response_gets_CORS_headers_only_for_allowed_origins(string origin, string expected)
    {
        await ServeCorsAsync(hasCredentials: true);
        using var response = await SendWithOriginAsync(HttpMethod.Get, origin, _ => { });
        Assert.Equal(expected, GetCorsHeader(response, "Allow-Origin"));
        Assert.Equal(expected.Length > 0 ? "X-Pod" : "", GetCorsHeader(response, "Expose-Headers"));
        Assert.Equal(["yes"], response.Headers.GetValues("X-Pod"));
    }

    [Theory]
    [InlineData("GET", "Origin: https://a.example\r\nAccess-Control-Request-Method: PUT")]
    [InlineData("OPTIONS", "Origin: https://a.example")]
    [InlineData("OPTIONS", "Access-Control-Request-Method: PUT")]
    public async Task Request_that_is_not_a_CORS_preflight_reaches_the_backend(string method, string headers)
    {
        await ServeCorsAsync(hasCredentials: true);
        var response = await SendRawAsync($"{method} / HTTP/1.0\r\nHost: a\r\n{headers}\r\n\r\n");
        Assert.Contains("\r\nX-Pod: yes\r\n", response, StringComparison.Ordinal);
        Assert.Contains("\r\nVary: Origin\r\n", response, StringComparison.Ordinal);
    }

    private static string GetCorsHeader(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues($"Access-Control-{name}", out var values) ? string.Join(" + ", values) : "";

    private Task ServeCorsAsync(bool hasCredentials) => ServeAsync(CreateRule() with
    {
        Filters =
        [
            new HttpRouteFilter("CORS", Cors: new HttpCorsFilter(
                ["https://a.example", "https://*.b.example"], hasCredentials, ["GET", "PUT"], ["*"], ["X-Pod"])),
        ],
    });

    private async Task<HttpResponseMessage> SendWithOriginAsync(
        HttpMethod method, string origin, Action<HttpRequestMessage> configure)
    {
        using var request = new HttpRequestMessage(method, $"http://127.0.0.1:{Port}/");
        request.Headers.Add("Origin", origin);
        configure(request);
        return await Client.SendAsync(request, Cancellation);
    }

    /// <summary>
    /// A request body that never ends. With the built-in content types, HttpClient sends the whole body before it reads
    /// the response.
    /// </summary>
    private sealed class EndlessContent : HttpContent
    {
        protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
        {
            await stream.WriteAsync(new byte[1]);
            await stream.FlushAsync();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, Cancellation);
        }

        protected override bool TryComputeLength(out long length)
        {
            length = 0;
            return false;
        }
    }
}
