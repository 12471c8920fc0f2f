namespace Clarion.Bgp.Session;

/// <summary>
/// Chooses a node's default BGP Identifier. RFC 6286 allows any nonzero value, but many routers still require a unicast
/// IPv4 address (RFC 4271, section 6.2).
/// </summary>
public static class RouterIds
{
    /// <summary>The number of first octets, from 1 to 126, that an invalid first octet is mapped to.</summary>
    private const uint ReplacementOctetCount = 126;

    /// <summary>The first two octets of the IPv4 link-local block 169.254.0.0/16 (RFC 3927).</summary>
    private const uint LinkLocalBlock = 0xa9fe;

    /// <summary>
    /// Returns the first valid IPv4 address or, if there is none, a valid address derived from a hash.
    /// </summary>
    /// <param name="candidates">The node's stable addresses, in order of preference.</param>
    /// <param name="nodeNameHash">A hash of the node's name.</param>
    public static uint Select(IEnumerable<IpAddress> candidates, uint nodeNameHash)
    {
        ArgumentNullException.ThrowIfNull(candidates);
        foreach (var address in candidates)
        {
            if (address.Family == IpFamily.IPv4 && IsValid((uint)address.Value))
                return (uint)address.Value;
        }

        var generated = nodeNameHash | 1;
        if (IsValid(generated))
            return generated;
        var firstOctet = 1 + ((generated >> 24) % ReplacementOctetCount);
        return (firstOctet << 24) | (generated & 0x00ff_ffff);
    }

    private static bool IsValid(uint id) => new IpAddress(IpFamily.IPv4, id).IsUnicast && id >> 16 != LinkLocalBlock;
}
