using Clarion.Neighbors.Frames;
using Clarion.Neighbors.Ndp;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.Ndp;

public sealed class NdpResponderTests
{
    private static readonly NdpFrame ExpectedReply = new()
    {
        Type = NdpType.Advertisement,
        EthernetDestination = RequesterMac,
        EthernetSource = LocalMac,
        Source = OwnedIPv6,
        Destination = RequesterIPv6,
        Target = OwnedIPv6,
        LinkLayer = LocalMac,
        Flags = NdpFlags.Solicited,
    };

    public static TheoryData<string, DropReason> DropCases => new()
    {
        { "target IP is not owned", DropReason.NotOwned },
        { "destination MAC is another host", DropReason.NotForThisInterface },
        { "source MAC is local", DropReason.FromOurselves },
        { "option has the local MAC", DropReason.FromOurselves },
        { "option has the broadcast MAC", DropReason.SenderNotUnicast },
        { "option has a zero MAC", DropReason.SenderNotUnicast },
        { "source IP is owned", DropReason.SenderHasOurAddress },
        { "source is multicast", DropReason.SenderNotUnicast },
    };

    [Fact]
    public void Reply_is_the_kernel_reply_without_Override()
    {
        var expected = new byte[NdpFrame.MaxLength];
        Assert.True(NdpFrame.TryRead(KernelFrames.Advertisement, NdpType.Advertisement, out var kernelReply, out _));
        (kernelReply with { Flags = kernelReply.Flags & ~NdpFlags.Override }).Write(expected);
        var reply = new byte[NdpFrame.MaxLength];
        Assert.True(NdpResponder.TryReply(Owned, KernelFrames.Solicitation, reply, out var target, out var reason));
        Assert.Equal(expected, reply);
        Assert.Equal(OwnedIPv6, target);
        Assert.Equal(DropReason.None, reason);
    }

    [Fact]
    public void Host_that_uses_one_owned_address_can_resolve_the_others()
    {
        var owned = new OwnedAddresses(LocalMac, [OwnedIPv6, RequesterIPv6]);

        Assert.True(
            NdpResponder.TryReply(owned, KernelFrames.Solicitation, new byte[NdpFrame.MaxLength], out _, out _));
    }

    [Fact]
    public void NUD_probe_with_a_link_layer_option_gets_a_reply() =>
        Assert.Equal(ExpectedReply, GetReply(Frames.NudProbe));

    [Fact]
    public void NUD_probe_without_a_link_layer_option_gets_a_reply_at_its_Ethernet_source() =>
        Assert.Equal(ExpectedReply, GetReply(Frames.NudProbe with { LinkLayer = null }));

    [Fact]
    public void Multicast_solicitation_without_a_link_layer_option_gets_a_reply() =>
        Assert.Equal(ExpectedReply, GetReply(Frames.AddressResolution with { LinkLayer = null }));

    [Fact]
    public void Reply_goes_to_the_link_layer_option_when_the_Ethernet_source_differs() =>
        Assert.Equal(ExpectedReply, GetReply(Frames.AddressResolution with { EthernetSource = OtherMac }));

    [Fact]
    public void DAD_probe_gets_an_unsolicited_advertisement_to_all_nodes() => Assert.Equal(
        ExpectedReply with
        {
            EthernetDestination = new MacAddress(0x3333_0000_0001),
            Destination = ParseIp("ff02::1"),
            Flags = NdpFlags.Override,
        },
        GetReply(Frames.DadProbe));

    [Fact]
    public void DAD_probe_with_a_nonce_gets_the_same_reply()
    {
        var withNonce = Frames.AppendOption(Frames.Serialize(Frames.DadProbe), [14, 1, 1, 2, 3, 4, 5, 6]);
        Assert.Equal(GetReply(Frames.DadProbe), GetReply(withNonce));
    }

    [Theory]
    [MemberData(nameof(DropCases))]
    public void Ignored_solicitation_reports_the_matching_drop_reason(string scenario, DropReason expected)
    {
        var message = scenario switch
        {
            "target IP is not owned" => Frames.NudProbe with { Target = UnownedIPv6, Destination = UnownedIPv6 },
            "destination MAC is another host" => Frames.NudProbe with { EthernetDestination = OtherMac },
            "source MAC is local" => Frames.AddressResolution with { EthernetSource = LocalMac },
            "option has the local MAC" => Frames.AddressResolution with { LinkLayer = LocalMac },
            "option has the broadcast MAC" => Frames.AddressResolution with { LinkLayer = MacAddress.Broadcast },
            "source IP is owned" => Frames.AddressResolution with { Source = OwnedIPv6 },
            "option has a zero MAC" => Frames.AddressResolution with { LinkLayer = default(MacAddress) },
            _ => Frames.AddressResolution with { Source = ParseIp("ff02::1") },
        };
        var reply = new byte[NdpFrame.MaxLength];
        Assert.False(NdpResponder.TryReply(Owned, Frames.Serialize(message), reply, out _, out var reason));
        Assert.Equal(expected, reason);
    }

    [Fact]
    public void Advertisement_gets_no_reply()
    {
        var reply = new byte[NdpFrame.MaxLength];
        Assert.False(NdpResponder.TryReply(Owned, KernelFrames.Advertisement, reply, out _, out var reason));
        Assert.Equal(DropReason.WrongIcmpType, reason);
    }

    [Fact]
    public void Corrupted_frames_never_get_a_reply_for_an_unowned_address()
    {
        var reply = new byte[NdpFrame.MaxLength];
        foreach (var bytes in Mutations.Generate(KernelFrames.Solicitation, 50_000, seed: 4))
        {
            var hasReply = NdpResponder.TryReply(Owned, bytes, reply, out var target, out var reason);
            Assert.Equal(hasReply, reason == DropReason.None);
            Assert.True(!hasReply || target == OwnedIPv6);
        }
    }

    [Fact]
    public void Replying_does_not_allocate()
    {
        var request = KernelFrames.Solicitation;
        var reply = new byte[NdpFrame.MaxLength];
        Allocations.AssertNone(() =>
        {
            for (var i = 0; i < 1_000; i++)
                NdpResponder.TryReply(Owned, request, reply, out _, out _);
        });
    }

    private static NdpFrame GetReply(NdpFrame message) => GetReply(Frames.Serialize(message));

    private static NdpFrame GetReply(byte[] frame)
    {
        var reply = new byte[NdpFrame.MaxLength];
        Assert.True(NdpResponder.TryReply(Owned, frame, reply, out _, out _));
        Assert.True(NdpFrame.TryRead(reply, NdpType.Advertisement, out var advertisement, out _));
        return advertisement;
    }
}
