using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access.ExternalAuth;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Addresses;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.RateLimits;

/// <summary>Determines whom a rate limit or connection limit counts on one rule, and when.</summary>
/// <param name="HeaderLogin">The policy or route of the login that sets the key's header, or null.</param>
internal sealed record LimitSubject(LimitKey Key, string? HeaderLogin = null)
{
    /// <summary>The stage of the limit. It follows the logins if it needs their result.</summary>
    public LimitStage Stage => Key.IsUser || HeaderLogin is not null ? LimitStage.AfterLogin : LimitStage.BeforeLogin;

    /// <param name="rule">The rule, or null if the traffic has none or is not HTTP.</param>
    public static LimitSubject Create(LimitKey key, EffectivePolicy policy, HttpRule? rule) =>
        new(key, key.Header is { } header ? FindLogin(header, policy, rule) : null);

    /// <summary>
    /// Identifies a client. Its address does that if it has no user, or if the header is missing, empty or repeated.
    /// </summary>
    /// <param name="exchange">The request, or null for a connection and for a request that a login has refused.</param>
    /// <returns>The client, or null if it is exempt from the limit.</returns>
    public LimitedClient? Identify(ClientAddress client, Exchange? exchange)
    {
        if (Key.ExemptSources is { } exemptSources && SourceRanges.IsAllowed(exemptSources, client.Value))
            return null;
        var byAddress = LimitedClient.FromAddress(client);
        if (Key.IsUser && exchange?.Authentication?.User is var (policy, name))
            return byAddress with { Key = KeyedDigest.Compute($"{policy}\n{name}") };
        if (Key.Header is not null && exchange?.Headers[Key.Header] is [{ Length: > 0 } value])
            return byAddress with { Key = KeyedDigest.Compute($"{HeaderLogin}\n{value}") };
        return byAddress;
    }

    /// <summary>Returns the last login that can set a header, because its value is the one that remains.</summary>
    private static string? FindLogin(string header, EffectivePolicy policy, HttpRule? rule)
    {
        IEnumerable<string?> logins =
        [
            .. from entry in policy.GetAll(entry => entry.Jwt)
               from claim in entry.Value.ClaimsToHeaders ?? []
               where CanonicalHeaderName.Comparer.Equals(claim.Header, header)
               select entry.Name,
            .. from signIn in policy.SignIns
               where HeaderName.Get(header).IsSignInIdentity
                   || signIn.Rule.ClaimsToHeaders?.Any(
                       claim => CanonicalHeaderName.Comparer.Equals(claim.Header, header)) == true
               select signIn.ProviderName,
            .. from entry in policy.GetAll(entry => entry.ExternalAuth)
               where HttpAuth.CanSet(entry.Value, header)
               select entry.Name,
            .. from backend in rule?.Backends ?? []
               from server in (rule!.AuthServers ?? []).Concat(backend.AuthServers ?? [])
               where HttpAuth.CanSet(server, header)
               select rule!.Route.Text,
        ];
        return logins.LastOrDefault();
    }
}

/// <summary>The position of a limit among the filters.</summary>
internal enum LimitStage
{
    BeforeLogin,
    AfterLogin,
}
