using Clarion.Api.Reports;
using Clarion.Health.Addresses;
using Clarion.Health.Facts;
using Clarion.Health.Layer2;
using Clarion.Model.Validation;
using Clarion.Placement.Reasons;

namespace Clarion.Health.General;

/// <summary>
/// Checks that each IP is announced with every protocol that is configured for it. The reports decide whether an IP is
/// announced. The objects only explain a missing announcement.
/// </summary>
internal sealed class AnnouncementRules : HealthRules
{
    /// <summary>
    /// Reports the BGP sessions that are down. The same error on several nodes becomes one finding. If the speaker has
    /// identified a specific problem, <see cref="Bgp.BgpRules"/> reports that instead.
    /// </summary>
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster) =>
        from entry in cluster.Reporting
        from session in entry.Report.Bgp.Sessions
        where session.State == BgpSessionReport.Down && session.Problems.Count == 0
        group entry.Node.Name by (session.Peer, session.Error) into sessions
        let nodes = sessions.ToList()
        select HealthReason.SessionDown.ToFinding(DiagnosticEffect.Degraded, CauseRank.Session,
            $"The BGP session with BGPPeer {sessions.Key.Peer} on {NameList.FormatNodes(nodes)} is down: "
            + sessions.Key.Error) with
        {
            Subject = new ObjectId("BGPPeer", sessions.Key.Peer),
            Node = nodes is [var node] ? node : null,
            Affects = address => address.CanBeAdvertised
                && nodes.Exists(name => ShouldAdvertise(address, name, sessions.Key.Peer, cluster)),
        };

    public override IEnumerable<HealthFinding> CheckAddress(AddressFacts address, ObservedCluster cluster)
    {
        var isAnnounced = !address.Layer2Nodes.IsEmpty || !address.BgpNodes.IsEmpty;
        if (!isAnnounced && IsLeftToOtherProgram(address, cluster))
        {
            return [HealthReason.AnnouncedExternally.ToFinding(DiagnosticEffect.Unknown, CauseRank.Configuration,
                $"Clarion cannot observe the program that announces {address.Address}")];
        }

        if (!isAnnounced && address.Services.All(service => service.Eligibility.FindObstacle() is not null))
            return DescribeObstacles(address);

        var findings = new List<HealthFinding>();
        if (address.Layer2Nodes.IsEmpty && CheckMissingReply(address, cluster) is { } layer2Finding)
            findings.Add(layer2Finding);
        if (address.BgpNodes.IsEmpty && CheckMissingRoute(address, cluster) is { } bgpFinding
            && !findings.Contains(bgpFinding))
            findings.Add(bgpFinding);

        // The failure of one protocol does not make the IP Down while the other protocol works or may work.
        if (isAnnounced || findings.Exists(finding => finding.Effect == DiagnosticEffect.Unknown))
        {
            findings = findings.ConvertAll(finding => finding.Effect == DiagnosticEffect.Down
                ? finding with { Effect = DiagnosticEffect.Degraded }
                : finding);
        }

        if (address.Layer2Nodes.Length > 1 && !Layer2Rules.IsSpread(address))
        {
            findings.Add(HealthReason.SplitBrain.ToFinding(DiagnosticEffect.Degraded, CauseRank.Announcement,
                $"Nodes {NameList.Format(address.Layer2Nodes)} all reply for {address.Address}")
                .WithCause($"Nodes {NameList.Format(address.Layer2Nodes)} all reply for the same IPs"));
        }

        return findings;
    }

    /// <summary>Returns whether the operator has acknowledged that no advertisement selects the IP's pool.</summary>
    private static bool IsLeftToOtherProgram(AddressFacts address, ObservedCluster cluster)
    {
        var configuration = cluster.Configuration;
        return configuration.Pools.Any(pool => pool.Acknowledged.Contains(nameof(ValidationReason.UnannouncedPool))
            && pool.Contains(address.Address)
            && !configuration.L2Rules.Any(rule => rule.SelectsPool(pool.Name, pool.Labels))
            && !configuration.BgpRules.Any(rule => rule.SelectsPool(pool.Name, pool.Labels)));
    }

    /// <summary>Explains why no node may announce the IP. <see cref="EndpointRules"/> covers endpoints.</summary>
    private static IEnumerable<HealthFinding> DescribeObstacles(AddressFacts address) =>
        from service in address.Services
        let reason = service.Eligibility.FindObstacle()!.Value
        where reason != PlacementReason.NoEndpoints && !AddressRules.IsOverwrittenByOtherController(service)
        let rank = reason == PlacementReason.NoSpeaker ? CauseRank.Node : CauseRank.Configuration
        select HealthFinding.Create(DiagnosticEffect.Down, rank, PlacementReasons.Catalog[reason], null) with
        {
            Service = service.Name,
        };

    /// <summary>Checks an IP for which no node replies. Returns null if no node is supposed to reply.</summary>
    private static HealthFinding? CheckMissingReply(AddressFacts address, ObservedCluster cluster)
    {
        if (address.Owners is [var owner, ..])
        {
            // Layer2Rules names the cause if the report contains one.
            if (owner.Entry.Conflicts.Any(conflict => !conflict.IsNode) || owner.Entry.UnusableInterfaces.Count > 0)
                return null;
            var finding = HealthReason.AnnouncementMissing.ToFinding(DiagnosticEffect.Down, CauseRank.Announcement,
                $"Node {owner.Node.Name} owns {address.Address}, but does not reply for it on any interface");
            var cause = "The owner of the IP does not reply for it on any interface";
            return finding.WithCause(cause, owner.Node.Name) with { Node = owner.Node.Name };
        }

        var eligible = address.Services.SelectMany(service => service.Eligibility.Layer2Nodes).Order()
            .Select(name => cluster.NodesByName[name]).ToList();
        if (eligible.Find(node => node.MayOwnUnlistedAddresses) is { } unobserved)
            return SpeakerRules.CreateDataMissing(address, unobserved, cluster);
        if (eligible.Count == 0)
            return null;
        if (eligible.Find(node => cluster.Lag.MayHideTakeover(node, address.Address)) is { } lagging)
            return SpeakerRules.CreateTakeoverUnreported(address, lagging);
        if (address.IsNew)
            return SpeakerRules.CreateNewAddressUnreported(address);
        var silence = $"No node replies to {(address.Address.Family == IpFamily.IPv4 ? "ARP" : "NDP")} requests";
        return HealthReason.AnnouncementMissing
            .ToFinding(DiagnosticEffect.Down, CauseRank.Announcement, $"{silence} for {address.Address}")
            .WithCause(silence);
    }

    /// <summary>Checks an IP for which no route was sent. Returns null if no route is expected.</summary>
    private static HealthFinding? CheckMissingRoute(AddressFacts address, ObservedCluster cluster)
    {
        if (!address.UsesBgp)
            return null;
        if (!cluster.Nodes.Any(HasPeer))
        {
            // An IP that is announced on layer 2 needs no peer for its family.
            if (address.Owners.Count > 0 || address.Services.Any(service => service.Eligibility.Layer2Nodes.Any()))
                return null;
            var cause = $"No eligible node has a BGPPeer that carries {address.Address.Family} routes";
            var finding = HealthFinding.Create(DiagnosticEffect.Down, CauseRank.Configuration,
                PlacementReasons.Catalog[PlacementReason.NoPeer], $"{cause} for {address.Address}");
            return finding.WithCause(cause);
        }

        var unobserved = cluster.UnobservedNodes.FirstOrDefault(HasPeer)
            ?? FindSession(address, cluster, session => session.OmittedPrefixes > 0).Node;
        return unobserved is null
            ? DescribeMissingRoute(address, cluster)
            : SpeakerRules.CreateDataMissing(address, unobserved, cluster);

        bool HasPeer(ObservedNode node) =>
            cluster.Configuration.Peers.Any(peer => ShouldAdvertise(address, node.Name, peer.Name, cluster));
    }

    private static HealthFinding DescribeMissingRoute(AddressFacts address, ObservedCluster cluster)
    {
        BgpSessionReport? FindInState(string state) =>
            cluster.SessionsByState[state]
                .FirstOrDefault(entry => ShouldAdvertise(address, entry.Node.Name, entry.Session.Peer, cluster))
                .Session;

        if (FindInState(BgpSessionReport.Connecting) is { } connecting)
        {
            return HealthReason.RouteNotSent.ToFinding(DiagnosticEffect.Unknown, CauseRank.Session,
                $"No route for {address.Address} has been sent yet, because the session with BGPPeer "
                + $"{connecting.Peer} is still connecting");
        }

        var established = FindInState(BgpSessionReport.Established);
        if (established is null && FindInState(BgpSessionReport.Down) is { } down)
        {
            var because = $"because the session with BGPPeer {down.Peer} is down: {down.Error}";
            var finding = HealthReason.SessionDown.ToFinding(
                DiagnosticEffect.Down, CauseRank.Session, $"No node can advertise {address.Address}, {because}");
            return finding.WithCause($"No node can advertise the IPs, {because}");
        }

        bool PreventsRoutes(BgpSessionProblem problem) => Bgp.BgpRules.PreventsRoutes(problem, address.Address.Family);
        var impaired = FindSession(address, cluster, session => session.Problems.Any(PreventsRoutes)).Session;
        var problem = impaired?.Problems.First(PreventsRoutes);
        if (problem is null && address.IsNew)
            return SpeakerRules.CreateNewAddressUnreported(address);
        var suffix = problem is null ? "" : $": {problem.Detail}";
        var notSent = HealthReason.RouteNotSent.ToFinding(DiagnosticEffect.Down, CauseRank.Announcement,
            $"No node has sent a route for {address.Address} to a BGP peer{suffix}");
        return notSent.WithCause($"No node has sent a route to a BGP peer{suffix}").WithFix(problem?.Fix);
    }

    /// <summary>Returns the first matching impaired session that should carry the IP, or two nulls.</summary>
    private static (ObservedNode? Node, BgpSessionReport? Session) FindSession(
        AddressFacts address, ObservedCluster cluster, Func<BgpSessionReport, bool> matches) =>
        cluster.ImpairedSessions.FirstOrDefault(
            entry => matches(entry.Session) && ShouldAdvertise(address, entry.Node.Name, entry.Session.Peer, cluster));

    /// <summary>Returns whether the configuration makes a node advertise the IP to a peer.</summary>
    internal static bool ShouldAdvertise(AddressFacts address, NodeName node, string peerName, ObservedCluster cluster)
    {
        if (!cluster.PeersByName.TryGetValue(peerName, out var peer))
            return false;
        var facts = cluster.State.Nodes[node];
        // Without a valid Node annotation, the family of the peer's address is unknown, so the peer may carry both.
        if (peer.ResolveForNode(facts.Annotations, out _)?.CarriesFamily(address.Address.Family) == false)
            return false;
        var labels = facts.Labels;
        return peer.SelectsNode(labels) && address.Services.Any(service => service.Eligibility.IsEligibleForBgp(node)
            && service.Eligibility.BgpRules.Any(rule => rule.SelectsPeer(peerName) && rule.SelectsNode(labels)));
    }
}
