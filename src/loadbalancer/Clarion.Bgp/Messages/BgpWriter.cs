using System.Buffers.Binary;

namespace Clarion.Bgp.Messages;

/// <summary>Writes BGP fields in network byte order. The caller must ensure that the buffer is large enough.</summary>
internal ref struct BgpWriter(Span<byte> buffer)
{
    private readonly Span<byte> buffer = buffer;

    /// <summary>The number of bytes written.</summary>
    public int Length { get; private set; }

    /// <summary>The number of bytes left in the buffer.</summary>
    public readonly int Remaining => buffer.Length - Length;

    public void WriteByte(byte value) => buffer[Length++] = value;

    public void WriteUInt16(int value)
    {
        BinaryPrimitives.WriteUInt16BigEndian(buffer[Length..], (ushort)value);
        Length += sizeof(ushort);
    }

    public void WriteUInt32(uint value)
    {
        BinaryPrimitives.WriteUInt32BigEndian(buffer[Length..], value);
        Length += sizeof(uint);
    }

    public void WriteBytes(scoped ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(buffer[Length..]);
        Length += bytes.Length;
    }

    public void WriteAddress(IpAddress address)
    {
        address.WriteBytes(buffer[Length..]);
        Length += address.ByteCount;
    }

    /// <summary>
    /// Writes a prefix in NLRI encoding. The buffer must have room for <see cref="GetMaxPrefixSize"/> bytes, even if
    /// the encoded prefix is shorter.
    /// </summary>
    public void WritePrefix(in Prefix prefix)
    {
        WriteByte((byte)prefix.Length);
        prefix.Network.WriteBytes(buffer[Length..]);
        Length += (prefix.Length + 7) / 8;
    }

    /// <summary>Returns the maximum size in bytes of an NLRI-encoded prefix of the family.</summary>
    public static int GetMaxPrefixSize(IpFamily family) => family == IpFamily.IPv4 ? 5 : 17;

    /// <summary>Overwrites a two-byte placeholder that was written earlier.</summary>
    /// <param name="position">The offset of the field in the buffer.</param>
    /// <param name="value">The value to store.</param>
    public readonly void WriteUInt16At(int position, int value) =>
        BinaryPrimitives.WriteUInt16BigEndian(buffer[position..], (ushort)value);
}
