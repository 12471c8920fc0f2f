using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Model.Peers;
using Clarion.Placement.Bgp;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Holds the addresses of an established session and selects the next hop for the routes advertised over it.
/// </summary>
/// <param name="localAddress">The local address of the session.</param>
/// <param name="peerAddress">The address of the peer.</param>
/// <param name="readAddresses">Reads the node's current addresses.</param>
internal sealed class SessionAddresses(
    IpAddress localAddress, IpAddress peerAddress, SessionParameters parameters, Func<LocalAddresses> readAddresses)
{
    /// <summary>How often to select the next hops again. Addresses may be assigned late, or may expire.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);

    private readonly Dictionary<IpFamily, int> routeCounts = [];
    private readonly HashSet<Prefix> oversizedRoutes = [];
    private SnapshotDictionary<Prefix, RoutePolicy> policies = SnapshotDictionary<Prefix, RoutePolicy>.Empty;
    private SnapshotDictionary<Prefix, RouteAttributes> builtRoutes = SnapshotDictionary<Prefix, RouteAttributes>.Empty;
    private bool haveNextHopsChanged;
    private Instant nextPoll;
    private NextHopOverride? appliedOverride;
    private ImmutableArray<SessionProblem> nextHopProblems = [];

    public IpAddress Local => localAddress;

    public IpAddress Peer => peerAddress;

    /// <summary>The next hop for each negotiated family that has one.</summary>
    public ImmutableDictionary<IpFamily, IpAddress> NextHops { get; private set; } =
        ImmutableDictionary<IpFamily, IpAddress>.Empty;

    /// <summary>The problems that affect the routes of the last call to <see cref="BuildRoutes"/>.</summary>
    public ImmutableArray<SessionProblem> Problems { get; private set; } = [];

    /// <summary>Prefers the next hops that the previous speaker has used. Call it before <see cref="Poll"/>.</summary>
    public void Resume(IEnumerable<(IpFamily Family, IpAddress Address)> nextHops) =>
        NextHops = nextHops.ToImmutableDictionary(nextHop => nextHop.Family, nextHop => nextHop.Address);

    /// <summary>Selects the next hops if a poll is due or the override has changed.</summary>
    /// <returns>True if <see cref="BuildRoutes"/> must be called again.</returns>
    public bool Poll(PeerDefinition peer, Instant now)
    {
        if (now < nextPoll && peer.NextHop == appliedOverride)
            return false;
        nextPoll = now + PollInterval;
        appliedOverride = peer.NextHop;
        var addresses = readAddresses();
        // Keep the next hops while the addresses cannot be read or the interface is being reconfigured.
        if (!addresses.Contains(localAddress) && !NextHops.IsEmpty)
            return false;
        var previousNextHops = NextHops;
        var previousProblems = nextHopProblems;
        var nextHops = ImmutableDictionary.CreateBuilder<IpFamily, IpAddress>();
        foreach (var family in parameters.Families)
        {
            if (SelectNextHop(family, peer, addresses) is { } nextHop)
                nextHops[family] = nextHop;
        }

        NextHops = nextHops.ToImmutable();
        var problems = Enum.GetValues<IpFamily>().Select(family => CheckNextHop(family, peer, addresses));
        nextHopProblems = [.. problems.OfType<SessionProblem>()];
        haveNextHopsChanged |= NextHops.Count != previousNextHops.Count || NextHops.Except(previousNextHops).Any();
        return haveNextHopsChanged || !nextHopProblems.SequenceEqual(previousProblems);
    }

    /// <summary>Builds the path attributes of each route. Routes without a usable next hop are omitted.</summary>
    public SnapshotDictionary<Prefix, RouteAttributes> BuildRoutes(
        SnapshotDictionary<Prefix, RoutePolicy> routes, Asn localAsn)
    {
        var changed = routes.GetChangedKeys(policies);
        var attributeCache = new Dictionary<(IpAddress, RoutePolicy), RouteAttributes>();
        foreach (var prefix in haveNextHopsChanged ? changed.Union(routes.Keys) : changed)
        {
            var family = prefix.Network.Family;
            if (!policies.ContainsKey(prefix))
                routeCounts[family] = routeCounts.GetValueOrDefault(family) + 1;
            else if (!routes.ContainsKey(prefix))
                routeCounts[family]--;
            oversizedRoutes.Remove(prefix);
            if (!routes.TryGetValue(prefix, out var policy) || !NextHops.TryGetValue(family, out var nextHop))
            {
                builtRoutes = builtRoutes.Remove(prefix);
                continue;
            }

            if (!attributeCache.TryGetValue((nextHop, policy), out var attributes))
            {
                attributes = CreateAttributes(nextHop, policy, parameters, localAsn);
                attributeCache[(nextHop, policy)] = attributes;
            }

            builtRoutes = builtRoutes.SetItem(prefix, attributes);
            if (!attributes.FitsInMessage)
                oversizedRoutes.Add(prefix);
        }

        policies = routes;
        haveNextHopsChanged = false;

        // A family without routes needs no next hop, so its problems are not reported.
        Problems = nextHopProblems.RemoveAll(problem => routeCounts.GetValueOrDefault(problem.Family!.Value) == 0);
        if (oversizedRoutes.Count > 0)
        {
            Problems = Problems.Add(new SessionProblem(BgpProblemKind.AttributesTooLarge,
                "routes whose communities do not fit in a 4,096-byte UPDATE message are not advertised",
                "Use fewer communities."));
        }

        return builtRoutes;
    }

    private IpAddress? SelectNextHop(IpFamily family, PeerDefinition peer, LocalAddresses addresses)
    {
        IpAddress? current = NextHops.TryGetValue(family, out var inUse) ? inUse : null;
        if (peer.NextHop?.GetAddress(family) is { } fixedAddress)
            return fixedAddress;
        if (peer.NextHop?.Interface is { } name && addresses.SelectOnInterface(name, family, current) is { } selected)
            return selected;
        var hasExplicitSource = peer.SourceAddress is not null || peer.SourceInterface is not null;
        if (family == localAddress.Family && hasExplicitSource)
            return localAddress;
        var nextHop = addresses.SelectNextHop(family, localAddress, peerAddress, current);
        // Prefer an IPv6 next hop for IPv4 routes on a link-local session, where the two sides may share no IPv4
        // subnet.
        var canUseExtendedNextHop =
            family == IpFamily.IPv4 && localAddress.Family == IpFamily.IPv6 && parameters.HasExtendedNextHop;
        var isStable = nextHop is { } address && !addresses.IsUnstable(address);
        return canUseExtendedNextHop && (localAddress.IsLinkLocal || !isStable)
            ? SelectNextHop(IpFamily.IPv6, peer, addresses)
            : nextHop;
    }

    private SessionProblem? CheckNextHop(IpFamily family, PeerDefinition peer, LocalAddresses addresses)
    {
        SessionProblem Create(BgpProblemKind kind, string detail, string fix) =>
            new(kind, detail, fix) { Family = family };

        // A family that was just added to the BGPPeer is not offered before the session's restart.
        if (!peer.CarriesFamily(family))
            return null;
        if (!parameters.Families.Contains(family))
        {
            return Create(BgpProblemKind.FamilyNotNegotiated,
                $"the peer does not accept {family} routes", $"Activate {family} unicast for this node on the router.");
        }

        if (!NextHops.TryGetValue(family, out var nextHop))
        {
            return Create(BgpProblemKind.NoNextHop,
                $"{family} routes are not advertised because the interface facing the peer has no {family} address",
                $"Add one, or set {Annotations.NextHop}.");
        }

        var isSingleHop = !parameters.IsInternal && !peer.IsMultihop && !peerAddress.IsLinkLocal
            && addresses.IsOnLink(peerAddress, localAddress);
        if (isSingleHop && nextHop != localAddress && !addresses.IsOnLink(nextHop, localAddress))
        {
            return Create(BgpProblemKind.UnsuitableNextHop,
                $"next hop {nextHop} is not on the link to the peer, which a directly connected eBGP router requires",
                "Use an address of that link, or enable multihop on both sides.");
        }

        if (peer is { NextHop: null, SourceAddress: null } && addresses.IsUnstable(nextHop))
        {
            return Create(BgpProblemKind.UnstableNextHop,
                $"next hop {nextHop} appears to be deprecated, temporary or floating",
                $"Add a permanent address, or confirm this one with sourceAddress or {Annotations.NextHopFrom}.");
        }

        if (peer.NextHop?.Interface is { } name && addresses.SelectOnInterface(name, family, null) is null)
        {
            return Create(BgpProblemKind.SettingWithoutEffect,
                $"the next hop override has no effect on {family} routes, because interface {name} has no suitable "
                    + $"{family} address",
                "Add one.");
        }

        return null;
    }

    private static RouteAttributes CreateAttributes(
        IpAddress nextHop, RoutePolicy policy, SessionParameters parameters, Asn localAsn) => new(nextHop)
        {
            AsPath = parameters.IsInternal ? [] : [.. Enumerable.Repeat(localAsn, 1 + policy.AsPathPrepend)],
            // LOCAL_PREF is sent to iBGP peers only (RFC 4271, section 5.1.5).
            LocalPref = parameters.IsInternal ? policy.LocalPref : null,
            Med = policy.Med,
            Communities = policy.Communities.Standard,
            ExtendedCommunities = policy.Weight is { } weight
                ? [RouteAttributes.CreateLinkBandwidthCommunity(localAsn, weight)]
                : [],
            LargeCommunities = policy.Communities.Large,
        };
}
