using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using static Clarion.Proxy.Filters.Access.SignIn.SignInLinks;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Serves the URLs of a sign-in: a provider's <c>redirectURL</c>, and the <see cref="SignInPaths"/> of a site.
/// <see cref="SignInFilter"/> shows their order.
/// </summary>
internal sealed class SignInStepFilter(IdentityProviders providers, RequestAdmission admission) : IFilter
{
    /// <summary>The parameter in which a <c>redirectURL</c> passes the sealed code to a site.</summary>
    private const string SealedCodeParameter = "sealed_code";

    /// <summary>The parameter in which a site passes a <see cref="LoginReceipt"/> to a <c>redirectURL</c>.</summary>
    private const string ReceiptParameter = "sealed_receipt";

    /// <summary>The limit on a code. Those of Entra ID have about 2,000 characters.</summary>
    private const int MaxCodeLength = 4_096;

    /// <summary>The link for a callback whose page is unknown.</summary>
    private const string RestartUrl = SignInPaths.SignIn;

    private readonly SignOutSteps signOut = new(providers);

    public Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        var request = exchange.RoutableRequest;
        if (!exchange.Context.Request.IsHttps)
            return HttpsRedirectFilter.RedirectAsync(exchange);
        if (request.Path is SignInPaths.SignOut)
            return signOut.ServeAsync(exchange);
        var path = request.Path.ToString();
        var owner = providers.FindByRedirectHost(request.Host)
            ?.FirstOrDefault(provider => provider.RedirectUrl!.AbsolutePath == path);
        if (owner is null && path == SignInPaths.SignIn)
            return FlowStarter.StartOnRequestAsync(exchange, providers, admission);
        if (owner is null && path != SignInPaths.Callback)
            return exchange.FailAsync(Failure.NoRoute);
        if (owner?.OpenReceipt(FindParameter(exchange, ReceiptParameter) ?? "") is { } receipt)
        {
            new RedirectHostCookies(exchange, owner).EndSignOut(receipt.SignOutId);
            return SignInPages.RedirectAsync(exchange, receipt.ReturnUrl);
        }

        // A redirectURL rejects the states of other providers, which prevents a mix-up (RFC 9700, section 4.4).
        var state = FindParameter(exchange, "state") ?? "";
        var provider = owner ?? providers.FindByState(state);
        if (provider?.OpenState(state) is not { } flow || !HttpMethods.IsGet(request.Method))
            return SignInPages.SendFailureAsync(exchange, Failure.SignInRejected, owner is null ? RestartUrl : null);
        return owner is null
            ? CompleteAsync(exchange, provider, flow)
            : RelayAsync(exchange, provider, flow);
    }

    /// <summary>Any client can forge an error, so it is not a fault of the site, and only its code is shown.</summary>
    private static Task SendDeclinedAsync(Exchange exchange, IdentityProvider provider, SignInFlow flow, string error)
    {
        var code = ProviderResponse.ToErrorCode(error);
        var fix = code == "invalid_scope" ? "Correct identityProvider.scopes." : "See the provider's log.";
        var failure = code == "access_denied"
            ? Failure.SignInRejected
            : Failure.SignInRejected.WithDetail(
                $"The identity provider of TrafficPolicy {provider.Client.Policy} returned the error {code}. {fix}");
        var text = $"The identity provider has declined the sign-in with the error {code}.";

        // RFC 6749, section 4.1.2.1, has these errors in place of the status codes 500 and 503.
        if (code is "server_error" or "temporarily_unavailable")
            failure = Failure.SignInFailed.WithDetail(failure.Detail);
        return SignInPages.SendFailureAsync(exchange, failure, flow.ReturnUrl, text);
    }

    /// <summary>Returns the verifier if the browser has started the flow, and the flow has not expired.</summary>
    /// <returns>The verifier, or null if the response has been set.</returns>
    private static async Task<string?> GetVerifierAsync(Exchange exchange, IdentityProvider provider, SignInFlow flow)
    {
        if (provider.GetCookies(exchange).FindVerifier(flow) is { } verifier
            && exchange.Time.GetUtcNow() < flow.ExpiresAt)
            return verifier;

        // The back button repeats a callback, and another tab can have signed the user in.
        var isSignedIn = provider.FindSession(exchange)?.Claims.Covers(flow.Claims) == true;
        await (isSignedIn
            ? SignInPages.RedirectAsync(exchange, flow.ReturnUrl)
            : SignInPages.SendFailureAsync(exchange, Failure.SignInRejected, flow.ReturnUrl));
        return null;
    }

    /// <summary>Returns the URL that follows a sign-in. Only the redirect host can forget a sign-out.</summary>
    private static string GetNextUrl(Exchange exchange, IdentityProvider provider, SignInFlow flow, RelayedCode code)
    {
        if (code.SignOutId.Length == 0)
            return flow.ReturnUrl;
        var receipt = provider.SealReceipt(new LoginReceipt(code.SignOutId, flow.ReturnUrl), exchange.Time.GetUtcNow());
        return QueryHelpers.AddQueryString(provider.GetRedirectUri(flow.Origin), ReceiptParameter, receipt);
    }

    /// <summary>Passes the code from a provider's <c>redirectURL</c> on to the site that the state names.</summary>
    private async Task RelayAsync(Exchange exchange, IdentityProvider provider, SignInFlow flow)
    {
        if (IdentityProviders.FindRedirectProblem(provider, exchange.Route.Snapshot) is { } problem)
        {
            await SignInPages.SendFailureAsync(exchange, Failure.SignInFailed.WithDetail(problem), flow.ReturnUrl);
            return;
        }

        if (await ReadResponseAsync(exchange, provider, flow) is not { } text)
            return;
        var cookies = new RedirectHostCookies(exchange, provider);

        // Any page can embed this URL with a state that its author has obtained.
        if (VisitorPage.IsShown(exchange) && exchange.Time.GetUtcNow() < flow.ExpiresAt)
            cookies.AddSignIn(flow);
        var code = flow.ForcesLogin
            ? new RelayedCode(text, SignOutId: cookies.SignOutId)
            : new RelayedCode(text, cookies.SignedOutAt);

        // This host shares the site's cookies, so the flow needs no callback that a service worker could swallow.
        if (provider.IsInSessionDomain(flow.Host) && provider.IsInSessionDomain(exchange.RoutableRequest.Host))
        {
            if (await GetVerifierAsync(exchange, provider, flow) is { } verifier)
                await RedeemAsync(exchange, provider, flow, code, verifier);
            return;
        }

        var url = QueryHelpers.AddQueryString(flow.Origin + SignInPaths.Callback, new Dictionary<string, string?>
        {
            ["state"] = FindParameter(exchange, "state"),
            [SealedCodeParameter] = provider.SealCode(code, flow, exchange.Time.GetUtcNow()),
        });
        await SignInPages.RedirectAsync(exchange, url);
    }

    /// <summary>Turns the code into a session, on the site and in the browser that started the flow.</summary>
    private async Task CompleteAsync(Exchange exchange, IdentityProvider provider, SignInFlow flow)
    {
        if (!exchange.RoutableRequest.Host.SequenceEqual(flow.Host))
        {
            await SignInPages.SendFailureAsync(exchange, Failure.SignInRejected, RestartUrl);
            return;
        }

        if (await GetVerifierAsync(exchange, provider, flow) is not { } verifier)
            return;
        if (provider.RedirectUrl is null)
        {
            if (await ReadResponseAsync(exchange, provider, flow) is { } text)
                await RedeemAsync(exchange, provider, flow, new RelayedCode(text), verifier);
        }
        else if (provider.OpenCode(FindParameter(exchange, SealedCodeParameter) ?? "", flow) is { } code)
        {
            await RedeemAsync(exchange, provider, flow, code, verifier);
        }
        else
        {
            await SignInPages.SendFailureAsync(exchange, Failure.SignInRejected, flow.ReturnUrl);
        }
    }

    /// <summary>Validates the provider's authorization response (RFC 6749, section 4.1.2; RFC 9207).</summary>
    /// <returns>The code, or null if the response has been set.</returns>
    private async Task<string?> ReadResponseAsync(Exchange exchange, IdentityProvider provider, SignInFlow flow)
    {
        if (await GetMetadataAsync(exchange, provider, flow) is not { } metadata)
            return null;
        var hasIssuer = metadata.SendsIssuer || HasParameter(exchange, "iss");
        var isFromProvider = !hasIssuer || FindParameter(exchange, "iss") == provider.Rule.Issuer;
        if (isFromProvider && FindParameter(exchange, "error") is { } error)
            await SendDeclinedAsync(exchange, provider, flow, error);
        else if (isFromProvider && FindParameter(exchange, "code") is { Length: <= MaxCodeLength } code)
            return code;
        else
            await SignInPages.SendFailureAsync(exchange, Failure.SignInRejected, flow.ReturnUrl);
        return null;
    }

    /// <returns>The metadata, or null if the response has been set.</returns>
    private async Task<ProviderMetadata?> GetMetadataAsync(
        Exchange exchange, IdentityProvider provider, SignInFlow flow)
    {
        // A request that waits for the provider occupies memory.
        if (!admission.TryAdmit(exchange, []))
            return null;
        var discovery = provider.Client.Discovery;
        if (discovery.Metadata is null && await discovery.PrepareAsync(redirectUri: null) is ({ } problem, _))
        {
            await SignInPages.SendFailureAsync(exchange, provider.Client.CreateFailure(problem), flow.ReturnUrl);
            return null;
        }

        return discovery.Metadata;
    }

    private async Task RedeemAsync(
        Exchange exchange, IdentityProvider provider, SignInFlow flow, RelayedCode code, string verifier)
    {
        if (await GetMetadataAsync(exchange, provider, flow) is not { } metadata)
            return;
        var grant = new CodeGrant(code.Code, provider.GetRedirectUri(flow.Origin), verifier, flow);
        var result = await provider.Client.RedeemAsync(metadata, grant, LimitedClient.FromAddress(exchange.Client));

        // With the flow's cookie, a reload presents the code again.
        var cookies = provider.GetCookies(exchange);
        if (result.RetryAfter is { } wait)
            RetryAfter.SetHeader(exchange, wait);
        else
            cookies.EndFlow(flow);
        if (result.Session is not { } user)
        {
            await SignInPages.SendFailureAsync(exchange, result.Failure!, flow.ReturnUrl);
            return;
        }

        if (code.SignedOutAt != 0 && result.LoggedInAt <= code.SignedOutAt)
        {
            await FlowStarter.ForceLoginAsync(exchange, provider, flow);
            return;
        }

        // The cookies can take half of the room for headers. Beyond that, every request of the user would get 431.
        var session = provider.SealSession(user, flow.Host);
        var room = exchange.Route.Port.MaxHeaderBytes / 2 ?? int.MaxValue;
        if (cookies.TrySetSession(provider, session, room))
        {
            await SignInPages.RedirectAsync(exchange, GetNextUrl(exchange, provider, flow, code));
            return;
        }

        var groups = user.Claims.Find(UserClaims.Groups)!.Length;
        var detail = $"A session with {groups} groups needs {session.Length} bytes of cookies, which exceeds the "
            + "limit. Let the identity provider send only the groups that the sites use.";
        await SignInPages.SendFailureAsync(
            exchange, Failure.SignInRejected.WithDetail(detail), retryUrl: null,
            "Your account has too many groups for the session's cookies. Give the request ID to the administrator.");
    }
}
