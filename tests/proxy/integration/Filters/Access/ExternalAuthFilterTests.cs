using System.Globalization;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests external authorization in policies. The server responds with the status in X-Status.</summary>
public sealed class ExternalAuthFilterTests : AccessFilterTest
{
    private static readonly AuthServer Server = new(
        "auth",
        new HttpExternalAuth("HTTP", new BackendReference(""), new ExternalAuthSettings(["X-Status"], [], "/a")),
        HasFixedPath: true);

    private static readonly AuthServer NginxServer = Server with { Subrequest = new AuthSubrequest("/check") };

    private readonly List<string> received = [];
    private readonly HashSet<string> connections = [];
    private TestBackend auth = null!;
    private string[]? portPolicies;

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        auth = await TestBackend.StartAsync(AuthorizeAsync);
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        await auth.DisposeAsync();
    }

    [Fact]
    public async Task Servers_of_all_policies_must_allow_the_request()
    {
        await ServeAsync(Server, Server);
        Assert.Equal(200, await GetStatusAsync(First, "X-Status: 202"));
        Assert.Equal(2, received.Count(line => line == "GET /a"));
        var denied = await SendAsync(First, "X-Status: 401");
        Assert.Equal(401, denied.Status);
        Assert.Equal("from the server", denied.Body);
        await ServeAsync(Server, Server with { Name = "dead" });
        Assert.Equal(503, await GetStatusAsync(First, "X-Status: 200"));
    }

    [Theory]
    [InlineData("/login", null, "/login?rd=http://A.example:8080%2Fx%3Frd%3D1%26b%3D%2541")]
    [InlineData("/in?a=1#top", "next", "/in?a=1&next=http://A.example:8080%2Fx%3Frd%3D1%26b%3D%2541#top")]
    [InlineData("https://$host/in?rd=$escaped_request_uri", null, "https://a.example/in?rd=%2Fx%3Frd%3D1%26b%3D%2541")]
    [InlineData("/?rd=$scheme://$http_host$request_uri", null, "/?rd=http://A.example:8080/x?rd=1&b=%41")]
    [InlineData("/in?a=1&rd=/home", null, "/in?a=1&rd=/home")]
    [InlineData("/${request_method}s$uri?rd=$hostname", null, "/GETs/x?rd=$hostname")]
    public async Task Status_401_redirects_to_the_sign_in_URL(string url, string? parameter, string expected)
    {
        foreach (var server in new[] { Server, NginxServer })
        {
            await ServeAsync(server with { SignInUrl = url, SignInParameter = parameter });
            var reply = await SendToAsync("GET /x?rd=1&b=%41", First, "X-Status: 401");
            Assert.Equal(302, reply.Status);
            Assert.Equal(expected, reply["Location"]);
            Assert.Equal("csrf=1", reply["Set-Cookie"]);
            Assert.Equal(403, await GetStatusAsync(First, "X-Status: 403"));
        }
    }

    [Fact]
    public async Task Status_401_from_a_gRPC_server_redirects_to_the_sign_in_URL()
    {
        var settings = new HttpExternalAuth("GRPC", new BackendReference(""));
        await ServeAsync(new AuthServer("grpc", settings) { SignInUrl = "/login" });
        var reply = await SendAsync(First);
        Assert.Equal(302, reply.Status);
        Assert.Equal("/login?rd=http://A.example:8080%2F", reply["Location"]);
    }

    [Theory]
    [InlineData("auth", "HTTP")]
    [InlineData("grpc", "GRPC")]
    public async Task Error_page_replaces_the_body_of_a_denial(string name, string protocol)
    {
        var page = new ErrorPageRule([401], new ResponseContent("page"));
        portPolicies = AddPolicy(new ProxyPolicy { ErrorPages = [page] });
        await ServeAsync(Server with { Name = name, Settings = Server.Settings with { Protocol = protocol } });
        var reply = await SendAsync(First, "X-Status: 401");
        Assert.Equal(401, reply.Status);
        Assert.Equal("page", reply.Body);
    }

    [Theory]
    [InlineData(null, "GET")]
    [InlineData("PUT", "PUT")]
    public async Task Subrequest_has_all_headers_and_describes_the_original_request(string? method, string expected)
    {
        await ServeAsync(Server with { Subrequest = new AuthSubrequest("/check?h=$host", "auth.example", method) });
        var reply = await SendToAsync(
            "POST /x?y=1", First, "X-Status: 200", "Cookie: a=1", "X-Original-URL: forged",
            "X-Auth-Request-Redirect: forged");
        Assert.StartsWith("POST /x?y=1\n", reply.Body, StringComparison.Ordinal);
        string[] lines =
        [
            $"{expected} /check?h=a.example", "Host: auth.example", "Cookie: a=1", "X-Original-Method: POST",
            "X-Original-URL: http://A.example:8080/x?y=1", "X-Auth-Request-Redirect: /x?y=1",
            "X-Sent-From: nginx-ingress-controller", $"X-Real-IP: {First}",
        ];
        Assert.All(lines, line => Assert.Contains(line, received));
    }

    [Theory]
    [InlineData(202, 200, null)]
    [InlineData(401, 401, "Basic realm=\"auth\"")]
    [InlineData(403, 403, "Basic realm=\"auth\"")]
    [InlineData(302, 500, null)]
    [InlineData(404, 500, null)]
    [InlineData(407, 500, null)]
    public async Task Subrequest_status_decides_as_in_nginx(int serverStatus, int status, string? challenge)
    {
        await ServeAsync(NginxServer);
        var reply = await SendAsync(First, $"X-Status: {serverStatus}");
        Assert.Equal(status, reply.Status);
        Assert.Equal(challenge, reply["WWW-Authenticate"]);
        Assert.DoesNotContain("from the server", reply.Body, StringComparison.Ordinal);
        Assert.DoesNotContain("X-User", reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Subrequest_to_an_unreachable_server_fails_with_500()
    {
        await ServeAsync(NginxServer with { Name = "dead" });
        Assert.Equal(500, await GetStatusAsync(First));
    }

    [Fact]
    public async Task Listed_response_headers_come_only_from_the_server()
    {
        var headers = new ExternalAuthSettings([], ["X-User", "X-Groups", "Authorization"]);
        await ServeAsync(NginxServer with { Settings = Server.Settings with { Http = headers } });
        var reply = await SendAsync(
            First, "X-Status: 200", "X-User: forged", "X_Groups: forged", "Authorization: forged");
        Assert.Contains("Authorization: forged", received);
        Assert.Contains("\nX-User: ann\n", reply.Body, StringComparison.Ordinal);
        Assert.DoesNotContain("forged", reply.Body, StringComparison.Ordinal);
        Assert.DoesNotContain("WWW-Authenticate", reply.Body, StringComparison.Ordinal);
        Assert.Equal("csrf=1", reply["Set-Cookie"]);
    }

    [Fact]
    public async Task Proxy_Authorization_reaches_the_server_and_not_the_backend()
    {
        foreach (var server in new[] { Server, NginxServer, Server with { HasFixedPath = false } })
        {
            received.Clear();
            await ServeAsync(server);
            await SendAsync(First, "X-Status: 200");
            Assert.DoesNotContain(received, line => line.StartsWith("Proxy-", StringComparison.Ordinal));

            var reply = await SendAsync(First, "X-Status: 200", "Proxy-Authorization: secret", "Authorization: app");

            Assert.Contains("Proxy-Authorization: secret", received);
            Assert.Contains("\nAuthorization: app\n", reply.Body, StringComparison.Ordinal);
            Assert.DoesNotContain("secret", reply.Body, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Server_of_a_route_filter_receives_no_preserved_header()
    {
        var rule = CreateRule() with
        {
            AuthServers = [Server with { HasFixedPath = false }],
            Policies = AddPolicy(new ProxyPolicy { PreservedHeaders = ["X-Forwarded-Host"] }),
        };
        await ServeWithServersAsync(rule);

        var reply = await SendAsync(First, "X-Status: 200", "X-Forwarded-Host: nas.example");

        Assert.Contains("X-Forwarded-Host: A.example:8080", received);
        Assert.Contains("\nX-Forwarded-Host: nas.example\n", reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Client_receives_status_407_with_its_challenge()
    {
        await ServeAsync(Server);
        var reply = await SendAsync(First, "X-Status: 407");
        Assert.Equal(407, reply.Status);
        Assert.Equal("Basic", reply["Proxy-Authenticate"]);
    }

    [Theory]
    [InlineData("Basic", 1)]
    [InlineData("NTLM", 2)]
    public async Task Connection_that_Proxy_Authorization_has_authenticated_is_not_shared(string scheme, int expected)
    {
        await ServeAsync(Server);
        await SendAsync(First, "X-Status: 407", $"Proxy-Authorization: {scheme} YTpi");
        await SendAsync(Second, "X-Status: 407");
        Assert.Equal(expected, connections.Count);
    }

    [Theory]
    [InlineData(1, null, 403)]
    [InlineData(1, 0, 403)]
    [InlineData(0, 1, 200)]
    public async Task Server_of_a_backend_denies_only_requests_to_that_backend(int weight, int? openWeight, int status)
    {
        List<WeightedBackend> backends = [new WeightedBackend("pod", weight, []) { AuthServers = [Server] }];
        if (openWeight is not null)
            backends.Add(new WeightedBackend("pod", openWeight.Value, []));
        await ServeWithServersAsync(CreateRule() with { Backends = [.. backends] });
        Assert.Equal(status, await GetStatusAsync(First, "X-Status: 403"));
    }

    [Theory]
    [InlineData(200, "yes")]
    [InlineData(202, null)]
    public async Task Route_filter_forwards_a_request_only_after_status_200(int status, string? backendHeader)
    {
        await ServeWithServersAsync(CreateRule() with { AuthServers = [Server with { HasFixedPath = false }] });
        var reply = await SendAsync(First, $"X-Status: {status}");
        Assert.Equal(status, reply.Status);
        Assert.Equal(backendHeader, reply["X-Pod"]);
    }

    [Fact]
    public async Task Server_with_a_fixed_path_receives_a_GET_that_describes_the_request_and_no_unlisted_header()
    {
        await ServeAsync(Server);
        await SendToAsync(
            "DELETE /x", First, "X-Status: 200", "X-Forwarded-Method: GET", "X-Original-URL: forged", "Cookie: a=1");
        Assert.Contains(received, line => line.StartsWith("GET /", StringComparison.Ordinal));
        Assert.Contains("X-Original-URL: http://A.example:8080/x", received);
        Assert.Contains("X-Original-Method: DELETE", received);
        Assert.Contains("X-Forwarded-Method: DELETE", received);
        Assert.DoesNotContain("Cookie: a=1", received);
    }

    private Task AuthorizeAsync(HttpContext context)
    {
        if (context.Request.ContentType == "application/grpc")
        {
            // A framed CheckResponse with the status UNAUTHENTICATED and a denied response with 401.
            context.Response.AppendTrailer("grpc-status", "0");
            return context.Response.Body.WriteAsync(Convert.FromHexString("000000000B0A02081012050A03089103")).AsTask();
        }

        connections.Add(context.Connection.Id);
        received.Add($"{context.Request.Method} {context.Features.Get<IHttpRequestFeature>()!.RawTarget}");
        received.AddRange(context.Request.Headers.Select(header => $"{header.Key}: {header.Value}"));
        context.Response.StatusCode = int.Parse(context.Request.Headers["X-Status"]!, CultureInfo.InvariantCulture);
        context.Response.Headers["X-User"] = "ann";
        context.Response.Headers.SetCookie = "csrf=1";
        context.Response.Headers.WWWAuthenticate = "Basic realm=\"auth\"";
        context.Response.Headers.ProxyAuthenticate = "Basic";
        context.Response.Headers.ProxyAuthorization = context.Request.Headers.ProxyAuthorization;
        return context.Response.WriteAsync("from the server", context.RequestAborted);
    }

    private Task ServeAsync(params AuthServer[] servers)
    {
        var names = servers.SelectMany((server, i) => AddPolicy(new ProxyPolicy { ExternalAuth = server }, $"a/{i}"));
        return ServeWithServersAsync(CreateRule() with { Policies = [.. names] });
    }

    private Task ServeWithServersAsync(HttpRule rule)
    {
        var endpoints = new Dictionary<string, IReadOnlyList<string>>
        {
            ["pod"] = [Backend.Endpoint],
            ["auth"] = [auth.Endpoint],
            ["grpc"] = [auth.Http2Endpoint],
        };
        var port = CreatePort(rule) with { Policies = portPolicies };
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot([port], endpoints) { Policies = Policies.ToDictionary() });
    }
}
