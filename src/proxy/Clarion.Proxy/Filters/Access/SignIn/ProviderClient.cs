using System.Net.Http.Headers;
using System.Text.Json;
using Clarion.Api.Views;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Proxy.Filters.Access.RateLimits;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Redeems the authorization codes of one provider, and knows whether the provider works. It outlasts snapshots, and is
/// thread-safe.
/// </summary>
internal sealed class ProviderClient : IDisposable
{
    /// <summary>The limit on the codes from one network that give no session. Each costs a request.</summary>
    internal const int MaxFailuresPerMinute = 60;

    /// <summary>How long the failure of a sign-in is reported. The next sign-in can reach another proxy.</summary>
    internal static readonly TimeSpan FailureLifetime = TimeSpan.FromMinutes(10);

    private readonly IdentityProviderRule rule;
    private readonly AccessState state;
    private readonly ProviderHttp http;

    /// <summary>Separate connections, so that a flood of codes does not delay the checks.</summary>
    private readonly ProviderHttp discoveryHttp;
    private readonly TokenBuckets failures;
    private readonly Lock gate = new();
    private (JwtRule Rule, TokenVerifier Verifier)? idTokens;
    private (string Problem, long Timestamp)? lastFailure;

    /// <param name="name">The key in <see cref="RoutingSnapshot.Policies"/>.</param>
    public ProviderClient(string name, IdentityProviderRule rule, AccessState state)
    {
        this.rule = rule;
        this.state = state;
        Policy = new QualifiedName(name).WithoutKind.ToString();
        var ns = AccessState.GetNamespace(name);
        http = new ProviderHttp(state.HttpClients.Create(rule.PrivateRanges, rule.CaCertificates, ns), state.Time);
        discoveryHttp =
            new ProviderHttp(state.HttpClients.Create(rule.PrivateRanges, rule.CaCertificates, ns), state.Time);
        Discovery = new ProviderDiscovery(rule, discoveryHttp, state.Time);
        failures = new TokenBuckets(
            MaxFailuresPerMinute, TimeSpan.FromMinutes(1), MaxFailuresPerMinute, AccessState.GetNamespace(name),
            state.LimitKeys, state.Time);
    }

    /// <summary>The NAMESPACE/NAME of the provider's TrafficPolicy.</summary>
    public string Policy { get; }

    public ProviderDiscovery Discovery { get; }

    /// <summary>Why users cannot sign in, with the fix, or null.</summary>
    public string? Problem => FindProblems().FirstOrDefault()?.Detail;

    /// <summary>Returns all reasons why users cannot sign in.</summary>
    public List<ProviderProblemView> FindProblems()
    {
        var problems = Discovery.FindProblems();
        lock (gate)
        {
            if (lastFailure is var (text, timestamp) && state.Time.GetElapsedTime(timestamp) < FailureLifetime)
                problems.Add((null, text));
        }

        return problems.ConvertAll(entry => new ProviderProblemView(Policy, Describe(entry.Problem), entry.Site));
    }

    /// <summary>Returns whether this client can also serve other settings.</summary>
    public bool HasSettings(IdentityProviderRule other) =>
        rule == other with { Keys = rule.Keys, PrivateRanges = rule.PrivateRanges }
        && (rule.PrivateRanges ?? []).SequenceEqual(other.PrivateRanges ?? []);

    /// <summary>Creates the failure for a problem of the provider.</summary>
    public Failure CreateFailure(string problem) => Failure.SignInFailed.WithDetail(Describe(problem));

    /// <summary>
    /// Exchanges a code for the user's claims (OpenID Connect Core, section 3.1.3), and discards all tokens.
    /// </summary>
    /// <returns>Either the claims or a failure.</returns>
    public async Task<(UserClaims? Claims, Failure? Failure)> RedeemAsync(
        ProviderMetadata metadata, CodeGrant grant, LimitedClient client)
    {
        var network = client with { Key = client.Network };
        if (!failures.TryTake(network, out _))
            return (null, Failure.TooManyFailedLogins);
        try
        {
            var response =
                await TokenEndpoint.SendAsync(http, rule, metadata, grant.Code, grant.RedirectUri, grant.Verifier);
            if (FindRejection(response, grant) is { } rejection)
                return (null, rejection);
            var tokens = response.ReadObject("See the provider's log.");
            if (await ReadIdTokenAsync(metadata, tokens, grant, client) is not { } idToken)
                return (null, Failure.SignInRejected);
            string[] names = [.. UserSession.StandardClaims, .. grant.Flow.Claims];
            var claims = TokenClaims.Read(names, idToken);
            if (claims.Claims.Any(claim => claim.Values.Length == 0) && metadata.UserInfoEndpoint is { } endpoint)
                claims = TokenClaims.Read(names, idToken, await RequestUserInfoAsync(endpoint, tokens, idToken));
            failures.Refund(network);
            Discovery.Confirm(grant.RedirectUri);
            SetFailure(null);
            return (claims, null);
        }
        catch (Exception exception) when (exception is ProviderException || TokenClaims.IsEncodingError(exception))
        {
            SetFailure(exception.Message);
            return (null, CreateFailure(exception.Message));
        }
    }

    public void Sweep()
    {
        Discovery.RefreshIfDue();
        failures.Sweep();
        lock (gate)
            idTokens?.Verifier.Sweep();
    }

    public void Dispose()
    {
        http.Dispose();
        discoveryHttp.Dispose();
        failures.Dispose();
        lock (gate)
            idTokens?.Verifier.Dispose();
    }

    private string Describe(string problem) =>
        FailureLog.ToPrintable($"The identity provider of TrafficPolicy {Policy} does not work. {problem}");

    private void SetFailure(string? problem)
    {
        lock (gate)
            lastFailure = problem is null ? null : (problem, state.Time.GetTimestamp());
    }

    /// <summary>A forged code can provoke an error, so only wrong credentials raise an alarm.</summary>
    /// <exception cref="ProviderException">The provider rejects the proxy's credentials.</exception>
    private Failure? FindRejection(ProviderResponse response, CodeGrant grant)
    {
        if (response.Status == 200)
            return null;

        // authentik also rejects the client for an unknown redirect URI.
        if (grant.Flow.HasFixedRedirectUri)
            TokenEndpoint.CheckClient(response);
        return Failure.SignInRejected.WithDetail(
            $"The token endpoint of the identity provider of TrafficPolicy {Policy} responded with status "
            + $"{response.Status} and the error {response.ErrorCode}. If this persists, see the provider's log.");
    }

    /// <summary>Validates the ID token (OpenID Connect Core, section 3.1.3.7).</summary>
    /// <returns>The payload, or null if the code belongs to another flow.</returns>
    private async Task<JsonElement?> ReadIdTokenAsync(
        ProviderMetadata metadata, JsonElement tokens, CodeGrant grant, LimitedClient client)
    {
        if (tokens.FindString("id_token") is not { } text || text.AsSpan().Count('.') != 2)
            throw new ProviderException("It sent no signed ID token. Allow the scope openid, and disable encryption.");
        var (tokenRule, verifier) = GetVerifier(metadata.JwksUri);
        var result = await verifier.VerifyAsync(tokenRule, text, client);
        if (result.Token is not { } token)
        {
            throw new ProviderException(result.Failure?.Detail
                ?? $"Its ID token is invalid: {result.Error}. Use an RSA or EC signing key, and check the clocks.");
        }

        using var document = TokenClaims.ParsePayload(text);
        var payload = document.RootElement.Clone();
        var party = payload.FindString("azp") ?? (token.Audiences.Count == 1 ? rule.ClientId : null);
        if (party != rule.ClientId || payload.FindString(UserClaims.Subject) is null)
            throw new ProviderException("Its ID token has no subject, or was issued to another client.");
        if (payload.FindString("nonce") is not { } nonce)
            throw new ProviderException("Its ID token has no nonce. Let the provider include it.");
        return nonce == SignInFlow.GetNonce(grant.Verifier) ? payload : null;
    }

    private async Task<JsonElement> RequestUserInfoAsync(string endpoint, JsonElement tokens, JsonElement idToken)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, endpoint);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", tokens.FindString("access_token"));
        var response = await http.SendAsync("UserInfo endpoint", request);
        var user = response.ReadObject("Let the client read that endpoint, without a signature.");

        // OpenID Connect Core, section 5.3.2.
        return user.FindString(UserClaims.Subject) == idToken.FindString(UserClaims.Subject)
            ? user
            : throw new ProviderException("Its UserInfo endpoint describes another subject than the ID token.");
    }

    private (JwtRule Rule, TokenVerifier Verifier) GetVerifier(string jwksUri)
    {
        lock (gate)
        {
            if (idTokens is { } current && current.Rule.JwksUrl == jwksUri)
                return current;
            idTokens?.Verifier.Dispose();
            var tokenRule = new JwtRule(rule.Issuer, [rule.ClientId], JwksUrl: jwksUri)
            {
                PrivateJwksRanges = rule.PrivateRanges,
                CaCertificates = rule.CaCertificates,
            };
            var source = new JwksSource(Policy, tokenRule, state.JwksClient, state.Time, state.Logger);
            idTokens = (tokenRule, new TokenVerifier(Policy, source, state));
            return idTokens.Value;
        }
    }
}

/// <summary>An authorization code with what its redemption needs.</summary>
/// <param name="Verifier">The PKCE verifier of the flow.</param>
internal sealed record CodeGrant(string Code, string RedirectUri, string Verifier, SignInFlow Flow)
{
    public override string ToString() => "***";
}
