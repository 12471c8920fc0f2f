using System.Globalization;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>Passes the host and the port that a trusted proxy reports to the backend, as ingress-nginx does.</summary>
/// <remarks>
/// Many CDNs pass these headers through from their clients. The filter therefore follows the access controls, and
/// ignores the host of another site, whose backend could be the same one behind other access controls.
/// </remarks>
internal sealed class ForwardedHostFilter : IFilter
{
    public static ForwardedHostFilter? Create(GatewayPort port) =>
        port.TrustsForwardedHost ? new ForwardedHostFilter() : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        if (!ForwardedHeaders.AreTrusted(exchange, exchange.Route.Port))
            return next.RunAsync(exchange);
        var authority = exchange.ReceivedHeaders[ForwardedHeaders.Host.Text].ToString().Split(',', 2)[0].Trim();
        if (IsAllowed(exchange, authority))
        {
            exchange.Context.Request.Headers.Host = authority;
            exchange.Headers[ForwardedHeaders.Host] = authority;
        }

        var port = exchange.ReceivedHeaders[ForwardedHeaders.Port.Text].ToString();
        if (IsPort(port))
            exchange.Headers[ForwardedHeaders.Port] = port;
        return next.RunAsync(exchange);
    }

    private static bool IsPort(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0;

    private static bool IsAllowed(Exchange exchange, string authority)
    {
        var parts = authority.Split(':', 2);
        var host = parts[0].ToLowerInvariant().AsSpan().TrimEnd('.');
        if (!DnsName.HasValidCharacters(host) || (parts is [_, var port] && !IsPort(port)))
            return false;
        return host.SequenceEqual(exchange.RoutableRequest.Host)
            || exchange.Route.Table.FindListener(host) is null or { Hostname: "", Rules.Count: 0, Policies: null };
    }
}
