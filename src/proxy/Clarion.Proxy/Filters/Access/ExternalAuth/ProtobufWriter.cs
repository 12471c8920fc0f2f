using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>Writes a protobuf message.</summary>
internal sealed class ProtobufWriter
{
    private readonly ArrayBufferWriter<byte> bytes = new();

    public byte[] ToArray() => bytes.WrittenSpan.ToArray();

    public ProtobufWriter Add(int field, ulong number)
    {
        WriteVarint((ulong)field << 3);
        WriteVarint(number);
        return this;
    }

    public ProtobufWriter Add(int field, ReadOnlySpan<byte> value)
    {
        WriteVarint(((ulong)field << 3) | 2);
        WriteVarint((ulong)value.Length);
        bytes.Write(value);
        return this;
    }

    public ProtobufWriter Add(int field, ProtobufWriter message) => Add(field, message.bytes.WrittenSpan);

    /// <param name="text">
    /// Header text, with one character per received byte (Latin-1). Protobuf strings must be UTF-8, so the original
    /// bytes are used if they are valid UTF-8, and are transcoded otherwise.
    /// </param>
    public ProtobufWriter Add(int field, string text)
    {
        var raw = Encoding.Latin1.GetBytes(text);
        return Add(field, Utf8.IsValid(raw) ? raw : Encoding.UTF8.GetBytes(text));
    }

    private void WriteVarint(ulong number)
    {
        for (; number >= 0x80; number >>= 7)
            bytes.Write([(byte)(number | 0x80)]);
        bytes.Write([(byte)number]);
    }
}
