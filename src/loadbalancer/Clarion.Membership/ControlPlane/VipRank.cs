namespace Clarion.Membership.ControlPlane;

/// <summary>
/// Describes how well a node would serve the clients of the virtual IP (VIP). Ranks are only compared with each other,
/// so a fault that all nodes share has no effect.
/// </summary>
/// <param name="IsReachable">False if no other agent reaches the node on the API port.</param>
/// <param name="WasReached">Whether another agent has just reached the node on the API port.</param>
/// <param name="IssuerCount">The number of members whose certificate has the same issuer, including this one.</param>
public sealed record VipRank(
    VipPeer Member, bool HasCurrentCertificate, bool NamesVip, bool IsReachable, bool WasReached, int IssuerCount,
    bool HasDefaultRoute)
{
    /// <summary>
    /// The <see cref="ApiServerCertificate.DnsNames"/> that this node lacks although most nodes have them. Clients
    /// probably use such a name for the VIP, whereas the other names belong to single nodes.
    /// </summary>
    public ValueArray<uint> MissingNames { get; private init; } = [];

    public NodeName Node => Member.Node;

    public ApiServerHealth Health => Member.Status.Health;

    public bool IsUp => Health.Level != ApiServerLevel.Down;

    /// <summary>Ranks the running agents, with the best candidate first.</summary>
    /// <param name="members">All known agents, including this one.</param>
    /// <param name="vip">The first address of the VIP. The second address never affects a rank.</param>
    public static List<VipRank> Sort(List<VipPeer> members, IpAddress vip) =>
    [
        .. members.Where(member => member.IsActive).Select(member => Create(member, members, vip))

            // These criteria can also end an ownership. The names come last, because clients may not use them.
            .OrderByDescending(rank => rank.IsUp)
            .ThenByDescending(rank => rank.HasCurrentCertificate)
            .ThenByDescending(rank => rank.IsReachable)
            .ThenByDescending(rank => rank.Health.Level)
            .ThenByDescending(rank => rank.NamesVip)
            .ThenBy(rank => rank.MissingNames.Length)

            // These only choose the next owner. The epoch selects the last owner after all nodes have lost their link.
            .ThenByDescending(rank => rank.IssuerCount)
            .ThenByDescending(rank => rank.HasDefaultRoute)
            .ThenByDescending(rank => rank.Health.IsStable)
            .ThenByDescending(rank => rank.Member.Status.Epoch)
            .ThenByDescending(rank => rank.Node),
    ];

    /// <summary>Returns why this owner should hand over to the best candidate, or null if it should not.</summary>
    /// <param name="haveAllNodesBeenTried">If so, whatever blocks the API port is not a fault of this node.</param>
    internal VipHandover? FindHandover(VipRank best, bool haveAllNodesBeenTried)
    {
        var levels = $"node {Node} is {Health.Level} and another node is {best.Health.Level}";
        if (!IsUp && best.IsUp)
            return new VipHandover(levels);
        if (!best.Health.IsStable)
            return null;
        if (!HasCurrentCertificate && best.HasCurrentCertificate)
            return new VipHandover($"node {Node} presents no certificate with valid dates");
        if (!NamesVip && best.NamesVip)
            return new VipHandover($"node {Node} has a certificate without the VIP");
        if (NamesVip == best.NamesVip && MissingNames.Length > best.MissingNames.Length)
            return new VipHandover($"node {Node} has a certificate without a DNS name of the other nodes");
        if (Health.Level < best.Health.Level)
            return new VipHandover(levels, MayBeOverload: true);
        if (!IsReachable && best.WasReached && !haveAllNodesBeenTried)
            return new VipHandover($"node {Node} does not respond on the API port", MayBeOverload: true);
        return null;
    }

    /// <summary>Decides between two owners. Reachability is ignored, because a partition distorts it.</summary>
    internal bool IsBetterOwnerThan(VipRank other)
    {
        static IComparable GetKey(VipRank rank) => (
            rank.Member.Status.IsInService, rank.IsUp, rank.HasCurrentCertificate, rank.Health.Level, rank.NamesVip,
            -rank.MissingNames.Length, rank.Member.Status.Epoch, rank.Node);

        return GetKey(this).CompareTo(GetKey(other)) > 0;
    }

    private static VipRank Create(VipPeer member, List<VipPeer> members, IpAddress vip)
    {
        var address = IpAddress.ParseOrThrow(member.Node.Value);
        var certificate = member.Status.Facts.Certificate;
        var witnesses = members.Where(other => other.IsActive && other.Node != member.Node)
            .Select(other => other.Status.Facts).ToList();
        var isUnreachable = witnesses.Count > 0
            && witnesses.TrueForAll(facts => facts.UnreachablePeers.Contains(address));
        return new VipRank(
            member,
            HasCurrentCertificate: certificate?.IsCurrent == true,
            NamesVip: certificate?.NamedAddresses.Contains(vip) == true,
            IsReachable: !isUnreachable,
            WasReached: witnesses.Exists(facts => facts.ReachablePeers.Contains(address)),
            IssuerCount: members.Count(other => certificate?.HasSameIssuer(other.Status.Facts.Certificate) == true),
            HasDefaultRoute: !member.Status.Facts.UnroutedAddresses.Contains(vip))
        {
            MissingNames = certificate?.DnsNames is { } names ? [.. FindSharedNames(members).Except(names)] : [],
        };
    }

    /// <summary>Failed nodes count too, because the names matter most when the next owner is chosen.</summary>
    private static IEnumerable<uint> FindSharedNames(List<VipPeer> members) =>
        from member in members
        from name in member.Status.Facts.Certificate?.DnsNames ?? []
        group member by name into holders
        where 2 * holders.Count() > members.Count
        select holders.Key;
}

/// <summary>The grounds for releasing the VIP.</summary>
/// <param name="MayBeOverload">Whether the owner may only be slow, which could soon apply to the next owner.</param>
internal sealed record VipHandover(string Explanation, bool MayBeOverload = false);
