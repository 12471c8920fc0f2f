using System.Globalization;

namespace Clarion.Primitives;

/// <summary>A standard four-octet BGP community (RFC 1997), written as <c>65000:100</c>.</summary>
public readonly record struct StandardCommunity(uint Value) : IComparable<StandardCommunity>
{
    private const int PartBits = 16;

    /// <summary>Creates a community from its two 16-bit halves.</summary>
    /// <param name="asn">The two-octet number of the AS that defines the value.</param>
    public StandardCommunity(ushort asn, ushort value)
        : this(((uint)asn << PartBits) | value)
    {
    }

    public int CompareTo(StandardCommunity other) => Value.CompareTo(other.Value);

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Value >> PartBits}:{Value & ushort.MaxValue}");
}

/// <summary>A large twelve-octet BGP community (RFC 8092), written as <c>65000:1:2</c>.</summary>
/// <param name="GlobalAdministrator">
/// The Global Administrator field: the AS that defines the two local data parts.
/// </param>
public readonly record struct LargeCommunity(uint GlobalAdministrator, uint LocalData1, uint LocalData2)
    : IComparable<LargeCommunity>
{
    public int CompareTo(LargeCommunity other) =>
        (GlobalAdministrator, LocalData1, LocalData2).CompareTo(
            (other.GlobalAdministrator, other.LocalData1, other.LocalData2));

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{GlobalAdministrator}:{LocalData1}:{LocalData2}");
}
