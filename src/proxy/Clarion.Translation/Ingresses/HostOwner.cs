using Clarion.Api.Networking;

namespace Clarion.Translation.Ingresses;

/// <summary>The result for a host that has an owner.</summary>
/// <param name="Spec">The desired record, except for the start of the grace period.</param>
/// <param name="Record">The record that the translation has read, or null.</param>
/// <param name="IsInUse">Whether the owner has an Ingress for the host, or the host is an assigned wildcard.</param>
/// <param name="ServingNamespace">The owner or, while the owner has no Ingress, the first guest.</param>
/// <param name="GracePeriod">The grace period of the class, or null for the default.</param>
public sealed record HostOwner(
    HostOwnershipSpec Spec, HostOwnership? Record, bool IsInUse, string ServingNamespace, TimeSpan? GracePeriod)
{
    /// <summary>Whether only Ingresses that are not served keep the host in use.</summary>
    public bool IsOverBudget { get; init; }

    /// <summary>Whether the record is up to date.</summary>
    public bool IsSaved => Record?.Spec is { } saved && saved.Owner == Spec.Owner
        && saved.ReservesNames == Spec.ReservesNames && saved.Guests.SequenceEqual(Spec.Guests)
        && saved.UnusedSince.HasValue != IsInUse;
}
