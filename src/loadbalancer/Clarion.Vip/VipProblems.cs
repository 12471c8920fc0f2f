using Clarion.Membership.ControlPlane;
using Clarion.Membership.Paths;

namespace Clarion.Vip;

/// <summary>Describes what threatens the VIP or its next failover.</summary>
internal static class VipProblems
{
    private const string AddNameFix =
        "Add it to apiServer.certSANs (kubeadm) or tls-san (k3s, RKE2), and reissue the certificate.";

    /// <summary>Describes the problems that follow from the agents' hello messages.</summary>
    /// <param name="hadPeers">See <see cref="VipProtocol.HadPeers"/>.</param>
    public static IEnumerable<Diagnostic> DescribeGroup(NodeName self, List<VipPeer> members, bool hadPeers)
    {
        var owners = members.FindAll(member => member.IsServing);
        if (owners.Count == 0)
        {
            yield return VipReason.VipNoOwner.Describe();
        }
        else if (owners.Count > 1)
        {
            yield return VipReason.VipSeveralOwners.Describe(
                $"Nodes {string.Join(" and ", owners.Select(owner => owner.Node))} have the VIP at the same time");
        }

        var local = members.Find(member => member.Node == self).Status;
        var peers = members.FindAll(member => member.Node != self);
        foreach (var problem in peers.Select(peer => DescribePeer(peer, local)).OfType<Diagnostic>())
            yield return problem;
        if (hadPeers && peers.TrueForAll(peer => peer.Status.IsStopped))
        {
            yield return VipReason.VipPeerUnhealthy.Describe(
                $"Only the agent on node {self} is left, so the VIP cannot fail over",
                "Start the other agents, or run clarion vip forget for each node that you have removed.");
        }
    }

    /// <summary>Describes what a node lacks although another node has it. What all lack may be intended.</summary>
    /// <param name="localNames">See <see cref="ReadyzState.DnsNames"/>.</param>
    public static IEnumerable<Diagnostic> DescribeDifferences(
        List<VipPeer> members, IReadOnlyDictionary<uint, string> localNames, VipOptions options)
    {
        var ranks = VipRank.Sort(members, options.Addresses[0]);
        foreach (var rank in ranks)
        {
            foreach (var problem in options.Addresses.SelectMany(address => DescribeAddress(rank, ranks, address)))
                yield return problem;

            var missing = rank.MissingNames.Select(hash => DescribeMissingName(rank.Node, hash, members, localNames));
            foreach (var problem in missing.Distinct())
                yield return problem;

            if (ranks.Find(other => other.IssuerCount >= rank.IssuerCount && IssuersDiffer(rank, other)) is { } peer)
            {
                yield return VipReason.VipCertificateInvalid.Describe(
                    $"The API server's certificate on node {rank.Node} has a different issuer from node {peer.Node}",
                "Issue all certificates from the same CA, or complete the rotation of the CA.");
            }

            if (rank is { IsReachable: false, Health.IsStable: true } && ranks.Exists(other => other.WasReached))
            {
                yield return VipReason.VipTrafficBlocked.Describe(
                    $"No other node gets a response from port {options.ApiPort} of node {rank.Node}");
            }
        }
    }

    /// <summary>Describes the traffic from a peer that does not arrive, or returns null if there is none.</summary>
    public static Diagnostic? DescribePath(PeerReachability path, ushort gossipPort) => path switch
    {
        { Icmp: IcmpReachability.Blocked } => VipReason.VipTrafficBlocked.Describe(
            $"Node {path.Node} does not reply to pings, which delays a failover", "Allow ICMP echo between the nodes."),
        { Gossip: GossipReachability.Blocked } => VipReason.VipTrafficBlocked.Describe(
            $"Gossip from node {path.Node} does not arrive over UDP",
            $"Allow UDP port {gossipPort} between the nodes."),
        _ => null,
    };

    /// <summary>The agents exchange only hashes, so only an agent whose certificate has the name can show it.</summary>
    private static Diagnostic DescribeMissingName(
        NodeName node, uint hash, List<VipPeer> members, IReadOnlyDictionary<uint, string> localNames)
    {
        var holder = members.Where(member => member.Status.Facts.Certificate?.DnsNames?.Contains(hash) == true)
            .MaxBy(member => member.IsActive).Node;
        var name = localNames.GetValueOrDefault(hash)
            ?? $"one of the other nodes' DNS names, which \"clarion vip status --node {holder}\" shows";
        return VipReason.VipCertificateInvalid.Describe(
            $"The API server's certificate on node {node} does not name {name}", AddNameFix);
    }

    private static bool IssuersDiffer(VipRank left, VipRank right) =>
        left.Member.Status.Facts.Certificate is { } first
        && right.Member.Status.Facts.Certificate is { } second
        && !first.HasSameIssuer(second);

    private static IEnumerable<Diagnostic> DescribeAddress(VipRank rank, List<VipRank> ranks, IpAddress address)
    {
        bool LacksWhatAPeerHas(Func<VipNodeFacts, bool?> has) =>
            has(rank.Member.Status.Facts) == false && ranks.Exists(other => has(other.Member.Status.Facts) == true);

        if (LacksWhatAPeerHas(facts => facts.Certificate?.NamedAddresses.Contains(address)))
        {
            yield return VipReason.VipCertificateInvalid.Describe(
                $"The API server's certificate on node {rank.Node} does not name {address}", AddNameFix);
        }

        if (rank.Member.IsServing && LacksWhatAPeerHas(facts => !facts.UnroutedAddresses.Contains(address)))
        {
            yield return VipReason.VipNodeDisconnected.Describe(
                $"The owner {rank.Node} has no {address.Family} default route, so clients in other networks may not "
                + $"reach {address}",
                "Restore the route, or restart the agent on that node to move the VIP.");
        }
    }

    private static string DescribeOptions(VipStatus status) => $"{status.Settings} {status.Checks}".TrimEnd();

    private static Diagnostic? DescribePeer(VipPeer peer, VipStatus local)
    {
        var details = $"Run \"clarion vip status --node {peer.Node}\" for details.";
        var repair = $"Check the node and its agent's log, or run \"clarion vip forget {peer.Node}\" if you have "
            + "removed it.";
        var hasOtherChecks = peer.Status.Checks != local.Checks;
        return peer switch
        {
            { HasUnknownKey: true } =>
                VipReason.VipOptionsDiffer.Describe($"The agent on node {peer.Node} encrypts with an unknown key"),
            { Status: { IsStopped: true, HasProblem: true } } => VipReason.VipPeerUnhealthy.Describe(
                $"Node {peer.Node} has no agent, because {peer.Status.Explanation}", repair),
            { Status.IsStopped: true } => null,
            { HasFailed: true } => VipReason.VipPeerUnhealthy.Describe($"Node {peer.Node} is unreachable", repair),
            { IsActive: false } =>
                VipReason.VipPeerUnhealthy.Describe($"The agent on node {peer.Node} is silent", repair),
            { Status.Health.Level: not ApiServerLevel.Ready and var level } =>
                VipReason.VipPeerUnhealthy.Describe($"Node {peer.Node} is {level}", details),
            _ when peer.Status.Settings != local.Settings || hasOtherChecks => VipReason.VipOptionsDiffer.Describe(
                $"The agent on node {peer.Node} has \"{DescribeOptions(peer.Status)}\" instead of "
                + $"\"{DescribeOptions(local)}\""),
            { Status.HasProblem: true } =>
                VipReason.VipPeerUnhealthy.Describe($"The agent on node {peer.Node} reports a problem", details),
            _ => null,
        };
    }
}
