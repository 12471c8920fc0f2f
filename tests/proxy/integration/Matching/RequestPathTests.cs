using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Tests.Integration.Proxy.Matching;

/// <summary>Tests which spelling of a path the backend receives, and that no spelling bypasses a rule.</summary>
public sealed class RequestPathTests : ProxyTest
{
    private const string Rejected = "400";

    [Theory]
    [InlineData("/files/.%2Fsrc%2Fa.c")]
    [InlineData("/bucket/.%5Crel%5Cf.txt")]
    [InlineData("/bucket/a/./b")]
    [InlineData("/bucket/a/../b?x=/../y")]
    [InlineData("/bucket/a/%2E%2E/b/.")]
    [InlineData("/bucket/a/..%2Fb")]
    [InlineData("/bucket//a;b/%7e%3a%c3%b6%25")]
    public async Task Path_is_forwarded_unchanged_if_every_normalization_selects_the_same_rule(string target)
    {
        await ServeAsync(CreatePort(CreateRule(), CreateDenyingRule("PathPrefix", "/admin")));
        Assert.Equal(target, await GetForwardedTargetAsync(target));
    }

    [Theory]
    [InlineData("/other/../public/a", "/public/a")]
    [InlineData("/%70ublic/a?%61", "/public/a?%61")]
    [InlineData("/public/../../public/a", "/public/a")]
    [InlineData("/public//../a", "/public/a")]
    [InlineData("http://a/public/./a", "/public/./a")]
    [InlineData("/public/../unrouted", "404")]
    [InlineData("/public/./secret", "500")]
    [InlineData("/public/..%2Funrouted", Rejected)]
    [InlineData("/public/%2e%2e%5cunrouted", Rejected)]
    [InlineData("/public/..\\unrouted", Rejected)]
    [InlineData("/public/..;/unrouted", Rejected)]
    [InlineData("/public/..%3B/unrouted", Rejected)]
    [InlineData("/public/..%2F..%2Fpublic/a", Rejected)]
    [InlineData("/public/.%2Fsecret", Rejected)]
    [InlineData("/public/a/..%2Fsecret", Rejected)]
    [InlineData("/public/%40secret", "500")]
    [InlineData("/public/s%c3%a9cret", "500")]
    // In these paths, only a backend that applies some of the normalizations reaches the other rule.
    [InlineData("/public/a%5Cb%2F..%2Fsecret", Rejected)]
    [InlineData("/public/x%5Cx//.%2e\\secret", Rejected)]
    [InlineData("/public/secret%2F%2F..%2Fa", Rejected)]
    public async Task Path_that_could_select_another_rule_is_normalized_or_rejected(string target, string expected)
    {
        await ServeAsync(CreatePort(
            CreateRule("PathPrefix", "/public"), CreateDenyingRule("PathPrefix", "/public/secret"),
            CreateDenyingRule("Exact", "/public/@secret"), CreateDenyingRule("Exact", "/public/s%C3%A9cret")));
        Assert.Equal(expected, await GetForwardedTargetAsync(target));
    }

    [Theory]
    [InlineData("RegularExpression", @".*\.css", "/admin;.css", Rejected)]
    [InlineData("PathPrefix", "/a;v=1/%40b", "/a;v=1/%40b/c", "/a;v=1/%40b/c")]
    [InlineData("PathPrefix", "/a;v=1", "/a;v=1/..;/admin", Rejected)]
    public async Task Special_character_can_change_the_rule_only_if_the_rule_contains_it(
        string type, string path, string target, string expected)
    {
        await ServeAsync(CreateRule(type, path));
        Assert.Equal(expected, await GetForwardedTargetAsync(target));
    }

    [Theory]
    [InlineData(false, "/app/../app/a", "/tenant/a")]
    [InlineData(true, "/app/../app/a", "/tenant/a")]
    [InlineData(false, "/app/..%2Fapp/a", Rejected)]
    [InlineData(true, "/app/..;/app/a", Rejected)]
    [InlineData(false, "/app/a%2Fb", "/tenant/a%2Fb")]
    public async Task Dot_segments_cannot_leave_a_rewritten_prefix(bool isOnBackend, string target, string expected)
    {
        var modifier = new HttpPathModifier("ReplacePrefixMatch", ReplacePrefixMatch: "/tenant");
        HttpRouteFilter[] filters = [new HttpRouteFilter("URLRewrite", UrlRewrite: new HttpUrlRewrite(Path: modifier))];
        await ServeAsync(CreateRule("PathPrefix", "/app") with
        {
            Filters = isOnBackend ? [] : filters,
            Backends = [new WeightedBackend("pod", 1, isOnBackend ? filters : [])],
        });
        Assert.Equal(expected, await GetForwardedTargetAsync(target));
    }

    [Theory]
    [InlineData("listener")]
    [InlineData("rule")]
    [InlineData("backend")]
    public async Task Authorization_server_and_backend_receive_the_same_path_without_dot_segments(string owner)
    {
        var authorizedTargets = new List<string>();
        await using var authServer = await TestBackend.StartAsync(context =>
        {
            authorizedTargets.Add(context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);
            return Task.CompletedTask;
        });
        AuthServer[] servers = [new AuthServer("auth", new HttpExternalAuth("HTTP", new BackendReference("")))];
        var rule = CreateRule() with
        {
            AuthServers = owner == "rule" ? servers : null,
            Backends = [new WeightedBackend("pod", 1, []) { AuthServers = owner == "backend" ? servers : null }],
        };
        var listener = new GatewayListener("http", "", [rule]) { AuthServers = owner == "listener" ? servers : null };
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [new GatewayPort("a/front", Port, Port, [listener])],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["auth"] = [authServer.Endpoint],
            }));

        Assert.Equal("/public", await GetForwardedTargetAsync("/admin/../%70ublic"));
        Assert.Equal(Rejected, await GetForwardedTargetAsync("/public/..%2Fadmin"));
        Assert.Equal(Rejected, await GetForwardedTargetAsync("/.%2Fadmin"));
        Assert.Equal(["/public"], authorizedTargets);
    }

    [Theory]
    [InlineData("^/a/(.*)", "/new/$1", "/new/b/c?d")]
    [InlineData("^", "/new$request_uri", "/new/a//b%2Fc?d")]
    public async Task Redirect_captures_the_path_of_nginx_but_keeps_the_request_URI(
        string pattern, string location, string expected)
    {
        var redirect = AddPolicy(new ProxyPolicy { RegexRedirect = new RegexRedirectRule(pattern, location) });
        await ServeAsync(CreateNginxPort(CreateRule() with { Policies = redirect }));
        var response = await SendRawAsync("GET /a//b%2Fc?d HTTP/1.0\r\nHost: a\r\n\r\n");
        Assert.Contains($"Location: {expected}\r\n", response, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/api//a%2Fb", "/api//a%2Fb")]
    [InlineData("//api/a", "/api/a")]
    public async Task Authorization_server_receives_merged_slashes_if_the_backend_does(string target, string expected)
    {
        string? authorized = null;
        await using var authServer = await TestBackend.StartAsync(context =>
        {
            authorized = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
            return Task.CompletedTask;
        });
        var server = new AuthServer("auth", new HttpExternalAuth("HTTP", new BackendReference("")));
        HttpRule[] rules =
            [CreateRule("PathPrefix", "/api") with { AuthServers = [server] }, CreateDenyingRule("PathPrefix", "/")];
        await Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreateNginxPort(rules)],
            new Dictionary<string, IReadOnlyList<string>>
            {
                ["pod"] = [Backend.Endpoint],
                ["auth"] = [authServer.Endpoint],
            }));

        Assert.Equal(expected, await GetForwardedTargetAsync(target));
        Assert.Equal(expected, authorized);
    }

    [Fact]
    public async Task Long_path_with_many_special_characters_is_forwarded()
    {
        await ServeAsync(CreateRule());
        var prefix = "/" + new string('a', 60_000);
        Assert.Equal($"{prefix}%2Fb", await GetForwardedTargetAsync($"{prefix}%2Fb"));
        Assert.Equal($"{prefix}%2Fb%5Cc//d;e", await GetForwardedTargetAsync($"{prefix}%2Fb%5Cc//d;e"));
    }

    private static HttpRule CreateRule(string type, string path) =>
        CreateRule() with { Matches = [new HttpRouteMatch(new HttpPathMatch(type, path))] };

    /// <summary>Creates a rule without backends, whose requests fail with 500.</summary>
    private static HttpRule CreateDenyingRule(string type, string path) =>
        CreateRule(type, path) with { Backends = [] };

    /// <summary>Returns the target that the backend received, or the status code of a local reply.</summary>
    private async Task<string> GetForwardedTargetAsync(string target)
    {
        var response = await SendRawAsync($"GET {target} HTTP/1.0\r\nHost: a\r\n\r\n");
        var status = response.Split(' ')[1];
        return status == "200" ? response.Split("\r\n\r\nGET ")[1].Split('\n')[0] : status;
    }
}
