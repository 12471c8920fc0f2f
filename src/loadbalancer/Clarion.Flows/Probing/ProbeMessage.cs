using System.Buffers.Binary;

namespace Clarion.Flows.Probing;

/// <summary>A path probe or its ack. It is the start of a UDP payload.</summary>
/// <remarks>
/// The layout is: magic (8 bytes), kind (1), flags (1), pod MTU (2), nonce (8), recipient (16), sender (16) and
/// signature (20, see <see cref="ProbeKeys"/>). An IPv4 address uses the first four bytes of its field.
/// </remarks>
/// <param name="Nonce">A random number for each probe round, so that an earlier ack cannot be replayed.</param>
/// <param name="Sender">The InternalIP of the sending node.</param>
/// <param name="Recipient">The InternalIP of the receiving node.</param>
public readonly record struct ProbeMessage(ProbeKind Kind, long Nonce, IpAddress Sender, IpAddress Recipient)
{
    /// <summary>The length of a message in bytes.</summary>
    public const int Length = SignatureOffset + ProbeKeys.SignatureLength;

    /// <summary>The first eight bytes of a message: "ClrnFlw1" in ASCII.</summary>
    public const ulong Magic = 0x436c_726e_466c_7731;

    /// <summary>The offset of <see cref="Kind"/> in bytes.</summary>
    public const int KindOffset = 8;

    /// <summary>The offset of <see cref="Recipient"/> in bytes.</summary>
    public const int RecipientOffset = 20;

    /// <summary>The offset of the signature in bytes. The signature covers everything before it.</summary>
    public const int SignatureOffset = 52;

    private const byte AckFlag = 1;
    private const byte ReplyFlag = 2;
    private const int FlagsOffset = 9;
    private const int PodMtuOffset = 10;
    private const int NonceOffset = 12;
    private const int SenderOffset = 36;

    public bool IsAck { get; init; }

    /// <summary>In an ack, whether the sending node has also sent a <see cref="ProbeKind.Reply"/>.</summary>
    public bool HasReply { get; init; }

    /// <summary>In an ack, the lowest MTU in bytes between the sending node and its pods.</summary>
    public ushort PodMtu { get; init; }

    /// <summary>Returns whether a UDP payload starts like a probe or an ack.</summary>
    public static bool HasMagic(ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.TryReadUInt64BigEndian(payload, out var magic) && magic == Magic;

    /// <summary>Authenticates and parses an untrusted UDP payload. Bytes after the message are padding.</summary>
    public static bool TryRead(ReadOnlySpan<byte> payload, IpFamily family, ProbeKeys keys, out ProbeMessage message)
    {
        message = default;
        if (payload.Length < Length || !HasMagic(payload) || payload[KindOffset] > (byte)ProbeKind.Reply)
            return false;
        if (!keys.Verify(payload[..SignatureOffset], payload[SignatureOffset..Length]))
            return false;

        var addressLength = new IpAddress(family, 0).ByteCount;
        message = new ProbeMessage(
            (ProbeKind)payload[KindOffset],
            BinaryPrimitives.ReadInt64BigEndian(payload[NonceOffset..]),
            IpAddress.FromBytes(payload.Slice(SenderOffset, addressLength)),
            IpAddress.FromBytes(payload.Slice(RecipientOffset, addressLength)))
        {
            IsAck = (payload[FlagsOffset] & AckFlag) != 0,
            HasReply = (payload[FlagsOffset] & ReplyFlag) != 0,
            PodMtu = BinaryPrimitives.ReadUInt16BigEndian(payload[PodMtuOffset..]),
        };
        return true;
    }

    /// <summary>Creates the ack for this probe.</summary>
    public ProbeMessage CreateAck(ushort podMtu) =>
        new ProbeMessage(Kind, Nonce, Recipient, Sender) { IsAck = true, PodMtu = podMtu };

    /// <summary>Writes the signed message to the first <see cref="Length"/> bytes of a buffer.</summary>
    public void Write(Span<byte> payload, ProbeKeys keys)
    {
        payload[..Length].Clear();
        BinaryPrimitives.WriteUInt64BigEndian(payload, Magic);
        payload[KindOffset] = (byte)Kind;
        var ackFlag = IsAck ? AckFlag : 0;
        var replyFlag = HasReply ? ReplyFlag : 0;
        payload[FlagsOffset] = (byte)(ackFlag | replyFlag);
        BinaryPrimitives.WriteUInt16BigEndian(payload[PodMtuOffset..], PodMtu);
        BinaryPrimitives.WriteInt64BigEndian(payload[NonceOffset..], Nonce);
        Recipient.WriteBytes(payload[RecipientOffset..]);
        Sender.WriteBytes(payload[SenderOffset..]);
        keys.Sign(payload[..SignatureOffset], payload[SignatureOffset..Length]);
    }
}

/// <summary>The probes of one round, in the order in which they are sent.</summary>
public enum ProbeKind
{
    /// <summary>A forwarded packet of the minimum size.</summary>
    Small,

    /// <summary>A forwarded packet as large as the largest TCP segment.</summary>
    Segment,

    /// <summary>A forwarded packet as large as the largest unfragmented datagram.</summary>
    Datagram,

    /// <summary>A forwarded IPv4 packet that counts only if it arrives without the Don't Fragment flag.</summary>
    Fragmentable,

    /// <summary>
    /// An ordinary datagram to the gossip port. Its ack shows that the speaker runs and that acks get through, so the
    /// loss of another probe is a fault of the forwarding path.
    /// </summary>
    Control,

    /// <summary>
    /// A second ack for the <see cref="Segment"/> probe. Like a reply to a client, it has a load balancer IP as its
    /// source. No probe has this kind.
    /// </summary>
    Reply,
}

/// <summary>A probe to send.</summary>
/// <param name="Bytes">The size of the IP packet, or 0 for the minimum size.</param>
public readonly record struct OutgoingProbe(ProbeMessage Message, int Bytes = 0);
