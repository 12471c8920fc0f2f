using Clarion.Announcing.Layer2.Conflicts;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Announcing.Layer2;

/// <summary>The result of trying to announce an address.</summary>
/// <param name="Address">The load balancer IP.</param>
/// <param name="Interfaces">
/// The sorted names of the interfaces on which the address is announced. It is empty if the address is not announced.
/// </param>
/// <param name="UnusableInterfaces">
/// The interfaces that an L2Advertisement lists for the address but that cannot be used.
/// </param>
public sealed record AnnouncementOutcome(
    IpAddress Address, ValueArray<string> Interfaces, ValueArray<UnusableInterface> UnusableInterfaces)
{
    /// <summary>
    /// Other hosts that use the address. On an interface with a conflict, the address is announced only if the other
    /// host is a cluster node or this node defends the address.
    /// </summary>
    public ValueArray<AddressConflict> Conflicts { get; init; } = [];
}

/// <summary>An address that this node should announce.</summary>
/// <param name="Address">The load balancer IP.</param>
/// <param name="Interfaces">The names of the interfaces to use. An empty list selects every usable interface.</param>
public sealed record AnnouncedAddress(IpAddress Address, ImmutableArray<string> Interfaces)
{
    /// <summary>Whether the address is withheld while a host outside the cluster replies for it.</summary>
    public bool IsNew { get; init; }

    /// <summary>
    /// Whether another node may have announced the address last, so that neighbor caches have its MAC address. It
    /// matters only when the announcer receives the address.
    /// </summary>
    public bool HasMoved { get; init; }
}

/// <summary>An interface that cannot be used for announcements.</summary>
/// <param name="Name">The interface name. For a missing interface, it is the name in the L2Advertisement.</param>
/// <param name="Verdict">Why the interface cannot be used.</param>
public readonly record struct UnusableInterface(string Name, InterfaceVerdict Verdict);
