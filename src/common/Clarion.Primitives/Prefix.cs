using System.Globalization;

namespace Clarion.Primitives;

/// <summary>
/// An IP prefix in CIDR notation (RFC 4632 and RFC 4291, section 2.3). The host bits are always zero.
/// </summary>
public readonly record struct Prefix
{
    private Prefix(IpAddress network, int length)
    {
        Network = network;
        Length = length;
    }

    public IpAddress Network { get; }

    /// <summary>The prefix length in bits: 0 to 32 for IPv4, and 0 to 128 for IPv6.</summary>
    public int Length { get; }

    public IpAddress Last => Network.GetLastInPrefix(Length);

    /// <summary>
    /// Creates the prefix of <paramref name="length"/> bits that contains <paramref name="address"/>.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The length is negative or greater than the address length.
    /// </exception>
    public static Prefix Create(IpAddress address, int length)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(length);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(length, address.BitCount);
        return new Prefix(address.GetFirstInPrefix(length), length);
    }

    /// <summary>Parses <c>ADDRESS/LENGTH</c>. As in MetalLB, host bits are masked off rather than rejected.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out Prefix prefix)
    {
        prefix = default;
        var slash = text.IndexOf('/');
        if (slash < 0 || !IpAddress.TryParse(text[..slash], out var address))
            return false;
        if (!int.TryParse(text[(slash + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            || length > address.BitCount)
            return false;
        prefix = Create(address, length);
        return true;
    }

    public bool Contains(IpAddress address) =>
        address.Family == Network.Family && address >= Network && address <= Last;

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Network}/{Length}");
}
