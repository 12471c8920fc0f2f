using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Reads and creates the URLs that name the page to which a user returns. That target is always a path with a query,
/// and follows the site's origin in a redirect, so it cannot select another host (RFC 9700, section 4.11).
/// </summary>
internal static class SignInLinks
{
    /// <summary>The limit on a target. Providers limit the length of a URL.</summary>
    internal const int MaxTargetLength = 2_048;

    /// <summary>The parameter with the target, as in oauth2-proxy.</summary>
    private const string TargetParameter = "rd";

    /// <summary>Returns a parameter, or null if it is missing, empty or repeated (RFC 6749, section 3.1).</summary>
    public static string? FindParameter(Exchange exchange, string name) =>
        ParseQuery(exchange).GetValueOrDefault(name) is [{ Length: > 0 } value] ? value : null;

    public static bool HasParameter(Exchange exchange, string name) => ParseQuery(exchange).ContainsKey(name);

    /// <param name="path">One of the <see cref="SignInPaths"/>.</param>
    public static string Create(string path, string target) =>
        $"{path}?{TargetParameter}={Uri.EscapeDataString(target)}";

    /// <summary>Returns the target that a request for one of the <see cref="SignInPaths"/> names or implies.</summary>
    /// <returns>The target, or null if the parameter is not a page of the site.</returns>
    public static string? ReadTarget(Exchange exchange)
    {
        if (!HasParameter(exchange, TargetParameter))
            return FindReferringTarget(exchange) ?? "/";
        return FindParameter(exchange, TargetParameter) is { } text ? Validate(AuthHeaders.EncodeUtf8(text)) : null;
    }

    /// <summary>Returns the target of the request itself.</summary>
    public static string GetOwnTarget(Exchange exchange) => Shorten(RequestTarget.ToOriginForm(exchange.RawTarget));

    /// <summary>Returns the page on which the user was. For a form, that is the page that has sent it.</summary>
    public static string GetCurrentPage(Exchange exchange) => HttpMethods.IsGet(exchange.Context.Request.Method)
        ? Validate(GetOwnTarget(exchange)) ?? "/"
        : FindReferringTarget(exchange) ?? Validate(RequestTarget.GetPath(GetOwnTarget(exchange)).ToString()) ?? "/";

    /// <summary>Returns whether the header <c>Referer</c> has an origin. No page can claim another origin.</summary>
    public static bool IsReferredBy(Exchange exchange, string origin) =>
        exchange.ReceivedHeaders.Referer is [{ } referer] && referer.StartsWith($"{origin}/", StringComparison.Ordinal);

    private static Dictionary<string, StringValues> ParseQuery(Exchange exchange) =>
        QueryHelpers.ParseQuery(exchange.RawTarget.Split('?', 2).ElementAtOrDefault(1));

    private static string? FindReferringTarget(Exchange exchange) =>
        FlowStarter.GetOrigin(exchange) is var origin && IsReferredBy(exchange, origin)
            ? Validate(exchange.ReceivedHeaders.Referer[0]![origin.Length..])
            : null;

    /// <param name="text">A text with one character per byte.</param>
    private static string? Validate(string text)
    {
        var target = RequestTarget.EscapeNonAscii(text).Replace(" ", "%20", StringComparison.Ordinal);
        var isPage = target is ['/'] or ['/', not ('/' or '\\'), ..]
            && !target.AsSpan().ContainsAnyExceptInRange('!', '~')
            && !target.StartsWith(SignInPaths.Prefix, StringComparison.Ordinal);
        return isPage ? Shorten(target) : null;
    }

    private static string Shorten(string target)
    {
        if (target.Length <= MaxTargetLength)
            return target;
        return RequestTarget.GetPath(target) is { Length: <= MaxTargetLength } path ? path.ToString() : "/";
    }
}
