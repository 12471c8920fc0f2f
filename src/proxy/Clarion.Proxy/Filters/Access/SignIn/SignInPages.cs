using System.Net;
using System.Text;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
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

    private const string Style =
        ":root{color-scheme:light dark}body{font:1rem/1.5 system-ui,sans-serif;max-width:36rem;margin:4rem auto;"
        + "padding:0 1rem;overflow-wrap:anywhere}small{opacity:.7}";

    /// <summary>Returns whether a browser is loading a page, and can therefore be sent to a provider.</summary>
    public static bool IsNavigation(Exchange exchange) =>
        HttpMethods.IsGet(exchange.Context.Request.Method) && ShowsPages(exchange)
        && exchange.Upgrade is null && !exchange.ReceivedHeaders.ContainsKey("Sec-Purpose");

    public static Task RedirectAsync(Exchange exchange, string url)
    {
        SetPrivateHeaders(exchange);
        exchange.Context.Response.Headers.Location = url;
        return exchange.FailAsync(Failure.SignIn);
    }

    /// <param name="hint">A sentence with the cause that starts with a space, or an empty text.</param>
    public static Task SendNotAllowedAsync(Exchange exchange, string user, string hint) => SendErrorAsync(
        exchange, Failure.UserNotAllowed, "Access denied",
        $"You are signed in as {user}. This account has no access to this page.{hint}",
        ("Sign out", SignInPaths.SignOut));

    /// <summary>Sends the page for a request that needs a session, but cannot be repeated after a sign-in.</summary>
    public static Task SendSignInRequiredAsync(Exchange exchange) => SendErrorAsync(
        exchange, Failure.Unauthenticated, "Sign-in required",
        "Your session has ended, so the request was not sent. Sign in, and then repeat it.", ("Sign in", "/"));

    /// <param name="retryUrl">The URL that starts another sign-in, or null if it is unknown.</param>
    public static Task SendFailureAsync(Exchange exchange, Failure failure, string? retryUrl, string? text = null)
    {
        text ??= failure == Failure.SignInRejected
            ? "The sign-in has expired, or was started in another browser. This site needs cookies."
            : ProviderFault;
        return SendErrorAsync(
            exchange, failure, "Sign-in failed", text, retryUrl is null ? null : ("Try again", retryUrl));
    }

    /// <summary>The proxy has only guessed that the provider rejects the request, so the user can go on.</summary>
    public static Task SendWarningAsync(Exchange exchange, Failure failure, string authorizationUrl) => SendErrorAsync(
        exchange, failure, "Sign-in failed", ProviderFault, ("Continue to the identity provider", authorizationUrl));

    public static Task SendSignedOutAsync(Exchange exchange) =>
        SendSuccessAsync(exchange, "Signed out", "You have signed out of this site.", ("Sign in", "/"));

    public static Task SendSignOutPromptAsync(Exchange exchange) => SendSuccessAsync(
        exchange, "Sign out?", "Confirm that you want to sign out of this site.", ("Sign out", SignInPaths.SignOut));

    /// <summary>A service worker can change the mode of a navigation, but keeps the other two headers.</summary>
    private static bool ShowsPages(Exchange exchange)
    {
        var headers = exchange.ReceivedHeaders;
        var mode = headers["Sec-Fetch-Mode"];
        return mode == "navigate" || ((mode.Count == 0 || headers.UpgradeInsecureRequests.Count > 0)
            && headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase));
    }

    private static void SetPrivateHeaders(Exchange exchange)
    {
        var headers = exchange.Context.Response.Headers;
        headers.CacheControl = "no-store";
        headers["Referrer-Policy"] = "no-referrer";
    }

    private static Task SendSuccessAsync(Exchange exchange, string title, string text, (string Text, string Url) link)
    {
        SetPrivateHeaders(exchange);
        exchange.SetLocalReply(Failure.SignIn, StatusCodes.Status200OK);
        return WriteAsync(exchange, title, text, link, footer: "");
    }

    private static Task SendErrorAsync(
        Exchange exchange, Failure failure, string title, string text, (string Text, string Url)? link)
    {
        if (exchange.Authentication?.TryLimitRejection(exchange) == true)
            return Task.CompletedTask;
        SetPrivateHeaders(exchange);
        exchange.Fail(failure);
        if (exchange.IsAborted || exchange.HasErrorPage || !ShowsPages(exchange))
            return Task.CompletedTask;
        var footer = $"{failure.Reason}, request ID {RequestId.Find(exchange.Headers)}";
        return WriteAsync(exchange, title, text, link, footer);
    }

    private static async Task WriteAsync(
        Exchange exchange, string title, string text, (string Text, string Url)? link, string footer)
    {
        var anchor = link is var (label, url) ? $"<p><a href=\"{WebUtility.HtmlEncode(url)}\">{label}</a></p>" : "";
        var body = Encoding.UTF8.GetBytes($"""
            <!doctype html>
            <html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
            <title>{title}</title><style>{Style}</style>
            <h1>{title}</h1>
            <p>{WebUtility.HtmlEncode(text)}</p>{anchor}
            <p><small>{WebUtility.HtmlEncode(footer)}</small></p></html>

            """);
        var response = exchange.Context.Response;
        response.Headers.ContentSecurityPolicy =
            "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";
        response.ContentType = "text/html; charset=utf-8";
        response.ContentLength = body.Length;
        exchange.HasResponseBody = true;
        exchange.Transfer.ResponseBytes += body.Length;
        exchange.Transfer.OnBlocked();
        await response.BodyWriter.WriteAsync(body);
    }
}
