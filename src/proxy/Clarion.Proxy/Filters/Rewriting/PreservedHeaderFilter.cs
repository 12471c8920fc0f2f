using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Rewriting;

/// <summary>
/// Restores the received values of <see cref="ProxyPolicy.PreservedHeaders"/>. Any client can choose them, so the
/// filter follows all access controls, and does not replace an identity that they have verified.
/// </summary>
internal sealed class PreservedHeaderFilter(List<string> names) : IFilter
{
    public static PreservedHeaderFilter? Create(EffectivePolicy policy, GatewayListener? listener, HttpRule rule)
    {
        // A header that is declared as an identity stays absent if the token or the server supplies no value.
        var servers = policy.GetAll(entry => entry.ExternalAuth).Select(entry => entry.Value)
            .Concat(listener?.AuthServers ?? []).Concat(rule.AuthServers ?? [])
            .Concat(rule.Backends.SelectMany(backend => backend.AuthServers ?? []));
        var claims = policy.GetAll(entry => entry.Jwt?.ClaimsToHeaders)
            .Concat(policy.GetAll(entry => entry.SignIn?.ClaimsToHeaders)).SelectMany(entry => entry.Value);
        var identities = servers.SelectMany(server => server.Settings.Http?.AllowedResponseHeaders ?? [])
            .Concat(claims.Select(claim => claim.Header));
        var names = policy.GetAll(entry => entry.PreservedHeaders).SelectMany(entry => entry.Value)
            .Except(identities, StringComparer.OrdinalIgnoreCase).ToList();
        return names.Count > 0 ? new PreservedHeaderFilter(names) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        foreach (var name in names)
        {
            var isVerified = exchange.Authentication?.TrustedHeaders.Contains(name) == true;
            if (!isVerified && exchange.ReceivedHeaders.TryGetValue(name, out var values))
                exchange.Headers[name] = values;
        }

        return next.RunAsync(exchange);
    }
}
