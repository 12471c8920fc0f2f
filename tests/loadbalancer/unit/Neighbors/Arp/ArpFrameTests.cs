using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Frames;
using Clarion.Primitives;
using FsCheck;
using FsCheck.Fluent;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.Arp;

public sealed class ArpFrameTests
{
    private static readonly Gen<ArpFrame> Frames =
        from destination in Generators.Mac
        from source in Generators.Mac
        from operation in Gen.Choose(0, ushort.MaxValue)
        from senderMac in Generators.Mac
        from senderIp in Generators.IPv4
        from targetMac in Generators.Mac
        from targetIp in Generators.IPv4
        select new ArpFrame
        {
            Destination = destination,
            Source = source,
            Operation = (ArpOperation)operation,
            SenderMac = senderMac,
            SenderIp = senderIp,
            TargetMac = targetMac,
            TargetIp = targetIp,
        };

    [Fact]
    public void Request_captured_from_the_kernel_is_parsed()
    {
        Assert.True(ArpFrame.TryRead(KernelFrames.ArpRequest, out var frame, out var reason));
        Assert.Equal(DropReason.None, reason);
        Assert.Equal(
            new ArpFrame
            {
                Destination = MacAddress.Broadcast,
                Source = RequesterMac,
                Operation = ArpOperation.Request,
                SenderMac = RequesterMac,
                SenderIp = RequesterIPv4,
                TargetMac = default,
                TargetIp = OwnedIPv4,
            },
            frame);
    }

    [Fact]
    public void Random_frames_round_trip() => Prop.ForAll(Frames.ToArbitrary(), frame =>
    {
        var bytes = new byte[ArpFrame.Length];
        frame.Write(bytes);
        Assert.True(ArpFrame.TryRead(bytes, out var parsed, out _));
        Assert.Equal(frame, parsed);
    }).Verify();

    [Fact]
    public void Parsed_frames_serialize_to_the_original_bytes()
    {
        var parsedCount = 0;
        foreach (var bytes in Mutations.Generate(KernelFrames.ArpReply, 20_000, seed: 1))
        {
            if (!ArpFrame.TryRead(bytes, out var frame, out _))
                continue;
            var serialized = new byte[ArpFrame.Length];
            frame.Write(serialized);
            Assert.Equal(bytes[..ArpFrame.Length], serialized);
            parsedCount++;
        }

        Assert.InRange(parsedCount, 5_000, 20_000);
    }

    [Fact]
    public void Ethernet_padding_is_ignored()
    {
        Assert.True(ArpFrame.TryRead([.. KernelFrames.ArpRequest, .. new byte[18]], out var padded, out _));
        Assert.True(ArpFrame.TryRead(KernelFrames.ArpRequest, out var unpadded, out _));
        Assert.Equal(unpadded, padded);
    }

    [Theory]
    [InlineData(0, 13, DropReason.Truncated)]
    [InlineData(0, 41, DropReason.Truncated)]
    [InlineData(12, 0x09, DropReason.WrongEtherType)]
    [InlineData(15, 0x06, DropReason.NotIpv4OverEthernet)]
    [InlineData(16, 0x86, DropReason.NotIpv4OverEthernet)]
    [InlineData(18, 0x08, DropReason.NotIpv4OverEthernet)]
    [InlineData(19, 0x10, DropReason.NotIpv4OverEthernet)]
    public void Frame_that_is_not_IPv4_ARP_is_rejected_with_the_matching_reason(
        int position, byte value, DropReason expected)
    {
        // For position 0, the value is the length to truncate to. Otherwise, it replaces the byte at the position.
        var bytes = KernelFrames.ArpRequest;
        if (position == 0)
            bytes = bytes[..value];
        else
            bytes[position] = value;
        Assert.False(ArpFrame.TryRead(bytes, out var frame, out var reason));
        Assert.Equal(expected, reason);
        Assert.Equal(default, frame);
    }
}
