using System.Buffers.Binary;

namespace Clarion.Bfd;

/// <summary>
/// A BFD control packet without an authentication section (RFC 5880, section 4.1). Intervals are encoded as whole
/// microseconds.
/// </summary>
public readonly record struct BfdPacket
{
    /// <summary>The size in bytes of a control packet without authentication.</summary>
    public const int Size = 24;

    private const int Version = 1;
    private const byte PollBit = 0x20;
    private const byte FinalBit = 0x10;
    private const byte AuthenticationBit = 0x04;
    private const byte DemandBit = 0x02;
    private const byte MultipointBit = 0x01;

    /// <summary>The sender's session state.</summary>
    public BfdState State { get; init; }

    /// <summary>The reason for the sender's last state change.</summary>
    public BfdDiagnostic Diagnostic { get; init; }

    /// <summary>The Poll (P) bit: the sender requests confirmation of a parameter change.</summary>
    public bool IsPoll { get; init; }

    /// <summary>The Final (F) bit: the packet is the reply to a packet that had the Poll bit set.</summary>
    public bool IsFinal { get; init; }

    /// <summary>
    /// The Demand (D) bit: the sender asks not to receive periodic packets. Clarion never sets this bit.
    /// </summary>
    public bool IsDemand { get; init; }

    /// <summary>
    /// The number of consecutive packets that the receiver must miss to declare the sender down. Never 0.
    /// </summary>
    public byte DetectMultiplier { get; init; }

    /// <summary>The sender's identifier for the session. Never 0.</summary>
    public uint MyDiscriminator { get; init; }

    /// <summary>The receiver's identifier for the session, or 0 if the sender does not know it yet.</summary>
    public uint YourDiscriminator { get; init; }

    /// <summary>The minimum interval at which the sender wants to transmit control packets.</summary>
    public TimeSpan DesiredMinTx { get; init; }

    /// <summary>
    /// The minimum interval at which the sender can receive control packets. Zero means that the sender wants no
    /// periodic packets.
    /// </summary>
    public TimeSpan RequiredMinRx { get; init; }

    /// <summary>
    /// The minimum interval at which the sender can loop back echo packets. Zero means that the sender does not support
    /// echo packets.
    /// </summary>
    public TimeSpan RequiredMinEchoRx { get; init; }

    /// <summary>
    /// Parses a packet and runs the checks that do not depend on a session (RFC 5880, section 6.8.6).
    /// </summary>
    /// <returns>
    /// <see cref="BfdPacketError.None"/> if the packet is valid; otherwise, the reason to discard it.
    /// </returns>
    public static BfdPacketError Read(ReadOnlySpan<byte> datagram, out BfdPacket packet)
    {
        packet = default;
        if (datagram.Length < Size || datagram[3] < Size || datagram[3] > datagram.Length)
            return BfdPacketError.Truncated;
        var flags = datagram[1];
        packet = new BfdPacket()
        {
            Diagnostic = (BfdDiagnostic)(datagram[0] & 0x1f),
            State = (BfdState)(flags >> 6),
            IsPoll = (flags & PollBit) != 0,
            IsFinal = (flags & FinalBit) != 0,
            IsDemand = (flags & DemandBit) != 0,
            DetectMultiplier = datagram[2],
            MyDiscriminator = BinaryPrimitives.ReadUInt32BigEndian(datagram[4..]),
            YourDiscriminator = BinaryPrimitives.ReadUInt32BigEndian(datagram[8..]),
            DesiredMinTx = ReadInterval(datagram[12..]),
            RequiredMinRx = ReadInterval(datagram[16..]),
            RequiredMinEchoRx = ReadInterval(datagram[20..]),
        };
        if (datagram[0] >> 5 != Version)
            return BfdPacketError.UnsupportedVersion;
        if ((flags & AuthenticationBit) != 0)
            return BfdPacketError.Authenticated;
        if ((flags & MultipointBit) != 0)
            return BfdPacketError.Multipoint;
        if (packet.DetectMultiplier == 0 || packet.MyDiscriminator == 0)
            return BfdPacketError.Malformed;
        if (packet is { YourDiscriminator: 0, State: BfdState.Init or BfdState.Up })
            return BfdPacketError.Malformed;
        return BfdPacketError.None;
    }

    /// <summary>Serializes the packet into the first <see cref="Size"/> bytes of the buffer.</summary>
    public void Write(Span<byte> buffer)
    {
        buffer[0] = (byte)((Version << 5) | (int)Diagnostic);
        buffer[1] = (byte)(((int)State << 6) | (IsPoll ? PollBit : 0) | (IsFinal ? FinalBit : 0)
            | (IsDemand ? DemandBit : 0));
        buffer[2] = DetectMultiplier;
        buffer[3] = Size;
        BinaryPrimitives.WriteUInt32BigEndian(buffer[4..], MyDiscriminator);
        BinaryPrimitives.WriteUInt32BigEndian(buffer[8..], YourDiscriminator);
        WriteInterval(buffer[12..], DesiredMinTx);
        WriteInterval(buffer[16..], RequiredMinRx);
        WriteInterval(buffer[20..], RequiredMinEchoRx);
    }

    private static TimeSpan ReadInterval(ReadOnlySpan<byte> bytes) =>
        new TimeSpan(BinaryPrimitives.ReadUInt32BigEndian(bytes) * TimeSpan.TicksPerMicrosecond);

    private static void WriteInterval(Span<byte> buffer, TimeSpan interval) =>
        BinaryPrimitives.WriteUInt32BigEndian(buffer, (uint)(interval.Ticks / TimeSpan.TicksPerMicrosecond));
}

/// <summary>The state of a BFD session (RFC 5880, section 4.1).</summary>
public enum BfdState
{
    /// <summary>The session is administratively disabled.</summary>
    AdminDown = 0,

    /// <summary>The session is down or has just been created.</summary>
    Down = 1,

    /// <summary>The local system receives the peer's packets, but the peer has not confirmed the session yet.</summary>
    Init = 2,

    /// <summary>Packets flow in both directions.</summary>
    Up = 3,
}

/// <summary>The diagnostic code, which gives the reason for the last state change (RFC 5880, section 4.1).</summary>
public enum BfdDiagnostic
{
    None = 0,
    DetectionTimeExpired = 1,
    EchoFailed = 2,
    NeighborSignaledDown = 3,
    ForwardingPlaneReset = 4,
    PathDown = 5,
    ConcatenatedPathDown = 6,
    AdministrativelyDown = 7,
    ReverseConcatenatedPathDown = 8,
}

/// <summary>The reason why a received BFD datagram is discarded.</summary>
public enum BfdPacketError
{
    /// <summary>The packet is valid.</summary>
    None,

    Truncated,
    UnsupportedVersion,
    Malformed,

    /// <summary>The packet uses authentication, which Clarion does not support.</summary>
    Authenticated,

    Multipoint,
}
