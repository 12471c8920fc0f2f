using System.Globalization;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Filters.Content;

/// <summary>Decides whether and how a response is compressed, and adjusts its headers.</summary>
internal static class CompressionRules
{
    public const string Brotli = "br";
    public const string Gzip = "gzip";

    private static readonly string[] DefaultContentTypes =
    [
        "text/*", "application/json", "application/javascript", "application/x-javascript", "application/xml",
        "application/xhtml+xml", "application/rss+xml", "application/atom+xml", "application/ld+json",
        "application/manifest+json", "application/problem+json", "application/geo+json", "application/wasm",
        "application/yaml", "image/svg+xml", "image/x-icon", "image/vnd.microsoft.icon", "font/ttf", "font/otf",
    ];

    private static readonly string[] StreamContentTypes = ["text/event-stream"];

    /// <summary>The headers that are only valid for the bytes that the backend sent.</summary>
    private static readonly string[] IdentityHeaders =
        ["Content-Length", "Accept-Ranges", "Content-MD5", "Content-Digest", "Repr-Digest", "Digest"];

    /// <summary>
    /// Returns the coding that the client prefers (RFC 9110, section 12.5.3), or null if the response must not be
    /// compressed. Brotli wins a tie.
    /// </summary>
    public static string? SelectCoding(HttpRequest request)
    {
        // HTTP/1.0 has no chunked coding, so its clients could not detect a truncated response.
        if (HttpMethods.IsHead(request.Method) || HttpProtocol.IsHttp10(request.Protocol)
            || HasToken(request.Headers.CacheControl, "no-transform"))
            return null;
        var accepted = request.Headers.AcceptEncoding.ToString();
        var wildcard = FindWeight(accepted, "*") ?? 0;
        var brotli = FindWeight(accepted, Brotli) ?? wildcard;
        var gzip = FindWeight(accepted, Gzip) ?? wildcard;
        var best = Math.Max(brotli, gzip);
        if (best <= 0 || FindWeight(accepted, "identity") > best)
            return null;
        return brotli >= gzip ? Brotli : Gzip;
    }

    /// <summary>Returns whether a response is compressed for the clients that accept it.</summary>
    public static bool IsCompressible(HttpResponse response, CompressionRule rule)
    {
        var headers = response.Headers;
        var isPartial = response.StatusCode == StatusCodes.Status206PartialContent || headers.ContentRange.Count > 0;
        var isTooSmall = headers.ContentLength < Math.Max(rule.MinBytes, 1);
        return ContentRules.AllowsBody(response.StatusCode) && !isPartial && !isTooSmall
            && headers.ContentEncoding.Count == 0 && !HasToken(headers.CacheControl, "no-transform")
            && IsListed(response.ContentType, rule.ContentTypes ?? DefaultContentTypes)
            && !IsListed(response.ContentType, StreamContentTypes) && !ContentRules.IsGrpc(response.ContentType);
    }

    /// <summary>Makes caches store one copy of the response for each coding.</summary>
    public static void AddVary(IHeaderDictionary headers)
    {
        if (!HasToken(headers.Vary, "Accept-Encoding") && !HasToken(headers.Vary, "*"))
            headers.Append("Vary", "Accept-Encoding");
    }

    /// <summary>Changes the headers of a response to those of its compressed form.</summary>
    public static void SetCoding(IHeaderDictionary headers, string coding)
    {
        headers.ContentEncoding = coding;
        RemoveIdentityHeaders(headers);
        // A strong validator promises identical bytes (RFC 9110, section 8.8.1).
        if (headers.ETag is [{ } tag] && !tag.StartsWith("W/", StringComparison.Ordinal))
            headers.ETag = "W/" + tag;
    }

    /// <summary>
    /// Makes a 304 response consistent with a compressed response that the client has stored, because its headers
    /// replace the stored ones (RFC 9111, section 4.3.4).
    /// </summary>
    public static void AdjustNotModified(HttpContext context)
    {
        var headers = context.Response.Headers;
        AddVary(headers);
        if (headers.ETag is [{ } tag] && HasToken(context.Request.Headers.IfNoneMatch, "W/" + tag))
            headers.ETag = "W/" + tag;
    }

    /// <summary>Removes the headers that are wrong after any change of the body.</summary>
    public static void RemoveIdentityHeaders(IHeaderDictionary headers)
    {
        foreach (var name in IdentityHeaders)
            headers.Remove(name);
    }

    /// <param name="patterns">The media types, of which the subtype or both parts can be <c>*</c>.</param>
    public static bool IsListed(ReadOnlySpan<char> contentType, IReadOnlyList<string> patterns)
    {
        var mediaType = RemoveParameters(contentType);
        foreach (var pattern in patterns)
        {
            var isMatch = pattern.EndsWith("/*", StringComparison.Ordinal)
                ? pattern == "*/*" || mediaType.StartsWith(pattern.AsSpan()[..^1], StringComparison.OrdinalIgnoreCase)
                : mediaType.Equals(pattern, StringComparison.OrdinalIgnoreCase);
            if (isMatch)
                return true;
        }

        return false;
    }

    /// <returns>The q-value of a coding, 0 if the value is malformed, or null if the coding is not listed.</returns>
    private static double? FindWeight(ReadOnlySpan<char> list, string coding)
    {
        if (!list.Contains(coding, StringComparison.OrdinalIgnoreCase))
            return null;
        foreach (var range in list.Split(','))
        {
            var item = list[range];
            if (!RemoveParameters(item).Equals(coding, StringComparison.OrdinalIgnoreCase))
                continue;
            if (item.IndexOf(';') is not (>= 0 and var semicolon))
                return 1;
            return item[(semicolon + 1)..].Trim() is ['q' or 'Q', '=', .. var number]
                && double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var weight)
                && weight is >= 0 and <= 1
                ? weight
                : 0;
        }

        return null;
    }

    private static ReadOnlySpan<char> RemoveParameters(ReadOnlySpan<char> value) =>
        (value.IndexOf(';') is >= 0 and var end ? value[..end] : value).Trim();

    private static bool HasToken(StringValues values, string token)
    {
        var list = values.ToString().AsSpan();
        foreach (var range in list.Split(','))
        {
            if (list[range].Trim().Equals(token, StringComparison.OrdinalIgnoreCase))
                return true;
        }

        return false;
    }
}
