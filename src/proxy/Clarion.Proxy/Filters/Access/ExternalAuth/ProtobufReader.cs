namespace Clarion.Proxy.Filters.Access.ExternalAuth;

/// <summary>Reads the fields of a protobuf message in order.</summary>
internal ref struct ProtobufReader(ReadOnlySpan<byte> message)
{
    private ReadOnlySpan<byte> remaining = message;

    /// <summary>The field number of the current field.</summary>
    public int Number { get; private set; }

    /// <summary>The value of the current field if it is a varint, and 0 otherwise.</summary>
    public ulong Value { get; private set; }

    /// <summary>
    /// The content of the current field if it is a string, an embedded message or a fixed-width value.
    /// </summary>
    public ReadOnlySpan<byte> Bytes { get; private set; }

    /// <returns>True if a field was read, or false at the end of the message.</returns>
    /// <exception cref="IOException">The message is malformed.</exception>
    public bool MoveNext()
    {
        if (remaining.IsEmpty)
            return false;
        var tag = ReadVarint();
        Number = (int)(tag >> 3);
        var wireType = tag & 7;
        Value = wireType == 0 ? ReadVarint() : 0;
        var length = wireType switch
        {
            0 => 0ul, // varint
            1 => 8ul, // fixed64
            2 => ReadVarint(), // length-delimited
            5 => 4ul, // fixed32
            _ => ulong.MaxValue, // An unknown wire type makes the following read fail.
        };
        Bytes = Read(length);
        return true;
    }

    private ReadOnlySpan<byte> Read(ulong length)
    {
        if (length > (ulong)remaining.Length)
            throw new IOException("The protobuf message is truncated.");
        var bytes = remaining[..(int)length];
        remaining = remaining[(int)length..];
        return bytes;
    }

    private ulong ReadVarint()
    {
        var number = 0ul;
        for (var shift = 0; shift < 64; shift += 7)
        {
            var nextByte = Read(1)[0];
            number |= (ulong)(nextByte & 0x7F) << shift;
            if (nextByte < 0x80)
                return number;
        }

        throw new IOException("A protobuf varint is longer than 64 bits.");
    }
}
