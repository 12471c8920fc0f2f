namespace Clarion.Bgp.Messages;

/// <summary>The fixed header of every BGP message (RFC 4271, section 4.1).</summary>
/// <param name="Length">The length of the message in bytes, including the header.</param>
internal readonly record struct MessageHeader(MessageType Type, int Length)
{
    /// <summary>The size of the header in bytes.</summary>
    public const int Size = 19;

    /// <summary>The maximum message length in bytes, unless both speakers support extended messages.</summary>
    public const int MaxLength = 4096;

    /// <summary>The maximum length in bytes of an extended message (RFC 8654).</summary>
    public const int MaxExtendedLength = 65535;

    private static ReadOnlySpan<byte> Marker =>
        [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff];

    /// <summary>Parses and validates a header.</summary>
    /// <param name="bytes">The received data, at least <see cref="Size"/> bytes long.</param>
    /// <param name="maxLength">
    /// The negotiated maximum message length. It does not apply to OPEN and KEEPALIVE, which are never extended.
    /// </param>
    /// <param name="header">The parsed header. It is valid only if the method returns null.</param>
    /// <returns>The NOTIFICATION to send if the header is invalid, or null if it is valid.</returns>
    public static Notification? Read(ReadOnlySpan<byte> bytes, int maxLength, out MessageHeader header)
    {
        var reader = new WireReader(bytes);
        var hasValidMarker = reader.ReadBytes(Marker.Length).SequenceEqual(Marker);
        var lengthField = reader.ReadBytes(sizeof(ushort));
        header = new MessageHeader((MessageType)reader.ReadByte(), (lengthField[0] << 8) | lengthField[1]);
        if (!hasValidMarker)
            return new Notification(NotificationCode.ConnectionNotSynchronized);
        if (header.MinLength is not { } minLength)
            return new Notification(NotificationCode.BadMessageType) { Data = [(byte)header.Type] };
        var isBadKeepalive = header.Type == MessageType.Keepalive && header.Length != Size;
        var limit = header.Type is MessageType.Open or MessageType.Keepalive ? MaxLength : maxLength;
        if (isBadKeepalive || header.Length < minLength || header.Length > limit)
            return new Notification(NotificationCode.BadMessageLength) { Data = [.. lengthField] };
        return null;
    }

    /// <summary>Writes a header with a placeholder for the length, which <see cref="EndMessage"/> fills in.</summary>
    public static void BeginMessage(ref BgpWriter writer, MessageType type)
    {
        writer.WriteBytes(Marker);
        writer.WriteUInt16(0);
        writer.WriteByte((byte)type);
    }

    /// <summary>Fills in and returns the length of a message that starts at the beginning of the buffer.</summary>
    public static int EndMessage(ref BgpWriter writer)
    {
        writer.WriteUInt16At(Marker.Length, writer.Length);
        return writer.Length;
    }

    /// <summary>The minimum length of a message of this type, or null if the type is unknown.</summary>
    private int? MinLength => Type switch
    {
        MessageType.Open => 29,
        MessageType.Update => 23,
        MessageType.Notification => 21,
        MessageType.Keepalive => Size,
        MessageType.RouteRefresh => 23,
        _ => null,
    };
}

/// <summary>The BGP message types (RFC 4271, section 4.1, and RFC 2918).</summary>
public enum MessageType : byte
{
    Open = 1,
    Update = 2,
    Notification = 3,
    Keepalive = 4,
    RouteRefresh = 5,
}
