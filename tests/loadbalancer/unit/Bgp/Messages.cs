using Clarion.Bgp.Messages;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>Builds raw BGP messages for tests.</summary>
internal static class Messages
{
    /// <summary>Creates a message by prepending a header to the body.</summary>
    public static byte[] Create(MessageType type, params ReadOnlySpan<byte> body)
    {
        var buffer = new byte[MessageHeader.MaxExtendedLength];
        var writer = new BgpWriter(buffer);
        MessageHeader.BeginMessage(ref writer, type);
        writer.WriteBytes(body);
        return buffer[..MessageHeader.EndMessage(ref writer)];
    }

    /// <summary>Returns the bytes after the header.</summary>
    public static ReadOnlySpan<byte> GetBody(ReadOnlySpan<byte> message) => message[MessageHeader.Size..];

    /// <summary>Creates the body of an UPDATE from the hex encodings of its three fields.</summary>
    public static byte[] CreateUpdateBody(string withdrawn, string attributes, string nlri)
    {
        var withdrawnBytes = FromHex(withdrawn);
        var attributeBytes = FromHex(attributes);
        var nlriBytes = FromHex(nlri);
        return
        [
            (byte)(withdrawnBytes.Length >> 8), (byte)withdrawnBytes.Length, .. withdrawnBytes,
            (byte)(attributeBytes.Length >> 8), (byte)attributeBytes.Length, .. attributeBytes,
            .. nlriBytes,
        ];
    }

    /// <summary>Decodes hex digits and ignores spaces.</summary>
    public static byte[] FromHex(string digits) => Convert.FromHexString(digits.Replace(" ", ""));
}
