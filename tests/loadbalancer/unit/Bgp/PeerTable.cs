using System.Collections.Immutable;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Update;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Bgp;

/// <summary>Models a peer's routing table, including the path attributes of each received route.</summary>
internal sealed class PeerTable
{
    private readonly AdjRibIn adjRibIn = new();

    public Dictionary<Prefix, RouteAttributes> Routes { get; } = [];

    public ImmutableHashSet<IpFamily> CompletedFamilies => adjRibIn.CompletedFamilies;

    /// <summary>Applies a received UPDATE to the table.</summary>
    /// <param name="update">An UPDATE without errors.</param>
    /// <param name="hasFourOctetAsn">Whether the session uses four-octet AS numbers.</param>
    public void Apply(in ReceivedUpdate update, bool hasFourOctetAsn)
    {
        adjRibIn.Apply(update);
        var attributes = ReadAttributes(update.Attributes, hasFourOctetAsn);
        update.ForEachRoute((prefix, nextHop) =>
        {
            if (nextHop is { } address)
                Routes[prefix] = attributes with { NextHop = address };
            else
                Routes.Remove(prefix);
        });
    }

    private static RouteAttributes ReadAttributes(ReadOnlySpan<byte> attributes, bool hasFourOctetAsn)
    {
        var route = new RouteAttributes(default(IpAddress));
        var reader = new WireReader(attributes);
        while (!reader.IsEmpty)
        {
            var value = new WireReader(ReceivedUpdate.ReadAttribute(ref reader, out _, out var type));
            route = type switch
            {
                AttributeType.AsPath => route with { AsPath = ReadAsPath(value, hasFourOctetAsn) },
                AttributeType.As4Path => route with { AsPath = ReadAsPath(value, true) },
                AttributeType.Med => route with { Med = value.ReadUInt32() },
                AttributeType.LocalPref => route with { LocalPref = value.ReadUInt32() },
                AttributeType.Communities => route with
                {
                    Communities = [.. ReadUInt32List(value).Select(item => new StandardCommunity(item))],
                },
                AttributeType.ExtendedCommunities => route with
                {
                    ExtendedCommunities =
                        [.. ReadUInt32List(value).Chunk(2).Select(item => ((ulong)item[0] << 32) | item[1])],
                },
                AttributeType.LargeCommunities => route with
                {
                    LargeCommunities =
                    [
                        .. ReadUInt32List(value).Chunk(3).Select(item => new LargeCommunity(item[0], item[1], item[2])),
                    ],
                },
                _ => route,
            };
        }

        return route;
    }

    private static ImmutableArray<Asn> ReadAsPath(WireReader value, bool isFourOctet)
    {
        var path = new List<Asn>();
        while (!value.IsEmpty)
        {
            value.ReadByte();
            for (var count = value.ReadByte(); count > 0; count--)
                path.Add(new Asn(isFourOctet ? value.ReadUInt32() : value.ReadUInt16()));
        }

        return [.. path];
    }

    private static List<uint> ReadUInt32List(WireReader value)
    {
        var numbers = new List<uint>();
        while (!value.IsEmpty)
            numbers.Add(value.ReadUInt32());
        return numbers;
    }
}
