using Clarion.Neighbors.Conflicts;

namespace Clarion.Neighbors.CacheUpdates;

/// <summary>
/// An ordinary ARP request or Neighbor Solicitation whose sender is a load balancer IP. Its target must store the
/// sender's MAC address (RFC 826, and RFC 4861, section 7.2.3), even if it ignores gratuitous ARP and unsolicited
/// Neighbor Advertisements.
/// </summary>
/// <param name="Address">The load balancer IP.</param>
public readonly record struct CacheUpdate(InterfaceIndex Interface, IpAddress Address, CacheUpdateTarget Target)
{
    /// <summary>The size of the largest frame, in bytes.</summary>
    public const int MaxLength = AddressProbe.MaxLength;

    /// <summary>Writes the request as an Ethernet frame and returns its length in bytes.</summary>
    /// <param name="mac">The MAC address of the sending interface.</param>
    /// <param name="frame">A buffer of at least <see cref="MaxLength"/> bytes.</param>
    public int Write(MacAddress mac, Span<byte> frame) =>
        new AddressProbe(Interface, Target.Address) { Destination = Target.Mac }.Write(mac, Address, frame);
}

/// <summary>A gateway or host that receives a <see cref="CacheUpdate"/>.</summary>
/// <param name="Mac">The destination of the frame, or <c>null</c> for a broadcast or multicast.</param>
public readonly record struct CacheUpdateTarget(IpAddress Address, MacAddress? Mac);

/// <summary>Provides the targets of <see cref="CacheUpdateSchedule"/>.</summary>
public interface ICacheUpdateTargets
{
    /// <summary>Returns whether an interface may attract the clients of an address now.</summary>
    bool MayUpdate(InterfaceIndex index, IpAddress address);

    /// <summary>Returns the gateways that may forward packets for an address to an interface.</summary>
    IReadOnlyList<IpAddress> GetGateways(InterfaceIndex index, IpAddress address);

    /// <inheritdoc cref="RequesterTable.GetRequesters"/>
    IEnumerable<CacheUpdateTarget> GetRequesters(InterfaceIndex index, IpAddress address);
}
