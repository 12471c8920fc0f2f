using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using Clarion.Api.Views;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Filters.Access.Jwt;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Redeems the authorization codes of one provider, and knows whether the provider works. It outlasts snapshots, and is
/// thread-safe.
/// </summary>
internal sealed partial class ProviderClient : IDisposable
{
    /// <summary>How long the failure of a sign-in is reported. The next sign-in can reach another proxy.</summary>
    internal static readonly TimeSpan FailureLifetime = TimeSpan.FromMinutes(10);

    private readonly IdentityProviderRule rule;
    private readonly AccessState state;
    private readonly ProviderHttp http;

    /// <summary>Separate connections, so that a flood of codes does not delay the checks.</summary>
    private readonly ProviderHttp discoveryHttp;
    private readonly CodeLimits limits;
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
        limits = new CodeLimits(AccessState.GetNamespace(name), state);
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
    /// Exchanges a code for a session (OpenID Connect Core, section 3.1.3), and discards all tokens.
    /// </summary>
    public async Task<Redemption> RedeemAsync(ProviderMetadata metadata, CodeGrant grant, LimitedClient client)
    {
        if (!await limits.TryEnterAsync(client))
            return RefuseCode(client);
        var outcome = CodeOutcome.Error;
        var isCodeUsed = false;
        try
        {
            var response =
                await TokenEndpoint.SendAsync(http, rule, metadata, grant.Code, grant.RedirectUri, grant.Verifier);
            TokenEndpoint.CheckAvailability(response);
            if (response.Status != 200)
            {
                outcome = response.Status < 500 ? CodeOutcome.Rejected : CodeOutcome.Error;
                return new Redemption(null, DescribeRejection(response, grant));
            }

            isCodeUsed = true;
            var tokens = response.ReadObject("See the provider's log.");
            if (await ReadIdTokenAsync(metadata, tokens, grant, client) is not { } idToken)
            {
                outcome = CodeOutcome.Rejected;
                return new Redemption(null, Failure.SignInRejected);
            }

            var session = await CreateSessionAsync(metadata, tokens, idToken, grant.Flow);
            outcome = CodeOutcome.Accepted;
            Discovery.Confirm(grant.RedirectUri);
            SetFailure(null);
            var hasLoginTime = long.TryParse(
                idToken.Find("auth_time")?.ToString(), CultureInfo.InvariantCulture, out var loginTime);
            return new Redemption(session, null) { LoggedInAt = hasLoginTime ? loginTime : 0 };
        }
        catch (Exception exception) when (exception is ProviderException || TokenClaims.IsEncodingError(exception))
        {
            var failed = new Redemption(null, ReportFailure(exception.Message));
            return isCodeUsed ? failed with { RetryAfter = null } : failed;
        }
        finally
        {
            limits.Exit(client, outcome);
        }
    }

    /// <summary>Reports the problem that has failed a sign-in, and returns the failure for the request.</summary>
    public Failure ReportFailure(string problem)
    {
        SetFailure(problem);
        return CreateFailure(problem);
    }

    public void Sweep()
    {
        Discovery.RefreshIfDue();
        limits.Sweep();
        lock (gate)
            idTokens?.Verifier.Sweep();
    }

    public void Dispose()
    {
        http.Dispose();
        discoveryHttp.Dispose();
        limits.Dispose();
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

    [LoggerMessage(1560, LogLevel.Warning,
        "A user signed in with only the claims of the ID token from the provider of TrafficPolicy {Policy}. {Problem}")]
    private static partial void LogMissingUserInfo(ILogger logger, string policy, string problem);

    /// <summary>The visitors are not to blame for the failures while the provider is known to be broken.</summary>
    private Redemption RefuseCode(LimitedClient client)
    {
        if (Problem is { } problem)
            return new Redemption(null, Failure.SignInFailed.WithDetail(problem));
        return limits.GetPenalty(client) is { Ticks: > 0 } wait
            ? new Redemption(null, Failure.TooManyFailedLogins) { RetryAfter = wait }
            : new Redemption(null, CreateFailure("Its token endpoint is slow or fails. See the provider's log."));
    }

    /// <summary>A forged code can provoke an error, so only wrong credentials raise an alarm.</summary>
    /// <exception cref="ProviderException">The provider rejects the proxy's credentials.</exception>
    private Failure DescribeRejection(ProviderResponse response, CodeGrant grant)
    {
        // authentik also rejects the client for an unknown redirect URI.
        if (grant.Flow.HasFixedRedirectUri)
            TokenEndpoint.CheckClient(response);
        return (response.Status < 500 ? Failure.SignInRejected : Failure.SignInFailed).WithDetail(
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

    /// <summary>
    /// Adds the claims of the UserInfo endpoint if the ID token lacks any. A failure of that endpoint matters only to a
    /// rule that needs such a claim, so the session remembers it for <see cref="SignInFilter"/>.
    /// </summary>
    private async Task<UserSession> CreateSessionAsync(
        ProviderMetadata metadata, JsonElement tokens, JsonElement idToken, SignInFlow flow)
    {
        var session = ReadSession(flow, idToken);
        if (metadata.UserInfoEndpoint is null || session.Claims.Claims.All(claim => claim.Values.Length > 0))
            return session;
        JsonElement user;
        try
        {
            var request = new HttpRequestMessage(HttpMethod.Get, metadata.UserInfoEndpoint);
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", tokens.FindString("access_token"));
            var response = await http.SendAsync("UserInfo endpoint", request);
            user = response.ReadObject("Let the client read that endpoint, without a signature.");
        }
        catch (ProviderException exception)
        {
            var problem = FailureLog.ToPrintable(exception.Message);
            LogMissingUserInfo(state.Logger, Policy, problem);
            return session with { UserInfoProblem = problem };
        }

        // OpenID Connect Core, section 5.3.2.
        return user.FindString(UserClaims.Subject) == idToken.FindString(UserClaims.Subject)
            ? ReadSession(flow, idToken, user)
            : throw new ProviderException("Its UserInfo endpoint describes another subject than the ID token.");
    }

    private UserSession ReadSession(SignInFlow flow, params JsonElement[] sources)
    {
        var claims = TokenClaims.Read([.. UserSession.StandardClaims, .. flow.Claims], sources);
        var unverified = claims.FindFirst(UserClaims.Email) is null
            ? sources.Select(source => source.FindString(UserClaims.Email)).FirstOrDefault(text => text is not null)
            : null;
        if (unverified is not null && rule.TrustsEmail)
            claims.Claims[UserSession.StandardClaims.IndexOf(UserClaims.Email)].Values = [unverified];
        return new UserSession(state.Time.GetUtcNow(), claims) { HasUnverifiedEmail = unverified is not null };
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

/// <summary>The result of a code, which is either a session or a failure.</summary>
internal sealed record Redemption(UserSession? Session, Failure? Failure)
{
    /// <summary>The Unix time at which the provider has last authenticated the user, or 0 if it is unknown.</summary>
    public long LoggedInAt { get; init; }

    /// <summary>The time after which the same code can be presented again, or null if it is used up.</summary>
    public TimeSpan? RetryAfter { get; init; } =
        Failure?.Side == FaultSide.Upstream ? ProviderDiscovery.RetryInterval : null;
}

/// <summary>An authorization code with what its redemption needs.</summary>
/// <param name="Verifier">The PKCE verifier of the flow.</param>
internal sealed record CodeGrant(string Code, string RedirectUri, string Verifier, SignInFlow Flow)
{
    public override string ToString() => "***";
}
