namespace Clarion.Health.Membership;

/// <summary>The reasons for health findings about failure detection.</summary>
public enum MembershipHealthReason
{
    IcmpBlocked,
}

/// <summary>The messages for <see cref="MembershipHealthReason"/>.</summary>
public static class MembershipHealthReasons
{
    public static readonly ReasonCatalog<MembershipHealthReason> Catalog = new(Describe);

    /// <summary>Creates a finding with this reason.</summary>
    /// <param name="detail">One sentence that names the object and the offending value.</param>
    internal static HealthFinding ToFinding(
        this MembershipHealthReason reason, Impact impact, CauseRank rank, string detail) =>
        HealthFinding.Create(impact, rank, Catalog[reason], detail);

    private static (string Sentence, string Remedy) Describe(MembershipHealthReason reason) => reason switch
    {
        MembershipHealthReason.IcmpBlocked => (
            "A node does not reply to ICMP probes, so its failure takes longer to detect.",
            "Allow ICMP echo requests and replies between the nodes."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
