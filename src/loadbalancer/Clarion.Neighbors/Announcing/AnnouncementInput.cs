namespace Clarion.Neighbors.Announcing;

/// <summary>
/// An input to <see cref="AnnouncementSchedule"/>: a change to an interface or to the addresses that the interface
/// owns.
/// </summary>
public abstract record AnnouncementInput(InterfaceIndex Interface)
{
    /// <summary>
    /// The interface is usable and owns exactly these addresses. New addresses are announced in the given order. If the
    /// MAC address or the path has changed, all addresses are announced again.
    /// </summary>
    public sealed record AddressesOwned(InterfaceIndex Interface, MacAddress Mac, ImmutableArray<IpAddress> Addresses)
        : AnnouncementInput(Interface)
    {
        /// <summary>
        /// Any number that changes when the interface may have moved to another switch port, as in a bond failover.
        /// </summary>
        public int PathVersion { get; init; }
    }

    /// <summary>The interface has gained and lost addresses. The cost does not depend on its other addresses.</summary>
    public sealed record AddressesChanged(
        InterfaceIndex Interface, ImmutableArray<IpAddress> Added, ImmutableArray<IpAddress> Removed)
        : AnnouncementInput(Interface);

    /// <summary>
    /// Another host has stopped responding for these addresses. They must be announced again to correct the neighbor
    /// caches that point to that host.
    /// </summary>
    public sealed record ConflictResolved(InterfaceIndex Interface, ImmutableArray<IpAddress> Addresses)
        : AnnouncementInput(Interface);

    /// <summary>
    /// The interface was removed or went down. Nothing more is sent on it, and all of its addresses count as new when
    /// it returns.
    /// </summary>
    public sealed record InterfaceLost(InterfaceIndex Interface) : AnnouncementInput(Interface);
}

/// <summary>The rate limit and refresh interval for announcements.</summary>
public sealed record AnnouncementPace
{
    /// <summary>The rate of each interface without pacing. It stays below common storm control thresholds.</summary>
    public const int BurstFramesPerSecond = 5_000;

    /// <summary>The highest allowed rate limit, which is two thirds of a 100 Mbit/s link.</summary>
    public const int MaxFramesPerSecond = 100_000;

    /// <summary>
    /// The limit for the announcements, cache updates and conflict probes of all interfaces together, from 1 to
    /// <see cref="MaxFramesPerSecond"/>, or <c>null</c> for no pacing. A switch counts all VLANs of a port together.
    /// </summary>
    public int? FramesPerSecond { get; init; }

    /// <summary>The interval at which unchanged addresses are announced again, or <c>null</c> for no refresh.</summary>
    public TimeSpan? RefreshInterval { get; init; }
}
