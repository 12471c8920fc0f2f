using Clarion.Model.Communities;

namespace Clarion.Model.Advertisements;

/// <summary>A validated BGPAdvertisement.</summary>
public sealed record BgpRule(string Name) : AdvertisementRule(Name)
{
    /// <summary>Gets the names of the BGPPeers that receive the routes. Empty selects all peers.</summary>
    public ImmutableArray<string> Peers { get; init; } = [];

    /// <summary>Gets the length of the prefix that is advertised for an IPv4 address, from 1 to 32.</summary>
    public int AggregationLength { get; init; } = 32;

    /// <summary>Gets the length of the prefix that is advertised for an IPv6 address, from 1 to 128.</summary>
    public int AggregationLengthV6 { get; init; } = 128;

    /// <summary>Gets the LOCAL_PREF for iBGP peers, or 0 if it is not configured.</summary>
    public uint LocalPref { get; init; }

    /// <summary>Gets how many extra times the local AS number is prepended to the AS_PATH, from 0 to 10.</summary>
    public int AsPathPrepend { get; init; }

    /// <summary>
    /// Gets the MULTI_EXIT_DISC. Routers prefer lower values. Null omits the attribute, which counts as the lowest
    /// value (RFC 4271, section 9.1.2.2).
    /// </summary>
    public uint? Med { get; init; }

    /// <summary>
    /// Gets whether nodes with more endpoints should receive more traffic (weighted ECMP). Applies to Services with
    /// <c>externalTrafficPolicy: Local</c>.
    /// </summary>
    public bool IsWeighted { get; init; }

    public CommunitySet Communities { get; init; } = CommunitySet.Empty;

    /// <summary>
    /// Gets the community names that still have to be resolved through Community objects. Empty in an active rule.
    /// </summary>
    internal ImmutableArray<string> CommunityNames { get; init; } = [];

    public int GetAggregationLength(IpFamily family) =>
        family == IpFamily.IPv4 ? AggregationLength : AggregationLengthV6;

    public bool SelectsPeer(string name) => Peers.IsEmpty || Peers.Contains(name);
}
