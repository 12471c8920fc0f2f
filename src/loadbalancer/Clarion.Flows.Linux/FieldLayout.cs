using System.Buffers.Binary;
using Clarion.Flows.Probing;
using Clarion.Flows.Rules;
using Clarion.Linux.Netlink;

namespace Clarion.Flows.Linux;

/// <summary>
/// Describes where the kernel reads a field from and how the field is stored in an nftables register.
/// </summary>
/// <param name="Position">The byte offset in a header, or the key of a <c>meta</c> or <c>ct</c> expression.</param>
/// <param name="DataType">The data type that the <c>nft</c> tool uses to print the field in a set.</param>
internal sealed record FieldLayout(FieldSource Source, int Position, int Length, int DataType = 0)
{
    /// <summary>
    /// The layout of a hash. Its data type is <c>mark</c>, the only plain integer type that <c>nft</c> supports in
    /// sets.
    /// </summary>
    private static readonly FieldLayout Hash = new(FieldSource.Meta, 0, 4, DataType: 19);

    /// <summary>The length in bytes, rounded up because each field starts in a new 4-byte register.</summary>
    public int PaddedLength => NetlinkAttribute.Align(Length);

    public static FieldLayout Get(Field field, IpFamily family) => (field, family) switch
    {
        (Field.InputInterface, _) => new FieldLayout(FieldSource.Meta, 4, 4, DataType: 20),
        (Field.Mark, _) => new FieldLayout(FieldSource.Meta, 3, 4),
        (Field.PacketType, _) => new FieldLayout(FieldSource.Meta, 19, 1),
        (Field.EthernetDestination, _) => new FieldLayout(FieldSource.LinkHeader, 0, 6),
        (Field.Protocol, _) => new FieldLayout(FieldSource.Meta, 16, 1, DataType: 12),
        (Field.Source, IpFamily.IPv4) => new FieldLayout(FieldSource.NetworkHeader, 12, 4, DataType: 7),
        (Field.Source, _) => new FieldLayout(FieldSource.NetworkHeader, 8, 16, DataType: 8),
        (Field.Destination, IpFamily.IPv4) => new FieldLayout(FieldSource.NetworkHeader, 16, 4, DataType: 7),
        (Field.Destination, _) => new FieldLayout(FieldSource.NetworkHeader, 24, 16, DataType: 8),
        (Field.Ttl, IpFamily.IPv4) => new FieldLayout(FieldSource.NetworkHeader, 8, 1),
        (Field.Ttl, _) => new FieldLayout(FieldSource.NetworkHeader, 7, 1),
        (Field.FragmentFlags, IpFamily.IPv4) => new FieldLayout(FieldSource.NetworkHeader, 6, 2),
        (Field.SourcePort, _) => new FieldLayout(FieldSource.TransportHeader, 0, 2, DataType: 13),
        (Field.DestinationPort, _) => new FieldLayout(FieldSource.TransportHeader, 2, 2, DataType: 13),
        (Field.TcpFlags, _) => new FieldLayout(FieldSource.TransportHeader, 13, 1),
        (Field.IcmpType, _) => new FieldLayout(FieldSource.TransportHeader, 0, 1),
        (Field.ConntrackState, _) => new FieldLayout(FieldSource.Conntrack, 0, 4),
        (Field.ConntrackStatus, _) => new FieldLayout(FieldSource.Conntrack, 2, 4),
        (Field.ProbeMagic, _) => GetUdpPayloadField(0, 8),
        (Field.ProbeKindAndAck, _) => GetUdpPayloadField(ProbeMessage.KindOffset, 2),
        (Field.ProbeRecipient, IpFamily.IPv4) => GetUdpPayloadField(ProbeMessage.RecipientOffset, 4, dataType: 7),
        (Field.ProbeRecipient, _) => GetUdpPayloadField(ProbeMessage.RecipientOffset, 16, dataType: 8),
        _ => throw new ArgumentOutOfRangeException(nameof(field), field, "The field has no layout."),
    };

    /// <summary>Returns the layout of the registers after a key has been loaded.</summary>
    public static FieldLayout[] GetAll(Key key, IpFamily family) =>
        key.Modulus > 0 ? [Hash] : [.. key.Fields.Select(field => Get(field, family))];

    /// <summary>
    /// Encodes a value. Header fields use network byte order, and <c>meta</c> and <c>ct</c> values use host byte order.
    /// </summary>
    public byte[] Encode(UInt128 value)
    {
        Span<byte> buffer = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(buffer, value);
        var bytes = buffer[^Length..];
        if (Source is FieldSource.Meta or FieldSource.Conntrack && BitConverter.IsLittleEndian)
            bytes.Reverse();
        return bytes.ToArray();
    }

    private static FieldLayout GetUdpPayloadField(int offset, int length, int dataType = 0) =>
        new(FieldSource.TransportHeader, ProbeFrame.UdpHeaderLength + offset, length, dataType);
}

/// <summary>The source of a field. The values for headers are those of <c>enum nft_payload_bases</c>.</summary>
internal enum FieldSource
{
    LinkHeader = 0,
    NetworkHeader = 1,
    TransportHeader = 2,
    Conntrack = 3,
    Meta = 4,
}
