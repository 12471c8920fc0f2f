using System.Runtime.InteropServices;
using static Clarion.Linux.Packets.BpfInstruction;

namespace Clarion.Linux.Packets;

/// <summary>
/// A classic BPF filter that selects the frames that a packet socket receives. All filters drop frames addressed to
/// other hosts (PACKET_OTHERHOST), which appear in promiscuous mode and when the kernel strips an unknown VLAN tag.
/// </summary>
public sealed class PacketFilter
{
    /// <summary>
    /// The number of addresses above which the ranges are widened to blocks of 256 addresses. Most new addresses are
    /// then already covered and need no new filter.
    /// </summary>
    public const int MaxExactAddresses = 256;

    /// <summary>
    /// The maximum number of address ranges. For every broadcast on the LAN, each range costs up to two comparisons for
    /// the sender address and two for the target address.
    /// </summary>
    private const int MaxRanges = 32;

    private const uint PacketTypeOffset = unchecked((uint)-0x1000) + 4; // SKF_AD_OFF + SKF_AD_PKTTYPE
    private const uint InterfaceIndexOffset = unchecked((uint)-0x1000) + 8; // SKF_AD_OFF + SKF_AD_IFINDEX
    private const uint ThisHost = 0; // PACKET_HOST
    private const uint OtherHost = 3; // PACKET_OTHERHOST
    private const uint ArpOperationOffset = 20;
    private const uint ArpRequest = 1;
    private const uint ArpSenderOffset = 28;
    private const uint ArpTargetOffset = 38;
    private const uint NextHeaderOffset = 20;
    private const uint IcmpTypeOffset = 54;
    private const uint NdpSourceLastWordOffset = 34;
    private const uint NdpTargetLastWordOffset = 74;
    private const ushort EthPArp = 0x0806;
    private const ushort EthPIpv6 = 0x86dd;
    private const uint IcmpV6 = 58;
    private const uint NeighborSolicitation = 135;
    private const uint NeighborAdvertisement = 136;

    private static readonly BpfInstruction AcceptFrame = Accept(PacketSocket.MaxFrameLength);
    private static readonly BpfInstruction DropFrame = Accept(0);

    internal PacketFilter(ushort etherType, ImmutableArray<BpfInstruction> instructions)
    {
        EtherType = etherType;
        Instructions = instructions;
    }

    /// <summary>A filter that accepts all ARP frames except those addressed to other hosts.</summary>
    public static PacketFilter Arp { get; } = new(EthPArp,
    [
        LoadByteAt(PacketTypeOffset),
        SkipIfEqual(OtherHost, 1, 0),
        AcceptFrame,
        DropFrame,
    ]);

    /// <summary>The protocol that the socket is bound to.</summary>
    internal ushort EtherType { get; }

    internal ImmutableArray<BpfInstruction> Instructions { get; }

    private ImmutableArray<(uint First, uint Last)> Ranges { get; init; } = [];

    /// <summary>Creates a filter that accepts all frames of a protocol except those for other hosts.</summary>
    public static PacketFilter CreateForEtherType(ushort etherType) => new(etherType, Arp.Instructions);

    /// <summary>
    /// Creates a filter that accepts unicast ARP frames for this node, and broadcasts whose sender or target is one of
    /// the given addresses. If the addresses need too many ranges, the filter also accepts some other addresses.
    /// </summary>
    public static PacketFilter CreateArp(IEnumerable<IpAddress> addresses)
    {
        var ranges = GetRanges(addresses, IpFamily.IPv4);
        return new PacketFilter(EthPArp,
        [
            LoadByteAt(PacketTypeOffset),
            SkipIfEqual(OtherHost, 0, 1),
            DropFrame,
            SkipIfEqual(ThisHost, 0, 1),
            AcceptFrame,
            LoadWordAt(ArpSenderOffset),
            .. AcceptIfInRanges(ranges),
            LoadWordAt(ArpTargetOffset),
            .. AcceptIfInRanges(ranges),
            DropFrame,
        ]) { Ranges = ranges };
    }

    /// <summary>
    /// Creates a filter that accepts the ARP requests whose target is in one of the ranges. If there are too many
    /// ranges, the filter also accepts some other targets.
    /// </summary>
    public static PacketFilter CreateArpRequests(IEnumerable<IpRange> targets)
    {
        var runs = targets.Where(range => range.Family == IpFamily.IPv4)
            .Select(range => ((uint)range.First.Value, (uint)range.Last.Value));
        return new PacketFilter(EthPArp,
        [
            LoadByteAt(PacketTypeOffset),
            SkipIfEqual(OtherHost, 0, 1),
            DropFrame,
            LoadHalfWordAt(ArpOperationOffset),
            SkipIfEqual(ArpRequest, 1, 0),
            DropFrame,
            LoadWordAt(ArpTargetOffset),
            .. AcceptIfInRanges(CoveringRanges.Compute(runs, MaxRanges)),
            DropFrame,
        ]);
    }

    /// <summary>
    /// Creates a filter that accepts all Neighbor Advertisements, unicast Neighbor Solicitations for this node, and
    /// solicitations whose source or target is one of the addresses. Only the last 32 bits of an address are compared,
    /// so other addresses may also match.
    /// </summary>
    public static PacketFilter CreateNeighborDiscovery(IEnumerable<IpAddress> addresses)
    {
        var ranges = GetRanges(addresses, IpFamily.IPv6);
        return new PacketFilter(EthPIpv6,
        [
            LoadByteAt(NextHeaderOffset),
            SkipIfEqual(IcmpV6, 1, 0),
            DropFrame,
            LoadByteAt(PacketTypeOffset),
            SkipIfEqual(OtherHost, 0, 1),
            DropFrame,
            LoadByteAt(IcmpTypeOffset),
            SkipIfEqual(NeighborAdvertisement, 0, 1),
            AcceptFrame,
            SkipIfEqual(NeighborSolicitation, 1, 0),
            DropFrame,
            LoadByteAt(PacketTypeOffset),
            SkipIfEqual(ThisHost, 0, 1),
            AcceptFrame,
            LoadWordAt(NdpSourceLastWordOffset),
            .. AcceptIfInRanges(ranges),
            LoadWordAt(NdpTargetLastWordOffset),
            .. AcceptIfInRanges(ranges),
            DropFrame,
        ]) { Ranges = ranges };
    }

    /// <summary>
    /// Returns whether an ARP or NDP filter needs no change for an address, because the address is in its ranges or
    /// belongs to the other family.
    /// </summary>
    public bool Covers(IpAddress address) => (address.Family == IpFamily.IPv4) != (EtherType == EthPArp)
        || Ranges.Any(range => range.First <= (uint)address.Value && (uint)address.Value <= range.Last);

    /// <summary>
    /// Returns the instructions for a socket on one interface. The kernel also delivers the frames of VLANs and
    /// macvlans to the sockets of their parent, with the VLAN tag removed. The instructions drop those frames, because
    /// a reply on the parent would go to the wrong VLAN. Index 0 stands for all interfaces.
    /// </summary>
    internal ImmutableArray<BpfInstruction> GetInstructions(InterfaceIndex index)
    {
        if (index.Value == 0)
            return Instructions;
        return [LoadWordAt(InterfaceIndexOffset), SkipIfEqual((uint)index.Value, 1, 0), DropFrame, .. Instructions];
    }

    private static ImmutableArray<(uint First, uint Last)> GetRanges(
        IEnumerable<IpAddress> addresses, IpFamily family)
    {
        var all = addresses.ToList();
        var ranges = CoveringRanges.Compute(
            all.Where(address => address.Family == family).Select(address => (uint)address.Value), MaxRanges);
        var blockMask = all.Count > MaxExactAddresses ? 0xffu : 0;
        return [.. ranges.Select(range => (range.First & ~blockMask, range.Last | blockMask))];
    }

    /// <summary>
    /// Creates instructions that accept the frame if the accumulator is in one of the ranges, and otherwise fall
    /// through.
    /// </summary>
    private static IEnumerable<BpfInstruction> AcceptIfInRanges(ImmutableArray<(uint First, uint Last)> ranges)
    {
        // The comparisons are followed by an unconditional jump and then the accept instruction.
        var acceptIndex = (2 * ranges.Length) + 1;
        for (var i = 0; i < ranges.Length; i++)
        {
            yield return SkipIfAtLeast(ranges[i].First, 0, (byte)(acceptIndex - (2 * i)));
            yield return SkipIfAbove(ranges[i].Last, 0, (byte)(acceptIndex - (2 * i) - 2));
        }

        yield return Skip(1);
        yield return AcceptFrame;
    }
}

/// <summary>A classic BPF instruction (<c>struct sock_filter</c>).</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct BpfInstruction(ushort Code, byte JumpTrue, byte JumpFalse, uint Operand)
{
    private const ushort LoadByte = 0x30; // BPF_LD | BPF_B | BPF_ABS
    private const ushort LoadHalfWord = 0x28; // BPF_LD | BPF_H | BPF_ABS
    private const ushort LoadWord = 0x20; // BPF_LD | BPF_W | BPF_ABS
    private const ushort Jump = 0x05; // BPF_JMP | BPF_JA
    private const ushort JumpIfEqual = 0x15; // BPF_JMP | BPF_JEQ | BPF_K
    private const ushort JumpIfAbove = 0x25; // BPF_JMP | BPF_JGT | BPF_K
    private const ushort JumpIfAtLeast = 0x35; // BPF_JMP | BPF_JGE | BPF_K
    private const ushort ReturnConstant = 0x06; // BPF_RET | BPF_K

    /// <summary>
    /// Loads the 32-bit word at a frame offset into the accumulator. If the frame is too short, it is dropped.
    /// </summary>
    public static BpfInstruction LoadWordAt(uint offset) => new(LoadWord, 0, 0, offset);

    /// <summary>Loads the 16-bit value at a frame offset into the accumulator.</summary>
    public static BpfInstruction LoadHalfWordAt(uint offset) => new(LoadHalfWord, 0, 0, offset);

    /// <summary>Loads the byte at a frame offset, or ancillary data about the frame, into the accumulator.</summary>
    public static BpfInstruction LoadByteAt(uint offset) => new(LoadByte, 0, 0, offset);

    /// <summary>
    /// Skips <c>whenTrue</c> instructions if the accumulator equals the value, and <c>whenFalse</c> instructions
    /// otherwise.
    /// </summary>
    public static BpfInstruction SkipIfEqual(uint value, byte whenTrue, byte whenFalse) =>
        new BpfInstruction(JumpIfEqual, whenTrue, whenFalse, value);

    /// <summary>
    /// Works like <see cref="SkipIfEqual"/>, but tests whether the accumulator is greater than or equal to the value.
    /// </summary>
    public static BpfInstruction SkipIfAtLeast(uint value, byte whenTrue, byte whenFalse) =>
        new BpfInstruction(JumpIfAtLeast, whenTrue, whenFalse, value);

    /// <summary>
    /// Works like <see cref="SkipIfEqual"/>, but tests whether the accumulator is greater than the value.
    /// </summary>
    public static BpfInstruction SkipIfAbove(uint value, byte whenTrue, byte whenFalse) =>
        new BpfInstruction(JumpIfAbove, whenTrue, whenFalse, value);

    /// <summary>Skips <c>count</c> instructions unconditionally.</summary>
    public static BpfInstruction Skip(uint count) => new(Jump, 0, 0, count);

    /// <summary>Accepts the frame, truncated to the given number of bytes. 0 drops the frame.</summary>
    public static BpfInstruction Accept(uint bytes) => new(ReturnConstant, 0, 0, bytes);
}

/// <summary>The native <c>struct sock_fprog</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct BpfProgram
{
    public ushort Length;
    public BpfInstruction* Instructions;
}
