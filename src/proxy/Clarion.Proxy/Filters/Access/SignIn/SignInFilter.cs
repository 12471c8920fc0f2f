using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Requires a session of one provider whose user matches all sign-ins that use that provider.</summary>
/// <remarks>
/// <code>
/// browser           site (SignInFilter)          provider          redirectURL, if set     site (SignInStepFilter)
///    |-- GET /page ------->|                         |                      |                         |
///    |-- authorize, with the sealed state ---------->|                      |                         |
///    |-- code, state ------------------------------------------------------>|                         |
///    |-- code sealed for the site, state, flow cookie ----------------------------------------------->|
///    |                                               |&lt;-- code, verifier -----------------------------|
///    |-- GET /page, session cookie -->| backend
/// </code>
/// <see cref="FlowStarter"/> sends the browser to the provider. A request with a session causes no network call.
/// </remarks>
/// <param name="cors">The rule's CORS filter, or null.</param>
internal sealed class SignInFilter(
    IdentityProvider provider, SignInRule[] rules, CorsFilter? cors, RequestAdmission admission) : IFilter
{
    /// <summary>The claims that the rules name and that not every session has.</summary>
    private readonly string[] claims = UserSession.GetExtraClaims(rules);

    /// <summary>No claim can replace a header that affects routing or framing.</summary>
    private readonly JwtClaimHeader[] claimHeaders =
    [
        .. rules.SelectMany(rule => rule.ClaimsToHeaders ?? [])
            .Where(claim => HeaderRules.IsAccessibleToAuthServer(claim.Header)),
    ];

    private readonly bool hasSkips = Array.Exists(rules, rule => rule.Skip is not null);

    /// <summary>Whether a filter follows that removes untrusted identity headers, as that of a server does.</summary>
    private bool PrecedesAuthServer { get; init; }

    /// <summary>Returns one filter for each provider, the least specific first.</summary>
    public static IEnumerable<IFilter> Create(
        RequestRoute route, EffectivePolicy policy, IdentityProviders providers, CorsFilter? cors,
        RequestAdmission admission)
    {
        var hasAuthServer = policy.Find(entry => entry.ExternalAuth) is not null || route.Rule?.HasAuthFilter() == true
            || policy.HasLoginGroups;
        foreach (var rules in policy.SignIns.GroupBy(signIn => signIn.ProviderName!, signIn => signIn.Rule))
        {
            yield return providers.Find(rules.Key) is { } provider
                ? new SignInFilter(provider, [.. rules], cors, admission) { PrecedesAuthServer = hasAuthServer }
                : new DenyAllFilter();
        }
    }

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var required = hasSkips ? RemoveSkipped(exchange) : rules;
        if (required.Length == 0)
            return next.RunAsync(exchange);
        if (!exchange.Context.Request.IsHttps)
        {
            return SignInPages.IsNavigation(exchange)
                ? HttpsRedirectFilter.RedirectAsync(exchange)
                : exchange.FailAsync(Failure.Unauthenticated);
        }

        var session = provider.FindSession(exchange);
        if (session is null || !session.Claims.Covers(claims))
            return FlowStarter.StartAsync(exchange, provider, claims, session, admission);
        if (exchange.Upgrade is not null && !HasAllowedOrigin(exchange))
            return exchange.FailAsync(Failure.OriginNotAllowed);
        foreach (var rule in required)
        {
            if (!session.Claims.Matches(rule.Allow))
                return RefuseAsync(exchange, session, rule);
        }

        if (session.UserInfoProblem is not null && LacksClaimForHeader(session))
            return FlowStarter.RepeatAsync(exchange, provider, claims, session, admission);
        Accept(exchange, session);
        return next.RunAsync(exchange);
    }

    private static Task ForbidStoringAsync(object exchange)
    {
        var headers = ((Exchange)exchange).Context.Response.Headers;
        var forbidsChanges =
            headers.CacheControl.ToString().Contains("no-transform", StringComparison.OrdinalIgnoreCase);
        headers.CacheControl = forbidsChanges ? "no-store, no-transform" : "no-store";
        return Task.CompletedTask;
    }

    private Task RefuseAsync(Exchange exchange, UserSession session, SignInRule rule) =>
        session.UserInfoProblem is not null && DeniedUsers.FindMissingClaims(session, rule.Allow).Count > 0
            ? FlowStarter.RepeatAsync(exchange, provider, claims, session, admission)
            : DeniedUsers.SendAsync(exchange, session, rule.Allow);

    private bool LacksClaimForHeader(UserSession session) =>
        Array.Exists(claimHeaders, entry => session.Claims.FindFirst(entry.Claim) is null);

    private SignInRule[] RemoveSkipped(Exchange exchange) =>
        Array.FindAll(rules, rule => !LoginSkips.Applies(exchange, rule.Skip));

    /// <summary>Browsers send the cookie with a sibling site's WebSocket, and apply no CORS to it.</summary>
    private bool HasAllowedOrigin(Exchange exchange) => exchange.ReceivedHeaders.Origin switch
    {
        [] => true,
        [{ } origin] => origin == FlowStarter.GetOrigin(exchange) || cors?.AllowsCredentials(origin) == true,
        _ => false,
    };

    private void Accept(Exchange exchange, UserSession session)
    {
        var user = session.Claims;
        var authentication = exchange.BeginAuthentication();
        foreach (var (header, value) in session.Headers)
        {
            exchange.Headers[header] = value;
            if (PrecedesAuthServer && value is not null)
                authentication.TrustedHeaders.Add(header.Text);
        }

        foreach (var (claim, header) in claimHeaders)
        {
            exchange.Headers[header] = session.Format(claim);
            authentication.TrustedHeaders.Add(header);
        }

        // After a sign-out, the back button must not show the page. Its assets stay cacheable.
        if (VisitorPage.IsShown(exchange))
            exchange.Context.Response.OnStarting(ForbidStoringAsync, exchange);
        authentication.AddUser(provider.Name, user.FindFirst(UserClaims.Subject));
        authentication.Sessions = [.. authentication.Sessions, new VerifiedSession(provider.Name, provider.Rule, user)];
        // Either the review of a new snapshot sees the session, or ForwardFilter sees that snapshot.
        Interlocked.MemoryBarrier();
    }
}
