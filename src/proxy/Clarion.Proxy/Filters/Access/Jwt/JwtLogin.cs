using System.Runtime.CompilerServices;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>The login with a bearer token.</summary>
internal sealed class JwtLogin : ILogin
{
    /// <summary>The digests of each inline key set, so that it is parsed once for all requests in flight.</summary>
    private static readonly ConditionalWeakTable<string, UInt128[]> KeyDigests = [];

    public LoginKind Kind => LoginKind.Jwt;

    public IEnumerable<IFilter?> CreateFilters(EffectivePolicy policy, LoginContext context) =>
        [JwtFilter.Create(policy, context.State, context.Admission)];

    public bool HasCredentials(Exchange exchange, BoundLogin login, LoginContext context) =>
        AuthHeaders.HasScheme(exchange.Headers, JwtFilter.Scheme);

    public string CreateChallenge(BoundLogin login) =>
        AuthHeaders.CreateChallenge(JwtFilter.Scheme, ((JwtRule)login.Rule).Issuer);

    public string? FindHeaderOwner(BoundLogin login, string header) =>
        login.Rule.IdentityHeaders.Contains(header, CanonicalHeaderName.Comparer) ? login.Name : null;

    public bool IsStillAccepted(Authentication? verified, BoundLogin required, List<BoundLogin> passed) =>
        verified?.VerifiedTokens is { } tokens
            ? tokens.Exists(token => IsAccepted(token, (JwtRule)required.Rule))
            : passed.Count > 0;

    private static bool IsAccepted(VerifiedToken token, JwtRule rule)
    {
        if (TokenClaims.FindRecipientError(token.Issuer, token.Audiences, rule) is not null
            || !TokenClaims.IsAllowed(token.Text, rule.Allow))
            return false;
        if (rule.Jwks is null)
            return rule.JwksUrl == token.JwksUrl;
        return KeyDigests.GetValue(rule.Jwks, json => [.. SigningKeySet.Parse(json).Keys.Select(key => key.Digest)])
            .Contains(token.KeyDigest);
    }
}
