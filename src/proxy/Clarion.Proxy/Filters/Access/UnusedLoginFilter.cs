using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Removes what a backend would trust because of a login that has not checked the request. It follows all instances of
/// <see cref="AnyLoginFilter"/>, because each of them can need those credentials.
/// </summary>
internal sealed class UnusedLoginFilter(EffectivePolicy policy) : IFilter
{
    private readonly (ILogin Kind, BoundLogin Login)[] logins =
        [.. policy.Logins.Select(login => (Logins.Get(login), login))];

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        exchange.BeginAuthentication();
        foreach (var (kind, login) in logins)
            kind.RemoveUnverified(exchange, login);
        return next.RunAsync(exchange);
    }
}
