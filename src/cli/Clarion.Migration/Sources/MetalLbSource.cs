namespace Clarion.Migration.Sources;

/// <summary>Reports MetalLB's current resources. They work unchanged unless validation rejects them.</summary>
internal sealed class MetalLbSource : IMigrationSource
{
    public IReadOnlyList<SourceResource> Resources { get; } =
    [
        Create("IPAddressPool", "ipaddresspools", "v1beta1"),
        Create("L2Advertisement", "l2advertisements", "v1beta1"),
        Create("BGPAdvertisement", "bgpadvertisements", "v1beta1"),
        Create("BGPPeer", "bgppeers", "v1beta2", "v1beta1"),
        Create("BFDProfile", "bfdprofiles", "v1beta1"),
        Create("Community", "communities", "v1beta1"),
    ];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context) =>
        Resources.SelectMany(context.Find).Select(item => new ObjectReport(item));

    private static SourceResource Create(string kind, string plural, params string[] versions) =>
        new SourceResource(MigrationContext.MetalLbGroup, kind, plural, versions);
}
