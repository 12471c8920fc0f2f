namespace Clarion.Health.Addresses;

/// <summary>The reasons for health findings about the IPs of a Service.</summary>
public enum AddressHealthReason
{
    FamilyMissing,
    StatusWriterConflict,
    AddressReservedInSubnet,
    AddressReserved,
    DuplicateAllocation,
}

/// <summary>The messages for <see cref="AddressHealthReason"/>.</summary>
public static class AddressHealthReasons
{
    public static readonly ReasonCatalog<AddressHealthReason> Catalog = new(Describe);

    /// <summary>Creates a finding with this reason.</summary>
    /// <param name="detail">One sentence that names the object and the offending value.</param>
    internal static HealthFinding ToFinding(
        this AddressHealthReason reason, DiagnosticEffect effect, CauseRank rank, string detail) =>
        HealthFinding.Create(effect, rank, Catalog[reason], detail);

    private static (string Sentence, string Remedy) Describe(AddressHealthReason reason) => reason switch
    {
        AddressHealthReason.FamilyMissing => (
            "The Service prefers dual stack (PreferDualStack) but has an address of only one family.",
            "Add addresses of the other family to the pool. The Service then gets one and keeps its current "
            + "address."),
        AddressHealthReason.StatusWriterConflict => (
            "Another controller overwrites the load balancer IPs in the Service's status.",
            "Disable the other load balancer, or separate the two load balancers with spec.loadBalancerClass."),
        AddressHealthReason.AddressReservedInSubnet => (
            "The Service's IP is the network, broadcast or subnet-router anycast address of a node's subnet, so some "
            + "clients cannot reach it.",
            "Request another IP with the metallb.io/loadBalancerIPs annotation."),
        AddressHealthReason.AddressReserved => (
            "The Service's IP is also the API server's virtual IP, so two nodes may announce it.",
            "Request another IP with the metallb.io/loadBalancerIPs annotation."),
        AddressHealthReason.DuplicateAllocation => (
            "Two Services have the same address but are not allowed to share it.",
            "Give one of them another address, or let them share it with the metallb.io/allow-shared-ip annotation."),
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "The reason has no catalog entry."),
    };
}
