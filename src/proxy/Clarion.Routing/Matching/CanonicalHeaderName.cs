using System.Buffers;
using System.Collections.Frozen;
using Clarion.Api.Views;

namespace Clarion.Routing.Matching;

/// <summary>
/// Defines which names identify the same request header. CGI, WSGI and PHP convert names to variable names, in which
/// hyphens, underscores and other punctuation are indistinguishable (RFC 3875, section 4.1.18).
/// </summary>
public static class CanonicalHeaderName
{
    private static readonly SearchValues<char> CanonicalCharacters = SearchValues.Create(
        "-0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>
    /// The headers that applications trust because this proxy, ingress-nginx or a common nginx or HAProxy configuration
    /// sets or removes them. A CGI program would use <c>Proxy</c> as its HTTP proxy (CVE-2016-5385). Kestrel renames
    /// <c>Content-Length</c> to <c>X-Content-Length</c> if the request is also chunked.
    /// </summary>
    private static readonly FrozenSet<string> ReservedNames = FrozenSet.Create(
        StringComparer.OrdinalIgnoreCase,
        "Forwarded", "X-Real-IP", "Client-Cert", "Client-Cert-Chain", "X-Client-Verify", "X-Client-DN", "X-Scheme",
        "X-Original-URI", "X-Original-URL", "X-Original-Method", "X-Sent-From", "Proxy", "X-Content-Length",
        CheckRequestView.IdHeader);

    /// <summary>The prefixes of further reserved headers, including those of Envoy and Traefik.</summary>
    private static readonly string[] ReservedPrefixes =
        ["X-Forwarded-", "X-Original-Forwarded-", "X-Envoy-", "SSL-Client-", "X-SSL-", "X-Client-Cert"];

    /// <summary>Treats all spellings of a header's name as equal.</summary>
    public static IEqualityComparer<string> Comparer { get; } = EqualityComparer<string>.Create(
        (left, right) => Create(left ?? "").Equals(Create(right ?? ""), StringComparison.OrdinalIgnoreCase),
        name => Create(name).GetHashCode(StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns whether a name has only letters, digits and hyphens.</summary>
    public static bool IsCanonical(string name) => !name.AsSpan().ContainsAnyExcept(CanonicalCharacters);

    /// <summary>Returns whether a canonical name is one that only proxies may set.</summary>
    public static bool IsReserved(string name) => ReservedNames.Contains(name)
        || Array.Exists(ReservedPrefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    /// <summary>Replaces all other characters with hyphens. Compare the results without regard to case.</summary>
    /// <returns>The same instance if the name is already canonical.</returns>
    public static string Create(string name) => IsCanonical(name)
        ? name
        : string.Create(name.Length, name, static (result, source) =>
        {
            for (var i = 0; i < source.Length; i++)
                result[i] = char.IsAsciiLetterOrDigit(source[i]) ? source[i] : '-';
        });
}
