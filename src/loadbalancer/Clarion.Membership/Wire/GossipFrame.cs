using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Clarion.Membership.Wire;

/// <summary>
/// The header of an Ethernet frame that carries an encrypted gossip datagram on a served network. The frames need no IP
/// address, and IP firewalls do not filter them.
/// </summary>
/// <remarks>
/// <code>
/// destination MAC (6) | source MAC (6) | EtherType (2) | "CLG1" (4) | recipient (8) | datagram length (2) | datagram
/// </code>
/// </remarks>
/// <param name="Destination">The recipient's MAC address, or the broadcast address if it is unknown.</param>
/// <param name="Source">The sender's MAC address.</param>
/// <param name="Recipient">The result of <see cref="GetRecipientId"/>, or <see cref="AllNodes"/>.</param>
public readonly record struct GossipFrame(MacAddress Destination, MacAddress Source, ulong Recipient)
{
    /// <summary>Local Experimental EtherType 1 (IEEE Std 802).</summary>
    public const ushort EtherType = 0x88b5;

    /// <summary>The length of the header in bytes.</summary>
    public const int HeaderLength = 28;

    /// <summary>The recipient of a beacon.</summary>
    public const ulong AllNodes = 0;

    private const int EtherTypeOffset = 12;
    private const int ProtocolOffset = 14;
    private const int RecipientOffset = 18;
    private const int LengthOffset = 26;

    /// <summary>Distinguishes these frames from those of other protocols that use the same EtherType.</summary>
    private static ReadOnlySpan<byte> Protocol => "CLG1"u8;

    /// <summary>
    /// Returns the ID that addresses a node. It includes the node IP, because two clusters on one network can have the
    /// same node names and the same key.
    /// </summary>
    public static ulong GetRecipientId(NodeName node, IpAddress nodeAddress) =>
        BinaryPrimitives.ReadUInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{node}/{nodeAddress}")));

    /// <summary>Decodes a frame. It never throws, and it ignores padding after the datagram.</summary>
    /// <returns>False if the frame is truncated or belongs to another protocol.</returns>
    public static bool TryRead(ReadOnlySpan<byte> frame, out GossipFrame header, out ReadOnlySpan<byte> datagram)
    {
        header = default;
        datagram = default;
        if (frame.Length < HeaderLength || !frame[ProtocolOffset..].StartsWith(Protocol))
            return false;
        var length = BinaryPrimitives.ReadUInt16BigEndian(frame[LengthOffset..]);
        if (length > frame.Length - HeaderLength)
            return false;

        header = new GossipFrame(
            MacAddress.FromBytes(frame),
            MacAddress.FromBytes(frame[MacAddress.ByteCount..]),
            BinaryPrimitives.ReadUInt64BigEndian(frame[RecipientOffset..]));
        datagram = frame.Slice(HeaderLength, length);
        return true;
    }

    /// <summary>Writes the header and the datagram.</summary>
    /// <returns>The length of the frame in bytes.</returns>
    public int Write(ReadOnlySpan<byte> datagram, Span<byte> frame)
    {
        Destination.WriteBytes(frame);
        Source.WriteBytes(frame[MacAddress.ByteCount..]);
        BinaryPrimitives.WriteUInt16BigEndian(frame[EtherTypeOffset..], EtherType);
        Protocol.CopyTo(frame[ProtocolOffset..]);
        BinaryPrimitives.WriteUInt64BigEndian(frame[RecipientOffset..], Recipient);
        BinaryPrimitives.WriteUInt16BigEndian(frame[LengthOffset..], (ushort)datagram.Length);
        datagram.CopyTo(frame[HeaderLength..]);
        return HeaderLength + datagram.Length;
    }
}
