namespace Clarion.Health.Addresses;

/// <summary>The reasons for health findings about the IPs of a Service.</summary>
public enum AddressHealthReason
{
    FamilyMissing,
}

/// <summary>The messages for <see cref="AddressHealthReason"/>.</summary>
public static class AddressHealthReasons
{
    public static readonly ReasonCatalog<AddressHealthReason> Catalog = new(Describe);

    /// <summary>Creates a finding with this reason.</summary>
    /// <param name="detail">One sentence that names the object and the offending value.</param>
    internal static HealthFinding ToFinding(
        this AddressHealthReason reason, Impact impact, CauseRank rank, string detail) =>
        HealthFinding.Create(impact, rank, Catalog[reason], detail);

    private static (string Sentence, string Remedy) Describe(AddressHealthReason reason) => reason switch
    {
        AddressHealthReason.FamilyMissing => (
            "The Service prefers dual stack (PreferDualStack) but has an address of only one family.",
            "Add addresses of the other family to the pool. The Service then gets one and keeps its current "
            + "address."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
