using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Clarion.Primitives;

/// <summary>
/// An IPv4 or IPv6 address without a zone, stored as a number. Addresses of the same family are ordered numerically.
/// </summary>
/// <param name="Value">The address as an unsigned number. For IPv4, it is less than 2^32.</param>
public readonly record struct IpAddress(IpFamily Family, UInt128 Value) : IComparable<IpAddress>
{
    /// <summary>The address length in bits: 32 or 128.</summary>
    public int BitCount => Family == IpFamily.IPv4 ? 32 : 128;

    /// <summary>The address length in bytes: 4 or 16.</summary>
    public int ByteCount => BitCount / 8;

    /// <summary>Whether this is a loopback address (127.0.0.0/8 or ::1).</summary>
    public bool IsLoopback => Family == IpFamily.IPv4 ? (uint)(Value >> 24) == 127 : Value == 1;

    /// <summary>Whether the address is in a range for private networks (RFC 1918, RFC 6598 and RFC 4193).</summary>
    public bool IsPrivate => Family == IpFamily.IPv4
        ? ((byte)(Value >> 24), (byte)(Value >> 16)) is (10, _) or (100, >= 64 and < 128) or (172, >= 16 and < 32)
            or (192, 168)
        : (byte)(Value >> 120) is 0xfc or 0xfd;

    /// <summary>Whether this is an IPv6 link-local address (fe80::/10, RFC 4291, section 2.5.6).</summary>
    public bool IsLinkLocal => Family == IpFamily.IPv6 && (uint)(Value >> 118) == 0xfe80 >> 6;

    /// <summary>
    /// Whether the address can identify a host on a network. This excludes loopback and multicast addresses, the
    /// unspecified address, and the reserved IPv4 blocks 0.0.0.0/8 and 240.0.0.0/4 (RFC 6890).
    /// </summary>
    public bool IsUnicast => !IsLoopback && (Family == IpFamily.IPv4
        ? (uint)(Value >> 24) is > 0 and < 224
        : Value != UInt128.Zero && (uint)(Value >> 120) != 0xff);

    /// <summary>
    /// Parses a dotted-quad IPv4 address or an IPv6 address (RFC 4291, section 2.2). Ambiguous forms are rejected:
    /// zones ("fe80::1%eth0"), IPv4-mapped addresses, leading zeros in an octet ("010.0.0.1") and short forms ("10.1").
    /// </summary>
    public static bool TryParse(ReadOnlySpan<char> text, out IpAddress address)
    {
        address = default;
        if (text.IsEmpty || text.Length > 45 || text.ContainsAny('%', '[', '/'))
            return false;
        if (!text.Contains(':'))
            return TryParseDottedQuad(text, out address);
        if (!IPAddress.TryParse(text, out var parsed) || parsed.AddressFamily != AddressFamily.InterNetworkV6
            || parsed.IsIPv4MappedToIPv6)
            return false;
        address = From(parsed);
        return true;
    }

    /// <summary>Parses an address with the same rules as <see cref="TryParse"/>.</summary>
    /// <exception cref="FormatException">The text is not a valid IP address.</exception>
    public static IpAddress ParseOrThrow(string text) =>
        TryParse(text, out var address) ? address : throw new FormatException($"\"{text}\" is not an IP address.");

    /// <summary>Parses each string and returns the distinct addresses in order. Invalid strings are skipped.</summary>
    public static ImmutableArray<IpAddress> ParseDistinct(IEnumerable<string?> texts)
    {
        ImmutableArray<IpAddress> addresses = [];
        foreach (var text in texts)
        {
            if (TryParse(text, out var address) && !addresses.Contains(address))
                addresses = addresses.Add(address);
        }

        return addresses;
    }

    /// <summary>Converts a .NET <see cref="IPAddress"/> and drops its zone.</summary>
    public static IpAddress From([NotNull] IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        var isWritten = address.TryWriteBytes(bytes, out var bytesWritten);
        Invariant.Check(isWritten, "an IP address fits in 16 bytes");
        return FromBytes(bytes[..bytesWritten]);
    }

    /// <summary>Reads an address from 4 or 16 bytes in network byte order.</summary>
    public static IpAddress FromBytes(ReadOnlySpan<byte> bytes) => bytes.Length switch
    {
        4 => new IpAddress(IpFamily.IPv4, BinaryPrimitives.ReadUInt32BigEndian(bytes)),
        16 => new IpAddress(IpFamily.IPv6, BinaryPrimitives.ReadUInt128BigEndian(bytes)),
        _ => throw new ArgumentException("An IP address must be 4 or 16 bytes long.", nameof(bytes)),
    };

    /// <summary>Writes <see cref="ByteCount"/> bytes in network byte order.</summary>
    public void WriteBytes(Span<byte> destination)
    {
        if (Family == IpFamily.IPv4)
            BinaryPrimitives.WriteUInt32BigEndian(destination, (uint)Value);
        else
            BinaryPrimitives.WriteUInt128BigEndian(destination, Value);
    }

    public IPAddress ToIPAddress()
    {
        Span<byte> bytes = stackalloc byte[16];
        WriteBytes(bytes);
        return new IPAddress(bytes[..ByteCount]);
    }

    /// <summary>Orders IPv4 before IPv6, and addresses of the same family numerically.</summary>
    public int CompareTo(IpAddress other)
    {
        if (Family == other.Family)
            return Value.CompareTo(other.Value);
        return Family < other.Family ? -1 : 1;
    }

    public static bool operator <(IpAddress left, IpAddress right) => left.CompareTo(right) < 0;

    public static bool operator >(IpAddress left, IpAddress right) => left.CompareTo(right) > 0;

    public static bool operator <=(IpAddress left, IpAddress right) => left.CompareTo(right) <= 0;

    public static bool operator >=(IpAddress left, IpAddress right) => left.CompareTo(right) >= 0;

    /// <summary>Returns the canonical text form, which for IPv6 is defined in RFC 5952.</summary>
    public override string ToString() => ToIPAddress().ToString();

    /// <summary>
    /// Returns the first address of the enclosing prefix of <paramref name="length"/> bits, with all host bits cleared.
    /// </summary>
    internal IpAddress GetFirstInPrefix(int length) => this with { Value = Value & ~GetHostMask(length) };

    /// <summary>
    /// Returns the last address of the enclosing prefix of <paramref name="length"/> bits, with all host bits set.
    /// </summary>
    internal IpAddress GetLastInPrefix(int length) => this with { Value = Value | GetHostMask(length) };

    // A full-length prefix is a special case, because shifting a UInt128 by 128 bits leaves it unchanged.
    private UInt128 GetHostMask(int length) =>
        length == BitCount ? UInt128.Zero : UInt128.MaxValue >> (128 - BitCount + length);

    private static bool TryParseDottedQuad(ReadOnlySpan<char> text, out IpAddress address)
    {
        address = default;
        uint value = 0;
        var octetCount = 0;
        foreach (var part in text.Split('.'))
        {
            var octet = text[part];
            octetCount++;
            var hasLeadingZero = octet.Length > 1 && octet[0] == '0';
            if (octetCount > 4 || octet.Length is 0 or > 3 || hasLeadingZero)
                return false;
            if (!byte.TryParse(octet, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
                return false;
            value = (value << 8) | number;
        }

        address = new IpAddress(IpFamily.IPv4, value);
        return octetCount == 4;
    }
}

/// <summary>An IP address family. The member names match the values of a Service's <c>spec.ipFamilies</c>.</summary>
public enum IpFamily
{
    IPv4 = 4,
    IPv6 = 6,
}
