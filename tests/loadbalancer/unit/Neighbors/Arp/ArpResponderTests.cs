using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Frames;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.Arp;

public sealed class ArpResponderTests
{
    private static readonly ArpFrame Request = new()
    {
        Destination = MacAddress.Broadcast,
        Source = RequesterMac,
        Operation = ArpOperation.Request,
        SenderMac = RequesterMac,
        SenderIp = RequesterIPv4,
        TargetMac = default,
        TargetIp = OwnedIPv4,
    };

    public static TheoryData<string, DropReason> DropCases => new()
    {
        { "reply", DropReason.NotArpRequest },
        { "operation 3", DropReason.NotArpRequest },
        { "target IP is not owned", DropReason.NotOwned },
        { "destination MAC is another host", DropReason.NotForThisInterface },
        { "destination MAC is multicast", DropReason.NotForThisInterface },
        { "source MAC is local", DropReason.FromOurselves },
        { "sender MAC is local", DropReason.FromOurselves },
        { "sender MAC is broadcast", DropReason.SenderNotUnicast },
        { "sender MAC is zero", DropReason.SenderNotUnicast },
        { "gratuitous ARP for an owned IP", DropReason.SenderHasOurAddress },
        { "request from an owned IP", DropReason.SenderHasOurAddress },
        { "reply from an owned IP", DropReason.SenderHasOurAddress },
    };

    [Fact]
    public void Reply_is_identical_to_the_kernel_reply()
    {
        var reply = new byte[ArpFrame.Length];
        Assert.True(ArpResponder.TryReply(Owned, KernelFrames.ArpRequest, reply, out var target, out var reason));
        Assert.Equal(KernelFrames.ArpReply, reply);
        Assert.Equal(OwnedIPv4, target);
        Assert.Equal(DropReason.None, reason);
    }

    [Fact]
    public void Unicast_request_gets_a_reply()
    {
        var parsedReply = GetReply(Request with { Destination = LocalMac, TargetMac = LocalMac });
        Assert.Equal((RequesterMac, LocalMac, OwnedIPv4),
            (parsedReply.Destination, parsedReply.SenderMac, parsedReply.SenderIp));
    }

    [Fact]
    public void Probe_without_a_sender_IP_gets_a_reply()
    {
        var parsedReply = GetReply(Request with { SenderIp = ParseIp("0.0.0.0") });
        Assert.Equal((RequesterMac, ParseIp("0.0.0.0")), (parsedReply.TargetMac, parsedReply.TargetIp));
    }

    [Fact]
    public void Reply_goes_to_the_ARP_sender_when_a_bridge_rewrote_the_Ethernet_source()
    {
        var parsedReply = GetReply(Request with { Source = OtherMac });
        Assert.Equal((RequesterMac, RequesterMac), (parsedReply.Destination, parsedReply.TargetMac));
    }

    [Theory]
    [MemberData(nameof(DropCases))]
    public void Ignored_frame_reports_the_matching_drop_reason(string scenario, DropReason expected)
    {
        var frame = scenario switch
        {
            "reply" => Request with { Operation = ArpOperation.Reply },
            "operation 3" => Request with { Operation = (ArpOperation)3 },
            "target IP is not owned" => Request with { TargetIp = UnownedIPv4 },
            "destination MAC is another host" => Request with { Destination = OtherMac },
            "destination MAC is multicast" => Request with { Destination = new MacAddress(0x0100_5e00_0001) },
            "source MAC is local" => Request with { Source = LocalMac },
            "sender MAC is local" => Request with { SenderMac = LocalMac },
            "gratuitous ARP for an owned IP" => Request with { SenderIp = OwnedIPv4 },
            "request from an owned IP" => Request with { SenderIp = OwnedIPv4, TargetIp = UnownedIPv4 },
            "reply from an owned IP" => Request with { Operation = ArpOperation.Reply, SenderIp = OwnedIPv4 },
            "sender MAC is broadcast" => Request with { SenderMac = MacAddress.Broadcast },
            _ => Request with { SenderMac = default },
        };
        var bytes = new byte[ArpFrame.Length];
        frame.Write(bytes);
        Assert.False(ArpResponder.TryReply(Owned, bytes, new byte[ArpFrame.Length], out _, out var reason));
        Assert.Equal(expected, reason);
    }

    [Fact]
    public void Corrupted_frames_never_get_a_reply_for_an_unowned_address()
    {
        var reply = new byte[ArpFrame.Length];
        var replyCount = 0;
        foreach (var bytes in Mutations.Generate(KernelFrames.ArpRequest, 50_000, seed: 2))
        {
            var hasReply = ArpResponder.TryReply(Owned, bytes, reply, out var target, out var reason);
            Assert.Equal(hasReply, reason == DropReason.None);
            Assert.True(!hasReply || target == OwnedIPv4);
            replyCount += hasReply ? 1 : 0;
        }

        Assert.InRange(replyCount, 1_000, 49_000);
    }

    [Fact]
    public void Replying_does_not_allocate()
    {
        var request = KernelFrames.ArpRequest;
        var reply = new byte[ArpFrame.Length];
        Allocations.AssertNone(() =>
        {
            for (var i = 0; i < 1_000; i++)
                ArpResponder.TryReply(Owned, request, reply, out _, out _);
        });
    }

    private static ArpFrame GetReply(ArpFrame request)
    {
        var bytes = new byte[ArpFrame.Length];
        var reply = new byte[ArpFrame.Length];
        request.Write(bytes);
        Assert.True(ArpResponder.TryReply(Owned, bytes, reply, out _, out _));
        Assert.True(ArpFrame.TryRead(reply, out var parsedReply, out _));
        Assert.Equal(ArpOperation.Reply, parsedReply.Operation);
        return parsedReply;
    }
}
