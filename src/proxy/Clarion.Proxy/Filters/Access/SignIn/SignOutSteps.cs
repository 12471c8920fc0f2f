using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Serves <see cref="SignInPaths.SignOut"/> on a site and on the host of a <c>redirectURL</c>.</summary>
/// <remarks>
/// <code>
/// browser                      site             redirect host         other sites
///    |-- GET ------------------->|                    |                    |
///    |&lt;-- no session, redirect --|                    |                    |
///    |-- GET, with the sealed site ------------------>|                    |
///    |&lt;-- page with the remembered sites -------------|                    |
///    |-- POST from that page, in parallel -------------------------------->|
/// </code>
/// A step trusts only the user and the previous step, which the headers <c>Sec-Fetch-Site</c>, <c>Referer</c> and
/// <c>Origin</c> identify. No page can forge them, and the redirect host has no application that could send requests.
/// Any other request gets a page that asks for confirmation.
/// </remarks>
internal sealed class SignOutSteps(IdentityProviders providers)
{
    public Task ServeAsync(Exchange exchange)
    {
        var owners = providers.FindByRedirectHost(exchange.RoutableRequest.Host) ?? [];
        if (owners.Length > 0 && HasRedirectHost(exchange, owners[0]))
            return ServeRedirectHostAsync(exchange, owners);

        var used = SignInHosts.FindProviders(exchange, providers);
        var headers = exchange.ReceivedHeaders;
        var caller = used.Select(entry => entry.Key).Where(provider => HasRedirectHost(exchange, provider))
            .Where(provider => headers.Origin == provider.RedirectOrigin
                || SignInLinks.IsReferredBy(exchange, provider.RedirectOrigin!)).ToList();
        if (caller.Count > 0 && HttpMethods.IsPost(exchange.Context.Request.Method))
            return ServeCallAsync(exchange, caller);

        var origin = new SignOutOrigin(FlowStarter.GetOrigin(exchange), SignInLinks.ReadTarget(exchange) ?? "/");
        if (!IsDeliberate(exchange) || (IsForeign(exchange) && caller.Count == 0))
            return SignOutPages.SendPromptAsync(exchange, SignInLinks.Create(SignInPaths.SignOut, origin.Target));
        ClearCache(exchange);
        if (!IsForeign(exchange))
            return SignOutAsync(exchange, origin, used);
        caller.ForEach(provider => provider.GetCookies(exchange).EndSession(provider));
        return SignOutPages.SendLinkedSiteAsync(exchange);
    }

    /// <summary>Returns false for a prefetch, an image, a frame and the like, which content can embed.</summary>
    /// <remarks>A service worker that passes a request on changes its destination to "empty".</remarks>
    private static bool IsDeliberate(Exchange exchange)
    {
        var headers = exchange.ReceivedHeaders;
        return headers["Sec-Fetch-Dest"] is [] or ["document" or "empty"] && headers["Sec-Fetch-Mode"] != "no-cors"
            && !headers.ContainsKey("Sec-Purpose")
            && !headers.Accept.ToString().StartsWith("image/", StringComparison.Ordinal);
    }

    private static bool IsForeign(Exchange exchange) =>
        exchange.ReceivedHeaders["Sec-Fetch-Site"] is ["cross-site" or "same-site"];

    private static bool HasRedirectHost(Exchange exchange, IdentityProvider provider) =>
        provider.RedirectUrl is not null
        && IdentityProviders.FindRedirectProblem(provider, exchange.Route.Snapshot) is null;

    /// <summary>The types "cookies" and "storage" would also delete the data of applications and siblings.</summary>
    private static void ClearCache(Exchange exchange) =>
        exchange.Context.Response.Headers["Clear-Site-Data"] = "\"cache\"";

    /// <summary>Ends all sessions of the site on which the sign-out starts, and continues with the others.</summary>
    private static Task SignOutAsync(
        Exchange exchange, SignOutOrigin origin, List<IGrouping<IdentityProvider, HostSignIn>> used)
    {
        var cookies = new SignInCookies(new ProxyCookies(exchange));
        cookies.EndAllSessions();
        if (used.Count == 0)
            cookies.MarkSignedOut();
        foreach (var entry in used)
        {
            entry.Key.GetCookies(exchange).EndSession(entry.Key);
            entry.Key.GetCookies(exchange).MarkSignedOut();
        }

        var signIns = used.OrderBy(entry => entry.Key.FindSession(exchange) is null).FirstOrDefault();

        // The redirect host trusts the sealed site, so a client must not choose its host.
        if (signIns is not { Key: var provider } || !HasRedirectHost(exchange, provider)
            || !VisitorPage.IsShown(exchange) || !FlowStarter.HasHostname(exchange, signIns.First().Rule))
            return SignOutPages.SendOnlySiteAsync(exchange, origin, signIns?.Key);
        var state = provider.SealSignOut(origin, exchange.Time.GetUtcNow());
        return SignInPages.RedirectAsync(exchange, provider.RedirectOrigin + CreateTarget(state), sendsOrigin: true);
    }

    /// <summary>Responds to the script of the redirect host. Only a response with CORS headers confirms.</summary>
    private static Task ServeCallAsync(Exchange exchange, List<IdentityProvider> caller)
    {
        var hadSession = false;
        foreach (var provider in caller)
            hadSession |= provider.GetCookies(exchange).EndSession(provider);
        ClearCache(exchange);

        // A browser sends no cookies with a call from another registrable domain, so a session can remain.
        var headers = exchange.Context.Response.Headers;
        if (hadSession || exchange.ReceivedHeaders["Sec-Fetch-Site"] == "same-site")
        {
            headers.AccessControlAllowOrigin = caller[0].RedirectOrigin;
            headers.AccessControlAllowCredentials = "true";
        }

        exchange.SetLocalReply(Failure.SignIn, StatusCodes.Status204NoContent);
        return Task.CompletedTask;
    }

    private static Task ServeRedirectHostAsync(Exchange exchange, IdentityProvider[] owners)
    {
        var state = SignInLinks.FindParameter(exchange, "state") ?? "";
        var provider = Array.Find(owners, owner => owner.Id == IdentityProvider.GetId(state)) ?? owners[0];
        var origin = provider.OpenSignOut(state);
        var isFromSite = origin is not null && SignInLinks.IsReferredBy(exchange, origin.Origin);
        if (!IsDeliberate(exchange) || (IsForeign(exchange) && !isFromSite))
            return SignOutPages.SendPromptAsync(exchange, origin is null ? SignInPaths.SignOut : CreateTarget(state));
        var cookies = new RedirectHostCookies(exchange, provider);
        cookies.AddSignOut();

        // This host can have the cookie of the session domain.
        provider.GetCookies(exchange).EndSession(provider);
        return SignOutPages.SendAllSitesAsync(exchange, origin, provider, cookies);
    }

    private static string CreateTarget(string state) => $"{SignInPaths.SignOut}?state={Uri.EscapeDataString(state)}";
}

/// <summary>The site on which a sign-out has started.</summary>
/// <param name="Target">The path and query to which the next sign-in returns.</param>
internal sealed record SignOutOrigin(string Origin, string Target);
