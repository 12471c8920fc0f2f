using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Sends the pages and the redirects of a sign-in. The visitor can be anonymous, so no page has a setting or a response
/// of the provider. The operator finds those with the cause in <c>clarion explain</c>.
/// </summary>
internal static class SignInPages
{
    private const string ProviderFault =
        "The identity provider cannot sign you in. If this persists, give the request ID to the administrator.";

    /// <summary>Returns whether a browser is loading a page, and can therefore be sent to a provider.</summary>
    public static bool IsNavigation(Exchange exchange) =>
        HttpMethods.IsGet(exchange.Context.Request.Method) && VisitorPage.IsShown(exchange)
        && exchange.Upgrade is null && !exchange.ReceivedHeaders.ContainsKey("Sec-Purpose");

    /// <param name="sendsOrigin">Whether the next request has the origin of the referring page.</param>
    public static Task RedirectAsync(Exchange exchange, string url, bool sendsOrigin = false)
    {
        SetPrivateHeaders(exchange, sendsOrigin ? "origin" : "no-referrer");
        exchange.Context.Response.Headers.Location = url;
        return exchange.FailAsync(Failure.SignIn);
    }

    /// <param name="hint">A sentence with the cause that starts with a space, or an empty text.</param>
    public static Task SendNotAllowedAsync(Exchange exchange, string user, string hint)
    {
        var text = $"You are signed in as {user}. This account has no access to this page.{hint}";
        var url = SignInLinks.Create(SignInPaths.SignOut, SignInLinks.GetCurrentPage(exchange));
        var page = new VisitorPage("Access denied", text).WithLink("Sign out", url, SignOutPages.SendsOrigin);
        return SendErrorAsync(exchange, Failure.UserNotAllowed, page);
    }

    /// <summary>Sends the page for a request that needs a session, but cannot be repeated after a sign-in.</summary>
    public static Task SendSignInRequiredAsync(Exchange exchange)
    {
        var url = SignInLinks.Create(SignInPaths.SignIn, SignInLinks.GetCurrentPage(exchange));
        const string Title = "Sign-in required";
        const string Cause = "Your session has ended, so the request was not sent.";

        // The page must not invite the user to send the form of another site.
        var page = exchange.Framing.HasBody && exchange.ReceivedHeaders["Sec-Fetch-Site"] == "same-origin"
            ? new VisitorPage(Title, $"{Cause} Sign in with a new tab, and then reload this page to send it.")
                .WithLink("Sign in with a new tab", url, " target=\"_blank\"")
                .WithLink("Start again without your input", url)
            : new VisitorPage(Title, $"{Cause} Sign in, and then repeat it.").WithLink("Sign in", url);
        return SendErrorAsync(exchange, Failure.Unauthenticated, page);
    }

    /// <param name="retryUrl">The URL that starts another sign-in, or null if it is unknown.</param>
    public static Task SendFailureAsync(Exchange exchange, Failure failure, string? retryUrl, string? text = null)
    {
        if (failure == Failure.TooManyFailedLogins)
            text = LocalErrorPages.DescribeFailedLogins(exchange);
        text ??= failure == Failure.SignInRejected
            ? "The sign-in has expired, or was started in another browser. This site needs cookies."
            : ProviderFault;
        var page = new VisitorPage("Sign-in failed", text);
        return SendErrorAsync(exchange, failure, retryUrl is null ? page : page.WithLink("Try again", retryUrl));
    }

    /// <summary>The proxy has only guessed that the provider rejects the request, so the user can go on.</summary>
    public static Task SendWarningAsync(Exchange exchange, Failure failure, string authorizationUrl) => SendErrorAsync(
        exchange, failure,
        new VisitorPage("Sign-in failed", ProviderFault)
            .WithLink("Continue to the identity provider", authorizationUrl));

    public static Task SendSuccessAsync(Exchange exchange, VisitorPage page)
    {
        SetPrivateHeaders(exchange);
        exchange.SetLocalReply(Failure.SignIn, StatusCodes.Status200OK);
        return page.SendAsync(exchange);
    }

    private static void SetPrivateHeaders(Exchange exchange, string referrerPolicy = "no-referrer")
    {
        var headers = exchange.Context.Response.Headers;
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = referrerPolicy;
    }

    private static Task SendErrorAsync(Exchange exchange, Failure failure, VisitorPage page)
    {
        if (exchange.Authentication?.TryLimitRejection(exchange) == true)
            return Task.CompletedTask;
        SetPrivateHeaders(exchange);
        exchange.Fail(failure);
        if (exchange.IsAborted || !VisitorPage.IsShown(exchange))
            return Task.CompletedTask;

        // The refusal has the only link with which the user can change the account.
        if (failure == Failure.UserNotAllowed)
            exchange.ErrorPageMatcher = null;
        return exchange.HasErrorPage ? Task.CompletedTask : page.SendAsync(exchange);
    }
}
