using System.Globalization;
using System.Text;

namespace Clarion.Commands.Check.Sites;

/// <summary>
/// Keeps the cookies of one visit (RFC 6265, section 5). Unlike <c>CookieContainer</c>, it follows browsers in
/// accepting any value and in rejecting a Secure cookie that arrives over HTTP.
/// </summary>
internal sealed class CookieJar(DateTimeOffset now)
{
    private readonly Dictionary<(string Name, string Domain, string Path), StoredCookie> cookies = [];
    private readonly Dictionary<string, string> rejections = [];

    /// <summary>The reason for each cookie that was rejected and was not set again later.</summary>
    public IEnumerable<string> Rejections => rejections.Values;

    /// <summary>Returns the value of the Cookie header for a URL, or an empty string.</summary>
    public string GetHeader(Uri url) => string.Join(
        "; ",
        from entry in cookies
        where entry.Value.IsHostOnly ? url.IdnHost == entry.Key.Domain : IsInDomain(url, entry.Key.Domain)
        where $"{url.AbsolutePath}/".StartsWith($"{entry.Key.Path.TrimEnd('/')}/", StringComparison.Ordinal)
        where !entry.Value.IsSecure || url.Scheme == Uri.UriSchemeHttps
        select $"{entry.Key.Name}={entry.Value.Value}");

    /// <param name="header">The value of one Set-Cookie header in the response for the URL.</param>
    public void Store(Uri url, string header)
    {
        var parts = header.Split(';').Select(part => part.Split('=', 2, StringSplitOptions.TrimEntries)).ToList();
        if (parts[0] is not [var name, var value] || !Ascii.IsValid(header) || header.Any(char.IsControl))
            return;
        var attributes = parts.Skip(1).ToLookup(
            part => part[0], part => part.ElementAtOrDefault(1) ?? "", StringComparer.OrdinalIgnoreCase);
        var domain = attributes["Domain"].LastOrDefault()?.TrimStart('.').ToLowerInvariant() ?? "";
        var path = attributes["Path"].LastOrDefault() is ['/', ..] explicitPath
            ? explicitPath
            : url.AbsolutePath[..Math.Max(url.AbsolutePath.LastIndexOf('/'), 1)];
        var key = (name, domain.Length > 0 ? domain : url.IdnHost, path);
        var isSecure = attributes.Contains("Secure");
        if (HasExpired(attributes))
        {
            cookies.Remove(key);
        }
        else if (isSecure && url.Scheme != Uri.UriSchemeHttps)
        {
            rejections[name] = $"cookie {name}, which is Secure and was set over HTTP";
        }
        else if (domain.Length > 0 && !IsInDomain(url, domain))
        {
            rejections[name] = $"cookie {name}, which {url.IdnHost} sets for the domain {domain}";
        }
        else
        {
            cookies[key] = new StoredCookie(value, IsHostOnly: domain.Length == 0, isSecure);
            rejections.Remove(name);
        }
    }

    private static bool IsInDomain(Uri url, string domain) =>
        $".{url.IdnHost}".EndsWith($".{domain}", StringComparison.Ordinal);

    private bool HasExpired(ILookup<string, string> attributes) =>
        long.TryParse(attributes["Max-Age"].LastOrDefault(), CultureInfo.InvariantCulture, out var seconds)
            ? seconds <= 0
            : DateTimeOffset.TryParse(attributes["Expires"].LastOrDefault(), CultureInfo.InvariantCulture, out var end)
                && end <= now;

    private sealed record StoredCookie(string Value, bool IsHostOnly, bool IsSecure);
}
