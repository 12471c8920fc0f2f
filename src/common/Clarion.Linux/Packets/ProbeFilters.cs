using static Clarion.Linux.Packets.BpfInstruction;

namespace Clarion.Linux.Packets;

/// <summary>The packet filters for TCP probes that bypass the local network stack.</summary>
public static class ProbeFilters
{
    private const uint EtherTypeOffset = unchecked((uint)-0x1000); // SKF_AD_OFF + SKF_AD_PROTOCOL
    private const uint PacketTypeOffset = EtherTypeOffset + 4; // SKF_AD_OFF + SKF_AD_PKTTYPE
    private const uint Outgoing = 4; // PACKET_OUTGOING
    private const ushort EthPAll = 0x0003;
    private const uint Tcp = 6;
    private const uint DestinationPortOffset = 2;

    /// <summary>The captured length in bytes. It covers an ICMPv6 error with the quoted IPv6 and TCP headers.</summary>
    private const uint CaptureLength = 128;

    private static readonly Layout IPv4 = new(
        EtherType: 0x0800, ProtocolOffset: 9, HeaderLength: 20, Icmp: 1, Unreachable: 3, TimeExceeded: 11,
        TooBig: 3);

    private static readonly Layout IPv6 = new(
        EtherType: 0x86dd, ProtocolOffset: 6, HeaderLength: 40, Icmp: 58, Unreachable: 1, TimeExceeded: 3,
        TooBig: 2);

    /// <summary>Creates the filter for a socket that sends IP packets and receives nothing.</summary>
    public static PacketFilter CreateSendOnly(IpFamily family) => new(GetLayout(family).EtherType, [Accept(0)]);

    /// <summary>
    /// Creates a filter for <see cref="PacketSocket.TryOpenOnAllInterfaces"/> that accepts incoming ICMP errors and TCP
    /// segments for a range of local ports. It does not support IPv4 options or IPv6 extension headers.
    /// </summary>
    /// <remarks>
    /// The socket receives all protocols, because only such sockets see a packet before tc programs, netfilter and
    /// bridges can drop or redirect it.
    /// </remarks>
    public static PacketFilter CreateTcpReplies(IpFamily family, ushort firstPort, ushort lastPort)
    {
        var layout = GetLayout(family);
        var drop = Accept(0);
        var accept = Accept(CaptureLength);
        return new PacketFilter(EthPAll,
        [
            LoadWordAt(EtherTypeOffset),
            SkipIfEqual(layout.EtherType, 1, 0),
            drop,
            LoadByteAt(PacketTypeOffset),
            SkipIfEqual(Outgoing, 0, 1),
            drop,
            LoadByteAt(layout.ProtocolOffset),
            SkipIfEqual(Tcp, 0, 5),
            LoadHalfWordAt(layout.HeaderLength + DestinationPortOffset),
            SkipIfAtLeast(firstPort, 0, 2),
            SkipIfAbove(lastPort, 1, 0),
            accept,
            drop,
            SkipIfEqual(layout.Icmp, 0, 5),
            LoadByteAt(layout.HeaderLength),
            SkipIfEqual(layout.Unreachable, 2, 0),
            SkipIfEqual(layout.TooBig, 1, 0),
            SkipIfEqual(layout.TimeExceeded, 0, 1),
            accept,
            drop,
        ]);
    }

    private static Layout GetLayout(IpFamily family) => family == IpFamily.IPv4 ? IPv4 : IPv6;

    /// <summary>The header offsets, the ICMP protocol number and the ICMP types of an IP family.</summary>
    private sealed record Layout(
        ushort EtherType, uint ProtocolOffset, uint HeaderLength, uint Icmp, uint Unreachable, uint TimeExceeded,
        uint TooBig);
}
