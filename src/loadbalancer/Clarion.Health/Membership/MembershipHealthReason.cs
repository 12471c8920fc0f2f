namespace Clarion.Health.Membership;

/// <summary>The reasons for health findings about failure detection.</summary>
public enum MembershipHealthReason
{
    IcmpBlocked,
    GossipBlocked,
    NodeNetworkUnreachable,
    GossipKeyMismatch,
    GossipKeyMissing,
    GossipIncompatible,
    NodeIsolated,
    ServedNetworkUnreachable,
}

/// <summary>The messages for <see cref="MembershipHealthReason"/>.</summary>
public static class MembershipHealthReasons
{
    public static readonly ReasonCatalog<MembershipHealthReason> Catalog = new(Describe);

    /// <summary>Creates a finding with this reason.</summary>
    /// <param name="detail">One sentence that names the object and the offending value.</param>
    internal static HealthFinding ToFinding(
        this MembershipHealthReason reason, DiagnosticEffect effect, CauseRank rank, string detail) =>
        HealthFinding.Create(effect, rank, Catalog[reason], detail);

    private static (string Sentence, string Remedy) Describe(MembershipHealthReason reason) => reason switch
    {
        MembershipHealthReason.IcmpBlocked => (
            "A node does not reply to ICMP probes, so its failure takes longer to detect.",
            "Allow ICMP echo requests and replies between the nodes in the firewall."),
        MembershipHealthReason.GossipBlocked => (
            "UDP gossip between two running speakers does not arrive.",
            "Allow the gossip port, which is UDP 7946 by default, between the nodes in the firewall."),
        MembershipHealthReason.NodeNetworkUnreachable => (
            "Neither ICMP echo nor UDP gossip passes between the IPs of two running nodes.",
            "Allow both between the nodes in the firewall, or repair the network or tunnel of the node IPs."),
        MembershipHealthReason.GossipKeyMismatch => (
            "Two speakers use different gossip keys, so they cannot exchange claims.",
            "Check Secrets memberlist and clarion-gossip, and that both speakers can reach the API server."),
        MembershipHealthReason.GossipKeyMissing => (
            "A speaker has no gossip key, so it cannot exchange claims.",
            "Check that the controller is running, or create the Secret memberlist."),
        MembershipHealthReason.GossipIncompatible => (
            "Another program or an incompatible speaker version uses the gossip port of a node.",
            "Finish the upgrade or the migration, so that all nodes run the same version of Clarion."),
        MembershipHealthReason.NodeIsolated => (
            "A node reaches no other node and no gateway, so either its own link or all other nodes have failed.",
            "Check the other nodes and this node's network. To move the IPs of a failed node now, run clarion drain."),
        MembershipHealthReason.ServedNetworkUnreachable => (
            "A node has no contact with other nodes on a served network, although its interface has a carrier.",
            "Check the switch port and the VLAN."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
