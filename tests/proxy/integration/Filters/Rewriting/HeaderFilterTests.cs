using System.Net;
using Clarion.Api.Gateways;
using Clarion.Primitives;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Rewriting;

public sealed class HeaderFilterTests : ContentFilterTest
{
    private const string Hsts = "Strict-Transport-Security";

    [Fact]
    public async Task Headers_of_all_policies_apply_from_the_least_specific()
    {
        var general = new HttpHeaderFilter(Set: [new("X-A", "port"), new("X-B", "port"), new("X-C", "port")]);
        var specific = new HttpHeaderFilter(Set: [new("X-A", "rule")], Add: [new("X-B", "rule")], Remove: ["X-C"]);
        Policies["a/port"] = new ProxyPolicy { RequestHeaders = general, ResponseHeaders = general };
        Policies["a/rule"] = new ProxyPolicy { RequestHeaders = specific, ResponseHeaders = specific };
        await ServeAsync(CreatePort(CreateRule() with { Policies = ["a/rule"] }) with { Policies = ["a/port"] });

        using var response = await SendAsync("/", ["X-A: client"]);

        Assert.Contains("X-A: rule\nX-B: port,rule\nX-Forwarded", await ReadAsync(response), StringComparison.Ordinal);
        Assert.Equal("rule", GetHeader(response, "X-A"));
        Assert.Equal("port,rule", GetHeader(response, "X-B"));
        Assert.Null(GetHeader(response, "X-C"));
    }

    [Theory]
    [InlineData("/old", HttpStatusCode.Found)]
    [InlineData("/other", HttpStatusCode.NotFound)]
    public async Task Response_headers_apply_to_redirects_and_local_replies(string path, HttpStatusCode status)
    {
        Policies["a/port"] = new ProxyPolicy
        {
            ResponseHeaders = new HttpHeaderFilter(Set: [new("X-A", "port")]),
            RegexRedirect = new RegexRedirectRule("^/old", "/new"),
        };
        await ServeAsync(CreatePort() with { Policies = ["a/port"] });

        using var response = await GetAsync(path);

        Assert.Equal(status, response.StatusCode);
        Assert.Equal("port", GetHeader(response, "X-A"));
    }

    [Fact]
    public async Task Unrelated_response_header_keeps_the_Hsts_header_of_the_backend()
    {
        var policy = new ProxyPolicy { ResponseHeaders = new HttpHeaderFilter(Set: [new("X-A", "rule")]) };
        await ServeAppAsync(policy, context =>
        {
            context.Response.Headers[Hsts] = "max-age=5";
            return Task.CompletedTask;
        });

        using var response = await GetAsync("/");

        Assert.Equal("max-age=5", GetHeader(response, Hsts));
    }

    [Theory]
    [InlineData("https", "max-age=60")]
    [InlineData("http", null)]
    public async Task Hsts_is_sent_only_over_https(string scheme, string? expected)
    {
        Policies["a/port"] = new ProxyPolicy { ResponseHeaders = new HttpHeaderFilter(Set: [new(Hsts, "max-age=60")]) };
        Assert.True(Prefix.TryParse("127.0.0.0/8", out var loopback));
        await ServeAsync(CreatePort(CreateRule()) with { Policies = ["a/port"], TrustedProxies = [loopback] });

        using var response = await SendAsync("/", [$"X-Forwarded-Proto: {scheme}"]);

        Assert.Equal(expected, GetHeader(response, Hsts));
    }
}
