using Clarion.Bgp.Messages;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>Messages by hand.</summary>
internal static class Messages
{
    /// <summary>A message with its header.</summary>
    public static byte[] Of(MessageType type, params ReadOnlySpan<byte> body)
    {
        var buffer = new byte[MessageHeader.ExtendedLengthMax];
        var writer = new BgpWriter(buffer);
        MessageHeader.Begin(ref writer, type);
        writer.Bytes(body);
        return buffer[..MessageHeader.End(ref writer)];
    }

    /// <summary>What follows the header.</summary>
    public static ReadOnlySpan<byte> BodyOf(ReadOnlySpan<byte> message) => message[MessageHeader.Size..];

    /// <summary>An UPDATE's body.</summary>
    public static byte[] Update(string withdrawn, string attributes, string announced)
    {
        var (gone, said, come) = (Hex(withdrawn), Hex(attributes), Hex(announced));
        return [(byte)(gone.Length >> 8), (byte)gone.Length, .. gone, (byte)(said.Length >> 8), (byte)said.Length,
            .. said, .. come];
    }

    /// <summary>Bytes from digits, with blanks for the eye.</summary>
    public static byte[] Hex(string digits) => Convert.FromHexString(digits.Replace(" ", ""));
}
