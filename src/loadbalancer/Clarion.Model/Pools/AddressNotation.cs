using System.Globalization;
using System.Net;

namespace Clarion.Model.Pools;

/// <summary>
/// Normalizes two nonstandard notations: a prefix length with leading zeros, and IPv4-mapped IPv6 addresses
/// (<c>::ffff:192.0.2.0/120</c>). Stored pools can use these notations because MetalLB accepted them. Other software
/// rejects them or interprets them differently.
/// </summary>
internal static class AddressNotation
{
    /// <summary>The length of the IPv4-mapped prefix <c>::ffff:0:0/96</c> (RFC 4291, section 2.5.5.2).</summary>
    private const int MappedPrefixLength = 96;

    /// <summary>
    /// Returns the entry in standard notation, or null if it uses neither of the nonstandard notations.
    /// </summary>
    public static string? Normalize(string entry)
    {
        if (entry.Split('-') is [var first, var last])
        {
            var unmappedFirst = UnmapIpv4(first);
            var unmappedLast = UnmapIpv4(last);
            return (unmappedFirst ?? unmappedLast) is null
                ? null
                : $"{unmappedFirst ?? first.Trim()}-{unmappedLast ?? last.Trim()}";
        }

        if (entry.Split('/') is not [var address, var lengthText]
            || !int.TryParse(lengthText.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var length))
            return null;
        if (UnmapIpv4(address) is { } unmapped)
            return length < MappedPrefixLength ? null : $"{unmapped}/{length - MappedPrefixLength}";
        return lengthText is ['0', _, ..] ? $"{address}/{length}" : null;
    }

    private static string? UnmapIpv4(string text)
    {
        if (text.AsSpan().ContainsAny('%', '[') || !IPAddress.TryParse(text.Trim(), out var address))
            return null;

        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4().ToString() : null;
    }
}
