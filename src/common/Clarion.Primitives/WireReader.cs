using System.Buffers.Binary;

namespace Clarion.Primitives;

/// <summary>
/// Reads fields in network byte order. A read past the end returns zeros and sets <see cref="IsTruncated"/>, so
/// truncated input never causes an exception.
/// </summary>
public ref struct WireReader(ReadOnlySpan<byte> bytes)
{
    /// <summary>The unread bytes. Empty after a read past the end.</summary>
    public ReadOnlySpan<byte> Remaining { get; private set; } = bytes;

    /// <summary>Whether a read requested more bytes than were available.</summary>
    public bool IsTruncated { get; private set; }

    /// <summary>The number of unread bytes.</summary>
    public readonly int Length => Remaining.Length;

    public readonly bool IsEmpty => Remaining.IsEmpty;

    /// <summary>Reads the given number of bytes, or returns an empty span if the input is truncated.</summary>
    public ReadOnlySpan<byte> ReadBytes(int length)
    {
        IsTruncated |= length > Remaining.Length;
        var slice = IsTruncated ? default : Remaining[..length];
        Remaining = IsTruncated ? default : Remaining[length..];
        return slice;
    }

    public byte ReadByte() => ReadBytes(sizeof(byte)) is [var value] ? value : (byte)0;

    public ushort ReadUInt16() => ReadBytes(sizeof(ushort)) is { Length: > 0 } slice
        ? BinaryPrimitives.ReadUInt16BigEndian(slice) : (ushort)0;

    public uint ReadUInt32() => ReadBytes(sizeof(uint)) is { Length: > 0 } slice
        ? BinaryPrimitives.ReadUInt32BigEndian(slice) : 0;

    public ulong ReadUInt64() => ReadBytes(sizeof(ulong)) is { Length: > 0 } slice
        ? BinaryPrimitives.ReadUInt64BigEndian(slice) : 0;
}
