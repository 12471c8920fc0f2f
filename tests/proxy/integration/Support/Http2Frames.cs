using System.Buffers.Binary;
using System.Text;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Encodes and reads HTTP/2 frames.</summary>
internal static class Http2Frames
{
    public const byte DataFrame = 0;
    public const byte HeadersFrame = 1;
    public const byte ResetFrame = 3;
    public const byte SettingsFrame = 4;
    public const byte PingFrame = 6;
    public const byte GoAwayFrame = 7;
    public const byte WindowUpdateFrame = 8;
    public const byte ContinuationFrame = 9;
    public const byte AckFlag = 1;
    public const byte EndStreamFlag = 1;
    public const byte EndHeadersFlag = 4;

    /// <summary>The connection preface with an empty SETTINGS frame (RFC 9113, section 3.4).</summary>
    public static byte[] Preface => [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Encode(SettingsFrame, 0, 0, [])];

    /// <summary>Encodes a frame (RFC 9113, section 4.1).</summary>
    public static byte[] Encode(byte type, byte flags, int stream, byte[] payload)
    {
        var frame = new byte[9 + payload.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, (payload.Length << 8) | type);
        frame[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(5), stream);
        payload.CopyTo(frame, 9);
        return frame;
    }

    /// <summary>Encodes a literal header field without indexing (RFC 7541, section 6.2.2).</summary>
    public static byte[] EncodeHeader(string name, string value) =>
    [
        0,
        .. EncodeLength(name.Length), .. Encoding.ASCII.GetBytes(name),
        .. EncodeLength(value.Length), .. Encoding.Latin1.GetBytes(value),
    ];

    /// <exception cref="EndOfStreamException">The peer has closed the connection.</exception>
    public static async Task<(byte Type, int Stream, byte[] Payload)> ReadAsync(
        Stream input, CancellationToken cancellation)
    {
        var (type, _, stream, payload) = await ReadWithFlagsAsync(input, cancellation);
        return (type, stream, payload);
    }

    /// <exception cref="EndOfStreamException">The peer has closed the connection.</exception>
    public static async Task<(byte Type, byte Flags, int Stream, byte[] Payload)> ReadWithFlagsAsync(
        Stream input, CancellationToken cancellation)
    {
        var header = new byte[9];
        await input.ReadExactlyAsync(header, cancellation);
        var payload = new byte[BinaryPrimitives.ReadUInt32BigEndian(header) >> 8];
        await input.ReadExactlyAsync(payload, cancellation);
        return (header[3], header[4], BinaryPrimitives.ReadInt32BigEndian(header.AsSpan(5)), payload);
    }

    /// <summary>Encodes an integer of up to 16,384 with a 7-bit prefix (RFC 7541, section 5.1).</summary>
    private static byte[] EncodeLength(int length) => (length - 127) switch
    {
        < 0 => [(byte)length],
        < 128 and var rest => [127, (byte)rest],
        var rest => [127, (byte)(128 + (rest % 128)), (byte)(rest / 128)],
    };
}
