using Clarion.Checks.Probes;
using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Ndp;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Checks;

public sealed class NeighborProbeTests
{
    private static readonly MacAddress LocalMac = new(0x0211_2233_4455);
    private static readonly IpAddress Source = IpAddress.ParseOrThrow("192.0.2.12");
    private static readonly IpAddress Target = IpAddress.ParseOrThrow("192.0.2.100");

    [Fact]
    public void Probe_is_still_listening_when_a_delayed_proxy_ARP_reply_arrives()
    {
        var probe = new NeighborProbe(LocalMac, [Source], [Target]);
        probe.OnReceived(CreateReply(1, Source));
        for (var millis = 0; millis <= 800; millis++)
            probe.WriteDueFrame(Instant.Zero + TimeSpan.FromMilliseconds(millis), new byte[128]);

        Assert.False(probe.IsComplete);
        probe.OnReceived(CreateReply(1, Source));
        probe.OnReceived(CreateReply(2, Source));
        probe.WriteDueFrame(Instant.Zero + TimeSpan.FromSeconds(2), new byte[128]);

        Assert.True(probe.IsComplete);
        Assert.Equal([new MacAddress(1), new MacAddress(2)], probe.GetRepliers(Target));
    }

    [Fact]
    public void Gratuitous_reply_that_spreads_clients_is_not_a_second_replier()
    {
        var probe = new NeighborProbe(LocalMac, [Source], [Target]);

        probe.OnReceived(CreateReply(2, Target));

        Assert.Empty(probe.GetRepliers(Target));
    }

    [Fact]
    public void Number_of_repliers_is_limited()
    {
        var probe = new NeighborProbe(LocalMac, [Source], [Target]);

        for (var mac = 1UL; mac < 100; mac++)
            probe.OnReceived(CreateReply(mac, Source));

        Assert.Equal(NeighborProbe.MaxRepliers, probe.GetRepliers(Target).Count);
    }

    [Fact]
    public void Solicitation_from_an_interface_without_an_address_is_not_duplicate_address_detection()
    {
        var probe = new NeighborProbe(LocalMac, [], [IpAddress.ParseOrThrow("2001:db8::100")]);
        var frame = new byte[128];

        var length = probe.WriteDueFrame(Instant.Zero, frame);

        Assert.True(NdpFrame.TryRead(frame.AsSpan(0, length), NdpType.Solicitation, out var solicitation, out _));
        Assert.Equal("fe80::11:22ff:fe33:4455", solicitation.Source.ToString());
    }

    private static byte[] CreateReply(ulong mac, IpAddress requester)
    {
        var frame = new byte[ArpFrame.Length];
        var sender = new MacAddress(mac);
        new ArpFrame(LocalMac, sender, ArpOperation.Reply, sender, Target, LocalMac, requester).Write(frame);
        return frame;
    }
}
