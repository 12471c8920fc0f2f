using Clarion.Api.Reports;
using Clarion.Health.Facts;
using Clarion.Health.Flows;
using Clarion.Membership;
using Clarion.Membership.Paths;

namespace Clarion.Health.Membership;

/// <summary>Checks that a layer 2 IP can fail over, and that its owner is connected to the served network.</summary>
internal sealed class MembershipRules : HealthRules
{
    public override IEnumerable<HealthFinding> CheckCluster(ObservedCluster cluster)
    {
        if (cluster.Configuration.L2Rules.IsEmpty)
            return CheckIsolation(cluster);
        return [.. CheckServedNetworks(cluster), .. CheckSegments(cluster), .. CheckIsolation(cluster)];
    }

    /// <summary>
    /// Reports each isolated node, because clients may not reach the IPs that it announces. While its peers count as
    /// running, their layer 2 IPs are affected too: a peer that has died leaves a report that looks current.
    /// </summary>
    private static IEnumerable<HealthFinding> CheckIsolation(ObservedCluster cluster)
    {
        foreach (var (node, report) in cluster.Reporting)
        {
            if (report.Membership.Phase != nameof(MembershipPhase.Isolated))
                continue;
            var hasRunningPeer = report.Membership.Peers.Any(
                peer => FindReport(new NodeName(peer.Node), cluster) is not null);
            var detail = $"Node {node.Name} reaches neither another node nor a gateway";
            var finding = MembershipHealthReason.NodeIsolated.ToFinding(
                DiagnosticEffect.Degraded, CauseRank.Membership, detail);
            var cause = "The node reaches neither another node nor a gateway";
            yield return finding.WithCause(cause) with
            {
                Node = node.Name,
                Affects = address => address.IsAnnouncedBy(node.Name) || (hasRunningPeer && address.UsesLayer2),
            };
        }
    }

    /// <summary>
    /// Reports each interface that seems to be disconnected: its peers still receive other nodes, or it has lost
    /// several peers. Without a third node, either end of a link may be at fault, so one finding names both.
    /// </summary>
    private static IEnumerable<HealthFinding> CheckServedNetworks(ObservedCluster cluster)
    {
        var links = (
            from entry in cluster.Reporting
            from link in entry.Report.Membership.SilentLinks
            let peer = new LinkEnd(new NodeName(link.Node), link.PeerInterface)
            where FindReport(peer.Node, cluster)?.Membership.ServedInterfaces.Contains(peer.Interface) == true
            let observer = new LinkEnd(entry.Node.Name, link.Interface)
            select link.ReceivesOtherNodes
                ? new LostLink(peer, observer, IsConfirmed: true)
                : new LostLink(observer, peer, IsConfirmed: false)).ToList();
        var suspects = links.GroupBy(link => link.Suspect)
            .Where(group => group.Count() > 1 || group.First().IsConfirmed)
            .ToDictionary(group => group.Key, group => group.Select(link => link.Other.Node).Distinct().ToList());
        foreach (var (suspect, others) in suspects)
        {
            var finding = MembershipHealthReason.ServedNetworkUnreachable.ToFinding(
                DiagnosticEffect.Degraded, CauseRank.Membership,
                $"Interface {suspect} has a carrier but has lost contact with {NameList.FormatNodes(others)}, so "
                + "clients may not reach the IPs on it");
            yield return finding with { Node = suspect.Node, Affects = suspect.Serves };
        }

        var undecided = links.Where(link => !suspects.ContainsKey(link.Suspect) && !suspects.ContainsKey(link.Other))
            .Select(link => link.Suspect.Node.CompareTo(link.Other.Node) < 0
                ? link
                : link with { Suspect = link.Other, Other = link.Suspect });
        foreach (var (first, second, _) in undecided.Distinct())
            yield return ReportPair(first, second, "have a carrier but have lost contact");
    }

    private static HealthFinding ReportPair(LinkEnd first, LinkEnd second, string predicate)
    {
        var finding = MembershipHealthReason.ServedNetworkUnreachable.ToFinding(
            DiagnosticEffect.Degraded, CauseRank.Membership,
            $"Interfaces {first} and {second} {predicate}, so clients may not reach the IPs on one of them");
        return finding with { Affects = address => first.Serves(address) || second.Serves(address) };
    }

    /// <summary>
    /// Reports each interface that has never had contact with the other nodes in its subnet, although they have contact
    /// with each other. A firewall on a node lets its beacons out or makes it report none, and a switch that filters
    /// all beacons leaves no nodes that have contact. The only two nodes in a pool's subnet have no witness, so
    /// they are reported together.
    /// </summary>
    private static IEnumerable<HealthFinding> CheckSegments(ObservedCluster cluster)
    {
        var subnets =
            from entry in cluster.Reporting
            from beacons in entry.Report.Membership.Beacons
            from item in entry.Node.Network.Interfaces
            where item.Name == beacons.Interface
            from subnet in item.Subnets
            where !subnet.Network.IsLinkLocal
            group (End: new LinkEnd(entry.Node.Name, item.Name), beacons.Senders, entry.Report) by subnet;
        HashSet<LinkEnd> reported = [];
        foreach (var subnet in subnets)
        {
            if (subnet.ToList() is [{ Senders: [] } first, { Senders: [] } second]
                && Monitors(first.Report, second.End.Node) && Monitors(second.Report, first.End.Node)
                && cluster.Configuration.Pools.Any(pool => pool.Overlaps(subnet.Key)) && reported.Add(first.End))
                yield return ReportPair(first.End, second.End, $"are in subnet {subnet.Key} but have no contact");

            var received = subnet.SelectMany(member => member.Senders).ToHashSet();
            var connected = subnet.Where(member => member.Senders.Count > 0).ToList();
            foreach (var (suspect, senders, _) in subnet)
            {
                if (senders.Count > 0 || received.Contains(suspect.Node.Value))
                    continue;
                var witnesses = connected.Where(member => Monitors(member.Report, suspect.Node))
                    .Select(member => member.End.Node).Distinct().ToList();
                if (witnesses.Count == 0 || !reported.Add(suspect))
                    continue;
                var finding = MembershipHealthReason.ServedNetworkUnreachable.ToFinding(
                    DiagnosticEffect.Degraded, CauseRank.Membership,
                    $"Interface {suspect} is in subnet {subnet.Key} but has no contact with "
                    + $"{NameList.FormatNodes(witnesses)} in that subnet, so clients may not reach the IPs on it");
                yield return finding with { Node = suspect.Node, Affects = suspect.Serves };
            }
        }
    }

    /// <summary>Returns whether a speaker would list the beacons of a peer if they arrived.</summary>
    private static bool Monitors(SpeakerReport report, NodeName peer) => report.Membership.Peers.Any(
        item => item.Node == peer.Value && item.Gossip == nameof(GossipReachability.Reachable));

    private static SpeakerReport? FindReport(NodeName node, ObservedCluster cluster) =>
        cluster.NodesByName.GetValueOrDefault(node)?.Report;

    /// <param name="IsConfirmed">Whether the other end still receives a third node.</param>
    private sealed record LostLink(LinkEnd Suspect, LinkEnd Other, bool IsConfirmed);

    private sealed record LinkEnd(NodeName Node, string Interface)
    {
        /// <summary>Returns whether the clients of an IP arrive on this interface.</summary>
        public bool Serves(AddressFacts address) => address.Owners.Any(owner => owner.Node.Name == Node
            && ClientInterfaces.GetLayer2Interfaces(address.Address, owner).Contains(Interface));

        public override string ToString() => $"{Interface} of node {Node}";
    }
}
