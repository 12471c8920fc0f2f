using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Responds to a request without a session. A browser goes to the provider, unless that loops.</summary>
internal static class FlowStarter
{
    /// <summary>The number of rounds at which a browser is in a loop. Browsers give up after 20 redirects.</summary>
    internal const int MaxRounds = 3;

    /// <summary>The limit on the claims that a session has for the other rules of its host.</summary>
    private const int MaxKeptClaims = 32;

    private const int HttpsPort = 443;

    /// <summary>The age before which an incomplete session gives an error, because a new flow would loop.</summary>
    internal static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(15);

    /// <summary>Returns the origin of an HTTPS request, as a browser would write it.</summary>
    public static string GetOrigin(Exchange exchange) => GetPort(exchange) is var port and not HttpsPort
        ? $"https://{exchange.RoutableRequest.Host}:{port}"
        : $"https://{exchange.RoutableRequest.Host}";

    /// <summary>Starts a flow that returns to the requested page.</summary>
    /// <param name="claims">The claims that the rule needs in addition to the standard ones.</param>
    /// <param name="previous">The session that lacks some of those claims, or null.</param>
    public static Task StartAsync(
        Exchange exchange, IdentityProvider provider, string[] claims, UserSession? previous,
        RequestAdmission admission) =>
        StartAsync(
            exchange, provider, exchange.Rule, SignInLinks.GetOwnTarget(exchange), AddKeptClaims(claims, previous),
            admission);

    /// <summary>Serves <see cref="SignInPaths.SignIn"/>, whose target need not have a sign-in.</summary>
    public static Task StartOnRequestAsync(Exchange exchange, IdentityProviders providers, RequestAdmission admission)
    {
        if (SignInLinks.ReadTarget(exchange) is not { } target)
        {
            return SignInPages.SendFailureAsync(
                exchange, Failure.SignInRejected, SignInLinks.Create(SignInPaths.SignIn, "/"),
                "The parameter rd of the link must be a path of this site, such as /reports.");
        }

        // Among several providers, only the rule of the target can choose.
        if (SignInHosts.FindProviders(exchange, providers) is not [var signIns])
            return SignInPages.RedirectAsync(exchange, GetOrigin(exchange) + target);
        string[] claims =
        [
            .. UserSession.GetExtraClaims(signIns.Select(entry => entry.SignIn.Rule)).Take(MaxKeptClaims)
                .Union(DomainClaims.Find(exchange, signIns.Key)),
        ];
        var session = signIns.Key.FindSession(exchange);
        return session is { UserInfoProblem: null } && session.Claims.Covers(claims)
            ? SignInPages.RedirectAsync(exchange, GetOrigin(exchange) + target)
            : StartAsync(
                exchange, signIns.Key, signIns.First().Rule, target, AddKeptClaims(claims, session), admission);
    }

    /// <summary>Responds to a session that lacks a necessary claim because the UserInfo endpoint has failed.</summary>
    public static Task RepeatAsync(
        Exchange exchange, IdentityProvider provider, string[] claims, UserSession session, RequestAdmission admission)
    {
        var wait = session.CreatedAt + RepeatInterval - exchange.Time.GetUtcNow();
        if (wait <= TimeSpan.Zero)
            return StartAsync(exchange, provider, claims, session, admission);
        RetryAfter.SetHeader(exchange, wait);
        var failure = provider.Client.ReportFailure(session.UserInfoProblem!);
        var retryUrl = SignInLinks.Create(SignInPaths.SignIn, SignInLinks.GetCurrentPage(exchange));
        return SignInPages.SendFailureAsync(exchange, failure, retryUrl);
    }

    /// <summary>Repeats a flow in which the provider can have silently signed in a user who had signed out.</summary>
    public static Task ForceLoginAsync(Exchange exchange, IdentityProvider provider, SignInFlow previous)
    {
        var verifier = SignInFlow.CreateVerifier();
        var flow = previous with
        {
            Challenge = SignInFlow.GetChallenge(verifier),
            ExpiresAt = exchange.Time.GetUtcNow() + SignInFlow.Lifetime,
            ForcesLogin = true,
        };
        return SignInPages.RedirectAsync(exchange, BeginFlow(exchange, provider, flow, verifier));
    }

    /// <summary>Returns whether the request's host is configured, and not only a choice of the client.</summary>
    public static bool HasHostname(Exchange exchange, HttpRule? rule) =>
        FindSite(exchange, rule) != SiteNames.AnyHost && DnsName.IsResolvable(exchange.RoutableRequest.Host.ToString());

    /// <param name="rule">The rule that has the sign-in, or null if the host has none.</param>
    private static async Task StartAsync(
        Exchange exchange, IdentityProvider provider, HttpRule? rule, string target, string[] claims,
        RequestAdmission admission)
    {
        if (!SignInPages.IsNavigation(exchange))
        {
            await SignInPages.SendSignInRequiredAsync(exchange);
            return;
        }

        var verifier = SignInFlow.CreateVerifier();
        var flow = new SignInFlow(
            exchange.RoutableRequest.Host.ToString(), GetOrigin(exchange), target, SignInFlow.GetChallenge(verifier),
            [.. claims.Union(DomainClaims.Find(exchange, provider))], exchange.Time.GetUtcNow() + SignInFlow.Lifetime)
        {
            HasFixedRedirectUri =
                provider.RedirectUrl is not null || IsConfiguredOrigin(exchange, FindSite(exchange, rule)),
            ForcesLogin = provider.GetCookies(exchange).IsSignedOut,
        };
        var redirectUri = flow.HasFixedRedirectUri ? provider.GetRedirectUri(flow.Origin) : null;
        var preparation = provider.Client.Discovery.PrepareAsync(redirectUri);
        // A request that waits occupies memory.
        if (!preparation.IsCompleted && !admission.TryAdmit(exchange, []))
            return;
        var (problem, warning) = await preparation;
        if (problem is not null)
        {
            await SignInPages.SendFailureAsync(exchange, provider.Client.CreateFailure(problem), flow.ReturnUrl);
        }
        else if (FindObstacle(exchange, provider, rule) is var (failure, text))
        {
            await SignInPages.SendFailureAsync(exchange, failure, flow.ReturnUrl, text);
        }
        else
        {
            var url = BeginFlow(exchange, provider, flow, verifier);
            await (warning is null
                ? SignInPages.RedirectAsync(exchange, url)
                : SignInPages.SendWarningAsync(exchange, provider.Client.CreateFailure(warning), url));
        }
    }

    /// <summary>Sets the flow's cookie, and returns the URL of the provider's login.</summary>
    private static string BeginFlow(Exchange exchange, IdentityProvider provider, SignInFlow flow, string verifier)
    {
        provider.GetCookies(exchange).BeginFlow(flow, verifier);
        var state = provider.SealState(flow, exchange.Time.GetUtcNow());
        return provider.Client.Discovery.CreateAuthorizationUrl(
            provider.GetRedirectUri(flow.Origin), state, verifier, flow.ForcesLogin ? "login" : null);
    }

    private static int GetPort(Exchange exchange) => new HostString(exchange.Host).Port ?? HttpsPort;

    private static string FindSite(Exchange exchange, HttpRule? rule) =>
        SiteNames.Find(exchange.Route.Listener, rule, exchange.RoutableRequest.Host);

    private static string[] AddKeptClaims(IEnumerable<string> claims, UserSession? previous)
    {
        var kept = (previous?.Claims.Claims ?? []).Select(claim => claim.Name).Except(UserSession.StandardClaims);
        return [.. claims.Union(kept.Take(MaxKeptClaims))];
    }

    /// <summary>Returns whether a request has the site's own host and port. A client can choose others.</summary>
    private static bool IsConfiguredOrigin(Exchange exchange, string site)
    {
        var port = exchange.Route.Port;
        var publicPort = port.Protocol == PortProtocol.Http ? HttpsPort : port.Port;
        return GetPort(exchange) == publicPort && exchange.RoutableRequest.Host.SequenceEqual(site);
    }

    /// <returns>The failure and a specific text for its page, or null if the flow can start.</returns>
    private static (Failure Failure, string? Text)? FindObstacle(
        Exchange exchange, IdentityProvider provider, HttpRule? rule)
    {
        var host = exchange.RoutableRequest.Host.ToString();
        var cookies = provider.GetCookies(exchange);
        if (IdentityProviders.FindRedirectProblem(provider, exchange.Route.Snapshot) is { } problem)
            return (Failure.SignInFailed.WithDetail(problem), null);

        // The provider does not check the site, so a host of the client's choice would receive a visitor's session.
        if (provider.RedirectUrl is not null && !HasHostname(exchange, rule))
        {
            var detail = "A sign-in with a redirectURL needs a rule with a hostname. Set one, or remove redirectURL.";
            var failure = rule is null ? Failure.NoRoute : Failure.SignInRejected.WithDetail(detail);
            return (failure, "No site with a sign-in has this hostname.");
        }

        var providerHost = new Uri(provider.Client.Discovery.Metadata!.AuthorizationEndpoint).Host;
        if (host == providerHost && cookies.Flows.Count >= MaxRounds)
        {
            var detail = $"The login pages of the identity provider on {host} are behind its own sign-in. Serve them "
                + "with a rule that has no sign-in.";
            return (Failure.SignInRejected.WithDetail(detail), "The identity provider is behind its own sign-in.");
        }

        return cookies.RecentSignIns >= MaxRounds
            ? (Failure.SignInRejected, "You have signed in, but the browser does not send the session's cookie.")
            : null;
    }
}
