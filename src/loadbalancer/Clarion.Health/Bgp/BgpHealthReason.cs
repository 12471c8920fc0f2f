namespace Clarion.Health.Bgp;

/// <summary>The reasons for health findings about BGP sessions and routes.</summary>
public enum BgpHealthReason
{
    SessionImpaired,
    BgpNodeAnnotationInvalid,
    BgpDaemonConflict,
    DuplicateBgpSession,
    FamilyNotAdvertised,
    NextHopUnusable,
    BfdNotUp,
    GracefulRestartNotNegotiated,
    SettingIgnored,
    BgpPoolOnLink,
    FrrConfigurationIgnored,
}

/// <summary>The messages for <see cref="BgpHealthReason"/>.</summary>
public static class BgpHealthReasons
{
    public static readonly ReasonCatalog<BgpHealthReason> Catalog = new(Describe);

    /// <summary>Creates a finding with this reason.</summary>
    /// <param name="detail">One sentence that names the object and the offending value.</param>
    internal static HealthFinding ToFinding(
        this BgpHealthReason reason, DiagnosticEffect effect, CauseRank rank, string detail) =>
        HealthFinding.Create(effect, rank, Catalog[reason], detail);

    private static (string Sentence, string Remedy) Describe(BgpHealthReason reason) => reason switch
    {
        BgpHealthReason.SessionImpaired => (
            "A BGP session is established, but client traffic may fail.",
            "Apply the change that the message describes, and see https://clarion-lb.dev/operations/troubleshooting/."),
        BgpHealthReason.BgpNodeAnnotationInvalid => (
            "A node has no BGP session, because an annotation that the BGPPeer names is missing or invalid.",
            "Correct the annotation with kubectl annotate node, and see "
                + "https://clarion-lb.dev/guides/bgp-peers/#as-per-node."),
        BgpHealthReason.BgpDaemonConflict => (
            "Another BGP daemon connects to the router from the same address as the speaker.",
            "Use another source address, and see "
                + "https://clarion-lb.dev/guides/bgp-peers/#other-daemons for further options."),
        BgpHealthReason.DuplicateBgpSession => (
            "Two BGPPeers make a node connect to the same router from the same address.",
            "Remove one of the BGPPeers, or give them different source addresses."),
        BgpHealthReason.FamilyNotAdvertised => (
            "The routes of an IP family are not advertised over BGP.",
            "Set dualStackAddressFamily: true in the BGPPeer, and activate the family on the router."),
        BgpHealthReason.NextHopUnusable => (
            "A node has no next hop that the router can rely on, or several nodes advertise the same one.",
            "Add a permanent address to the interface that faces the router, or set clarion-lb.dev/next-hop."),
        BgpHealthReason.BfdNotUp => (
            "BFD is configured but not up, so the router detects a failed node only after the hold time.",
            "Enable BFD for the nodes on the router, and see https://clarion-lb.dev/guides/bgp-peers/#bfd."),
        BgpHealthReason.GracefulRestartNotNegotiated => (
            "The router did not negotiate graceful restart, so it drops the routes when a speaker crashes.",
            "Enable graceful restart on the router."),
        BgpHealthReason.SettingIgnored => (
            "A BGP setting is valid but has no effect.",
            "Apply the change that the message describes, or remove the setting."),
        BgpHealthReason.BgpPoolOnLink => (
            "A pool is in a subnet of the nodes but has no L2Advertisement, so clients there cannot connect.",
            "Move the pool out of the subnet, or add an L2Advertisement for it."),
        BgpHealthReason.FrrConfigurationIgnored => (
            "Clarion ignores FRRConfigurations and does not install the routes that peers send.",
            "Keep FRR-K8s or replace its routes before you remove it, as in "
                + "https://clarion-lb.dev/guides/migrate-from-metallb/."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
