using Clarion.Neighbors.Conflicts;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests address defense: another host starts to use an address that the speaker already announces.</summary>
public sealed class AddressDefenseTests
{
    private const string RouterMac = "02:00:00:00:00:03";

    private static readonly MacAddress NodeMac = new(0x0200_0000_0001);

    [Fact]
    public async Task Speaker_defends_the_address_against_keepalived_and_recovers_when_keepalived_stops()
    {
        await using var lan = await LabLan.CreateUnconnectedAsync();
        var router = await ConnectNodeClientAndRouterAsync(lan);
        await using var capture = await FrameCapture.StartAsync(lan.Client, "arp");
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");
        for (var i = 0; i < 12; i++)
            await ReceiveAnnouncementAsync(capture);
        await lan.Client.TriggerResolutionAsync("10.9.0.200");
        await lan.Client.WaitForNeighborAsync("10.9.0.200", $"lladdr {LabLan.NodeMac}");

        var keepalivedStartTimestamp = TimeProvider.System.GetTimestamp();
        await using var keepalived = await Keepalived.StartAsync(router);
        await speaker.WaitForOutcomeAsync($"10.9.0.200@eth0~eth0:{RouterMac}+");
        await lan.Client.WaitForNeighborAsync("10.9.0.200", $"lladdr {LabLan.NodeMac}");

        // keepalived announces the address five times, and five more times a second later. The speaker defends it only
        // once, because two hosts that responded to every announcement would loop forever.
        const int FramesPerDefense = 2;
        var senders = new List<MacAddress>();
        while (senders.Count(mac => mac != NodeMac) < 10 || senders.Count(mac => mac == NodeMac) < FramesPerDefense)
            senders.Add(await ReceiveAnnouncementAsync(capture));
        Assert.Equal(FramesPerDefense, senders.Count(mac => mac == NodeMac));

        await keepalived.StopAsync();
        Assert.Equal(NodeMac, await ReceiveAnnouncementAsync(capture));
        // The second defense waits for DEFEND_INTERVAL (RFC 5227, section 2.4).
        Assert.InRange(
            TimeProvider.System.GetElapsedTime(keepalivedStartTimestamp), TimeSpan.FromSeconds(10), TimeSpan.MaxValue);
        await speaker.WaitForOutcomeAsync("10.9.0.200@eth0");
        await lan.Client.WaitForNeighborAsync("10.9.0.200", $"lladdr {LabLan.NodeMac}");
        Assert.Equal(0, (await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200")).Code);
    }

    [Theory]
    [InlineData("10.9.0.200", "24", "arping -c 1 -w 1 -I eth0 -s 10.9.0.200 10.9.0.99")]
    [InlineData("2001:db8::200", "64", "ndisc6 -1 -r 1 -w 100 -s 2001:db8::200 2001:db8::99 eth0")]
    public async Task Conflict_is_detected_from_the_requests_of_a_host_that_sends_no_announcements(
        string address, string prefixLength, string queryCommand)
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, address);
        // Wait until frames can no longer be mistaken for replies to the speaker's initial probes.
        await Task.Delay(ConflictDetector.LateReplyWindow, TimeProvider.System, TestContext.Current.CancellationToken);

        await lan.Client.RunIpAsync(
            $"address add {address}/{prefixLength} dev eth0{(prefixLength == "64" ? " nodad" : "")}");
        await lan.Client.RunAsync(queryCommand);

        await speaker.WaitForOutcomeAsync($"{address}@eth0~eth0:{LabLan.ClientMac}+");
    }

    /// <summary>Returns the sender of the next gratuitous ARP frame for the address.</summary>
    private static async Task<MacAddress> ReceiveAnnouncementAsync(FrameCapture capture)
    {
        while (true)
        {
            var frame = await capture.ReceiveArpAsync("10.9.0.200");
            if (frame.Destination == MacAddress.Broadcast)
                return frame.SenderMac;
        }
    }

    private static async Task<LabNode> ConnectNodeClientAndRouterAsync(LabLan lan)
    {
        var bridge = await lan.AddMachineAsync("switch");
        var router = await lan.AddMachineAsync("router");
        await bridge.RunShellAsync("ip link add br0 type bridge; ip link set br0 up");
        await lan.Node.ConnectAsync("eth0", LabLan.NodeMac, bridge, "p1", "02:00:00:00:00:11");
        await lan.Client.ConnectAsync("eth0", LabLan.ClientMac, bridge, "p2", "02:00:00:00:00:12");
        await router.ConnectAsync("eth0", RouterMac, bridge, "p3", "02:00:00:00:00:13");
        await bridge.RunShellAsync("for i in 1 2 3; do ip link set p$i master br0; done");
        await lan.Node.AssignAddressesAsync(1);
        await lan.Client.AssignAddressesAsync(2);
        await router.AssignAddressesAsync(3);
        return router;
    }
}
