using System.Globalization;
using Clarion.Api.Reports;
using Clarion.Bgp.Routes;
using Clarion.Health.Facts;

namespace Clarion.Commands.Bgp;

/// <summary>A prefix that a node reports having sent to a BGP peer.</summary>
/// <param name="Peer">The name of the BGPPeer.</param>
internal sealed record ReportedRoute(
    NodeName Node, string Peer, Prefix Prefix, string NextHop, SentAttributes Attributes)
{
    /// <summary>The limit for one range of host routes, which only a forged report can exceed.</summary>
    private const int MaxRangeSize = 65_536;

    /// <summary>Returns the routes in the current reports of the nodes.</summary>
    /// <param name="filters">Includes only routes that overlap one of these prefixes. Null includes all routes.</param>
    public static IEnumerable<ReportedRoute> ReadAll(
        IEnumerable<ObservedNode> nodes, IReadOnlyList<Prefix>? filters = null) =>
        from node in nodes
        from session in node.Report?.Bgp.Sessions ?? []
        where session.State == BgpSessionReport.Established
        from routes in session.Routes
        let attributes = SentAttributes.Create(routes)
        from prefix in routes.Prefixes.SelectMany(entry => Expand(entry, filters).Take(MaxRangeSize))
        select new ReportedRoute(node.Name, session.Peer, prefix, routes.NextHop, attributes);

    /// <summary>Returns one sentence for each session with entries that <see cref="ReadAll"/> omits.</summary>
    public static IEnumerable<string> DescribeOmissions(IEnumerable<ObservedNode> nodes) =>
        from node in nodes
        from session in node.Report?.Bgp.Sessions ?? []
        where session.State == BgpSessionReport.Established
        from problem in session.Routes.SelectMany(routes => routes.Prefixes).Select(FindProblem).OfType<string>()
            .Take(1)
        select $"Some routes from node {node.Name} to BGPPeer {session.Peer} are not listed: {problem}.";

    private static string? FindProblem(string entry)
    {
        if (!PrefixList.TryParseEntry(entry, out var first, out var last))
            return $"the SpeakerReport has the invalid entry \"{entry}\"";
        return last.Network.Value - first.Network.Value >= MaxRangeSize
            ? $"the range {entry} has more than {MaxRangeSize} routes"
            : null;
    }

    private static IEnumerable<Prefix> Expand(string entry, IReadOnlyList<Prefix>? filters)
    {
        if (!PrefixList.TryParseEntry(entry, out var first, out var last))
            return [];
        var range = new IpRange(first.Network, last.Last);
        var overlaps = (filters?.Select(IpRange.FromPrefix) ?? [range]).Where(range.Overlaps);
        return overlaps.SelectMany(filter => Enumerate(
            filter.First > range.First ? Prefix.Create(filter.First, first.Length) : first,
            filter.Last < range.Last ? Prefix.Create(filter.Last, last.Length) : last));
    }

    private static IEnumerable<Prefix> Enumerate(Prefix prefix, Prefix last)
    {
        yield return prefix;
        while (prefix != last)
        {
            prefix = Prefix.Create(new IpAddress(prefix.Network.Family, prefix.Network.Value + 1), prefix.Length);
            yield return prefix;
        }
    }
}

/// <summary>The path attributes that <c>clarion bgp routes</c> shows. Null means that one was not sent.</summary>
/// <param name="Communities">The standard and large communities, separated by spaces.</param>
/// <param name="PrependCount">How often the AS_PATH repeats the local ASN.</param>
/// <param name="Weight">The link bandwidth in gigabits per second, which routers use for weighted ECMP.</param>
internal sealed record SentAttributes(string Communities, uint? LocalPref, int PrependCount, uint? Med, long? Weight)
{
    public static SentAttributes Create(BgpRouteGroup routes) => new(
        string.Join(' ', routes.Communities),
        routes.LocalPref,
        Math.Max(0, routes.AsPath.Count - 1),
        routes.Med,
        routes.ExtendedCommunities.Select(ParseWeight).FirstOrDefault(weight => weight is not null));

    private static long? ParseWeight(string community) =>
        ulong.TryParse(community, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var value)
            ? RouteAttributes.ReadLinkBandwidth(value)
            : null;
}
