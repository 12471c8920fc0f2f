using System.Runtime.InteropServices;
using static Clarion.Linux.Packets.BpfInstruction;

namespace Clarion.Linux.Packets;

/// <summary>
/// What a packet socket receives, decided in the kernel. Frames for other stations are left out: they show up in
/// promiscuous mode, and when a VLAN tag that this node does not know was taken off.
/// </summary>
public sealed class PacketFilter
{
    /// <summary>Two comparisons each, for every broadcast of the LAN.</summary>
    private const int RangesMax = 32;

    private const uint PacketType = unchecked((uint)-0x1000) + 4; // SKF_AD_OFF + SKF_AD_PKTTYPE
    private const uint ThisHost = 0; // PACKET_HOST
    private const uint OtherHost = 3; // PACKET_OTHERHOST
    private const uint ArpSenderOffset = 28;
    private const uint ArpTargetOffset = 38;
    private const uint NextHeaderOffset = 20;
    private const uint IcmpTypeOffset = 54;
    private const uint NdpSourceEndOffset = 34;
    private const uint NdpTargetEndOffset = 74;
    private const ushort EthPArp = 0x0806;
    private const ushort EthPIpv6 = 0x86dd;
    private const uint IcmpV6 = 58;
    private const uint NeighborSolicitation = 135;
    private const uint NeighborAdvertisement = 136;

    private static readonly BpfInstruction Take = Accept(PacketSocket.FrameBytesMax);
    private static readonly BpfInstruction Drop = Accept(0);

    internal PacketFilter(ushort etherType, ImmutableArray<BpfInstruction> instructions) =>
        (EtherType, Instructions) = (etherType, instructions);

    /// <summary>All of ARP.</summary>
    public static PacketFilter Arp { get; } = new(EthPArp,
    [
        LoadByteAt(PacketType),
        SkipIfEqual(OtherHost, 1, 0),
        Take,
        Drop,
    ]);

    /// <summary>The protocol that the socket is bound to.</summary>
    internal ushort EtherType { get; }

    internal ImmutableArray<BpfInstruction> Instructions { get; }

    /// <summary>
    /// ARP that is sent to this node alone, and broadcasts from or for some addresses. A few others may pass: with so
    /// many addresses that the kernel would compare for too long.
    /// </summary>
    public static PacketFilter ArpOf(IEnumerable<IpAddress> addresses)
    {
        var ranges = RangesOf(addresses, IpFamily.IPv4);
        return new(EthPArp,
        [
            LoadByteAt(PacketType),
            SkipIfEqual(OtherHost, 0, 1),
            Drop,
            SkipIfEqual(ThisHost, 0, 1),
            Take,
            LoadWordAt(ArpSenderOffset),
            .. AcceptWithin(ranges),
            LoadWordAt(ArpTargetOffset),
            .. AcceptWithin(ranges),
            Drop,
        ]);
    }

    /// <summary>
    /// Neighbor Advertisements, and solicitations that are sent to this node alone, or from or for some addresses;
    /// others pass if their last 32 bits are alike.
    /// </summary>
    public static PacketFilter NeighborDiscoveryOf(IEnumerable<IpAddress> addresses)
    {
        var ranges = RangesOf(addresses, IpFamily.IPv6);
        return new(EthPIpv6,
        [
            LoadByteAt(NextHeaderOffset),
            SkipIfEqual(IcmpV6, 1, 0),
            Drop,
            LoadByteAt(PacketType),
            SkipIfEqual(OtherHost, 0, 1),
            Drop,
            LoadByteAt(IcmpTypeOffset),
            SkipIfEqual(NeighborAdvertisement, 0, 1),
            Take,
            SkipIfEqual(NeighborSolicitation, 1, 0),
            Drop,
            LoadByteAt(PacketType),
            SkipIfEqual(ThisHost, 0, 1),
            Take,
            LoadWordAt(NdpSourceEndOffset),
            .. AcceptWithin(ranges),
            LoadWordAt(NdpTargetEndOffset),
            .. AcceptWithin(ranges),
            Drop,
        ]);
    }

    private static ImmutableArray<(uint First, uint Last)> RangesOf(
        IEnumerable<IpAddress> addresses, IpFamily family) =>
        CoveringRanges.Of(
            addresses.Where(address => address.Family == family).Select(address => (uint)address.Value), RangesMax);

    /// <summary>Accepts the frame if A is in any of the ranges, else goes on behind.</summary>
    private static IEnumerable<BpfInstruction> AcceptWithin(ImmutableArray<(uint First, uint Last)> ranges)
    {
        // Behind the comparisons: a jump over, and what takes the frame.
        var take = (2 * ranges.Length) + 1;
        for (var i = 0; i < ranges.Length; i++)
        {
            yield return SkipIfAtLeast(ranges[i].First, 0, (byte)(take - (2 * i)));
            yield return SkipIfAbove(ranges[i].Last, 0, (byte)(take - (2 * i) - 2));
        }

        yield return Skip(1);
        yield return Take;
    }
}

/// <summary>One instruction of classic BPF: struct sock_filter.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct BpfInstruction(ushort Code, byte JumpTrue, byte JumpFalse, uint Operand)
{
    private const ushort LoadByte = 0x30; // BPF_LD | BPF_B | BPF_ABS
    private const ushort LoadWord = 0x20; // BPF_LD | BPF_W | BPF_ABS
    private const ushort Jump = 0x05; // BPF_JMP | BPF_JA
    private const ushort JumpIfEqual = 0x15; // BPF_JMP | BPF_JEQ | BPF_K
    private const ushort JumpIfAbove = 0x25; // BPF_JMP | BPF_JGT | BPF_K
    private const ushort JumpIfAtLeast = 0x35; // BPF_JMP | BPF_JGE | BPF_K
    private const ushort ReturnConstant = 0x06; // BPF_RET | BPF_K

    /// <summary>A := the 32 bits at an offset of the frame; a shorter frame is dropped.</summary>
    public static BpfInstruction LoadWordAt(uint offset) => new(LoadWord, 0, 0, offset);

    /// <summary>A := the byte at an offset of the frame, or of what the kernel knows about it.</summary>
    public static BpfInstruction LoadByteAt(uint offset) => new(LoadByte, 0, 0, offset);

    /// <summary>If A is the value, skip so many instructions, else so many.</summary>
    public static BpfInstruction SkipIfEqual(uint value, byte whenTrue, byte whenFalse) =>
        new(JumpIfEqual, whenTrue, whenFalse, value);

    /// <summary>As <see cref="SkipIfEqual"/>, if A is the value or more.</summary>
    public static BpfInstruction SkipIfAtLeast(uint value, byte whenTrue, byte whenFalse) =>
        new(JumpIfAtLeast, whenTrue, whenFalse, value);

    /// <summary>As <see cref="SkipIfEqual"/>, if A is more than the value.</summary>
    public static BpfInstruction SkipIfAbove(uint value, byte whenTrue, byte whenFalse) =>
        new(JumpIfAbove, whenTrue, whenFalse, value);

    /// <summary>Skips so many instructions.</summary>
    public static BpfInstruction Skip(uint count) => new(Jump, 0, 0, count);

    /// <summary>Accepts so many bytes of the frame; 0 drops it.</summary>
    public static BpfInstruction Accept(uint bytes) => new(ReturnConstant, 0, 0, bytes);
}

/// <summary>struct sock_fprog.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct BpfProgram
{
    public ushort Length;
    public BpfInstruction* Instructions;
}
