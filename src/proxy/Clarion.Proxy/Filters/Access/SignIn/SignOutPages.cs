using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>Sends the pages of <see cref="SignOutSteps"/>. Each page says which sessions remain.</summary>
internal static class SignOutPages
{
    /// <summary>The attribute with which a link identifies its page to the next step, and reveals no URL.</summary>
    public const string SendsOrigin = " referrerpolicy=\"origin\"";

    private const string Title = "Signed out";

    /// <summary>Calls all sites. The link of a site stays until the site has confirmed.</summary>
    private const string Script = """
        for (const link of document.querySelectorAll("li a")) {
          fetch(link.href, {method: "POST", credentials: "include", keepalive: true, referrerPolicy: "origin"})
            .then(response => response.status === 204 && link.parentNode.replaceChildren("signed out"), () => {});
        }
        """;

    /// <param name="url">The URL that the user confirms.</param>
    public static Task SendPromptAsync(Exchange exchange, string url) => SignInPages.SendSuccessAsync(
        exchange,
        new VisitorPage("Sign out?", "Confirm that you want to sign out.").WithLink("Sign out", url, SendsOrigin));

    /// <summary>Sends the page for the link of a site that did not confirm the call.</summary>
    public static Task SendLinkedSiteAsync(Exchange exchange) => SignInPages.SendSuccessAsync(
        exchange, new VisitorPage(Title, "You have signed out of this site. You can close this tab."));

    /// <summary>Sends the page for a sign-out that cannot reach the other sites.</summary>
    public static Task SendOnlySiteAsync(Exchange exchange, SignOutOrigin origin, IdentityProvider? provider)
    {
        var sites = provider?.IsInSessionDomain(exchange.RoutableRequest.Host) == true
            ? $"the sites in {provider.Rule.SessionDomain}"
            : "this site";
        var text = $"You have signed out of {sites} only. Sign out of any other sites separately.";
        var page = AddSignIn(new VisitorPage(Title, text), origin);
        return SignInPages.SendSuccessAsync(exchange, AddProvider(page, provider));
    }

    /// <param name="origin">The site that has already ended its session, or null.</param>
    public static Task SendAllSitesAsync(
        Exchange exchange, SignOutOrigin? origin, IdentityProvider provider, RedirectHostCookies cookies)
    {
        // The user can return to this page after another sign-in, so the first site is called too.
        var items = cookies.Sites.ConvertAll(CreateItem);
        var text = items.Count > 0
            ? "This page signs you out of all sites in the list. If a site is not confirmed, use its link."
            : "You have signed out. This browser has no recent sign-in to another site.";
        var page = new VisitorPage(Title, text);
        if (origin is not null)
            page = AddSignIn(page, origin);
        if (items.Count > 0)
        {
            var more = cookies.HasMoreSites
                ? "<p>You have used more sites than this list can hold. Sign out of those separately.</p>"
                : "";
            page = page with
            {
                Html = $"{page.Html}<h2>Sites</h2><ul>{string.Concat(items)}</ul>{more}",
                Script = Script,
            };
        }

        return SignInPages.SendSuccessAsync(exchange, AddProvider(page, provider));
    }

    private static string GetName(string origin) => origin["https://".Length..];

    private static string CreateItem(string site)
    {
        var link = VisitorPage.CreateLink("Sign out there", site + SignInPaths.SignOut, $"{SendsOrigin} target=_blank");
        return $"<li>{VisitorPage.Encode(GetName(site))}: <span><b>not confirmed.</b> {link}</span></li>";
    }

    private static VisitorPage AddSignIn(VisitorPage page, SignOutOrigin origin) =>
        page.WithLink("Sign in", origin.Origin + SignInLinks.Create(SignInPaths.SignIn, origin.Target));

    private static VisitorPage AddProvider(VisitorPage page, IdentityProvider? provider)
    {
        const string Section = "<h2>Identity provider</h2><p>You may still be signed in at the identity provider. "
            + "On a shared device, sign out there too.</p>";
        page = page with { Html = page.Html + Section };
        return provider?.Client.Discovery.FindSignOutUrl() is { } url
            ? page.WithLink("Sign out at the identity provider", url)
            : page;
    }
}
