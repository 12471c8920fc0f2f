using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Ndp;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests interfaces that are stacked on other interfaces.</summary>
public sealed class StackedInterfaceTests
{
    private static readonly MacAddress ClientMac = new(0x0200_0000_0002);
    private static readonly MacAddress MacvlanMac = new(0x0200_0000_00aa);

    [Fact]
    public async Task Speaker_announces_again_when_a_port_below_the_interface_loses_its_carrier()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.ConnectAsync("eth1", "02:00:00:00:01:01", lan.Client, "eth1", "02:00:00:00:01:02");
        await lan.Node.RunShellAsync("ip link add br0 address 02:00:00:00:00:b0 type bridge; ip link set br0 up; "
            + "ip link set eth0 master br0; ip link set eth1 master br0; ip link add up0 link br0 up type macvlan");
        await using var arp = await FrameCapture.StartAsync(lan.Client, "arp");
        await using var ndp = await FrameCapture.StartAsync(lan.Client, "ndp");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);
        await speaker.SendAddressesAsync("10.9.0.200@up0", "2001:db8::200@up0");
        await ReceiveAnnouncementRoundsAsync(arp, ndp, rounds: 6);

        await lan.Client.RunIpAsync("link set eth1 down");

        await ReceiveAnnouncementRoundsAsync(arp, ndp, rounds: 1);
    }

    /// <summary>The kernel passes the frames of a macvlan to its parent's sockets, as it does for a VLAN.</summary>
    [Fact]
    public async Task Parent_ignores_the_frames_that_arrive_on_an_interface_above_it()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Node.RunIpAsync($"link add up0 link eth0 address {MacvlanMac} up type macvlan");
        await using var parentArp = await FrameCapture.StartAsync(lan.Node, "arp");
        await using var parentNdp = await FrameCapture.StartAsync(lan.Node, "ndp");
        await using var sender = lan.Client.StartHost("send eth0");

        await SendRequestsAsync(sender, MacvlanMac);
        await SendRequestsAsync(sender, MacAddress.Broadcast);

        Assert.Equal(MacAddress.Broadcast, (await parentArp.ReceiveArpAsync("10.9.0.2")).Destination);
        Assert.Equal(
            MacAddress.Broadcast, (await parentNdp.ReceiveSolicitationAsync("2001:db8::200")).EthernetDestination);
    }

    private static async Task SendRequestsAsync(NamespacedProcess sender, MacAddress destination)
    {
        var target = IpAddress.ParseOrThrow("2001:db8::200");
        var request = ArpFrame.CreateRequest(
            ClientMac, IpAddress.ParseOrThrow("10.9.0.2"), IpAddress.ParseOrThrow("10.9.0.200"));
        var solicitation = new NdpFrame(
            NdpType.Solicitation, destination, ClientMac, IpAddress.ParseOrThrow("2001:db8::2"), target, target,
            ClientMac, NdpFlags.None);
        var frame = new byte[NdpFrame.MaxLength];
        await SendAsync(sender, frame[..(request with { Destination = destination }).Write(frame)]);
        await SendAsync(sender, frame[..solicitation.Write(frame)]);
    }

    private static async Task SendAsync(NamespacedProcess sender, byte[] frame)
    {
        await sender.WriteLineAsync(Convert.ToHexStringLower(frame));
        await sender.WaitForLineAsync("sent");
    }

    private static async Task ReceiveAnnouncementRoundsAsync(FrameCapture arp, FrameCapture ndp, int rounds)
    {
        for (var i = 0; i < rounds; i++)
        {
            await arp.ReceiveArpAsync("10.9.0.200");
            await arp.ReceiveArpAsync("10.9.0.200");
            await ndp.ReceiveAdvertisementAsync("2001:db8::200");
        }
    }
}
