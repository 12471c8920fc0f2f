using System.Text;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Protobuf;

/// <summary>Builds protobuf messages field by field.</summary>
internal sealed class ProtobufWriter
{
    private readonly List<byte> bytes = [];

    public byte[] Bytes => [.. bytes];

    public ProtobufWriter AddNumber(int field, ulong value)
    {
        WriteVarint((ulong)field << 3);
        WriteVarint(value);
        return this;
    }

    public ProtobufWriter AddText(int field, string value) => AddBytes(field, Encoding.UTF8.GetBytes(value));

    public ProtobufWriter AddMessage(int field, ProtobufWriter value) => AddBytes(field, value.Bytes);

    public ProtobufWriter AddMapEntry(int field, string key, string value) =>
        AddMessage(field, new ProtobufWriter().AddText(1, key).AddText(2, value));

    public ProtobufWriter AddBytes(int field, byte[] value)
    {
        WriteVarint(((ulong)field << 3) | 2);
        WriteVarint((ulong)value.Length);
        bytes.AddRange(value);
        return this;
    }

    /// <summary>
    /// Wraps a message in the Kubernetes protobuf envelope: the magic prefix and a <c>runtime.Unknown</c> message.
    /// </summary>
    public static byte[] CreateEnvelope(string apiVersion, string kind, ProtobufWriter message) =>
    [
        .. "k8s\0"u8, .. new ProtobufWriter()
            .AddMessage(1, new ProtobufWriter().AddText(1, apiVersion).AddText(2, kind))
            .AddMessage(2, message).AddText(3, "").AddText(4, "").Bytes,
    ];

    private void WriteVarint(ulong value)
    {
        for (; value >= 0x80; value >>= 7)
            bytes.Add((byte)(value | 0x80));
        bytes.Add((byte)value);
    }
}
