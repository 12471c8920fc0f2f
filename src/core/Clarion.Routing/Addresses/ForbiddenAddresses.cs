using System.Net;

namespace Clarion.Routing.Addresses;

/// <summary>
/// The addresses to which Clarion never connects if a tenant chooses the host, to prevent server-side request forgery
/// (SSRF). Private addresses are allowed, because most backends have one.
/// </summary>
public static class ForbiddenAddresses
{
    private static readonly ImmutableArray<Prefix> Ranges = ParsePrefixes(
        // Unspecified and loopback. The IPv6 range includes the deprecated IPv4-compatible addresses (RFC 4291).
        "0.0.0.0/8", "127.0.0.0/8", "::/96",
        // Link-local, which includes the IPv4 metadata service of most clouds.
        "169.254.0.0/16", "fe80::/10",
        // Multicast and broadcast.
        "224.0.0.0/4", "255.255.255.255/32", "ff00::/8",
        // The metadata services of Alibaba Cloud, Azure and Oracle Cloud.
        "100.100.100.200/32", "168.63.129.16/32", "192.0.0.192/32",
        // The IPv6 metadata services of AWS, Google Cloud, Oracle Cloud, Akamai and Scaleway.
        "fd00:ec2::/64", "fd20:ce::254/128", "fd00:c1::a9fe:a9fe/128", "fd00:a9fe:a9fe::1/128", "fd00:42::42/128",
        // Local-use NAT64 (RFC 8215) and Teredo (RFC 4380), whose IPv4 destination depends on the network's setup.
        "64:ff9b:1::/48", "2001::/32");

    /// <summary>The IPv4-translated addresses (RFC 2765) and the well-known NAT64 prefix (RFC 6052).</summary>
    private static readonly ImmutableArray<Prefix> TranslatedRanges = ParsePrefixes("::ffff:0:0:0/96", "64:ff9b::/96");

    /// <summary>The 6to4 addresses (RFC 3056), which have an IPv4 address in the 32 bits after the prefix.</summary>
    private static readonly Prefix SixToFour = Prefix.Create(IpAddress.ParseOrThrow("2002::"), 16);

    /// <summary>
    /// Returns whether an address is loopback, unspecified, link-local, multicast or a cloud metadata service, or is an
    /// IPv4-mapped, NAT64 or 6to4 form of such an address.
    /// </summary>
    public static bool IsForbidden(IPAddress address)
    {
        ArgumentNullException.ThrowIfNull(address);
        var destination = Unwrap(IpAddress.From(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address));
        return Ranges.Any(range => range.Contains(destination));
    }

    /// <summary>Returns the IPv4 address that an IPv6 address stands for, or otherwise the address itself.</summary>
    private static IpAddress Unwrap(IpAddress address)
    {
        if (TranslatedRanges.Any(range => range.Contains(address)))
            return new IpAddress(IpFamily.IPv4, address.Value & uint.MaxValue);
        return SixToFour.Contains(address)
            ? new IpAddress(IpFamily.IPv4, (address.Value >> 80) & uint.MaxValue)
            : address;
    }

    private static ImmutableArray<Prefix> ParsePrefixes(params string[] texts) =>
    [
        .. texts.Select(text => Prefix.TryParse(text, out var prefix)
            ? prefix
            : throw new FormatException($"Invalid CIDR \"{text}\".")),
    ];
}
