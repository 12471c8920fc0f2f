using System.Net;
using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Access;

/// <summary>Tests source ranges and policies that fail closed.</summary>
public sealed class SourceRangeFilterTests : AccessFilterTest
{
    [Theory]
    [InlineData("port")]
    [InlineData("listener")]
    [InlineData("rule")]
    public async Task Denied_range_takes_precedence_over_an_allowed_range(string level)
    {
        var ranges = new SourceRangeRule(ParseRanges("127.0.0.0/24"), ParseRanges($"{Second}/32"));
        await ServeAtAsync(level, new ProxyPolicy { SourceRanges = ranges });
        Assert.Equal(200, await GetStatusAsync(First));
        Assert.Equal(403, await GetStatusAsync(Second));
        Assert.Equal(403, await GetStatusAsync("127.0.1.1"));
    }

    [Fact]
    public async Task Route_cannot_loosen_the_ranges_of_its_Gateway()
    {
        await ServeBothAsync(
            new ProxyPolicy { SourceRanges = new SourceRangeRule(ParseRanges($"{First}/32")) },
            new ProxyPolicy { SourceRanges = new SourceRangeRule(ParseRanges("0.0.0.0/0")) });
        Assert.Equal(200, await GetStatusAsync(First));
        Assert.Equal(403, await GetStatusAsync(Second));
    }

    [Fact]
    public void Client_that_a_trusted_proxy_failed_to_identify_does_not_pass_a_deny_list() =>
        Assert.False(new SourceRangeRule(Deny: ParseRanges("192.0.2.0/24")).Allows(IPAddress.Any));

    [Theory]
    [InlineData("port")]
    [InlineData("listener")]
    [InlineData("rule")]
    public async Task Invalid_policy_rejects_every_request_with_500(string level)
    {
        await ServeAtAsync(level, ProxyPolicy.DenyAll);
        Assert.Equal(500, await GetStatusAsync(First));
    }

    [Fact]
    public async Task Missing_policy_rejects_every_request_with_500()
    {
        await ServeAsync(CreateRule() with { Policies = ["a/missing"] });
        Assert.Equal(500, await GetStatusAsync(First));
    }

    [Theory]
    [InlineData(false, 403)]
    [InlineData(true, 500)]
    public async Task Denied_client_does_not_reach_the_authorization_server_of_the_listener(bool deniesAll, int status)
    {
        // The server is unreachable, so a request that is sent to it fails with 503.
        var listener = new GatewayListener("http", "", [CreateRule()])
        {
            AuthServers = [new AuthServer("dead", new HttpExternalAuth("HTTP", new BackendReference("")))],
            Policies = deniesAll ? null : AllowOnly(ParseRanges($"{First}/32")),
        };
        await ServeAsync(
            CreatePort() with { Listeners = [listener], Policies = deniesAll ? AddPolicy(ProxyPolicy.DenyAll) : null });
        Assert.Equal(status, await GetStatusAsync(Second));
        Assert.Equal(deniesAll ? 500 : 503, await GetStatusAsync(First));
    }

    [Fact]
    public async Task Access_controls_run_in_the_documented_order()
    {
        var policy = CreateBasicAuth(("ann", "secret")) with
        {
            SourceRanges = new SourceRangeRule(ParseRanges($"{First}/32")),
            RateLimits = [new RateLimitRule(1, TimeSpan.FromHours(1), 3, new LimitKey("X-Key"))],
            ExternalAuth = new AuthServer("dead", new HttpExternalAuth(
                "HTTP", new BackendReference(""), new ExternalAuthSettings(AllowedResponseHeaders: ["X-User"]))),
        };
        var cors = new HttpRouteFilter("CORS", Cors: new HttpCorsFilter(["*"]));
        await ServeAsync(policy, CreateRule() with { Filters = [cors] });
        Assert.Equal(403, await GetStatusAsync(Second, "X-Key: 1"));
        var preflight = await SendToAsync(
            "OPTIONS /", First, "X-Key: 1", "Origin: https://b.example", "Access-Control-Request-Method: GET");
        Assert.Equal(204, preflight.Status);
        Assert.Equal(401, await GetStatusAsync(First, "X-Key: 1"));
        Assert.Equal(503, await GetStatusAsync(First, "X-Key: 1", Basic("ann", "secret")));
        Assert.Equal(429, await GetStatusAsync(First, "X-Key: 1"));
    }
}
