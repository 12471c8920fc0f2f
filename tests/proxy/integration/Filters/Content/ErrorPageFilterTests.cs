using System.Net;
using System.Net.WebSockets;
using Clarion.Proxy.Filters.Content;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration.Proxy.Filters.Content;

public sealed class ErrorPageFilterTests : ContentFilterTest
{
    private static readonly ResponseContent Page = new("<p>Sorry</p>", "text/html");

    private readonly ManualTime time;

    public ErrorPageFilterTests()
        : this(new ManualTime())
    {
    }

    private ErrorPageFilterTests(ManualTime time)
        : base(time: time) => this.time = time;

    [Theory]
    [InlineData(false, "GET", "<p>Sorry</p>")]
    [InlineData(true, "GET", "<p>Sorry</p>")]
    [InlineData(false, "HEAD", "")]
    public async Task Page_replaces_the_body_and_keeps_the_essential_headers(bool usesHttp2, string method, string body)
    {
        await ServeAppAsync(CreatePolicy(Page, 401), RespondAsync, usesHttp2);

        using var response = await SendAsync("/401", [], method);

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        Assert.Equal("text/html", GetHeader(response, "Content-Type"));
        Assert.Equal("12", GetHeader(response, "Content-Length"));
        Assert.Equal("Basic", GetHeader(response, "WWW-Authenticate"));
        Assert.Equal("7", GetHeader(response, "Retry-After"));
        Assert.Equal("a=b", GetHeader(response, "Set-Cookie"));
        Assert.Null(GetHeader(response, "ETag"));
        Assert.Null(GetHeader(response, "Content-Encoding"));
        Assert.Equal(body, await ReadAsync(response));
    }

    [Fact]
    public async Task Other_statuses_keep_their_body_on_the_same_connections()
    {
        await ServeAppAsync(CreatePolicy(Page, 404), RespondAsync);

        foreach (var status in (int[])[404, 500, 404, 200])
        {
            using var response = await GetAsync($"/{status}");
            Assert.Equal(status == 404 ? Page.Body : "original", await ReadAsync(response));
        }
    }

    [Fact]
    public async Task Request_does_not_inherit_the_pages_of_the_previous_request_on_its_connection()
    {
        await using var app = await TestBackend.StartAsync(RespondAsync);
        var withPages = CreateRule() with { Hostnames = ["a"], Policies = AddPolicy(CreatePolicy(Page, 404)) };
        var endpoints = new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [app.Endpoint] };
        await Proxy.ApplySnapshotAsync(
            new RoutingSnapshot([CreatePort(withPages, CreateRule())], endpoints) { Policies = Policies });

        var responses = await SendRawAsync(
            "GET /404 HTTP/1.1\r\nHost: a\r\n\r\nGET /404 HTTP/1.1\r\nHost: b\r\nConnection: close\r\n\r\n");

        Assert.Matches("(?s)Sorry.*original$", responses);
    }

    [Fact]
    public async Task Page_does_not_wait_for_an_endless_error_body()
    {
        await ServeAppAsync(CreatePolicy(Page, 500), async context =>
        {
            context.Response.StatusCode = 500;
            await context.Response.WriteAsync("start", context.RequestAborted);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        });

        using var response = await GetAsync("/");

        Assert.Equal(Page.Body, await ReadAsync(response));
    }

    [Theory]
    [InlineData("none", HttpStatusCode.ServiceUnavailable)]
    [InlineData("dead", HttpStatusCode.BadGateway)]
    [InlineData(null, HttpStatusCode.NotFound)]
    public async Task Page_replaces_a_local_reply(string? backend, HttpStatusCode status)
    {
        Policies["a/port"] = CreatePolicy(Page, 404, 502, 503);
        HttpRule[] rules = backend is null ? [] : [CreateRule() with { Backends = [new(backend, 1, [])] }];
        await ServeAsync(CreatePort(rules) with { Policies = ["a/port"] });

        using var response = await GetAsync("/");

        Assert.Equal(status, response.StatusCode);
        Assert.Equal(Page.Body, await ReadAsync(response));
    }

    [Theory]
    [InlineData("Content-Type: application/grpc+proto\r\n", false)]
    [InlineData("Content-Type: application/grpc+proto\r\n", true)]
    [InlineData("Upgrade: websocket\r\nConnection: Upgrade\r\n", false)]
    [InlineData("Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Key: a\r\n", true)]
    public async Task Client_cannot_skip_the_page_by_naming_another_protocol(string headers, bool usesHttp2)
    {
        await ServeAppAsync(CreatePolicy(Page, 404), EchoContentTypeAsync, usesHttp2);

        Assert.EndsWith(Page.Body!, await GetRawAsync("/404", headers), StringComparison.Ordinal);

        static Task EchoContentTypeAsync(HttpContext context)
        {
            context.Response.ContentType = context.Request.ContentType;
            return RespondAsync(context);
        }
    }

    [Fact]
    public async Task Rejected_HTTP2_WebSocket_handshake_gets_the_page()
    {
        await ServeAppAsync(CreatePolicy(Page, 404), RespondAsync);
        using var request = new HttpRequestMessage(HttpMethod.Connect, $"http://127.0.0.1:{Port}/404")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { Protocol = "websocket" },
        };

        using var response = await Client.SendAsync(request, Cancellation);

        Assert.Equal(Page.Body, await ReadAsync(response));
    }

    [Fact]
    public async Task Grpc_error_of_a_backend_is_unchanged()
    {
        await ServeAppAsync(CreatePolicy(Page, 415), RejectAsync, usesHttp2: true);

        using var response = await SendAsync("/", [], "POST", usesHttp2: true);

        Assert.Equal("application/grpc", GetHeader(response, "Content-Type"));
        Assert.Equal("3", GetHeader(response, "grpc-status"));
        Assert.Empty(await ReadAsync(response));

        static Task RejectAsync(HttpContext context)
        {
            context.Response.StatusCode = StatusCodes.Status415UnsupportedMediaType;
            context.Response.ContentType = "application/grpc";
            context.Response.Headers.GrpcStatus = "3";
            return Task.CompletedTask;
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 0)]
    public async Task WebSocket_works_on_a_route_with_pages(int major, int minor)
    {
        await ServeAsync(CreateRule() with { Policies = AddPolicy(CreatePolicy(Page, 404)) });
        using var socket = new ClientWebSocket();
        socket.Options.HttpVersion = new Version(major, minor);
        socket.Options.HttpVersionPolicy = HttpVersionPolicy.RequestVersionExact;

        await socket.ConnectAsync(new Uri($"ws://127.0.0.1:{Port}/"), Client, Cancellation);
        await socket.SendAsync("x"u8.ToArray(), WebSocketMessageType.Text, true, Cancellation);

        Assert.Equal(1, (await socket.ReceiveAsync(new byte[1], Cancellation)).Count);
    }

    [Fact]
    public async Task Page_backend_receives_a_description_of_the_error_and_no_credentials()
    {
        await ServeAppAsync(CreatePolicy(new ResponseContent(Backend: "pod", Path: "/page"), 404), RespondAsync);

        using var response = await SendAsync(
            "/404?x=1", ["Authorization: secret", "Cookie: secret", "X-Code: 200", "Accept: text/html"], "POST");

        string[] expected =
        [
            "GET /page", "Accept: text/html", "Host: a.example", "X-Code: 404", "X-Format: text/html",
            "X-Forwarded-For: 127.0.0.1", "X-Forwarded-Proto: http", "X-Ingress-Name: www", "X-Namespace: a",
            "X-Original-URI: /404?x=1", "X-Service-Name: app", "X-Service-Port: 80",
        ];
        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Equal(expected, (await ReadAsync(response)).Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    [Theory]
    [InlineData("/500", "status 500")]
    [InlineData("/large", "larger than")]
    [InlineData("/abort", "Page from backend")]
    [InlineData("/never", "not complete within")]
    public async Task Failing_page_backend_leaves_the_bare_status(string path, string logged)
    {
        await ServeAppAsync(CreatePolicy(new ResponseContent(Backend: App, Path: path), 404), async context =>
        {
            if (context.Request.Path == "/large")
                await context.Response.Body.WriteAsync(new byte[ContentSender.MaxFetchedBytes + 1], Cancellation);
            else if (context.Request.Path == "/abort")
                context.Abort();
            else if (context.Request.Path == "/never")
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
            else
                await RespondAsync(context);
        });

        var request = GetAsync("/404");
        if (path == "/never")
        {
            var timeout = TimeSpan.FromSeconds(5);
            await time.WaitForTimerAsync(due => due == timeout, Cancellation);
            await time.ExpireAsync(request, timeout, Cancellation);
        }

        using var response = await request;
        Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        Assert.Empty(await ReadAsync(response));
        await WaitForLogAsync(logged);
    }

    private static ProxyPolicy CreatePolicy(ResponseContent content, params int[] statusCodes) =>
        new() { ErrorPages = [new ErrorPageRule(statusCodes, content)] };

    /// <summary>Responds with the status code that the path contains.</summary>
    private static Task RespondAsync(HttpContext context)
    {
        var response = context.Response;
        response.StatusCode = int.Parse(context.Request.Path.Value![1..], null);
        response.ContentLength = "original".Length;
        response.Headers.WWWAuthenticate = "Basic";
        response.Headers.RetryAfter = "7";
        response.Headers.SetCookie = "a=b";
        response.Headers.ETag = "\"1\"";
        response.Headers.ContentEncoding = "custom";
        return response.WriteAsync("original", context.RequestAborted);
    }
}
