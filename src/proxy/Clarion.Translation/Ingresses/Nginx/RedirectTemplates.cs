using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Converts the URLs of nginx's redirects into rules, which are null for an unsupported URL.</summary>
internal static class RedirectTemplates
{
    private const string RequestUri = "$request_uri";
    private const string WholePath = "(?s)^(.*)$";

    /// <summary>Returns whether a replacement names a scheme, which makes a <c>rewrite</c> a redirect.</summary>
    public static bool IsAbsolute(string url) => url.Split("://", 2) is ["http" or "https" or "$scheme", _];

    /// <summary>Converts a <c>return</c>, which does not append the request's query.</summary>
    /// <param name="pattern">The expression whose groups the URL can use. It must match the requests.</param>
    public static RegexRedirectRule? CreateForReturn(string url, int statusCode, string pattern = "^")
    {
        url = url.Replace("$uri$is_args$args", RequestUri, StringComparison.Ordinal);

        // Outside the path, the template's variable would be percent-encoded, unlike in nginx.
        var keepsTarget = url.EndsWith(RequestUri, StringComparison.Ordinal);
        if (keepsTarget && url.AsSpan().ContainsAny('?', '#'))
            return CreateForRewrite(WholePath, $"{url[..^RequestUri.Length]}$1", statusCode);
        var hasGroups = url.Split('$').Skip(1).Any(rest => rest is [>= '1' and <= '9', ..]);
        if (!hasGroups)
        {
            pattern = url.Contains("$uri", StringComparison.Ordinal) ? WholePath : "^";
            url = url.Replace("$uri", "$1", StringComparison.Ordinal);
        }

        // The final question mark drops the request's query.
        return CreateForRewrite(pattern, keepsTarget ? url : $"{url}?", statusCode);
    }

    /// <summary>Converts a <c>rewrite</c> that redirects. As in nginx, a path becomes an absolute URL.</summary>
    public static RegexRedirectRule? CreateForRewrite(string pattern, string url, int statusCode)
    {
        var location = (IsAbsolute(url) ? url : $"$scheme://$host{url}")
            .Replace("$best_http_host", "$host", StringComparison.Ordinal)
            .Replace("$http_host", "$host", StringComparison.Ordinal);
        var rule = new RegexRedirectRule(pattern, location, statusCode);
        return RegexSubstitution.Create(rule).Error is null ? rule : null;
    }
}
