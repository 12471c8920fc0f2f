using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>Implements nginx's <c>proxy_redirect</c>, which changes the URL to which a backend redirects.</summary>
internal sealed class LocationRewriteFilter(TextReplacement rule) : IFilter
{
    private const string RefreshUrl = "url=";

    public static LocationRewriteFilter? Create(EffectivePolicy policy) =>
        policy.Find(entry => entry.LocationRewrite) is { } rule ? new LocationRewriteFilter(rule) : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        exchange.Context.Response.OnStarting(() =>
        {
            var headers = exchange.Context.Response.Headers;
            if (exchange.HasEndpointResponse && headers.Location is [{ } location])
                headers.Location = Replace(location, 0, exchange);
            if (exchange.HasEndpointResponse && headers["Refresh"] is [{ } refresh]
                && refresh.IndexOf(RefreshUrl, StringComparison.OrdinalIgnoreCase) is >= 0 and var position)
                headers["Refresh"] = Replace(refresh, position + RefreshUrl.Length, exchange);
            return Task.CompletedTask;
        });
        return next.RunAsync(exchange);
    }

    /// <param name="start">The position of the URL in the value.</param>
    private string Replace(string value, int start, Exchange exchange)
    {
        var prefix = RequestVariables.Expand(rule.From, exchange);
        return value.AsSpan(start).StartsWith(prefix, StringComparison.Ordinal)
            ? value[..start] + RequestVariables.Expand(rule.To, exchange) + value[(start + prefix.Length)..]
            : value;
    }
}
