using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access.ExternalAuth;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Removes the client's copy of every header that a login of the rule can set. It precedes all logins, so that neither
/// an earlier login nor the backend receives a forged value, even if the login that sets the header does not run.
/// </summary>
internal sealed class LoginHeaderFilter(HeaderName[] names) : IFilter
{
    public static LoginHeaderFilter? Create(EffectivePolicy policy, HttpRule? rule)
    {
        var names = GetLogins(policy, rule)
            .SelectMany(login => login.IdentityHeaders.Where(name => !IsCredential(login, name)))
            .Where(HeaderRules.IsAccessibleToAuthServer).Distinct(CanonicalHeaderName.Comparer)
            .Select(HeaderName.Get).ToArray();
        return names.Length > 0 ? new LoginHeaderFilter(names) : null;
    }

    /// <summary>Returns the headers that the logins of a rule declare, apart from those of its listener.</summary>
    public static IEnumerable<string> GetNames(EffectivePolicy policy, HttpRule? rule) =>
        GetLogins(policy, rule).SelectMany(login => login.IdentityHeaders).Distinct(CanonicalHeaderName.Comparer);

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var headers = exchange.Headers;
        foreach (var name in names)
        {
            // The authorization server of the listener has already run.
            if (headers[name].Count > 0 && exchange.Authentication?.TrustedHeaders.Contains(name.Text) != true)
                headers[name] = default;
        }

        return next.RunAsync(exchange);
    }

    /// <summary>A login can need the client's value of a header that it then replaces, such as a token.</summary>
    private static bool IsCredential(ILoginRule login, string name) =>
        CanonicalHeaderName.Comparer.Equals(name, "Authorization")
        || (login is AuthServer server && HttpAuth.NeedsClientValue(server, name));

    private static IEnumerable<ILoginRule> GetLogins(EffectivePolicy policy, HttpRule? rule) =>
        policy.Logins.Select(login => login.Rule)
            .Concat(rule?.AuthServers ?? [])
            .Concat((rule?.Backends ?? []).SelectMany(backend => backend.AuthServers ?? []));
}
