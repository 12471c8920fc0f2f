using System.Text;

namespace Clarion.Bgp.Messages;

/// <summary>A NOTIFICATION message, which closes the session and gives the reason (RFC 4271, section 4.5).</summary>
public sealed record Notification(NotificationCode Code)
{
    /// <summary>The maximum length in bytes of a shutdown communication (RFC 9003).</summary>
    private const int MaxShutdownMessageLength = 255;

    /// <summary>The Data field, whose meaning depends on the code.</summary>
    public ImmutableArray<byte> Data { get; init; } = [];

    /// <summary>
    /// Creates a shutdown or reset notification with a message for the peer's operator (RFC 9003). Text longer than 255
    /// bytes is truncated.
    /// </summary>
    public static Notification CreateWithMessage(NotificationCode code, string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var length = Math.Min(bytes.Length, MaxShutdownMessageLength);
        // Do not truncate in the middle of a UTF-8 sequence.
        while (length < bytes.Length && (bytes[length] & 0xc0) == 0x80)
            length--;
        return new Notification(code) { Data = [(byte)length, .. bytes.AsSpan(0, length)] };
    }

    /// <summary>
    /// Describes the code, followed by the shutdown communication if there is one. For a Hard Reset, describes the
    /// encapsulated notification.
    /// </summary>
    public override string ToString()
    {
        if (Code == NotificationCode.HardReset && Data is [var code, var subcode, .. var innerData])
        {
            var innerCode = (NotificationCode)((code << 8) | subcode);
            if (innerCode != NotificationCode.HardReset)
                return new Notification(innerCode) { Data = innerData }.ToString();
        }

        return ShutdownMessage is { Length: > 0 } text ? $"{Code.Describe()}: \"{text}\"" : Code.Describe();
    }

    internal static Notification Read(ReadOnlySpan<byte> body)
    {
        var reader = new WireReader(body);
        return new Notification((NotificationCode)reader.ReadUInt16()) { Data = [.. reader.Remaining] };
    }

    internal int Write(Span<byte> buffer)
    {
        var writer = new BgpWriter(buffer);
        MessageHeader.BeginMessage(ref writer, MessageType.Notification);
        writer.WriteUInt16((ushort)Code);
        writer.WriteBytes(Data.AsSpan(0, Math.Min(Data.Length, writer.Remaining)));
        return MessageHeader.EndMessage(ref writer);
    }

    /// <summary>Returns the complete message.</summary>
    public byte[] Encode()
    {
        var buffer = new byte[MessageHeader.MaxLength];
        return buffer[..Write(buffer)];
    }

    /// <summary>
    /// The shutdown communication with control characters replaced by spaces, or null if there is none.
    /// </summary>
    private string? ShutdownMessage
    {
        get
        {
            var canHaveMessage = Code is NotificationCode.AdministrativeShutdown
                or NotificationCode.AdministrativeReset;
            if (!canHaveMessage || Data is not [var length, .. var textBytes] || length > textBytes.Length)
                return null;
            var text = Encoding.UTF8.GetString(textBytes.AsSpan()[..length]);
            return string.Concat(text.Select(character => char.IsControl(character) ? ' ' : character)).Trim();
        }
    }
}
