using Clarion.Bgp.Messages;

namespace Clarion.Bgp.Update;

/// <summary>
/// Validates individual path attributes and selects the error handling for malformed ones (RFC 7606).
/// </summary>
internal static class AttributeRules
{
    /// <summary>The size in bytes of the fixed part of MP_REACH_NLRI and MP_UNREACH_NLRI (RFC 4760).</summary>
    private const int MinMpReachLength = 5;
    private const int MinMpUnreachLength = 3;

    /// <summary>The accepted AS_PATH segment types (RFC 4271, section 4.3, and RFC 5065, section 3).</summary>
    private const byte AsSequence = 2;
    private const byte ConfederationSequence = 3;

    /// <summary>
    /// Returns the error handling that an attribute requires. Section numbers in this method refer to RFC 7606 unless
    /// stated otherwise.
    /// </summary>
    public static ErrorHandling Validate(
        AttributeFlags flags, AttributeType type, ReadOnlySpan<byte> value, bool isInternal, bool hasFourOctetAsn)
    {
        // Section 5.3: with wrong flags, the prefixes in a multiprotocol attribute cannot be trusted.
        if (!HasValidFlags(flags, type))
            return type is AttributeType.MpReach or AttributeType.MpUnreach
                ? ErrorHandling.SessionReset : ErrorHandling.TreatAsWithdraw;
        return type switch
        {
            // Sections 7.1 to 7.4.
            AttributeType.Origin => WithdrawUnless(value is [<= 2]),
            AttributeType.AsPath => WithdrawUnless(IsValidAsPath(value, hasFourOctetAsn ? 4 : 2)),
            AttributeType.NextHop or AttributeType.Med => WithdrawUnless(value.Length == 4),
            // Sections 7.5, 7.9 and 7.10: these attributes are discarded if they come from an eBGP peer.
            AttributeType.LocalPref or AttributeType.OriginatorId when isInternal => WithdrawUnless(value.Length == 4),
            AttributeType.ClusterList when isInternal => WithdrawUnless(IsNonEmptyList(4, value)),
            AttributeType.LocalPref or AttributeType.OriginatorId or AttributeType.ClusterList =>
                ErrorHandling.AttributeDiscard,
            // Sections 7.6 and 7.7, RFC 6793 section 6.
            AttributeType.AtomicAggregate => DiscardUnless(value.IsEmpty),
            AttributeType.Aggregator => DiscardUnless(value.Length == (hasFourOctetAsn ? 8 : 6)),
            AttributeType.As4Path => DiscardUnless(!hasFourOctetAsn && IsValidAsPath(value, 4)),
            AttributeType.As4Aggregator => DiscardUnless(!hasFourOctetAsn && value.Length == 8),
            // Sections 7.8, 7.14 and 7.15, RFC 8092 section 5, RFC 9234 section 5.
            AttributeType.Communities => WithdrawUnless(IsNonEmptyList(4, value)),
            AttributeType.ExtendedCommunities => WithdrawUnless(IsNonEmptyList(8, value)),
            AttributeType.Ipv6ExtendedCommunities => WithdrawUnless(IsNonEmptyList(20, value)),
            AttributeType.LargeCommunities => WithdrawUnless(IsNonEmptyList(12, value)),
            AttributeType.OnlyToCustomer => WithdrawUnless(value.Length == 4),
            // Sections 7.11 and 7.12: if the lengths are wrong, the prefixes cannot be located.
            AttributeType.MpReach => ResetUnless(
                value.Length >= MinMpReachLength && value[3] <= value.Length - MinMpReachLength
                    && HasValidNextHopLength(value)),
            AttributeType.MpUnreach => ResetUnless(value.Length >= MinMpUnreachLength),
            _ => ErrorHandling.None,
        };
    }

    /// <summary>
    /// Returns whether an unrecognized attribute is flagged as well-known, which is an error (RFC 4271, section 6.3).
    /// </summary>
    public static bool IsUnknownWellKnown(AttributeFlags flags, AttributeType type) =>
        (flags & AttributeFlags.Optional) == 0 && !Enum.IsDefined(type);

    /// <summary>
    /// Returns whether the Optional and Transitive flags match the attribute type (RFC 7606, section 3, item c).
    /// </summary>
    private static bool HasValidFlags(AttributeFlags flags, AttributeType type)
    {
        var expected = type switch
        {
            AttributeType.Origin or AttributeType.AsPath or AttributeType.NextHop or AttributeType.LocalPref
                or AttributeType.AtomicAggregate => AttributeFlags.Transitive,
            AttributeType.Med or AttributeType.OriginatorId or AttributeType.ClusterList or AttributeType.MpReach
                or AttributeType.MpUnreach => AttributeFlags.Optional,
            _ when Enum.IsDefined(type) => AttributeFlags.Optional | AttributeFlags.Transitive,
            _ => flags & (AttributeFlags.Optional | AttributeFlags.Transitive),
        };
        return (flags & (AttributeFlags.Optional | AttributeFlags.Transitive)) == expected;
    }

    /// <summary>
    /// Checks the next hop length in MP_REACH_NLRI (RFC 2545, section 3, and RFC 8950, section 3). Any length is
    /// accepted for an unsupported family.
    /// </summary>
    private static bool HasValidNextHopLength(ReadOnlySpan<byte> mpReach)
    {
        var family = AddressFamilies.Find((ushort)((mpReach[0] << 8) | mpReach[1]), mpReach[2]);
        var length = mpReach[3];
        return family is null || length is 16 or 32 || (family == IpFamily.IPv4 && length == 4);
    }

    /// <summary>
    /// Checks that the segments fill the attribute exactly (RFC 4271, section 4.3) and contain neither AS 0 (RFC 7607)
    /// nor AS sets (RFC 9774).
    /// </summary>
    private static bool IsValidAsPath(ReadOnlySpan<byte> value, int asnSize)
    {
        var reader = new WireReader(value);
        while (!reader.IsEmpty)
        {
            var segmentType = reader.ReadByte();
            var count = reader.ReadByte();
            if (segmentType is not (AsSequence or ConfederationSequence) || count == 0)
                return false;
            for (var i = 0; i < count; i++)
            {
                if ((asnSize == 4 ? reader.ReadUInt32() : reader.ReadUInt16()) == 0)
                    return false;
            }
        }

        return !reader.IsTruncated;
    }

    private static bool IsNonEmptyList(int itemSize, ReadOnlySpan<byte> value) =>
        !value.IsEmpty && value.Length % itemSize == 0;

    private static ErrorHandling WithdrawUnless(bool isValid) =>
        isValid ? ErrorHandling.None : ErrorHandling.TreatAsWithdraw;

    private static ErrorHandling DiscardUnless(bool isValid) =>
        isValid ? ErrorHandling.None : ErrorHandling.AttributeDiscard;

    private static ErrorHandling ResetUnless(bool isValid) => isValid ? ErrorHandling.None : ErrorHandling.SessionReset;
}
