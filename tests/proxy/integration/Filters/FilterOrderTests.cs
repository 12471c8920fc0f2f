using Clarion.Api.Gateways;
using Clarion.Proxy.Filters.Access;
using Clarion.Proxy.Filters.Access.ExternalAuth;
using Clarion.Proxy.Filters.Content;
using Clarion.Proxy.Filters.Rewriting;
using Clarion.Proxy.Filters.Selection;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Filters;

public sealed class FilterOrderTests : ProxyTest
{
    [Fact]
    public async Task Rule_without_filters_only_selects_a_backend_buffers_chunks_and_forwards()
    {
        await ServeAsync(CreateRule());

        Assert.Equal(
            [nameof(BackendSelectionFilter), nameof(BodyBufferFilter), nameof(ForwardFilter)], await GetChainAsync());
    }

    [Fact]
    public async Task Filters_run_in_the_documented_order()
    {
        var policy = new ProxyPolicy
        {
            SourceRanges = new SourceRangeRule([]),
            ExternalAuth = new AuthServer("pod", new HttpExternalAuth("HTTP", new BackendReference("auth"))),
            MaxBodyBytes = 1,
            RegexRedirect = new RegexRedirectRule("a", "/"),
            DirectResponse = new DirectResponseRule(200),
            RequestHeaders = new HttpHeaderFilter(),
            RegexRewrite = new RegexRewriteRule("a", "/"),
            ErrorPages = [new ErrorPageRule([404], new ResponseContent("page"))],
            ResponseHeaders = new HttpHeaderFilter(),
            Compression = new CompressionRule(),
        };
        HttpRouteFilter[] filters =
        [
            new HttpRouteFilter("ResponseHeaderModifier", ResponseHeaderModifier: new HttpHeaderFilter()),
            new HttpRouteFilter("RequestHeaderModifier", RequestHeaderModifier: new HttpHeaderFilter()),
            new HttpRouteFilter("RequestRedirect", RequestRedirect: new HttpRequestRedirect()),
            new HttpRouteFilter("CORS", Cors: new HttpCorsFilter()),
        ];
        await ServeAsync(policy, CreateRule() with { Filters = filters });

        string[] expected =
        [
            nameof(CompressionFilter), nameof(ResponseHeaderFilter), nameof(ErrorPageFilter),
            nameof(SourceRangeFilter), nameof(CorsFilter), nameof(ExternalAuthFilter), nameof(BodyLimitFilter),
            nameof(RegexRedirectFilter), nameof(RedirectFilter), nameof(DirectResponseFilter),
            nameof(BackendSelectionFilter), nameof(RequestHeaderFilter), nameof(RouteRequestFilter),
            nameof(RegexRewriteFilter), nameof(RouteResponseHeaderFilter), nameof(BodyBufferFilter),
            nameof(ForwardFilter),
        ];
        Assert.Equal(expected, await GetChainAsync());
    }

    private async Task<string[]> GetChainAsync()
    {
        using var response = await GetAsync("/");
        var chain = Assert.Single(Proxy.Filters.GetChains(Proxy.GetSnapshot()).Values);
        return [.. chain.Filters.Select(filter => filter.GetType().Name)];
    }
}
