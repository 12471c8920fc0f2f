using System.Net;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;

namespace Clarion.Proxy.Requests;

/// <summary>
/// Reads the client address that a trusted proxy reports in <c>X-Forwarded-For</c>, in <c>Forwarded</c> (RFC 7239) or
/// in a header with one address, such as <c>CF-Connecting-IP</c>.
/// </summary>
internal static class ClientIPHeader
{
    /// <summary>
    /// Reads the port's client IP header and the scheme. No other header is accepted, because a proxy may pass other
    /// headers through from its client unchanged.
    /// </summary>
    /// <returns>The values for <c>X-Forwarded-For</c> and <c>X-Forwarded-Proto</c>. Each can be empty.</returns>
    public static (string Chain, string Scheme) Read(IHeaderDictionary received, GatewayPort port)
    {
        var name = port.ClientIPHeader ?? ForwardedHeaders.For.Text;
        var value = received[name].ToString();
        if (name.Equals("Forwarded", StringComparison.OrdinalIgnoreCase))
            return ParseForwarded(value, port.TrustedProxies!);
        var isChain = value.Length == 0 || name.Equals(ForwardedHeaders.For.Text, StringComparison.OrdinalIgnoreCase);
        return (isChain ? value : ParseAddress(value).ToString(), received[ForwardedHeaders.Proto.Text].ToString());
    }

    /// <summary>
    /// Takes the address and the scheme from the rightmost element with an untrusted address. The value is parsed from
    /// the right, so that an open quote from the client cannot hide the elements of the trusted proxies.
    /// </summary>
    private static (string Address, string Scheme) ParseForwarded(
        ReadOnlySpan<char> elements, IReadOnlyList<Prefix> trustedProxies)
    {
        while (elements.Length > 0)
        {
            var element = TakeLast(ref elements, ',');
            var address = ParseAddress(FindParameter(element, "for="));
            if (elements.Length > 0 && SourceRanges.IsAllowed(trustedProxies, address))
                continue;
            var scheme = FindParameter(element, "proto=").ToString().ToLowerInvariant();
            return (address.ToString(), scheme is "http" or "https" ? scheme : "");
        }

        return ("", "");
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
