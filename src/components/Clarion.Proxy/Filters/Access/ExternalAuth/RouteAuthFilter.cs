using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>Implements the HTTPRoute <c>ExternalAuth</c> filters of a rule and of its selected backend.</summary>
internal sealed class RouteAuthFilter(HttpRule rule) : IFilter
{
    public static RouteAuthFilter? Create(HttpRule rule) =>
        rule.AuthServers is not null || rule.Backends.Any(backend => backend.AuthServers is not null)
            ? new RouteAuthFilter(rule)
            : null;

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        IReadOnlyList<AuthServer> servers = [.. rule.AuthServers ?? [], .. exchange.SelectedBackend!.AuthServers ?? []];
        return servers.Count == 0
            ? next.RunAsync(exchange)
            : Authorizer.RunAsync(exchange, servers, static (allowed, chain) => chain.RunAsync(allowed), next);
    }
}
