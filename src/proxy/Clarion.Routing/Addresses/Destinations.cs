using System.Net;

namespace Clarion.Routing.Addresses;

/// <summary>
/// The address check for every host that a tenant chooses, which prevents server-side request forgery (SSRF). The
/// translation applies it to literal addresses, and the proxy to each address that it is about to connect to.
/// </summary>
public static class Destinations
{
    /// <summary>The fix for a host that is rejected because it is <see cref="DestinationKind.Private"/>.</summary>
    public const string ConsentRemedy =
        "Ask the cluster operator to set the Helm value gateway.allowExternalNames (--allow-external-names)";

    /// <summary>The fix for a host that is rejected because it is the API server or a kubelet.</summary>
    public const string ControlPlaneRemedy =
        "Use another server, or ask the cluster operator to set the Helm value gateway.allowControlPlaneBackends.";

    private static readonly ImmutableArray<Prefix> ForbiddenRanges = ParsePrefixes(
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

    /// <summary>The ranges that are not globally reachable (IANA's special-purpose address registries).</summary>
    private static readonly ImmutableArray<Prefix> PrivateRanges = ParsePrefixes(
        // Private use (RFC 1918), shared address space (RFC 6598) and the reserved range, which some clusters use.
        "10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "240.0.0.0/4",
        // Protocol assignments, benchmarking and documentation.
        "192.0.0.0/24", "198.18.0.0/15", "192.0.2.0/24", "198.51.100.0/24", "203.0.113.0/24", "2001::/23",
        "2001:db8::/32", "3fff::/20",
        // Everything outside IPv6 global unicast (2000::/3), including unique local addresses.
        "::/3", "4000::/2", "8000::/1");

    /// <summary>The IPv4-translated addresses (RFC 2765) and the well-known NAT64 prefix (RFC 6052).</summary>
    private static readonly ImmutableArray<Prefix> TranslatedRanges = ParsePrefixes("::ffff:0:0:0/96", "64:ff9b::/96");

    /// <summary>The 6to4 addresses (RFC 3056), which have an IPv4 address in the 32 bits after the prefix.</summary>
    private static readonly Prefix SixToFour = Prefix.Create(IpAddress.ParseOrThrow("2002::"), 16);

    /// <summary>Classifies an address. IPv4-mapped, NAT64 and 6to4 addresses count as their IPv4 address.</summary>
    public static DestinationKind Classify(IPAddress address)
    {
        var destination = Unwrap(address);
        if (ForbiddenRanges.Any(range => range.Contains(destination)))
            return DestinationKind.Forbidden;
        return PrivateRanges.Any(range => range.Contains(destination))
            ? DestinationKind.Private
            : DestinationKind.Public;
    }

    /// <summary>Returns the IPv4 address that an IPv6 address stands for, or otherwise the address itself.</summary>
    public static IpAddress Unwrap(IPAddress original)
    {
        ArgumentNullException.ThrowIfNull(original);
        var address = IpAddress.From(original.IsIPv4MappedToIPv6 ? original.MapToIPv4() : original);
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

/// <summary>Determines whether a tenant can make the proxy connect to an address.</summary>
public enum DestinationKind
{
    /// <summary>An address on the internet, which the tenant could also reach without the proxy.</summary>
    Public,

    /// <summary>An address in the cluster or on the LAN. It can need the operator's consent.</summary>
    Private,

    /// <summary>A loopback, unspecified, link-local, multicast or metadata address. It is never allowed.</summary>
    Forbidden,
}
