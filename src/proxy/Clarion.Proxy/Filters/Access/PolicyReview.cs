using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Checks the credentials and the protocol upgrade of a request in flight against new policies, as a part of
/// <see cref="AccessReview"/>.
/// </summary>
/// <remarks>
/// A request that is still waiting for its authentication has no credentials yet. It is left alone, because it is
/// reviewed again before it is forwarded.
/// </remarks>
internal sealed class PolicyReview
{
    private readonly Dictionary<string, SigningKeySet> keySets = new(ReferenceEqualityComparer.Instance);

    /// <param name="original">The policies that the request started with.</param>
    /// <param name="current">The policies that apply to the request now.</param>
    public bool IsAuthenticated(Exchange exchange, EffectivePolicy original, EffectivePolicy current) =>
        HasValidPassword(exchange.Authentication?.BasicAuthUser, original, current)
        && HasValidToken(exchange.Authentication?.VerifiedTokens, original, current)
        && current.SignIns.All(signIn => HasValidSession(exchange.Authentication?.Sessions ?? [], original, signIn));

    /// <summary>Returns false if a change excludes all clients or the protocol of an upgrade.</summary>
    /// <param name="upgrade">The upgrade, or null for an ordinary request, which is allowed to finish.</param>
    /// <param name="original">The policies that the request started with.</param>
    /// <param name="current">The policies that apply to the request now.</param>
    public static bool AllowsUpgrade(ProtocolUpgrade? upgrade, EffectivePolicy original, EffectivePolicy current)
    {
        if (upgrade is null)
            return true;
        var closesRule = current.Protection.IsClosed && !original.Protection.IsClosed;
        return !closesRule && !upgrade.IsRevoked(
            original.Find(policy => policy.Upstream?.AllowedUpgrades),
            current.Find(policy => policy.Upstream?.AllowedUpgrades));
    }

    private static bool HasValidPassword(string? user, EffectivePolicy original, EffectivePolicy current)
    {
        var required = current.GetAll(policy => policy.BasicAuth);
        var passed = original.GetAll(policy => policy.BasicAuth);
        if (user is null)
            return required.Count == 0 || passed.Count > 0;
        return required.TrueForAll(rule => rule.Value.Users.TryGetValue(user, out var hash)
            && passed.Exists(other => other.Value.Users.GetValueOrDefault(user) == hash));
    }

    private static bool HasValidSession(VerifiedSession[] sessions, EffectivePolicy original, BoundSignIn required)
    {
        if (Array.Find(sessions, entry => entry.ProviderName == required.ProviderName) is not { } session)
            return original.SignIns.Any(signIn => signIn.ProviderName == required.ProviderName);
        var before = session.Provider;
        var now = required.Provider!;
        return before.Issuer == now.Issuer && before.ClientId == now.ClientId && before.ClientSecret == now.ClientSecret
            && (now.TrustsEmail || !before.TrustsEmail) && session.Claims.Matches(required.Rule.Allow);
    }

    private bool HasValidToken(List<VerifiedToken>? tokens, EffectivePolicy original, EffectivePolicy current)
    {
        var required = current.GetAll(policy => policy.Jwt);
        if (tokens is null)
            return required.Count == 0 || original.Find(policy => policy.Jwt) is not null;
        return required.TrueForAll(rule => tokens.Exists(token => IsAccepted(token, rule.Value)));
    }

    private bool IsAccepted(VerifiedToken token, JwtRule rule)
    {
        if (TokenClaims.FindRecipientError(token.Issuer, token.Audiences, rule) is not null
            || !TokenClaims.IsAllowed(token.Text, rule.Allow))
            return false;
        if (rule.Jwks is null)
            return rule.JwksUrl == token.JwksUrl;
        if (!keySets.TryGetValue(rule.Jwks, out var keySet))
        {
            keySet = SigningKeySet.Parse(rule.Jwks);
            keySets[rule.Jwks] = keySet;
        }

        return keySet.Keys.Any(key => key.Digest == token.KeyDigest);
    }
}
