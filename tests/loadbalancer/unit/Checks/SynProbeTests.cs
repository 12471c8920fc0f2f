using Clarion.Checks.Probes;
using Clarion.Neighbors.Frames;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Checks;

public sealed class SynProbeTests
{
    private static readonly MacAddress LocalMac = new(0x0200_0000_0002);
    private static readonly MacAddress OwnerMac = new(0x0200_0000_0001);

    public static TheoryData<string, string> Families => new()
    {
        { "192.0.2.12", "192.0.2.100" }, { "2001:db8::12", "2001:db8::100" },
    };

    [Theory]
    [MemberData(nameof(Families))]
    public void Probe_counts_each_SYN_ACK_once_and_resets_every_connection(string source, string address)
    {
        var (result, sent) = Run(source, address, syn => [Reply(syn), Reply(syn)]);

        Assert.Equal(new PortResult(80, Sent: 4, Accepted: 4, Refused: 0), result);
        Assert.Equal(4, sent.Where(IsSyn).DistinctBy(syn => syn.SourcePort).Count());
        Assert.Equal(
            sent.Where(IsSyn).Select(syn => syn with { Sequence = syn.Sequence + 1, Flags = TcpControlBits.Rst }),
            sent.Where(segment => !IsSyn(segment)));
    }

    [Theory]
    [InlineData(new byte[] { 2, 4, 5, 80 }, 1360)]
    [InlineData(new byte[] { 1, 3, 3, 7, 2, 4, 5, 180 }, 1460)]
    [InlineData(new byte[] { 9, 0, 9, 255, 2, 4, 5, 180 }, null)]
    public void Probe_reports_the_MSS_option_of_the_SYN_ACK(byte[] options, int? expected)
    {
        const int DataOffsetIndex = 32;
        byte[] AddOptions(byte[] packet)
        {
            packet[DataOffsetIndex] += (byte)(options.Length / 4 << 4);
            return [.. packet, .. options];
        }

        var (result, _) = Run("192.0.2.12", "192.0.2.100", syn => [AddOptions(Reply(syn))]);

        Assert.Equal(expected, result.Mss);
    }

    [Fact]
    public void Probe_retransmits_a_lost_SYN_from_the_same_port()
    {
        var seen = new HashSet<ushort>();

        var (result, _) = Run("192.0.2.12", "192.0.2.100", syn => seen.Add(syn.SourcePort) ? [] : [Reply(syn)]);

        Assert.Equal((4, 4), (result.Accepted, result.Retransmitted));
    }

    [Fact]
    public void Probe_without_replies_ends_after_three_transmissions_and_clears_the_conntrack_entries()
    {
        var (result, sent) = Run("192.0.2.12", "192.0.2.100", _ => []);

        Assert.Equal(new PortResult(80, Sent: 4, Accepted: 0, Refused: 0), result);
        Assert.Equal((12, 4), (sent.Count(IsSyn), sent.Count(segment => !IsSyn(segment))));
    }

    [Fact]
    public void Reply_of_a_local_pod_to_the_masquerading_node_is_not_a_reply_to_the_probe()
    {
        var owner = IpAddress.ParseOrThrow("192.0.2.11");

        var (result, _) = Run("192.0.2.12", "192.0.2.100", syn => [Reply(syn with { Source = owner })]);

        Assert.Equal(new PortResult(80, Sent: 4, Accepted: 0, Refused: 0), result);
    }

    [Fact]
    public void SYN_ACK_from_a_pod_address_is_not_counted_as_accepted()
    {
        var pod = IpAddress.ParseOrThrow("10.244.1.2");

        var (result, _) = Run("192.0.2.12", "192.0.2.100", syn => [Reply(syn with { Destination = pod })]);

        Assert.Equal((0, "10.244.1.2"), (result.Accepted, result.UntranslatedSource));
    }

    [Theory]
    [InlineData("192.0.2.12", "192.0.2.100", 3, 1, IcmpErrorKind.HostUnreachable)]
    [InlineData("192.0.2.12", "192.0.2.100", 3, 13, IcmpErrorKind.Prohibited)]
    [InlineData("192.0.2.12", "192.0.2.100", 11, 0, IcmpErrorKind.TimeExceeded)]
    [InlineData("192.0.2.12", "192.0.2.100", 3, 4, IcmpErrorKind.PacketTooBig)]
    [InlineData("2001:db8::12", "2001:db8::100", 2, 0, IcmpErrorKind.PacketTooBig)]
    [InlineData("192.0.2.12", "192.0.2.100", 5, 1, null)]
    [InlineData("2001:db8::12", "2001:db8::100", 1, 0, IcmpErrorKind.NetworkUnreachable)]
    [InlineData("2001:db8::12", "2001:db8::100", 1, 4, IcmpErrorKind.PortUnreachable)]
    [InlineData("2001:db8::12", "2001:db8::100", 3, 0, IcmpErrorKind.TimeExceeded)]
    [InlineData("2001:db8::12", "2001:db8::100", 137, 0, null)]
    public void ICMP_errors_are_classified_and_redirects_are_ignored(
        string source, string address, byte type, byte code, IcmpErrorKind? expected)
    {
        var (result, _) = Run(source, address, syn => [CreateIcmp(syn, type, code)]);

        Assert.Equal(expected, result.IcmpError);
    }

    [Fact]
    public void Late_replies_to_an_earlier_probe_from_the_same_port_are_ignored()
    {
        var (result, _) = Run(
            "192.0.2.12", "192.0.2.100",
            syn => [CreateIcmp(syn with { Sequence = 5 }, 3, 1), Reply(syn with { Sequence = 5 })]);

        Assert.Equal(new PortResult(80, Sent: 4, Accepted: 0, Refused: 0), result);
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void Truncated_and_corrupted_packets_never_throw(string source, string address)
    {
        static IEnumerable<byte[]> Damage(byte[] packet) =>
            from index in Enumerable.Range(0, packet.Length)
            from damaged in (byte[][])[packet[..index], [.. packet[..index], 0x4f, .. packet[(index + 1)..]]]
            select damaged;

        var (result, _) = Run(source, address, syn => [.. Damage(CreateIcmp(syn, 3, 1)), .. Damage(Reply(syn))]);

        Assert.Equal(4, result.Sent);
    }

    private static bool IsSyn(TcpSegment segment) => segment.Flags == TcpControlBits.Syn;

    private static byte[] Reply(TcpSegment syn) => ToPacket(new TcpSegment(
        syn.Destination, syn.DestinationPort, syn.Source, syn.SourcePort, Sequence: 7, syn.Sequence + 1,
        TcpControlBits.Syn | TcpControlBits.Ack));

    private static byte[] ToPacket(TcpSegment segment)
    {
        var frame = new byte[128];
        return frame[EthernetHeader.Length..segment.WriteFrame(OwnerMac, LocalMac, frame)];
    }

    private static byte[] CreateIcmp(TcpSegment syn, byte type, byte code)
    {
        // An error needs to quote only the first 8 of the 20 bytes of the TCP header.
        byte[] message = [type, code, 0, 0, 0, 0, 0, 0, .. ToPacket(syn)[..^12]];
        var protocol = syn.Source.Family == IpFamily.IPv4 ? IpPacket.Icmp : IpPacket.IcmpV6;
        var header = new byte[40];
        var length = IpPacket.WriteHeader(syn.Destination, syn.Source, protocol, message.Length, header);
        return [.. header[..length], .. message];
    }

    /// <summary>Runs a probe of four SYNs to port 80 on a virtual clock.</summary>
    private static (PortResult Result, List<TcpSegment> Sent) Run(
        string source, string address, Func<TcpSegment, byte[][]> getReplies)
    {
        var request = new TcpProbeRequest(
            IpAddress.ParseOrThrow(address), "eth0", IpAddress.ParseOrThrow(source),
            new NextHop.AnnouncingNode(OwnerMac), [80],
            SynsPerPort: 4);
        var probe = new SynProbe(request, LocalMac, OwnerMac, 62_000, sequence: 1_000, Instant.Zero);
        var sent = new List<TcpSegment>();
        var frame = new byte[128];
        for (var millis = 0; millis < 5_000; millis++)
        {
            var length = probe.WriteDueFrame(Instant.Zero + TimeSpan.FromMilliseconds(millis), frame);
            if (length == 0)
                continue;
            Assert.Equal(OwnerMac, MacAddress.FromBytes(frame));
            Assert.True(IpPacket.TryRead(frame.AsSpan(EthernetHeader.Length..length), out var packet));
            Assert.True(TcpSegment.TryRead(packet, out var segment));
            sent.Add(segment);
            foreach (var reply in IsSyn(segment) ? getReplies(segment) : [])
                probe.OnReceived(reply);
        }

        Assert.True(probe.IsComplete);
        return (Assert.Single(probe.GetResults()), sent);
    }
}
