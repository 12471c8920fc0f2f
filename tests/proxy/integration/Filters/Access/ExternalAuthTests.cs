using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests external authorization (HTTPRoute <c>externalAuth</c>).</summary>
public sealed class ExternalAuthTests : ProxyTest
{
    /// <summary>An ext_authz response that allows the request, encoded by protoc from Envoy's definitions.</summary>
    private const string AllowResponse =
        "CgAaSxIPCg0KBngtdXNlchIDYW5uEhMKDQoIeC1ncm91cHMSAWISAggBKghYLVNlY3JldCoESG9zdDITChEK"
        + "CnNldC1jb29raWUSA2E9MQ==";

    /// <summary>
    /// An ext_authz response that denies the request with a 302, a Location header, a cookie and a body.
    /// </summary>
    private const string LoginRedirectResponse =
        "Cg8IEBILd2hvIGFyZSB5b3USSAoDCK4CEiQKIgoIbG9jYXRpb24SFmh0dHBzOi8vbG9naW4uZXhhbXBs"
        + "ZS8SEwoRCgpzZXQtY29va2llEgNzPTEaBmxvZyBpbg==";

    private static readonly HttpExternalAuth HttpAuthSettings = new(
        "HTTP", new BackendReference(""), new ExternalAuthSettings(["cookie"], ["X-User"], "/check"),
        ForwardBody: new ForwardBody(10));

    /// <summary>Allows the request, and sets a header whose value contains a line break.</summary>
    private const string HeaderInjectionResponse = "GhUSEwoRCgZ4LXVzZXISB2ENCmI6IGM=";

    private static readonly HttpExternalAuth GrpcAuthSettings = new(
        "GRPC", new BackendReference(""), Grpc: new ExternalAuthSettings(), ForwardBody: new ForwardBody(10));

    /// <summary>The request that the ext_authz server received.</summary>
    private string checkRequest = "";

    [Fact]
    public async Task Unauthenticated_client_gets_the_login_redirect_and_its_cookies()
    {
        await using var auth = await TestBackend.StartAsync(AuthorizeAsync);
        await ServeAsync(auth.Endpoint, HttpAuthSettings);
        using var response = await GetAsync("/x?y=1");
        Assert.Equal(HttpStatusCode.Found, response.StatusCode);
        Assert.Equal(
            "https://login.example/?rd=http://a.example/check/x?y=1", response.Headers.Location!.OriginalString);
        Assert.Equal(["state=1; Path=/", "csrf=2"], response.Headers.GetValues("Set-Cookie"));
        Assert.Equal("log in", await response.Content.ReadAsStringAsync(Cancellation));
    }

    [Theory]
    [InlineData("Content-Length: 4\r\n\r\nbody", "\nbody")]
    [InlineData("Transfer-Encoding: chunked\r\n\r\n2\r\nbo\r\n2\r\ndy\r\n0\r\n\r\n", "\nbody")]
    public async Task Authenticated_request_reaches_the_backend_with_the_identity_from_the_auth_server(
        string body, string expected)
    {
        await using var auth = await TestBackend.StartAsync(AuthorizeAsync);
        await ServeAsync(auth.Endpoint, HttpAuthSettings);
        var response = await SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nCookie: session=1\r\nX-User: forged\r\n"
            + $"Remote-User: forged\r\n{body}");
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Assert.Contains("\nX-User: ann saw body\n", response, StringComparison.Ordinal);
        Assert.DoesNotContain("X-Other", response, StringComparison.Ordinal);
        Assert.DoesNotContain("forged", response, StringComparison.Ordinal);
        Assert.Contains("Set-Cookie: session=2\r\n", response, StringComparison.Ordinal);
        Assert.Contains(expected, response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dead", "HTTP", 503)]
    [InlineData("dead", "GRPC", 503)]
    [InlineData("none", "HTTP", 503)]
    [InlineData("pod", "GRPC", 503)]
    [InlineData(null, "HTTP", 500)]
    public async Task Request_is_denied_when_the_auth_server_is_unavailable(string? server, string protocol, int status)
    {
        var settings = new HttpExternalAuth(protocol, new BackendReference(""));
        await ServeAsync(CreateRule() with { AuthServers = [new Routing.Snapshots.AuthServer(server, settings)] });
        using var response = await GetAsync("/");
        Assert.Equal(status, (int)response.StatusCode);
        Assert.False(response.Headers.Contains("X-Pod"));
    }

    [Theory]
    [InlineData("Cookie: session=1", 200)]
    [InlineData("X-User: ann saw body", 302)]
    public async Task Listener_auth_runs_before_routing_and_routes_match_the_headers_it_returns(
        string header, int status)
    {
        await using var auth = await TestBackend.StartAsync(AuthorizeAsync);
        // The route's own auth server allows every request and returns no identity.
        var rule = CreateRule() with
        {
            Matches = [new HttpRouteMatch(Headers: [new HttpValueMatch("X-User", "ann saw body")])],
            AuthServers = [new Routing.Snapshots.AuthServer("pod", HttpAuthSettings)],
        };
        var listener = new Routing.Snapshots.GatewayListener("http", "", [rule])
        {
            AuthServers = [new Routing.Snapshots.AuthServer("auth", HttpAuthSettings)],
        };
        await Proxy.ApplySnapshotAsync(new Routing.Snapshots.RoutingSnapshot(
            [new Routing.Snapshots.GatewayPort("a/front", Port, Port, [listener])],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["auth"] = [auth.Endpoint],
            }));
        var response = await SendRawAsync(
            $"POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n{header}\r\nContent-Length: 4\r\n\r\nbody");
        Assert.StartsWith($"HTTP/1.1 {status}", response, StringComparison.Ordinal);
        Assert.Equal(status == 200, response.Contains("X-User: ann saw body", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Header_of_a_login_that_does_not_run_is_removed_unless_the_login_reads_it()
    {
        var settings = HttpAuthSettings with { Http = new(["Cookie"], ["X-Role", "Cookie", "Authorization"]) };
        var unused = new WeightedBackend("pod", 0, []) { AuthServers = [new AuthServer("pod", settings)] };
        await ServeAsync(CreateRule() with { Backends = [new WeightedBackend("pod", 1, []), unused] });

        var response = await SendRawAsync(
            "GET / HTTP/1.0\r\nHost: a\r\nx-role: forged\r\nCookie: a=1\r\nAuthorization: Bearer b\r\n\r\n");

        Assert.DoesNotContain("forged", response, StringComparison.Ordinal);
        Assert.Contains("\nCookie: a=1\n", response, StringComparison.Ordinal);
        Assert.Contains("\nAuthorization: Bearer b\n", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Body_over_the_forwarding_limit_is_rejected_with_413()
    {
        await using var auth = await TestBackend.StartAsync(AuthorizeAsync);
        await ServeAsync(auth.Endpoint, HttpAuthSettings);
        var response = await SendRawAsync(
            "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: 11\r\n\r\nhello world");
        Assert.StartsWith("HTTP/1.1 413", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Ext_authz_server_modifies_request_and_response_headers()
    {
        await using var auth = await TestBackend.StartAsync(context => HandleCheckAsync(context, AllowResponse));
        await ServeAsync(auth.Http2Endpoint, GrpcAuthSettings);
        var response = await SendRawAsync(
            "GET / HTTP/1.0\r\nHost: a\r\nX-Secret: 1\r\nX-User: forged\r\nX-Groups: a\r\n\r\n");
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Assert.Contains("\nx-user: ann\n", response, StringComparison.Ordinal);
        Assert.Contains("\nx-groups: a,b\n", response, StringComparison.Ordinal);
        Assert.Contains("\nHost: a\n", response, StringComparison.Ordinal);
        Assert.DoesNotContain("X-Secret", response, StringComparison.Ordinal);
        Assert.Contains("Set-Cookie: a=1\r\n", response, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData(LoginRedirectResponse, 302, "log in")]
    [InlineData("CgIIBw==", 403, "")]
    [InlineData("CgII", 503, "503 Service Unavailable: AuthFailed .*")]
    [InlineData(HeaderInjectionResponse, 503, "503 Service Unavailable: AuthFailed .*")]
    public async Task Ext_authz_server_receives_the_request_and_can_deny_it(
        string encodedResponse, int status, string body)
    {
        await using var auth = await TestBackend.StartAsync(context => HandleCheckAsync(context, encodedResponse));
        await ServeAsync(auth.Http2Endpoint, GrpcAuthSettings);
        var response = await SendRawAsync("PUT /x?y HTTP/1.0\r\nHost: a\r\nX-One: 1\r\nContent-Length: 4\r\n\r\nbody");
        Assert.StartsWith($"HTTP/1.1 {status}", response, StringComparison.Ordinal);
        Assert.Matches($"\r\n\r\n{body}$", response);
        Assert.Equal(status == 503, response.Contains("Proxy-Status:", StringComparison.Ordinal));
        Assert.Equal(status == 302, response.Contains("https://login.example/", StringComparison.Ordinal));
        // Each protobuf field starts with one tag byte and one length byte. The fields are method, header, path, host
        // and body.
        foreach (var field in new[]
        {
            "\u0012\u0003PUT", "\u001A\u000A\u000A\u0005x-one\u0012\u00011", "\u0022\u0004/x?y", "\u002A\u0001a",
            "\u005A\u0004body",
        })
            Assert.Contains(field, checkRequest, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(true, "proxy-authorization")]
    [InlineData(false, "Cookie")]
    public async Task Ext_authz_server_receives_Proxy_Authorization_unless_its_list_omits_it(
        bool isSent, params string[] listed)
    {
        await using var auth = await TestBackend.StartAsync(context => HandleCheckAsync(context, AllowResponse));
        await ServeAsync(auth.Http2Endpoint, GrpcAuthSettings with { Grpc = new ExternalAuthSettings(listed) });

        var response = await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\nProxy-Authorization: secret\r\n\r\n");

        Assert.Equal(isSent, checkRequest.Contains("proxy-authorization\u0012\u0006secret", StringComparison.Ordinal));
        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Server_receives_a_listed_header_in_the_listed_spelling()
    {
        const string Request = "GET / HTTP/1.0\r\nHost: a\r\nX_Tenant: victim\r\n\r\n";
        var settings = new ExternalAuthSettings(["X-Tenant"]);
        await using var grpc = await TestBackend.StartAsync(context => HandleCheckAsync(context, AllowResponse));
        await using var http = await TestBackend.StartAsync(context =>
        {
            context.Response.StatusCode = context.Request.Headers["X-Tenant"] == "victim" ? 403 : 200;
            return Task.CompletedTask;
        });

        await ServeAsync(http.Endpoint, HttpAuthSettings with { Http = settings });
        Assert.StartsWith("HTTP/1.1 403", await SendRawAsync(Request), StringComparison.Ordinal);

        await ServeAsync(grpc.Http2Endpoint, GrpcAuthSettings with { Grpc = settings });
        await SendRawAsync(Request);
        Assert.Contains("x-tenant", checkRequest, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Value_of_a_client_is_not_trusted_because_a_server_appends_to_another_spelling()
    {
        await using var auth = await TestBackend.StartAsync(context => HandleCheckAsync(context, AllowResponse));
        var second = new AuthServer("pod", HttpAuthSettings with { Http = new ExternalAuthSettings([], ["X-Groups"]) });
        var listener = new GatewayListener("http", "", [CreateRule() with { AuthServers = [second] }])
        {
            AuthServers = [new AuthServer("auth", GrpcAuthSettings)],
        };
        await ServeAsync(auth.Http2Endpoint, listener);

        var response = await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\nX_Groups: forged\r\n\r\n");

        Assert.StartsWith("HTTP/1.1 200", response, StringComparison.Ordinal);
        Assert.DoesNotContain("forged", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connection_is_not_reused_after_HEAD_even_if_the_server_keeps_it_open()
    {
        var connections = 0;
        using var auth = new LoopbackListener(async socket =>
        {
            Interlocked.Increment(ref connections);
            using var reader = new StreamReader(new NetworkStream(socket, ownsSocket: true));
            while (await reader.ReadLineAsync(Cancellation) is { } line)
            {
                if (line.Length == 0)
                    await socket.SendAsync("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n"u8.ToArray(), Cancellation);
            }
        });
        await ServeAsync(auth.Endpoint, HttpAuthSettings);

        for (var i = 0; i < 3; i++)
            await SendRawAsync("HEAD / HTTP/1.0\r\nHost: a\r\n\r\n");

        Assert.Equal(3, connections);
    }

    [Theory]
    [InlineData(200, "0", "00000000020A00", 200)]
    [InlineData(500, "0", "00000000020A00", 503)]
    [InlineData(200, "13", "00000000020A00", 503)]
    [InlineData(200, null, "00000000020A00", 503)]
    [InlineData(200, "0", "01000000020A00", 503)]
    [InlineData(200, "0", "00000000030A00", 503)]
    [InlineData(200, "0", "00000000000A00", 503)]
    [InlineData(200, "0", "00000000", 503)]
    public async Task Ext_authz_approval_counts_only_in_a_successful_and_well_framed_response(
        int httpStatus, string? grpcStatus, string frame, int status)
    {
        await using var auth = await TestBackend.StartAsync(async context =>
        {
            await context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted);
            context.Response.StatusCode = httpStatus;
            await context.Response.Body.WriteAsync(Convert.FromHexString(frame), context.RequestAborted);
            if (grpcStatus is not null)
                context.Response.AppendTrailer("grpc-status", grpcStatus);
        });
        await ServeAsync(auth.Http2Endpoint, GrpcAuthSettings);
        using var response = await GetAsync("/");
        Assert.Equal(status, (int)response.StatusCode);
    }

    [Theory]
    [InlineData(127, "\u007F")]
    [InlineData(128, "\u0080\u0001")]
    [InlineData(300, "\u00AC\u0002")]
    public async Task Ext_authz_request_with_a_long_header_has_correct_lengths(int length, string varint)
    {
        await using var auth = await TestBackend.StartAsync(context => HandleCheckAsync(context, AllowResponse));
        await ServeAsync(auth.Http2Endpoint, GrpcAuthSettings);
        var value = new string('x', length);

        await SendRawAsync($"GET / HTTP/1.0\r\nHost: a\r\nX-Long: {value}\r\n\r\n");

        Assert.Contains($"x-long\u0012{varint}{value}", checkRequest, StringComparison.Ordinal);
        var frame = Encoding.Latin1.GetBytes(checkRequest);
        Assert.Equal(frame.Length - 5, BinaryPrimitives.ReadInt32BigEndian(frame.AsSpan(1)));
    }

    [Theory]
    [InlineData]
    [InlineData("X-Role")]
    [InlineData("X-Hop")]
    public async Task Filter_copies_only_listed_headers_and_removes_the_client_copy_of_the_others(params string[] list)
    {
        await using var auth = await TestBackend.StartAsync(context =>
        {
            context.Response.Headers.Connection = "X-Hop";
            context.Response.Headers.CacheControl = "private";
            context.Response.Headers["X-Hop"] = "private";
            context.Response.Headers["X-User"] = "private";
            context.Response.Headers["X-Role"] = "staff";
            return Task.CompletedTask;
        });
        await ServeAsync(auth.Endpoint, HttpAuthSettings with { Http = new(AllowedResponseHeaders: list) });

        var response = await SendRawAsync(
            "GET / HTTP/1.0\r\nHost: a\r\nX-User: forged\r\nX-Hop: forged\r\nX-Role: forged\r\nX-App: 1\r\n"
            + "Cache-Control: no-cache\r\nDate: signed\r\n\r\n");

        Assert.DoesNotMatch("private|forged", response);
        Assert.Equal(list is ["X-Role"], response.Contains("\nX-Role: staff\n", StringComparison.Ordinal));
        Assert.All(
            ["X-App: 1", "Cache-Control: no-cache", "Date: signed"],
            line => Assert.Contains($"\n{line}\n", response, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Second_filter_keeps_the_header_that_the_first_has_set()
    {
        await using var auth = await TestBackend.StartAsync(AuthorizeAsync);
        var first = new AuthServer("auth", HttpAuthSettings);
        var second = new AuthServer("auth", HttpAuthSettings with { Http = new(["Cookie"]) });
        var rule = CreateRule() with { AuthServers = [first, second] };
        await ServeAsync(auth.Endpoint, new GatewayListener("http", "", [rule]));

        var response = await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\nCookie: session=1\r\n\r\n");

        Assert.Contains("\nX-User: ann saw", response, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Policy_without_a_header_list_copies_all_headers_except_Host_and_hop_by_hop_headers()
    {
        await using var auth = await TestBackend.StartAsync(context =>
        {
            context.Response.Headers.Host = "private.example";
            context.Response.Headers.Connection = "X-Hop";
            context.Response.Headers["X-Hop"] = "private";
            context.Response.Headers["X-User"] = "ann";
            return Task.CompletedTask;
        });
        var server = new AuthServer("auth", HttpAuthSettings with { Http = null }, HasFixedPath: true);
        var rule = CreateRule() with { AuthServers = [server] };
        await ServeAsync(auth.Endpoint, new GatewayListener("http", "", [rule]));
        var response = await SendRawAsync("GET / HTTP/1.0\r\nHost: a\r\n\r\n");
        Assert.Contains("\nX-User: ann\n", response, StringComparison.Ordinal);
        Assert.DoesNotContain("private", response, StringComparison.Ordinal);
    }

    /// <summary>Behaves like oauth2-proxy.</summary>
    private static async Task AuthorizeAsync(HttpContext context)
    {
        using var body = new StreamReader(context.Request.Body);
        var bodyText = await body.ReadToEndAsync(context.RequestAborted);
        if (context.Request.Headers.Cookie == "session=1")
        {
            context.Response.Headers["X-User"] = $"ann saw {bodyText}";
            context.Response.Headers["X-Other"] = "not allowed";
            context.Response.Headers.SetCookie = "session=2";
            return;
        }

        context.Response.StatusCode = StatusCodes.Status302Found;
        var target = context.Features.Get<IHttpRequestFeature>()!.RawTarget;
        context.Response.Headers.Location = $"https://login.example/?rd=http://{context.Request.Host}{target}";
        context.Response.Headers.SetCookie = new Microsoft.Extensions.Primitives.StringValues(
            ["state=1; Path=/", "csrf=2"]);
        await context.Response.WriteAsync("log in", context.RequestAborted);
    }

    /// <summary>Responds to an ext_authz Check call with the given base64-encoded message.</summary>
    private async Task HandleCheckAsync(HttpContext context, string encodedResponse)
    {
        Assert.Equal("/envoy.service.auth.v3.Authorization/Check", context.Request.Path);
        using var body = new StreamReader(context.Request.Body, Encoding.Latin1);
        checkRequest = await body.ReadToEndAsync(context.RequestAborted);
        var response = Convert.FromBase64String(encodedResponse);
        var messagePrefix = new byte[5];
        BinaryPrimitives.WriteInt32BigEndian(messagePrefix.AsSpan(1), response.Length);
        context.Response.ContentType = "application/grpc";
        await context.Response.Body.WriteAsync((byte[])[.. messagePrefix, .. response], context.RequestAborted);
        context.Response.AppendTrailer("grpc-status", "0");
    }

    private Task ServeAsync(string server, HttpExternalAuth settings)
    {
        var rule = CreateRule() with { AuthServers = [new AuthServer("auth", settings)] };
        return ServeAsync(server, new GatewayListener("http", "", [rule]));
    }

    private Task ServeAsync(string server, GatewayListener listener) => Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [new GatewayPort("a/front", Port, Port, [listener]) { AllowsUnderscores = true }],
        new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint], ["auth"] = [server] }));

    /// <summary>Tests a proxy whose memory budget cannot hold the body for the authorization server.</summary>
    public sealed class WithoutCapacity() : ProxyTest(memoryBytes: MemoryBytes)
    {
        private const int MemoryBytes = 64 * 1024 * 1024;

        [Fact]
        public async Task Request_that_is_not_admitted_to_the_auth_server_is_rejected_with_503()
        {
            var settings = HttpAuthSettings with { ForwardBody = new ForwardBody(MemoryBytes) };
            await ServeAsync(new ProxyPolicy { ExternalAuth = new AuthServer("pod", settings) });
            var response = await SendRawAsync(
                "POST / HTTP/1.1\r\nHost: a\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n");
            Assert.StartsWith("HTTP/1.1 503", response, StringComparison.Ordinal);
            Assert.DoesNotContain("X-Pod", response, StringComparison.Ordinal);
        }
    }
}
