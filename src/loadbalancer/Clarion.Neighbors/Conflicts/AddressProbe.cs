using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Frames;
using Clarion.Neighbors.Ndp;

namespace Clarion.Neighbors.Conflicts;

/// <summary>
/// An IP-to-MAC binding observed on a link. It comes from the sender fields of any ARP packet, the target of a Neighbor
/// Advertisement, or the source of a Neighbor Solicitation.
/// </summary>
public readonly record struct NeighborBinding(InterfaceIndex Interface, IpAddress Address, MacAddress Mac)
{
    /// <summary>Extracts the binding from a received frame without allocating.</summary>
    /// <returns><c>false</c> if the frame is malformed or contains no binding to a unicast MAC address.</returns>
    public static bool TryRead(InterfaceIndex index, ReadOnlySpan<byte> frame, out NeighborBinding binding)
    {
        binding = default;
        if (!EthernetHeader.TryRead(frame, out var ethernet))
            return false;
        if (ethernet.EtherType == EthernetHeader.ArpEtherType)
        {
            if (!ArpFrame.TryRead(frame, out var arp, out _))
                return false;
            binding = new NeighborBinding(index, arp.SenderIp, arp.SenderMac);
        }
        else if (NdpFrame.TryRead(frame, NdpType.Advertisement, out var message, out _))
        {
            binding = new NeighborBinding(index, message.Target, message.LinkLayer ?? message.EthernetSource);
        }
        else if (NdpFrame.TryRead(frame, NdpType.Solicitation, out message, out _))
        {
            binding = new NeighborBinding(index, message.Source, message.LinkLayer ?? message.EthernetSource);
        }

        return binding.Address.Value != UInt128.Zero && !binding.Mac.IsGroup && binding.Mac != default;
    }
}

/// <summary>
/// An ARP request or Neighbor Solicitation that is due to be sent to find out which host uses an address.
/// </summary>
public readonly record struct AddressProbe(InterfaceIndex Interface, IpAddress Address)
{
    /// <summary>The size of the largest probe frame, in bytes.</summary>
    public const int MaxLength = NdpFrame.MaxLength;

    /// <summary>The only host that receives the probe, or <c>null</c> for a broadcast or multicast.</summary>
    public MacAddress? Destination { get; init; }

    /// <summary>
    /// Writes the frame and returns its length in bytes. With a source address, the frame is an ordinary request, and
    /// any host that uses the address replies. Without a source address, the frame is an ARP probe (RFC 5227, section
    /// 2.1.1) or a duplicate address detection solicitation (RFC 4862, section 5.4.2). Some hosts ignore those two
    /// forms.
    /// </summary>
    /// <param name="sourceAddress">
    /// An address of the interface in the same family, or <c>null</c> if it has none.
    /// </param>
    /// <param name="frame">A buffer of at least <see cref="MaxLength"/> bytes.</param>
    public int Write(MacAddress mac, IpAddress? sourceAddress, Span<byte> frame)
    {
        if (Address.Family == IpFamily.IPv4)
        {
            var request = ArpFrame.CreateRequest(mac, sourceAddress ?? new IpAddress(IpFamily.IPv4, 0), Address);
            return (request with { Destination = Destination ?? MacAddress.Broadcast }).Write(frame);
        }

        // A unicast frame may carry a multicast packet (RFC 6085).
        var group = Ipv6Multicast.GetSolicitedNodeAddress(Address);
        return new NdpFrame(
            NdpType.Solicitation,
            Destination ?? Ipv6Multicast.ToMacAddress(group),
            EthernetSource: mac,
            Source: sourceAddress ?? new IpAddress(IpFamily.IPv6, 0),
            Destination: group,
            Target: Address,
            LinkLayer: sourceAddress is null ? null : mac,
            NdpFlags.None).Write(frame);
    }
}
