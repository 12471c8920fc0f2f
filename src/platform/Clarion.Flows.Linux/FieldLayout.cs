using System.Buffers.Binary;
using Clarion.Flows.Rules;
using Clarion.Linux.Netlink;

namespace Clarion.Flows.Linux;

/// <summary>Where the kernel finds a field, and how it looks in a register.</summary>
/// <param name="Position">The offset in a header, or the key of <c>meta</c> or <c>ct</c>.</param>
/// <param name="DataType">By which the nft program prints it in a set.</param>
internal sealed record FieldLayout(FieldSource Source, int Position, int Length, int DataType = 0)
{
    /// <summary>Printed as a mark, the one plain number that nft knows a set of.</summary>
    private static readonly FieldLayout Hash = new(FieldSource.Meta, 0, 4, DataType: 19);

    /// <summary>Each field begins a register of four bytes.</summary>
    public int PaddedLength => NetlinkAttribute.Align(Length);

    public static FieldLayout Of(Field field, IpFamily family) => (field, family) switch
    {
        (Field.InputInterface, _) => new(FieldSource.Meta, 4, 4, DataType: 20),
        (Field.PacketType, _) => new(FieldSource.Meta, 19, 1),
        (Field.EthernetDestination, _) => new(FieldSource.LinkHeader, 0, 6),
        (Field.Protocol, _) => new(FieldSource.Meta, 16, 1, DataType: 12),
        (Field.Source, IpFamily.IPv4) => new(FieldSource.NetworkHeader, 12, 4, DataType: 7),
        (Field.Source, _) => new(FieldSource.NetworkHeader, 8, 16, DataType: 8),
        (Field.Destination, IpFamily.IPv4) => new(FieldSource.NetworkHeader, 16, 4, DataType: 7),
        (Field.Destination, _) => new(FieldSource.NetworkHeader, 24, 16, DataType: 8),
        (Field.Ttl, IpFamily.IPv4) => new(FieldSource.NetworkHeader, 8, 1),
        (Field.Ttl, _) => new(FieldSource.NetworkHeader, 7, 1),
        (Field.SourcePort, _) => new(FieldSource.TransportHeader, 0, 2, DataType: 13),
        (Field.DestinationPort, _) => new(FieldSource.TransportHeader, 2, 2, DataType: 13),
        (Field.TcpFlags, _) => new(FieldSource.TransportHeader, 13, 1),
        (Field.IcmpType, _) => new(FieldSource.TransportHeader, 0, 1),
        (Field.ConntrackState, _) => new(FieldSource.Conntrack, 0, 4),
        (Field.ConntrackStatus, _) => new(FieldSource.Conntrack, 2, 4),
        _ => throw new ArgumentOutOfRangeException(nameof(field), field, "a field without a layout"),
    };

    /// <summary>What is in the registers once a key is loaded.</summary>
    public static FieldLayout[] Of(Key key, IpFamily family) =>
        key.Modulus > 0 ? [Hash] : [.. key.Fields.Select(field => Of(field, family))];

    /// <summary>What is not from a header is in the machine's order.</summary>
    public byte[] BytesOf(UInt128 value)
    {
        Span<byte> all = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(all, value);
        var bytes = all[^Length..];
        if (Source is FieldSource.Meta or FieldSource.Conntrack && BitConverter.IsLittleEndian)
            bytes.Reverse();
        return bytes.ToArray();
    }
}

/// <summary>The headers have the numbers of <c>enum nft_payload_bases</c>.</summary>
internal enum FieldSource
{
    LinkHeader = 0,
    NetworkHeader = 1,
    TransportHeader = 2,
    Conntrack = 3,
    Meta = 4,
}
