using Clarion.Model.Advertisements;
using Clarion.Model.Communities;

namespace Clarion.Placement.Bgp;

/// <summary>
/// The path attributes of a route, other than its next hop. All nodes advertise the same attributes, because routers
/// use ECMP only across routes that are equally preferred.
/// </summary>
/// <remarks>
/// Add an attribute as a parameter without a default value, so that <see cref="FromRule"/> and <see cref="Merge"/> do
/// not compile until they handle it.
/// </remarks>
/// <param name="LocalPref">The LOCAL_PREF sent to iBGP peers. Higher values are preferred.</param>
/// <param name="AsPathPrepend">The number of additional times that the local AS number appears in the AS path.</param>
/// <param name="Med">
/// The MULTI_EXIT_DISC. Lower values are preferred. Null omits the attribute, and a route without it is the most
/// preferred.
/// </param>
/// <param name="Weight">
/// This node's relative share of traffic for weighted ECMP, at least 1, or null for equal shares. This is the only
/// attribute that may differ between nodes.
/// </param>
public sealed record RoutePolicy(uint LocalPref, int AsPathPrepend, uint? Med, int? Weight, CommunitySet Communities)
{
    /// <summary>The LOCAL_PREF that routers assume for a route without the attribute.</summary>
    private const uint DefaultLocalPref = 100;

    private static readonly CommunitySet GracefulShutdownCommunity =
        CommunitySet.TryParse("65535:0", out var community) ? community : CommunitySet.Empty;

    /// <summary>Creates the policy of an advertisement that sets no attributes.</summary>
    public RoutePolicy()
        : this(DefaultLocalPref, 0, null, null, CommunitySet.Empty)
    {
    }

    /// <summary>
    /// Gets this policy as marked for graceful shutdown (RFC 8326, section 4), for a route that is about to be
    /// withdrawn.
    /// </summary>
    internal RoutePolicy ForGracefulShutdown =>
        this with { LocalPref = 0, Communities = Communities.Union(GracefulShutdownCommunity) };

    /// <summary>Creates the policy that an advertisement specifies.</summary>
    /// <param name="endpointCount">
    /// The number of ready endpoints on this node, or null for externalTrafficPolicy Cluster.
    /// </param>
    internal static RoutePolicy FromRule(BgpRule rule, int? endpointCount) => new RoutePolicy(
        LocalPref: rule.LocalPref == 0 ? DefaultLocalPref : rule.LocalPref,
        AsPathPrepend: rule.AsPathPrepend,
        Med: rule.Med,
        Weight: rule.IsWeighted && endpointCount is { } count ? Math.Max(1, count) : null,
        Communities: rule.Communities);

    /// <summary>
    /// Merges the policies of several advertisements or Services for the same prefix. The result has all communities
    /// and the most preferred value of every other attribute.
    /// </summary>
    internal RoutePolicy Merge(RoutePolicy other) => Equals(other) ? this : new RoutePolicy(
        LocalPref: Math.Max(LocalPref, other.LocalPref),
        AsPathPrepend: Math.Min(AsPathPrepend, other.AsPathPrepend),
        Med: Med is { } med && other.Med is { } otherMed ? Math.Min(med, otherMed) : null,
        Weight: Weight is { } weight && other.Weight is { } otherWeight ? Math.Max(weight, otherWeight) : null,
        Communities: Communities.Union(other.Communities));
}
