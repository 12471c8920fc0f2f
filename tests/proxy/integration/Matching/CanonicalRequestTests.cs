using Clarion.Api.Gateways;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Matching;

/// <summary>Tests that rules and requests are compared in one form, however each of them is spelled.</summary>
public sealed class CanonicalRequestTests : ProxyTest
{
    private const string Denied = "403";
    private const string Rejected = "400";

    [Theory]
    [Slow]
    [InlineData("Exact")]
    [InlineData("PathPrefix")]
    [InlineData("StringPrefix")]
    [InlineData("RegularExpression")]
    [InlineData("RegexPrefix")]
    public async Task Every_character_is_equal_to_its_percent_encoding(string type)
    {
        foreach (var character in Enumerable.Range('!', 94).Select(code => (char)code).Except("/%?#"))
        {
            var literal = $"/a{character}b";
            var encoded = $"/a%{(int)character:x2}b";
            var isPattern = type is "RegularExpression" or "RegexPrefix";
            foreach (var path in new[] { isPattern ? $@"\Q{literal}\E" : literal, encoded })
            {
                await ServeAsync(CreatePort(CreateRule(), Protect(CreateRule(type, path))));
                foreach (var target in new[] { literal, encoded })
                    Assert.Equal((path, target, Denied), (path, target, await SendAsync($"GET {target}")));
            }
        }
    }

    [Theory]
    [InlineData("Exact", "/caf%c3%a9", "/caf%C3%A9")]
    [InlineData("Exact", "/a%2fb", "/a%2Fb")]
    [InlineData("Exact", "/a%ff%0a", "/a%FF%0A")]
    [InlineData("Exact", "/100%", "/100%25")]
    [InlineData("RegularExpression", "/my files/.*", "/my%20files/%0a")]
    [InlineData("RegularExpression", @"/my\sfiles", "/my%20files")]
    [InlineData("RegularExpression", "/caf[eé]", "/caf%c3%a9")]
    [InlineData("RegularExpression", @"/a\%20(%F0%9F%94%92)?[%ab]", "/a%20%f0%9f%94%92b")]
    [InlineData("RegularExpression", "/a{%39999}", "/a%7B9999}")]
    public async Task Rule_is_canonicalized_like_the_request(string type, string path, string target)
    {
        await ServeAsync(CreatePort(CreateRule(), Protect(CreateRule(type, path))));
        Assert.Equal(Denied, await SendAsync($"GET {target}"));
    }

    [Theory]
    [InlineData("PathPrefix", "/admin", "/ADMIN/a")]
    [InlineData("PathPrefix", "/Admin", "/admin%2F..%2Fa")]
    [InlineData("PathPrefix", "/a%2Fb", "/a/b")]
    [InlineData("Exact", "/a;v=1", "/a;v=2")]
    [InlineData("Exact", "/admin", "/admin/")]
    [InlineData("Exact", "/admin/", "/admin")]
    [InlineData("StringPrefix", "/caf%C3%A9", "/CAF%C3%89s")]
    [InlineData("RegularExpression", "/v[a-c]/users", "/VB/Users/")]
    [InlineData("RegularExpression", "/users/[0-9]+/", "/users/1")]
    [InlineData("RegularExpression", @"/private/\S+", "/private/a%20b.pdf")]
    [InlineData("StringPrefix", "/admin/", "/admin")]
    public async Task Near_miss_is_rejected_only_if_it_would_avoid_an_access_control(
        string type, string path, string target)
    {
        var request = $"GET {target}";
        var rule = CreateRule(type, path);
        var harmless = AddPolicy(new ProxyPolicy { RedirectsToHttps = false });
        var ranges = new SourceRangeRule(Deny: [Prefix.Create(IpAddress.ParseOrThrow("10.0.0.0"), 8)]);
        var shared = AddPolicy(new ProxyPolicy { SourceRanges = ranges }, "a/shared");
        var foreign = rule with { Route = "b/www", Backends = [new WeightedBackend("none", 1, [])] };
        var guard = rule with { Backends = [] };
        var modifier = new HttpRouteFilter("RequestHeaderModifier", RequestHeaderModifier: new HttpHeaderFilter());

        await AssertResultAsync(Rejected, CreateRule(), Protect(rule));
        await AssertResultAsync(Rejected, CreateRule(), Protect(rule) with { Hostnames = ["a.example"] });
        await AssertResultAsync(Rejected, CreateRule(), guard);
        await AssertResultAsync(Rejected, CreateRule(), guard with { Filters = [modifier] });
        await AssertResultAsync(request, CreateRule(), rule with { Policies = harmless });
        await AssertResultAsync(request, CreateRule() with { Policies = shared }, rule with { Policies = shared });
        await AssertResultAsync(Rejected, CreateRule(), Protect(foreign));
        await AssertResultAsync(request, Protect(rule), CreateRule("Exact", target));
        await AssertResultAsync("404", Protect(rule));

        async Task AssertResultAsync(string expected, params HttpRule[] rules)
        {
            await ServeAsync(CreatePort(rules));
            Assert.Equal(expected, await SendAsync(request));
        }
    }

    [Theory]
    [InlineData("?%61ction=%64elete", Denied)]
    [InlineData("?action=list&action=delete", Rejected)]
    [InlineData("?ACTION=delete", Rejected)]
    [InlineData("?action=list&action=show", "GET /?action=list&action=show")]
    public async Task Query_parameter_cannot_hide_from_a_protected_rule(string query, string expected)
    {
        await ServeAsync(CreatePort(CreateRule(), CreateQueryRule("list"), Protect(CreateQueryRule("delete"))));
        Assert.Equal(expected, await SendAsync($"GET /{query}"));
    }

    [Theory]
    [InlineData("?action=list&action=delete", Rejected)]
    [InlineData("?ACTION=delete&action=list", Rejected)]
    [InlineData("?action=list&action=list", "GET /?action=list&action=list")]
    public async Task Repeated_query_parameter_cannot_claim_an_exception_to_a_policy(string query, string expected)
    {
        await ServeAsync(CreatePort(CreateQueryRule("list"), Protect(CreateRule())));
        Assert.Equal(expected, await SendAsync($"GET /{query}"));
    }

    [Theory]
    [InlineData(@"/f/\S+/secret", "//f/a%20b/secret")]
    [InlineData(@"/f/\S+/secret", "/f/a%20b%2Fsecret")]
    [InlineData(@"/f/[\w%]+/secret", "/F/%C3%A9//secret/")]
    [InlineData("/admin", "//user@host%2Fadmin")]
    [InlineData("/d/[^/]+/edit", "/d/a%2Fb/edit/")]
    [InlineData("/d/[^/]+/edit/", "/d/a%5Cb/edit")]
    public async Task Combined_spellings_do_not_avoid_a_protected_expression(string pattern, string target)
    {
        await ServeAsync(CreatePort(CreateRule(), Protect(CreateRule("RegularExpression", pattern))));
        Assert.Equal(Rejected, await SendAsync($"GET {target}"));
    }

    [Theory]
    [InlineData("admin", "admin", Rejected)]
    [InlineData("guest", "admin", Rejected)]
    [InlineData("guest", "guest", "200")]
    public async Task Repeated_header_cannot_hide_from_a_protected_rule(string first, string second, string expected)
    {
        var rule = CreateRule() with { Matches = [new HttpRouteMatch(Headers: [new HttpValueMatch("Env", "admin")])] };
        await ServeAsync(CreatePort(CreateRule(), Protect(rule)));
        var response = await SendRawAsync($"GET / HTTP/1.0\r\nEnv: {first}\r\nEnv: {second}\r\n\r\n");
        Assert.Equal(expected, response.Split(' ')[1]);
    }

    [Theory]
    [InlineData("/users", "GET /API")]
    [InlineData("/admins", Rejected)]
    public async Task Near_miss_is_served_if_both_rules_have_the_same_authorization(string authPath, string expected)
    {
        await ServeAsync(
            CreatePort(Authorize(CreateRule(), "/users"), Authorize(CreateRule("PathPrefix", "/api"), authPath)));
        Assert.Equal(expected, await SendAsync("GET /API"));

        static HttpRule Authorize(HttpRule rule, string path)
        {
            var settings = new ExternalAuthSettings(["Cookie"], ["X-User"], path);
            var server = new AuthServer("pod", new HttpExternalAuth("HTTP", new BackendReference(""), settings));
            return rule with { AuthServers = [server] };
        }
    }

    [Theory]
    [InlineData("DELETE", "delete", Denied)]
    [InlineData("DELETE", "Purge", "PURGE /")]
    [InlineData("DELETE", "head", Rejected)]
    [InlineData("GET", "HEAD", Rejected)]
    public async Task Rules_and_backends_see_the_same_method(string protectedMethod, string method, string expected)
    {
        var rule = CreateRule() with { Matches = [new HttpRouteMatch(Method: protectedMethod)] };
        await ServeAsync(CreatePort(CreateRule(), Protect(rule)));
        Assert.Equal(expected, await SendAsync($"{method} /"));
    }

    [Theory]
    [InlineData("/", "A.Example.:0080", Denied)]
    [InlineData("/", "a.example..", Denied)]
    [InlineData("http://a.example", "a.example", Denied)]
    [InlineData("http://a.example/", "b.example", Rejected)]
    public async Task Spelling_of_the_host_does_not_change_the_rule(string target, string host, string expected)
    {
        await ServeAsync(CreatePort(CreateRule(), Protect(CreateRule()) with { Hostnames = ["a.example"] }));
        Assert.Equal(expected, await SendAsync($"GET {target}", host));
    }

    [Fact]
    public async Task Rewrite_matches_the_canonical_path_and_keeps_the_spelling_of_the_rest()
    {
        const string Rest = "%3b;%2B+%3F%2f%c3%a9%F0%9F%94%92%ff?%61";
        var modifier = new HttpPathModifier("ReplacePrefixMatch", ReplacePrefixMatch: "/new");
        var filter = new HttpRouteFilter("URLRewrite", UrlRewrite: new HttpUrlRewrite(Path: modifier));

        await ServeAsync(CreateRule("PathPrefix", "/@%C3%A9/") with { Filters = [filter] });
        Assert.Equal($"GET /new/{Rest}", await SendAsync($"GET /%40%c3%a9/{Rest}"));

        await ServeAsync(new ProxyPolicy { RegexRewrite = new RegexRewriteRule("^/@%C3%A9/(.*)", "/new/$1") });
        Assert.Equal($"GET /new/{Rest}", await SendAsync($"GET /%40%c3%a9/{Rest}"));
    }

    private static HttpRule CreateRule(string type, string path) =>
        CreateRule() with { Matches = [new HttpRouteMatch(new HttpPathMatch(type, path))] };

    private static HttpRule CreateQueryRule(string value) =>
        CreateRule() with { Matches = [new HttpRouteMatch(QueryParams: [new HttpValueMatch("action", value)])] };

    private HttpRule Protect(HttpRule rule) => rule with { Policies = AllowOnly() };

    /// <summary>Returns the method and target that the backend received, or the status code of a local reply.</summary>
    private async Task<string> SendAsync(string methodAndTarget, string host = "a.example")
    {
        var response = await SendRawAsync($"{methodAndTarget} HTTP/1.0\r\nHost: {host}\r\n\r\n");
        var status = response.Split(' ')[1];
        return status == "200" ? response.Split("\r\n\r\n")[1].Split('\n')[0] : status;
    }
}
