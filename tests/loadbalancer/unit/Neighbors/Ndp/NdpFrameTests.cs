using Clarion.Neighbors.Frames;
using Clarion.Neighbors.Ndp;
using FsCheck;
using FsCheck.Fluent;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.Ndp;

public sealed class NdpFrameTests
{
    private static readonly Gen<NdpFrame> Solicitations =
        from destination in Generators.Mac
        from source in Generators.Mac
        from sourceIp in Generators.UnicastIPv6
        from target in Generators.UnicastIPv6
        from linkLayerOption in Generators.OptionalMac
        from isUnicast in Generators.Bool
        select new NdpFrame
        {
            Type = NdpType.Solicitation,
            EthernetDestination = destination,
            EthernetSource = source,
            Source = sourceIp,
            Destination = isUnicast ? target : Ipv6Multicast.GetSolicitedNodeAddress(target),
            Target = target,
            LinkLayer = linkLayerOption,
        };

    private static readonly Gen<NdpFrame> Advertisements =
        from destination in Generators.Mac
        from source in Generators.Mac
        from sourceIp in Generators.UnicastIPv6
        from destinationIp in Generators.UnicastIPv6
        from target in Generators.UnicastIPv6
        from linkLayerOption in Generators.OptionalMac
        from flags in Gen.Choose(0, 7)
        select new NdpFrame
        {
            Type = NdpType.Advertisement,
            EthernetDestination = destination,
            EthernetSource = source,
            Source = sourceIp,
            Destination = destinationIp,
            Target = target,
            LinkLayer = linkLayerOption,
            Flags = (NdpFlags)(flags << 5),
        };

    [Fact]
    public void Solicitation_captured_from_the_kernel_is_parsed()
    {
        Assert.True(NdpFrame.TryRead(KernelFrames.Solicitation, NdpType.Solicitation, out var parsed, out _));
        Assert.Equal(
            new NdpFrame
            {
                Type = NdpType.Solicitation,
                EthernetDestination = new(0x3333_ff00_0002),
                EthernetSource = RequesterMac,
                Source = RequesterIPv6,
                Destination = ParseIp("ff02::1:ff00:2"),
                Target = OwnedIPv6,
                LinkLayer = RequesterMac,
            },
            parsed);
        Assert.False(parsed.IsProbe);
    }

    [Fact]
    public void Random_solicitations_round_trip() => Prop.ForAll(Solicitations.ToArbitrary(), message =>
    {
        var bytes = new byte[NdpFrame.MaxLength];
        Assert.True(
            NdpFrame.TryRead(bytes.AsSpan(0, message.Write(bytes)), NdpType.Solicitation, out var parsed, out _));
        Assert.Equal(message, parsed);
    }).Verify();

    [Fact]
    public void Random_advertisements_round_trip() => Prop.ForAll(Advertisements.ToArbitrary(), message =>
    {
        var bytes = new byte[NdpFrame.MaxLength];
        var length = message.Write(bytes);
        Assert.True(NdpFrame.TryRead(bytes.AsSpan(0, length), NdpType.Advertisement, out var parsed, out _));
        Assert.Equal(message, parsed);
    }).Verify();

    [Fact]
    public void Kernel_messages_serialize_to_the_original_bytes()
    {
        Assert.True(NdpFrame.TryRead(KernelFrames.Solicitation, NdpType.Solicitation, out var solicitation, out _));
        Assert.True(NdpFrame.TryRead(KernelFrames.Advertisement, NdpType.Advertisement, out var advertisement, out _));
        var solicitationBytes = new byte[NdpFrame.MaxLength];
        var advertisementBytes = new byte[NdpFrame.MaxLength];
        solicitation.Write(solicitationBytes);
        advertisement.Write(advertisementBytes);
        Assert.Equal(KernelFrames.Solicitation, solicitationBytes);
        Assert.Equal(KernelFrames.Advertisement, advertisementBytes);
    }

    [Theory]
    [InlineData(13, DropReason.Truncated)]
    [InlineData(53, DropReason.Truncated)]
    [InlineData(85, DropReason.Truncated)]
    public void Truncated_frame_is_rejected(int length, DropReason expected) =>
        Assert.Equal(expected, GetDropReason(KernelFrames.Solicitation[..length]));

    [Theory]
    [InlineData(13, 0x00, DropReason.WrongEtherType)]
    [InlineData(14, 0x40, DropReason.NotIcmpV6)]
    [InlineData(20, 17, DropReason.NotIcmpV6)]
    [InlineData(20, 0, DropReason.NotIcmpV6)]
    [InlineData(21, 254, DropReason.HopLimitNot255)]
    [InlineData(54, 136, DropReason.WrongIcmpType)]
    [InlineData(55, 1, DropReason.CodeNotZero)]
    [InlineData(57, 0x1f, DropReason.WrongChecksum)]
    [InlineData(62, 0xff, DropReason.TargetIsMulticast)]
    [InlineData(19, 0, DropReason.Truncated)]
    [InlineData(19, 16, DropReason.Truncated)]
    [InlineData(19, 25, DropReason.MalformedOption)]
    [InlineData(79, 0, DropReason.MalformedOption)]
    [InlineData(79, 2, DropReason.MalformedOption)]
    [InlineData(53, 3, DropReason.DestinationNotTarget)]
    public void Solicitation_with_one_invalid_byte_is_rejected_with_the_matching_reason(
        int position, byte value, DropReason expected)
    {
        var bytes = KernelFrames.Solicitation;
        bytes[position] = value;
        Assert.Equal(expected, GetDropReason(bytes));
    }

    [Fact]
    public void Source_link_layer_option_of_16_bytes_is_rejected()
    {
        var bytes = Frames.AppendOption(KernelFrames.Solicitation[..78], [1, 2, .. new byte[14]]);
        Assert.Equal(DropReason.MalformedOption, GetDropReason(bytes));
    }

    [Fact]
    public void DAD_probe_with_a_source_link_layer_option_is_rejected() =>
        Assert.Equal(DropReason.MalformedProbe,
            GetDropReason(Frames.Serialize(Frames.DadProbe with { LinkLayer = RequesterMac })));

    [Fact]
    public void DAD_probe_sent_to_the_target_address_is_rejected() =>
        Assert.Equal(DropReason.MalformedProbe,
            GetDropReason(Frames.Serialize(Frames.DadProbe with { Destination = OwnedIPv6 })));

    [Fact]
    public void Solicited_advertisement_to_all_nodes_is_rejected()
    {
        var message = new NdpFrame
        {
            Type = NdpType.Advertisement,
            EthernetDestination = new(0x3333_0000_0001),
            EthernetSource = LocalMac,
            Source = OwnedIPv6,
            Destination = Ipv6Multicast.AllNodes,
            Target = OwnedIPv6,
            LinkLayer = LocalMac,
            Flags = NdpFlags.Solicited,
        };
        var bytes = new byte[NdpFrame.MaxLength];
        message.Write(bytes);
        Assert.False(NdpFrame.TryRead(bytes, NdpType.Advertisement, out _, out var reason));
        Assert.Equal(DropReason.SolicitedToGroup, reason);
    }

    [Fact]
    public void Parser_does_not_throw_on_corrupted_frames()
    {
        var reasons = new HashSet<DropReason>();
        foreach (var bytes in Mutations.Generate(KernelFrames.Solicitation, 50_000, seed: 3))
        {
            NdpFrame.TryRead(bytes, NdpType.Solicitation, out _, out var reason);
            reasons.Add(reason);
            NdpFrame.TryRead(bytes, NdpType.Advertisement, out _, out _);
        }

        Assert.Equal(
            [
                DropReason.None, DropReason.Truncated, DropReason.WrongEtherType, DropReason.NotIcmpV6,
                DropReason.HopLimitNot255, DropReason.WrongIcmpType, DropReason.CodeNotZero, DropReason.WrongChecksum,
                DropReason.TargetIsMulticast, DropReason.MalformedOption, DropReason.DestinationNotTarget,
            ],
            reasons.Order());
    }

    private static DropReason GetDropReason(byte[] bytes)
    {
        Assert.False(NdpFrame.TryRead(bytes, NdpType.Solicitation, out _, out var reason));
        return reason;
    }
}
