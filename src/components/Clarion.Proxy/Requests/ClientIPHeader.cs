using System.Net;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Addresses;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Requests;

/// <summary>
/// Reads the client address from a header other than <c>X-Forwarded-For</c>: either <c>Forwarded</c> (RFC 7239) or a
/// header with one address, such as <c>CF-Connecting-IP</c>.
/// </summary>
internal static class ClientIPHeader
{
    /// <summary>
    /// Replaces <c>X-Forwarded-For</c> with the address in the configured header, and removes the copies of that header
    /// that a client could have forged.
    /// </summary>
    /// <param name="trustedProxies">The trusted ranges, or null if the peer is not a trusted proxy.</param>
    public static void Convert(IHeaderDictionary headers, string name, IReadOnlyList<Prefix>? trustedProxies)
    {
        if (name.Equals(ForwardedHeaders.ForHeader, StringComparison.OrdinalIgnoreCase))
            return;
        var normalizedName = HeaderRules.NormalizeName(name);
        foreach (var (candidate, _) in HeaderRules.CopyToBuffer(headers))
        {
            var isTrusted = trustedProxies is not null && candidate.Equals(name, StringComparison.OrdinalIgnoreCase);
            if (!isTrusted
                && HeaderRules.NormalizeName(candidate).Equals(normalizedName, StringComparison.OrdinalIgnoreCase))
                headers.Remove(candidate);
        }

        if (trustedProxies is null)
            return;
        // A proxy that sets another header may pass its client's X-Forwarded-For through unchanged.
        headers.Remove(ForwardedHeaders.ForHeader);
        var value = headers[name].ToString();
        if (name.Equals("Forwarded", StringComparison.OrdinalIgnoreCase))
            ConvertForwarded(headers, value, trustedProxies);
        else if (value.Length > 0)
            headers[ForwardedHeaders.ForHeader] = ParseAddress(value).ToString();
    }

    /// <summary>
    /// Takes the address and the scheme from the rightmost element with an untrusted address. The value is parsed from
    /// the right, so that an open quote from the client cannot hide the elements of the trusted proxies.
    /// </summary>
    private static void ConvertForwarded(
        IHeaderDictionary headers, ReadOnlySpan<char> elements, IReadOnlyList<Prefix> trustedProxies)
    {
        headers.Remove(ForwardedHeaders.ProtoHeader);
        while (elements.Length > 0)
        {
            var element = TakeLast(ref elements, ',');
            var address = ParseAddress(FindParameter(element, "for="));
            if (elements.Length > 0 && SourceRanges.IsAllowed(trustedProxies, address))
                continue;
            headers[ForwardedHeaders.ForHeader] = address.ToString();
            if (FindParameter(element, "proto=").ToString().ToLowerInvariant() is ("http" or "https") and var scheme)
                headers[ForwardedHeaders.ProtoHeader] = scheme;
            return;
        }
    }

    /// <returns>The value without quotes, or an empty span if the parameter is missing or repeated.</returns>
    private static ReadOnlySpan<char> FindParameter(ReadOnlySpan<char> element, string prefix)
    {
        ReadOnlySpan<char> value = default;
        var count = 0;
        while (element.Length > 0)
        {
            var pair = TakeLast(ref element, ';');
            if (!pair.StartsWith(prefix, StringComparison.OrdinalIgnoreCase))
                continue;
            value = pair[prefix.Length..].Trim('"');
            count++;
        }

        return count == 1 ? value : default;
    }

    /// <summary>Removes and returns the last item of a list. A separator in a quoted string does not count.</summary>
    private static ReadOnlySpan<char> TakeLast(scoped ref ReadOnlySpan<char> list, char separator)
    {
        var isQuoted = false;
        var position = list.Length - 1;
        for (; position >= 0 && (isQuoted || list[position] != separator); position--)
        {
            if (list[position] == '"' && !IsEscaped(list, position))
                isQuoted = !isQuoted;
        }

        var item = list[(position + 1)..].Trim();
        list = list[..Math.Max(position, 0)];
        return item;
    }

    private static bool IsEscaped(ReadOnlySpan<char> text, int position) =>
        (position - text[..position].TrimEnd('\\').Length) % 2 == 1;

    /// <summary>
    /// Parses an address with an optional port. Anything else is the unspecified address, so that the client does not
    /// inherit the permissions of the trusted proxy.
    /// </summary>
    private static IPAddress ParseAddress(ReadOnlySpan<char> text) =>
        !text.Contains(',') && IPEndPoint.TryParse(text.Trim(), out var endpoint) ? endpoint.Address : IPAddress.Any;
}
