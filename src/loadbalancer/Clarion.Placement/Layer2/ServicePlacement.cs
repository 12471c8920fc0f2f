using Clarion.Model.Services;
using Clarion.Placement.Reasons;

namespace Clarion.Placement.Layer2;

/// <summary>The node that announces a Service, and the reason for that placement.</summary>
/// <param name="Service">The Service.</param>
/// <param name="Owner">The node that announces the Service on layer 2, or null if there is none.</param>
/// <param name="Reason">Why this node was chosen, or why there is no owner.</param>
public sealed record ServicePlacement(ServiceName Service, NodeName? Owner, PlacementReason Reason)
{
    /// <summary>Whether the Service is announced on layer 2 or advertised over BGP.</summary>
    public bool IsAnnounced => Owner is not null || Reason == PlacementReason.AnnouncedByBgp;

    /// <summary>The announced addresses. Empty if there is no owner.</summary>
    public ValueArray<IpAddress> Addresses { get; init; } = [];

    /// <summary>The owner's interfaces on which the Service is announced. Empty means all usable interfaces.</summary>
    public ValueArray<string> Interfaces { get; init; } = [];

    /// <summary>The addresses that the owner withholds while a host outside the cluster replies for them.</summary>
    public ValueArray<IpAddress> NewAddresses { get; init; } = [];
}
