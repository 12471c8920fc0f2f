using System.Net;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters.Rewriting;

public sealed class RegexFilterTests : ContentFilterTest
{
    [Theory]
    [InlineData("/something", "/")]
    [InlineData("/SOMETHING/a/b?x=1", "/a/b?x=1")]
    [InlineData("/%73omething/x/../a%0D%0Ab", "/a%0D%0Ab")]
    [InlineData("/somethingelse", "/somethingelse")]
    public async Task Backend_receives_the_rewritten_target(string target, string expected)
    {
        await ServeAsync(new ProxyPolicy { RegexRewrite = new RegexRewriteRule("(?i)^/something(/|$)(.*)", "/$2") });

        Assert.Contains($"GET {expected}\n", await GetRawAsync(target), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("^/static(.*)", "/public/$1", "/static../secret")]
    [InlineData("^/static(.*)", "/public/$1", "/static..%2Fsecret")]
    [InlineData("^/static(.*)", "/public/$1", "/static..;/secret")]
    [InlineData("^/(.*)-(.*)", "/public/$1$2/secret", "/.-.")]
    [InlineData("^/(.)..(.*)", "/public/$1$2", "/%252e/secret")]
    [InlineData("^/(..)", "/public/$1", "/%25")]
    public async Task Captures_cannot_assemble_a_dot_segment_or_an_invalid_encoding(
        string pattern, string replacement, string target)
    {
        await ServeAsync(new ProxyPolicy { RegexRewrite = new RegexRewriteRule(pattern, replacement) });

        Assert.StartsWith("HTTP/1.1 400", await GetRawAsync(target), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100, HttpStatusCode.OK)]
    [InlineData(30_000, HttpStatusCode.BadRequest)]
    public async Task Expensive_search_continues_up_to_the_limit_of_route_matching(int length, HttpStatusCode status)
    {
        // The search needs about 1,600 steps per character, so both paths exceed the limit of a socket thread.
        await ServeAsync(new ProxyPolicy { RegexRewrite = new RegexRewriteRule("(?:a*){200}(b)", "/$1") });

        using var response = await GetAsync($"/{new string('a', length)}b");

        Assert.Equal(status, response.StatusCode);
        if (status == HttpStatusCode.OK)
            Assert.StartsWith("GET /b\n", await ReadAsync(response), StringComparison.Ordinal);
        else
            await WaitForLogAsync("MatchTooExpensive");
    }

    [Fact]
    public async Task Redirect_applies_only_to_matching_paths()
    {
        var redirect = new RegexRedirectRule("^/old/(.*)", "https://$host/new/$1", 308);
        await ServeAsync(new ProxyPolicy { RegexRedirect = redirect });

        using var redirected = await GetAsync("/old/a?x=1");
        using var forwarded = await GetAsync("/other");

        Assert.Equal(HttpStatusCode.PermanentRedirect, redirected.StatusCode);
        Assert.Equal("https://a.example/new/a?x=1", GetHeader(redirected, "Location"));
        Assert.Equal(HttpStatusCode.OK, forwarded.StatusCode);
    }

    [Fact]
    public async Task Rule_that_the_proxy_cannot_compile_fails_with_500()
    {
        await ServeAsync(new ProxyPolicy { RegexRewrite = new RegexRewriteRule("(", "/") });

        using var response = await GetAsync("/");

        Assert.Equal(HttpStatusCode.InternalServerError, response.StatusCode);
    }
}
