using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.Jwt;

/// <summary>
/// Requires a bearer token (RFC 6750) that all policies accept, and copies its claims to request headers.
/// </summary>
internal sealed class JwtFilter(List<(JwtRule Rule, TokenVerifier Verifier)> policies, RequestAdmission admission)
    : IFilter
{
    public const string Scheme = "Bearer";

    /// <summary>The claims of all policies. No claim can replace a header that affects routing or framing.</summary>
    private readonly List<JwtClaimHeader> claims =
    [
        .. policies.SelectMany(policy => policy.Rule.ClaimsToHeaders ?? [])
            .Where(claim => HttpToken.IsValid(claim.Header) && HeaderRules.IsAccessibleToAuthServer(claim.Header)),
    ];

    public static JwtFilter? Create(EffectivePolicy policy, AccessState state, RequestAdmission admission)
    {
        var policies = policy.GetAll(entry => entry.Jwt)
            .ConvertAll(entry => (entry.Value, state.GetTokenVerifier(entry.Name, entry.Value)));
        return policies.Count > 0 ? new JwtFilter(policies, admission) : null;
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var headers = exchange.Context.Request.Headers;
        var token = AuthHeaders.FindCredentials(headers, Scheme);
        foreach (var claim in claims)
            headers.Remove(claim.Header);
        return token is null
            ? ChallengeAsync(exchange, policies[0].Rule, error: null)
            : AuthenticateAsync(exchange, token, next);
    }

    /// <param name="error">The reason why the token is invalid, or null if the request has no token.</param>
    private static Task ChallengeAsync(Exchange exchange, JwtRule rule, string? error)
    {
        var challenge = AuthHeaders.CreateChallenge(Scheme, rule.Issuer);
        exchange.Context.Response.Headers.WWWAuthenticate = error is null
            ? challenge
            : $"{challenge}, error=\"invalid_token\", error_description=\"{error}\"";
        return exchange.FailAsync(Failure.Unauthenticated);
    }

    private static Task RejectAsync(Exchange exchange, JwtRule rule, TokenResult result) =>
        result.Failure is { } failure ? exchange.FailAsync(failure) : ChallengeAsync(exchange, rule, result.Error);

    private async Task AuthenticateAsync(Exchange exchange, string text, FilterChain next)
    {
        var client = LimitedClient.FromAddress(exchange.Client);
        var tokens = new List<VerifiedToken>(policies.Count);
        foreach (var (rule, verifier) in policies)
        {
            // Admission bounds the number of tokens that wait for verification, per client and per namespace.
            var result = verifier.TryVerifyFromCache(rule, text);
            if (result is null && !admission.TryAdmit(exchange, []))
                return;
            result ??= await verifier.VerifyAsync(rule, text, client);
            if (result.Value.Token is not { } token)
            {
                await RejectAsync(exchange, rule, result.Value);
                return;
            }

            if (!TokenClaims.IsAllowed(text, rule.Allow))
            {
                exchange.Context.Response.Headers.WWWAuthenticate =
                    $"{AuthHeaders.CreateChallenge(Scheme, rule.Issuer)}, error=\"insufficient_scope\"";
                exchange.BeginAuthentication().DeniedUser = DeniedUser.Create(token.Subject ?? "", rule.Allow!);
                exchange.Fail(Failure.UserNotAllowed);
                return;
            }

            tokens.Add(token);
        }

        if (claims.Count > 0 && !TrySetClaimHeaders(exchange, text))
        {
            await ChallengeAsync(exchange, policies[0].Rule, "A claim is not a valid header value");
            return;
        }

        var authentication = exchange.BeginAuthentication();
        authentication.VerifiedTokens =
            authentication.VerifiedTokens is { } earlier ? [.. earlier, .. tokens] : tokens;
        authentication.AddUser(policies[0].Verifier.Policy, tokens[0].Subject);
        // Either the review of a new snapshot sees the tokens, or ForwardFilter sees that snapshot.
        Interlocked.MemoryBarrier();
        await next.RunAsync(exchange);
    }

    private bool TrySetClaimHeaders(Exchange exchange, string token)
    {
        if (TokenClaims.CreateHeaders(token, claims) is not { } headers)
            return false;
        var trustedHeaders = exchange.BeginAuthentication().TrustedHeaders;
        foreach (var (name, value) in headers)
        {
            exchange.Context.Request.Headers[name] = value;
            trustedHeaders.Add(name);
        }

        return true;
    }
}
