namespace Clarion.Health.Bgp;

/// <summary>The reasons for health findings about BGP sessions and routes.</summary>
public enum BgpHealthReason
{
    SessionImpaired,
}

/// <summary>The messages for <see cref="BgpHealthReason"/>.</summary>
public static class BgpHealthReasons
{
    public static readonly ReasonCatalog<BgpHealthReason> Catalog = new(Describe);

    /// <summary>Creates a finding with this reason.</summary>
    /// <param name="detail">One sentence that names the object and the offending value.</param>
    internal static HealthFinding ToFinding(
        this BgpHealthReason reason, Impact impact, CauseRank rank, string detail) =>
        HealthFinding.Create(impact, rank, Catalog[reason], detail);

    private static (string Sentence, string Remedy) Describe(BgpHealthReason reason) => reason switch
    {
        BgpHealthReason.SessionImpaired => (
            "A BGP session is established, but client traffic may fail.",
            "Apply the change that the session's warning describes, and see docs/guides/bgp-troubleshooting.md."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
