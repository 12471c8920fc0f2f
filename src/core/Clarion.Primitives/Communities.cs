using System.Globalization;

namespace Clarion.Primitives;

/// <summary>A BGP community of four octets (RFC 1997), written <c>65000:100</c>.</summary>
public readonly record struct StandardCommunity(uint Value) : IComparable<StandardCommunity>
{
    private const int PartBits = 16;

    /// <param name="asn">The AS that gives the value its meaning, in two octets.</param>
    public StandardCommunity(ushort asn, ushort value)
        : this(((uint)asn << PartBits) | value)
    {
    }

    public int CompareTo(StandardCommunity other) => Value.CompareTo(other.Value);

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Value >> PartBits}:{Value & ushort.MaxValue}");
}

/// <summary>A BGP community of twelve octets (RFC 8092), written <c>65000:1:2</c>.</summary>
/// <param name="Administrator">The AS that gives the other two a meaning.</param>
public readonly record struct LargeCommunity(uint Administrator, uint First, uint Second) : IComparable<LargeCommunity>
{
    public int CompareTo(LargeCommunity other) =>
        (Administrator, First, Second).CompareTo((other.Administrator, other.First, other.Second));

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Administrator}:{First}:{Second}");
}
