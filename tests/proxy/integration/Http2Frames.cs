using System.Buffers.Binary;

namespace Clarion.Tests.Integration.Proxy;

/// <summary>Encodes what an HTTP/2 client sends.</summary>
internal static class Http2Frames
{
    /// <summary>The connection preface with an empty SETTINGS frame (RFC 9113, section 3.4).</summary>
    public static byte[] Preface => [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. Encode(4, 0, 0, [])];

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
}
