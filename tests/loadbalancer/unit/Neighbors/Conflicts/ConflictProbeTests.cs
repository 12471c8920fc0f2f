using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Conflicts;
using Clarion.Neighbors.Ndp;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Conflicts;

public sealed class ConflictProbeTests
{
    private readonly byte[] frame = new byte[AddressProbe.MaxLength];

    [Theory]
    [InlineData("10.9.0.2", "10.9.0.1")]
    [InlineData("10.9.0.2", null)]
    [InlineData("2001:db8::2", "fe80::1")]
    [InlineData("2001:db8::2", null)]
    public void Probe_gets_a_parsable_reply_from_the_address_owner(string address, string? sourceAddress)
    {
        var target = TestHosts.ParseIp(address);
        var probe = new AddressProbe(SimulatedLink.Index, target);
        var length = probe.Write(
            TestHosts.RequesterMac, sourceAddress is null ? null : TestHosts.ParseIp(sourceAddress), frame);

        var reply = new byte[NdpFrame.MaxLength];
        var hasReply = target.Family == IpFamily.IPv4
            ? ArpResponder.TryReply(TestHosts.Owned, frame.AsSpan(0, length), reply, out _, out _)
            : NdpResponder.TryReply(TestHosts.Owned, frame.AsSpan(0, length), reply, out _, out _);

        Assert.True(hasReply);
        Assert.True(NeighborBinding.TryRead(SimulatedLink.Index, reply, out var binding));
        Assert.Equal(new NeighborBinding(SimulatedLink.Index, target, TestHosts.LocalMac), binding);
    }

    [Theory]
    [InlineData("10.9.0.2", "10.9.0.1")]
    [InlineData("2001:db8::2", "2001:db8::1")]
    public void Probe_counts_as_a_use_of_its_source_address_if_it_has_one(string address, string sourceAddress)
    {
        var probe = new AddressProbe(SimulatedLink.Index, TestHosts.ParseIp(address));
        var length = probe.Write(TestHosts.RequesterMac, TestHosts.ParseIp(sourceAddress), frame);
        Assert.True(NeighborBinding.TryRead(SimulatedLink.Index, frame.AsSpan(0, length), out var binding));
        Assert.Equal(
            new NeighborBinding(SimulatedLink.Index, TestHosts.ParseIp(sourceAddress), TestHosts.RequesterMac),
            binding);

        length = probe.Write(TestHosts.RequesterMac, null, frame);
        Assert.False(NeighborBinding.TryRead(SimulatedLink.Index, frame.AsSpan(0, length), out _));
    }
}
