using System.Globalization;

namespace Clarion.Primitives;

/// <summary>A 48-bit Ethernet address (EUI-48).</summary>
/// <param name="Value">The six bytes as a big-endian number, less than 2^48.</param>
public readonly record struct MacAddress(ulong Value)
{
    public const int ByteCount = 6;

    /// <summary>The broadcast address, ff:ff:ff:ff:ff:ff.</summary>
    public static readonly MacAddress Broadcast = new(0xffff_ffff_ffff);

    /// <summary>Whether the group bit is set, which marks a multicast or broadcast address.</summary>
    public bool IsGroup => (Value & 0x0100_0000_0000) != 0;

    /// <summary>Reads an address from six bytes in network byte order.</summary>
    public static MacAddress FromBytes(ReadOnlySpan<byte> bytes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bytes.Length, ByteCount);
        ulong value = 0;
        foreach (var octet in bytes[..ByteCount])
            value = (value << 8) | octet;
        return new MacAddress(value);
    }

    /// <summary>Parses six colon-separated pairs of hexadecimal digits.</summary>
    public static bool TryParse(string? text, out MacAddress address)
    {
        address = default;
        var octets = text?.Split(':') ?? [];
        if (octets.Length != ByteCount || !octets.All(octet => octet.Length == 2 && octet.All(char.IsAsciiHexDigit)))
            return false;
        address = FromBytes(Convert.FromHexString(string.Concat(octets)));
        return true;
    }

    /// <summary>Writes six bytes in network byte order.</summary>
    public void WriteBytes(Span<byte> destination)
    {
        for (var i = 0; i < ByteCount; i++)
            destination[i] = (byte)(Value >> (8 * (ByteCount - 1 - i)));
    }

    /// <summary>Returns the address as six colon-separated pairs of lowercase hexadecimal digits.</summary>
    public override string ToString()
    {
        Span<byte> bytes = stackalloc byte[ByteCount];
        WriteBytes(bytes);
        return string.Create(CultureInfo.InvariantCulture,
            $"{bytes[0]:x2}:{bytes[1]:x2}:{bytes[2]:x2}:{bytes[3]:x2}:{bytes[4]:x2}:{bytes[5]:x2}");
    }
}
