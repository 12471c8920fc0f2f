using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access;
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
        var identities = (listener?.AuthServers ?? []).SelectMany(server => ((ILoginRule)server).IdentityHeaders)
            .Concat(LoginHeaderFilter.GetNames(policy, rule));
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
