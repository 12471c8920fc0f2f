using System.Globalization;

namespace Clarion.Primitives;

/// <summary>A four-octet autonomous system number (RFC 6793). The value 0 is reserved and identifies no AS.</summary>
public readonly record struct Asn(uint Value)
{
    /// <summary>AS_TRANS, the placeholder for a number that does not fit in a two-octet field.</summary>
    public static readonly Asn AsTrans = new(23456);

    /// <summary>Whether the number fits in two octets.</summary>
    public bool FitsInTwoOctets => Value <= ushort.MaxValue;

    /// <summary>The value for a two-octet AS field: the number itself if it fits, and otherwise AS_TRANS.</summary>
    public ushort TwoOctetValue => (ushort)(FitsInTwoOctets ? this : AsTrans).Value;

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
