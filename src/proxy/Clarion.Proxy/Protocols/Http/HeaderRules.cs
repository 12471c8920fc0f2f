using System.Collections.Frozen;
using Clarion.Api.Gateways;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>The rules for validating, removing and modifying the headers that pass through the proxy.</summary>
internal static class HeaderRules
{
    /// <summary>Hop-by-hop headers, which apply to a single connection (RFC 9110, section 7.6.1).</summary>
    /// <remarks><c>Proxy-Authenticate</c> is forwarded, because a relayed 407 is invalid without it.</remarks>
    private static readonly FrozenSet<string> HopByHop = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Connection", "Keep-Alive", "Proxy-Connection", "Proxy-Authorization", "TE", "Trailer", "Transfer-Encoding",
        "Upgrade", "HTTP2-Settings");

    /// <summary>The connection options of a message that has no <c>Connection</c> header.</summary>
    public static readonly IReadOnlySet<string> NoConnectionOptions = ImmutableHashSet<string>.Empty;

    /// <summary>Returns whether a header is end-to-end, and is therefore forwarded.</summary>
    /// <param name="connectionOptions">The header names that the message's <c>Connection</c> header lists.</param>
    public static bool IsEndToEnd(string name, IReadOnlySet<string> connectionOptions) =>
        !HopByHop.Contains(name) && (connectionOptions == NoConnectionOptions || !connectionOptions.Contains(name));

    /// <summary>
    /// Returns whether an authorization server may read and change a header. This excludes the headers that affect
    /// routing or message framing.
    /// </summary>
    public static bool IsAccessibleToAuthServer(string name) =>
        HeaderName.Get(name) is { IsValid: true, Canonical: var canonical } && !HopByHop.Contains(canonical)
        && !canonical.Equals("Host", StringComparison.OrdinalIgnoreCase) && !IsFramingHeader(canonical);

    /// <summary>
    /// Sets a header on the endpoint's response. <c>Set-Cookie</c> is added alongside the endpoint's cookies.
    /// </summary>
    public static void AddToResponse(HttpContext context, string name, string?[] values) =>
        context.Response.OnStarting(() =>
        {
            var headers = context.Response.Headers;
            headers[name] = IsSetCookie(name)
                ? new StringValues([.. headers.SetCookie, .. values])
                : new StringValues(values);
            return Task.CompletedTask;
        });

    /// <summary>
    /// Parses the header names in a <c>Connection</c> header. <c>Host</c> is ignored, so that a client cannot get the
    /// <c>Host</c> header removed by listing it.
    /// </summary>
    public static IReadOnlySet<string> ParseConnectionOptions(IEnumerable<string?> connection) => connection
        .SelectMany(value => (value ?? "").Split(
            ',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        .Where(name => !name.Equals("Host", StringComparison.OrdinalIgnoreCase))
        .ToHashSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Parses the <c>Connection</c> header of a response. <c>Keep-Alive</c> is hop-by-hop anyway.</summary>
    public static IReadOnlySet<string> ParseConnectionOptions(HttpResponseMessage response) =>
        response.Headers.NonValidated.TryGetValues("Connection", out var values) && values.ToString() != "keep-alive"
            ? ParseConnectionOptions(values)
            : NoConnectionOptions;

    /// <summary>Returns whether a header determines where a message ends.</summary>
    public static bool IsFramingHeader(string name) =>
        name.Equals("Content-Length", StringComparison.OrdinalIgnoreCase)
        || name.Equals("Transfer-Encoding", StringComparison.OrdinalIgnoreCase);

    private static bool IsSetCookie(string name) => name.Equals("Set-Cookie", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Applies a <c>RequestHeaderModifier</c> or <c>ResponseHeaderModifier</c> filter. A null filter does nothing.
    /// </summary>
    public static void Apply(HttpHeaderFilter? filter, IHeaderDictionary headers)
    {
        foreach (var header in filter?.Set ?? [])
            headers[header.Name] = header.Value;
        foreach (var header in filter?.Add ?? [])
        {
            var existing = headers[header.Name];
            // Cookies can contain commas, so they cannot be joined into one line (RFC 6265, section 3).
            // Browsers ignore an HSTS header that contains a comma (RFC 6797, section 6.1).
            var needsOwnLine = IsSetCookie(header.Name)
                || header.Name.Equals("Strict-Transport-Security", StringComparison.OrdinalIgnoreCase);
            headers[header.Name] = existing.Count == 0 || needsOwnLine
                ? StringValues.Concat(existing, header.Value) : $"{string.Join(',', [.. existing])},{header.Value}";
        }

        foreach (var name in filter?.Remove ?? [])
            headers.Remove(name);
    }
}
