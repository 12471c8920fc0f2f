using Clarion.Proxy.Capacity;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.IdentityModel.JsonWebTokens;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>Verifies the JSON Web Tokens of one policy with a bounded cost. It is thread-safe.</summary>
/// <remarks>
/// A token with a cached signature is checked on the calling thread. Any other token waits for a turn of a
/// <see cref="FairScheduler"/>, so forged tokens delay neither the loops nor known tokens.
/// </remarks>
/// <param name="policy">The key in <see cref="RoutingSnapshot.Policies"/>.</param>
internal sealed class TokenVerifier(string policy, JwksSource source, AccessState state) : IPolicyState
{
    /// <summary>The size limit of a token. Tokens that list many groups reach about 10 KB.</summary>
    internal const int MaxTokenLength = 16 * 1024;

    /// <summary>The limit on the keys that are tried for one token, which matters if key IDs are missing.</summary>
    internal const int MaxKeysPerToken = 4;

    private static readonly TimeSpan CacheIdleTimeout = TimeSpan.FromMinutes(5);

    private static readonly TokenResult Malformed = new(Error: "The token is malformed");

    /// <summary>The verified pairs of a token and a key. Removing a key from the set invalidates its entries.</summary>
    private readonly DigestCache signatures =
        new(CacheIdleTimeout, AccessState.GetNamespace(policy), state.CachedCredentials, state.Time);

    /// <summary>Stands for this verifier in <see cref="AccessState.RecentTokens"/>, without keeping its keys.</summary>
    private readonly object identity = new();

    public string Policy => policy;

    public JwksSource Source => source;

    /// <summary>Checks a token as far as the loop can.</summary>
    /// <returns>The result, or null if the caller must continue with <see cref="VerifyAsync"/>.</returns>
    public TokenResult? TryVerifyFromCache(JwtRule rule, string text)
    {
        if (text.Length > MaxTokenLength)
            return new TokenResult(Error: "The token is too long");
        if (state.RecentTokens.Find(identity, text) is { } recent && IsStillValid(recent, rule))
            return new TokenResult(recent.Token);
        // A signed token has three parts. An encrypted token has five.
        if (text.AsSpan().Count('.') != 2)
            return Malformed;
        var digest = KeyedDigest.Compute(text);
        foreach (var key in source.Keys ?? [])
        {
            if (!signatures.TryRenew(digest ^ key.Digest))
                continue;
            var token = new JsonWebToken(text);
            if (TokenClaims.FindError(token, rule, state.Time.GetUtcNow()) is { } error)
                return new TokenResult(Error: error);
            // Only a repeated token is remembered, so that the ID token of a sign-in replaces none.
            var verified = Describe(rule, token, key);
            state.RecentTokens.Add(identity, text, new RecentToken(verified, digest));
            return new TokenResult(verified);
        }

        return null;
    }

    public void Sweep()
    {
        signatures.Sweep();
        source.RefreshIfDue();
    }

    public void Dispose() => signatures.Dispose();

    /// <summary>Verifies the claims and the signature of a token, and loads the keys if necessary.</summary>
    public async Task<TokenResult> VerifyAsync(JwtRule rule, string text, LimitedClient client)
    {
        var scheduler = state.Options.TokenScheduler ?? FairScheduler.Shared;
        await scheduler.WaitForTurn(policy, client.GetNetworkAddress());
        JsonWebToken token;
        List<SigningKey>? candidates;
        try
        {
            token = new JsonWebToken(text);
            if (TokenClaims.FindError(token, rule, state.Time.GetUtcNow()) is { } error)
                return new TokenResult(Error: error);
            candidates = FindCandidates(token);
        }
        catch (Exception)
        {
            // The parser reports invalid input with many exception types.
            return Malformed;
        }

        if (candidates is not { Count: > 0 })
        {
            // The keys are not loaded yet, or the issuer may have added a key.
            var loading = source.LoadAsync();
            if (!loading.IsCompleted)
            {
                await loading;
                await scheduler.WaitForTurn(policy, client.GetNetworkAddress());
            }

            candidates = FindCandidates(token);
        }

        if (candidates is null)
            return new TokenResult(Failure: source.DescribeFailure());
        foreach (var key in candidates)
        {
            if (!await key.HasSignedAsync(token))
            {
                source.ReportImportError(key);
                continue;
            }

            signatures.Add(KeyedDigest.Compute(text) ^ key.Digest);
            return new TokenResult(Describe(rule, token, key));
        }

        return new TokenResult(
            Error: candidates.Count > 0 ? "The signature is invalid" : "No key matches the key ID and the algorithm");
    }

    private static VerifiedToken Describe(JwtRule rule, JsonWebToken token, SigningKey key) =>
        new VerifiedToken(token.Issuer, [.. token.Audiences], key.Digest, rule.JwksUrl)
        {
            Subject = token.Subject,
            ValidFrom = token.ValidFrom,
            ValidTo = token.ValidTo,
            Text = token.EncodedToken,
        };

    private bool IsStillValid(RecentToken recent, JwtRule rule) =>
        source.Keys?.Any(key => key.Digest == recent.Token.KeyDigest) == true
        && signatures.TryRenew(recent.Digest ^ recent.Token.KeyDigest)
        && TokenClaims.FindError(recent.Token, rule, state.Time.GetUtcNow()) is null;

    /// <returns>The keys that can have signed a token, or null if the key set is unavailable.</returns>
    private List<SigningKey>? FindCandidates(JsonWebToken token) => source.Keys?
        .Where(key => key.Supports(token.Alg))
        .Where(key => string.IsNullOrEmpty(token.Kid) || key.Id is null || key.Id == token.Kid)
        .Take(MaxKeysPerToken)
        .ToList();
}

/// <summary>The result of <see cref="TokenVerifier.VerifyAsync"/>.</summary>
/// <param name="Token">The token if it is valid, or null.</param>
/// <param name="Error">The reason why the token is invalid, or null if it is valid or could not be checked.</param>
/// <param name="Failure">The reason why there are no keys to check the token with, or null if there are keys.</param>
internal readonly record struct TokenResult(VerifiedToken? Token = null, string? Error = null, Failure? Failure = null);

/// <summary>An entry of <see cref="AccessState.RecentTokens"/>.</summary>
/// <param name="Digest">The <see cref="KeyedDigest"/> of the token's text.</param>
internal sealed record RecentToken(VerifiedToken Token, UInt128 Digest);
