using Clarion.Bgp.Messages;
using Clarion.Bgp.Routes;

namespace Clarion.Bgp.Update;

/// <summary>Writes UPDATE messages and packs as many prefixes into each one as fit.</summary>
/// <param name="hasFourOctetAsn">Whether the session uses four-octet AS numbers.</param>
internal sealed class UpdateWriter(bool hasFourOctetAsn)
{
    private const byte Igp = 0;
    private const byte AsSequence = 2;

    /// <summary>
    /// The bytes reserved for the header, both length fields, one IPv6 prefix, and the fixed part of MP_REACH_NLRI with
    /// two next hops.
    /// </summary>
    private const int MessageOverheadBytes = 96;

    /// <summary>Returns whether the attributes and at least one prefix fit in a standard 4,096-byte message.</summary>
    public static bool FitsInMessage(RouteAttributes route) =>
        route.AsPath.Length <= byte.MaxValue
            && GetMaxAttributesSize(route) + MessageOverheadBytes <= MessageHeader.MaxLength;

    /// <summary>
    /// Writes an UPDATE that withdraws as many of the prefixes as fit. All prefixes must be of the given family.
    /// Without prefixes, the message is an End-of-RIB marker (RFC 4724, section 2).
    /// </summary>
    /// <returns>The number of prefixes written.</returns>
    public static int WriteWithdrawal(
        Span<byte> buffer, IpFamily family, ReadOnlySpan<Prefix> prefixes, out int length)
    {
        var writer = BeginUpdate(buffer);
        int count;
        if (family == IpFamily.IPv4)
        {
            var withdrawnStart = BeginLength(ref writer);
            count = WritePrefixes(ref writer, prefixes, reservedBytes: 2);
            EndLength(ref writer, withdrawnStart);
            writer.WriteUInt16(0);
        }
        else
        {
            writer.WriteUInt16(0);
            var attributesStart = BeginLength(ref writer);
            var valueStart = BeginAttribute(ref writer, AttributeFlags.Optional, AttributeType.MpUnreach);
            WriteFamily(ref writer, family);
            count = WritePrefixes(ref writer, prefixes, reservedBytes: 0);
            EndLength(ref writer, valueStart);
            EndLength(ref writer, attributesStart);
        }

        length = MessageHeader.EndMessage(ref writer);
        return count;
    }

    /// <summary>
    /// Writes an UPDATE that advertises as many of the prefixes as fit. All prefixes must be of the same family.
    /// </summary>
    /// <returns>The number of prefixes written, which is at least 1.</returns>
    public int WriteAdvertisement(
        Span<byte> buffer, RouteAttributes route, ReadOnlySpan<Prefix> prefixes, out int length)
    {
        var family = prefixes[0].Network.Family;
        // Older routers accept IPv4 routes only in the original NLRI field, not in MP_REACH_NLRI.
        var usesNlriField = family == IpFamily.IPv4 && route.NextHop.Family == IpFamily.IPv4;
        var writer = BeginUpdate(buffer);
        writer.WriteUInt16(0);
        var attributesStart = BeginLength(ref writer);
        var count = 0;
        if (!usesNlriField)
        {
            var valueStart = BeginAttribute(ref writer, AttributeFlags.Optional, AttributeType.MpReach);
            WriteFamily(ref writer, family);
            writer.WriteByte((byte)route.NextHop.ByteCount);
            writer.WriteAddress(route.NextHop);
            writer.WriteByte(0);
            count = WritePrefixes(ref writer, prefixes, reservedBytes: GetMaxAttributesSize(route));
            EndLength(ref writer, valueStart);
        }

        WriteAttributes(ref writer, route, usesNlriField);
        EndLength(ref writer, attributesStart);
        if (usesNlriField)
            count = WritePrefixes(ref writer, prefixes, reservedBytes: 0);
        length = MessageHeader.EndMessage(ref writer);
        return count;
    }

    /// <summary>Returns an upper bound for the number of bytes that <see cref="WriteAttributes"/> writes.</summary>
    private static int GetMaxAttributesSize(RouteAttributes route) => 64 + (6 * route.AsPath.Length)
        + (4 * route.Communities.Length) + (8 * route.ExtendedCommunities.Length)
        + (12 * route.LargeCommunities.Length);

    private void WriteAttributes(ref BgpWriter writer, RouteAttributes route, bool usesNlriField)
    {
        writer.WriteBytes([(byte)AttributeFlags.Transitive, (byte)AttributeType.Origin, 1, Igp]);
        WriteAsPath(ref writer, AttributeFlags.Transitive, AttributeType.AsPath, route.AsPath, hasFourOctetAsn);
        if (usesNlriField)
        {
            writer.WriteBytes([(byte)AttributeFlags.Transitive, (byte)AttributeType.NextHop, 4]);
            writer.WriteAddress(route.NextHop);
        }

        WriteUInt32Attribute(ref writer, AttributeFlags.Optional, AttributeType.Med, route.Med);
        WriteUInt32Attribute(ref writer, AttributeFlags.Transitive, AttributeType.LocalPref, route.LocalPref);
        const AttributeFlags optionalTransitive = AttributeFlags.Optional | AttributeFlags.Transitive;
        if (!route.Communities.IsEmpty)
        {
            var valueStart = BeginAttribute(ref writer, optionalTransitive, AttributeType.Communities);
            foreach (var community in route.Communities)
                writer.WriteUInt32(community.Value);
            EndLength(ref writer, valueStart);
        }

        if (!route.ExtendedCommunities.IsEmpty)
        {
            var valueStart = BeginAttribute(ref writer, optionalTransitive, AttributeType.ExtendedCommunities);
            foreach (var community in route.ExtendedCommunities)
            {
                writer.WriteUInt32((uint)(community >> 32));
                writer.WriteUInt32((uint)community);
            }

            EndLength(ref writer, valueStart);
        }

        // AS4_PATH carries the AS numbers that do not fit in two octets (RFC 6793, section 4.2.2).
        if (!hasFourOctetAsn && route.AsPath.Any(asn => !asn.FitsInTwoOctets))
            WriteAsPath(ref writer, optionalTransitive, AttributeType.As4Path, route.AsPath, isFourOctet: true);
        WriteLargeCommunities(ref writer, optionalTransitive, route.LargeCommunities);
    }

    private static void WriteAsPath(
        ref BgpWriter writer, AttributeFlags flags, AttributeType type, ImmutableArray<Asn> path, bool isFourOctet)
    {
        var valueStart = BeginAttribute(ref writer, flags, type);
        if (!path.IsEmpty)
            writer.WriteBytes([AsSequence, (byte)path.Length]);
        foreach (var asn in path)
        {
            if (isFourOctet)
                writer.WriteUInt32(asn.Value);
            else
                writer.WriteUInt16(asn.TwoOctetValue);
        }

        EndLength(ref writer, valueStart);
    }

    private static void WriteLargeCommunities(
        ref BgpWriter writer, AttributeFlags flags, ImmutableArray<LargeCommunity> communities)
    {
        if (communities.IsEmpty)
            return;
        var valueStart = BeginAttribute(ref writer, flags, AttributeType.LargeCommunities);
        foreach (var community in communities)
        {
            writer.WriteUInt32(community.GlobalAdministrator);
            writer.WriteUInt32(community.LocalData1);
            writer.WriteUInt32(community.LocalData2);
        }

        EndLength(ref writer, valueStart);
    }

    private static void WriteUInt32Attribute(
        ref BgpWriter writer, AttributeFlags flags, AttributeType type, uint? value)
    {
        if (value is not { } number)
            return;
        writer.WriteBytes([(byte)flags, (byte)type, 4]);
        writer.WriteUInt32(number);
    }

    private static void WriteFamily(ref BgpWriter writer, IpFamily family)
    {
        writer.WriteUInt16(family.ToAfi());
        writer.WriteByte(AddressFamilies.Unicast);
    }

    /// <summary>Writes as many prefixes as fit and returns the count.</summary>
    /// <param name="prefixes">The prefixes, all of the same family.</param>
    /// <param name="reservedBytes">The number of bytes to leave free for the fields that follow.</param>
    private static int WritePrefixes(ref BgpWriter writer, ReadOnlySpan<Prefix> prefixes, int reservedBytes)
    {
        var count = 0;
        if (prefixes.IsEmpty)
            return count;
        reservedBytes += BgpWriter.GetMaxPrefixSize(prefixes[0].Network.Family);
        while (count < prefixes.Length && writer.Remaining >= reservedBytes)
            writer.WritePrefix(in prefixes[count++]);
        return count;
    }

    private static BgpWriter BeginUpdate(Span<byte> buffer)
    {
        var writer = new BgpWriter(buffer);
        MessageHeader.BeginMessage(ref writer, MessageType.Update);
        return writer;
    }

    private static int BeginAttribute(ref BgpWriter writer, AttributeFlags flags, AttributeType type)
    {
        writer.WriteByte((byte)(flags | AttributeFlags.ExtendedLength));
        writer.WriteByte((byte)type);
        return BeginLength(ref writer);
    }

    private static int BeginLength(ref BgpWriter writer)
    {
        writer.WriteUInt16(0);
        return writer.Length;
    }

    private static void EndLength(ref BgpWriter writer, int start) =>
        writer.WriteUInt16At(start - sizeof(ushort), writer.Length - start);
}
