using System.Text;

namespace Clarion.Primitives;

/// <summary>Removes the parts of URLs that can hold credentials: the user information and the query.</summary>
public static class UrlCredentials
{
    /// <summary>The replacement for a credential.</summary>
    public const string Placeholder = "(removed)";

    private const string SchemeEnd = "://";

    /// <summary>
    /// Redacts a value that is meant to be one URL or path. It may be malformed, as with a missing scheme, or with a
    /// space or a slash in the password, so everything up to the last <c>@</c> counts as user information.
    /// </summary>
    public static string Remove(string url)
    {
        ArgumentNullException.ThrowIfNull(url);
        var query = url.IndexOf('?', StringComparison.Ordinal);
        var result = query < 0 || query == url.Length - 1 ? url : $"{url[..(query + 1)]}{Placeholder}";
        var at = url.LastIndexOf('@');
        if (at < 0 || url is ['/'] or ['/', not '/', ..])
            return result;
        var scheme = url.AsSpan(0, at).IndexOf(SchemeEnd);
        var hasScheme = scheme >= 0 && !url.AsSpan(0, scheme).ContainsAny(":/?");
        var start = hasScheme ? url[..(scheme + SchemeEnd.Length)] : "";

        // A segment such as /@ann is a path, unless a colon or another at sign shows that it ends a password.
        if (url.AsSpan(start.Length..at) is [.., '/'] and var before && !before.ContainsAny(':', '@'))
            return result;

        // After a question mark, the at sign can belong to the query or end a password that contains the mark.
        return query >= 0 && query < at ? start + Placeholder : start + Placeholder + result[at..];
    }

    /// <summary>Redacts each URL in a text. A URL ends at white space or at a double quote.</summary>
    public static string RemoveAll(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (!text.Contains(SchemeEnd, StringComparison.Ordinal))
            return text;
        var result = new StringBuilder(text.Length);
        var rest = text.AsSpan();
        while (rest.IndexOf(SchemeEnd) is >= 0 and var start)
        {
            result.Append(rest[..start]);
            rest = rest[start..];
            var url = rest[..(rest.IndexOfAny(" \t\r\n\"") is >= 0 and var end ? end : rest.Length)];

            // In JSON, the backslash belongs to the quote that follows. An image ID has a digest after its at sign.
            url = url.TrimEnd('\\');
            var isImage = url.Contains("@sha256:", StringComparison.Ordinal);
            result.Append(isImage ? url.ToString() : Remove(url.ToString()));
            rest = rest[url.Length..];
        }

        return result.Append(rest).ToString();
    }
}
