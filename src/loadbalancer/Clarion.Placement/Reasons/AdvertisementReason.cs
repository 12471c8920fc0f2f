namespace Clarion.Placement.Reasons;

/// <summary>
/// Why an advertisement does or does not apply to a Service. The messages are in <see cref="AdvertisementReasons"/>.
/// </summary>
public enum AdvertisementReason
{
    /// <summary>The advertisement applies to the Service.</summary>
    Applies,

    /// <summary>The advertisement does not select the Service's pool.</summary>
    PoolNotSelected,

    /// <summary>The advertisement's serviceSelectors do not match the Service.</summary>
    ServiceNotSelected,

    /// <summary>The advertisement failed validation.</summary>
    AdvertisementInvalid,

    /// <summary>The advertisement applies to the Service, but its nodeSelectors match no node.</summary>
    NoNodeSelected,
}

/// <summary>The messages for <see cref="AdvertisementReason"/>.</summary>
public static class AdvertisementReasons
{
    /// <summary>The code, description, remedy and documentation link of each reason.</summary>
    public static readonly ReasonCatalog<AdvertisementReason> Catalog = new(Describe);

    private static (string Sentence, string Remedy) Describe(AdvertisementReason reason) => reason switch
    {
        AdvertisementReason.Applies => (
            "The advertisement applies to the Service.",
            "No action needed."),
        AdvertisementReason.PoolNotSelected => (
            "The advertisement does not select the pool that contains the Service's IP.",
            "Add the pool to the advertisement's ipAddressPools, or create an advertisement for the pool."),
        AdvertisementReason.ServiceNotSelected => (
            "The advertisement's serviceSelectors do not match the Service's labels.",
            "Fix the advertisement's serviceSelectors or the Service's labels."),
        AdvertisementReason.AdvertisementInvalid => (
            "The advertisement is invalid, so it does not start any new announcements.",
            "Run 'clarion warnings' to find the invalid field, and correct it."),
        AdvertisementReason.NoNodeSelected => (
            "The advertisement applies to the Service, but its nodeSelectors match no node.",
            "Compare the advertisement's nodeSelectors with the node labels: kubectl get nodes --show-labels."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
