using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Clarion.Model.Communities;

/// <summary>A sorted set of standard (RFC 1997) and large (RFC 8092) BGP communities, with value equality.</summary>
public sealed record CommunitySet
{
    public static readonly CommunitySet Empty = new();

    private const string LargePrefix = "large:";

    public ValueArray<StandardCommunity> Standard { get; private init; } = [];

    public ValueArray<LargeCommunity> Large { get; private init; } = [];

    /// <summary>Parses a single community, such as <c>65000:100</c> or <c>large:65000:1:2</c>.</summary>
    public static bool TryParse(string text, [NotNullWhen(true)] out CommunitySet? community)
    {
        var isLarge = text.StartsWith(LargePrefix, StringComparison.Ordinal);
        var parts = (isLarge ? text[LargePrefix.Length..] : text).Split(':');
        var numbers = new uint[parts.Length];
        community = null;
        for (var i = 0; i < parts.Length; i++)
        {
            if (!uint.TryParse(parts[i], NumberStyles.None, CultureInfo.InvariantCulture, out numbers[i])
                || (!isLarge && numbers[i] > ushort.MaxValue))
                return false;
        }

        community = (isLarge, numbers) switch
        {
            (true, [var administrator, var localData1, var localData2]) => new CommunitySet()
            {
                Large = [new LargeCommunity(administrator, localData1, localData2)],
            },
            (false, [var asn, var value]) =>
                new CommunitySet() { Standard = [new StandardCommunity((ushort)asn, (ushort)value)] },
            _ => null,
        };
        return community is not null;
    }

    public CommunitySet Union(CommunitySet other)
    {
        if (other.Equals(Empty))
            return this;
        if (Equals(Empty))
            return other;

        return new CommunitySet
        {
            Standard = [.. Standard.Union(other.Standard).Order()],
            Large = [.. Large.Union(other.Large).Order()],
        };
    }

    /// <summary>Formats the communities in BGPAdvertisement notation, separated by spaces.</summary>
    public override string ToString() => string.Join(' ',
        Standard.Select(community => community.ToString()).Concat(
            Large.Select(community => $"{LargePrefix}{community}")));
}
