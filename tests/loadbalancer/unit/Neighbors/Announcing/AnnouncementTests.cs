using Clarion.Neighbors.Announcing;
using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Ndp;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Neighbors.TestHosts;

namespace Clarion.Tests.Unit.Neighbors.Announcing;

public sealed class AnnouncementTests
{
    private static readonly InterfaceIndex Eth0 = new(2);

    [Theory]
    [InlineData(AnnouncementKind.ArpRequest, ArpOperation.Request, 0UL)]
    [InlineData(AnnouncementKind.ArpReply, ArpOperation.Reply, 0x0200_0000_000bUL)]
    public void Gratuitous_ARP_has_the_same_sender_and_target_IP(
        AnnouncementKind kind, ArpOperation operation, ulong targetMac)
    {
        var bytes = new byte[Announcement.MaxLength];
        Assert.Equal(ArpFrame.Length, new Announcement(Eth0, OwnedIPv4, kind).Write(LocalMac, bytes));
        Assert.True(ArpFrame.TryRead(bytes, out var frame, out _));
        Assert.Equal(
            new ArpFrame
            {
                Destination = MacAddress.Broadcast,
                Source = LocalMac,
                Operation = operation,
                SenderMac = LocalMac,
                SenderIp = OwnedIPv4,
                TargetMac = new MacAddress(targetMac),
                TargetIp = OwnedIPv4,
            },
            frame);
    }

    [Fact]
    public void Unsolicited_advertisement_sets_Override_and_is_sent_to_all_nodes()
    {
        var bytes = new byte[Announcement.MaxLength];
        new Announcement(Eth0, OwnedIPv6, AnnouncementKind.NeighborAdvertisement).Write(LocalMac, bytes);
        Assert.True(NdpFrame.TryRead(bytes, NdpType.Advertisement, out var message, out _));
        Assert.Equal(
            new NdpFrame
            {
                Type = NdpType.Advertisement,
                EthernetDestination = new MacAddress(0x3333_0000_0001),
                EthernetSource = LocalMac,
                Source = OwnedIPv6,
                Destination = ParseIp("ff02::1"),
                Target = OwnedIPv6,
                LinkLayer = LocalMac,
                Flags = NdpFlags.Override,
            },
            message);
    }
}
