using Clarion.Neighbors.Arp;
using Clarion.Primitives;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Layer2;

/// <summary>Tests gratuitous ARP and unsolicited Neighbor Advertisements.</summary>
public sealed class AnnouncingTests
{
    private const string PreviousOwnerMac = "02:00:00:00:00:77";

    [Fact]
    public async Task Address_is_announced_in_six_rounds_and_not_again_while_unchanged()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var capture = await FrameCapture.StartAsync(lan.Client, "arp");
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);
        var startTimestamp = TimeProvider.System.GetTimestamp();
        await speaker.SendAddressesAsync("10.9.0.200");

        // A busy machine can only delay frames. AnnouncementScheduleTests checks the exact times in virtual time.
        long[] dueMillis = [0, 0, 100, 100, 300, 300, 1_100, 1_100, 2_200, 2_200, 4_400, 4_400];
        var operations = new List<ArpOperation>();
        foreach (var due in dueMillis)
        {
            var frame = await capture.ReceiveArpAsync("10.9.0.200");
            Assert.InRange(TimeProvider.System.GetElapsedTime(startTimestamp).TotalMilliseconds, due, double.MaxValue);
            operations.Add(frame.Operation);
        }

        Assert.Equal(
            Enumerable.Repeat(new[] { ArpOperation.Request, ArpOperation.Reply }, 6).SelectMany(pair => pair),
            operations);

        for (var i = 0; i < 50; i++)
            await speaker.SendAddressesAsync("10.9.0.200");
        await speaker.AnnounceAsync("10.9.0.201");
        await capture.ReceiveArpAsync("10.9.0.201");
        Assert.Equal(0, capture.CountArp("10.9.0.200"));
    }

    [Theory]
    [InlineData("10.9.0.200")]
    [InlineData("2001:db8::200")]
    public async Task Announcement_updates_a_reachable_neighbor_entry_for_the_previous_owner(string address)
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartIdleAsync(lan.Node);
        await lan.Client.RunIpAsync($"neigh replace {address} lladdr {PreviousOwnerMac} dev eth0 nud reachable");

        await speaker.AnnounceAsync(address);

        await lan.Client.WaitForNeighborAsync(address, $"lladdr {LabLan.NodeMac} STALE");
    }

    [Theory]
    [InlineData("10.9.0.200", "arp")]
    [InlineData("2001:db8::200", "ndp")]
    public async Task Announcement_does_not_create_a_neighbor_entry_by_default(string address, string protocol)
    {
        await using var lan = await LabLan.CreateAsync();
        await using var capture = await FrameCapture.StartAsync(lan.Client, protocol);
        await using var speaker = await Speaker.StartAsync(lan.Node, address);

        if (protocol == "arp")
            await capture.ReceiveArpAsync(address);
        else
            await capture.ReceiveAdvertisementAsync(address);

        Assert.Equal("", await lan.Client.GetNeighborEntryAsync(address));
    }

    [Fact]
    public async Task Gratuitous_ARP_creates_a_neighbor_entry_when_arp_accept_is_set()
    {
        await using var lan = await LabLan.CreateAsync();
        await lan.Client.RunShellAsync("echo 1 > /proc/sys/net/ipv4/conf/eth0/arp_accept");
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");

        await lan.Client.WaitForNeighborAsync("10.9.0.200", $"lladdr {LabLan.NodeMac} STALE");
    }

    [Fact]
    public async Task Speaker_announces_and_replies_with_the_new_MAC_address_after_a_change()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200", "2001:db8::200");
        await using var arp = await FrameCapture.StartAsync(lan.Client, "arp");
        await using var ndp = await FrameCapture.StartAsync(lan.Client, "ndp");

        await lan.Node.RunIpAsync("link set eth0 address 02:00:00:00:00:55");

        // Expect all six rounds with the new MAC address. If the speaker only finished its earlier schedule instead of
        // starting over, fewer frames would arrive.
        var newMac = new MacAddress(0x0200_0000_0055);
        for (var received = 0; received < 12;)
            received += (await arp.ReceiveArpAsync("10.9.0.200")).SenderMac == newMac ? 1 : 0;
        for (var received = 0; received < 6;)
            received += (await ndp.ReceiveAdvertisementAsync("2001:db8::200")).LinkLayer == newMac ? 1 : 0;

        var (exitCode, output) = await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200");
        Assert.True(exitCode == 0, output);
        Assert.Contains("[02:00:00:00:00:55]", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Speaker_announces_again_when_the_interface_comes_back_up()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");
        await lan.Node.RunIpAsync("link set eth0 down");
        await speaker.WaitForOutcomeAsync("10.9.0.200@");
        // The client's kernel handles the carrier loss up to a second later, and then flushes its neighbor table.
        await Wait.UntilAsync(
            async () =>
                (await lan.Client.RunIpAsync("link show eth0")).Contains("NO-CARRIER", StringComparison.Ordinal),
            () => lan.Client.RunIpAsync("link show eth0"));
        await lan.Client.RunIpAsync($"neigh replace 10.9.0.200 lladdr {PreviousOwnerMac} dev eth0 nud reachable");

        await lan.Node.RunIpAsync("link set eth0 up");

        await speaker.WaitForOutcomeAsync("10.9.0.200@eth0");
        await lan.Client.WaitForNeighborAsync("10.9.0.200", $"lladdr {LabLan.NodeMac}");
        Assert.Equal(0, (await lan.Client.RunAsync($"{Arping.Once} -I eth0 10.9.0.200")).Code);
    }

    [Fact]
    public async Task Speaker_announces_again_when_the_carrier_returns()
    {
        await using var lan = await LabLan.CreateAsync();
        await using var speaker = await Speaker.StartAsync(lan.Node, "10.9.0.200");
        await lan.Client.RunIpAsync("link set eth0 down");
        await speaker.WaitForOutcomeAsync("10.9.0.200@");

        await lan.Client.RunIpAsync("link set eth0 up");
        await lan.Client.RunIpAsync($"neigh replace 10.9.0.200 lladdr {PreviousOwnerMac} dev eth0 nud reachable");

        await speaker.WaitForOutcomeAsync("10.9.0.200@eth0");
        await lan.Client.WaitForNeighborAsync("10.9.0.200", $"lladdr {LabLan.NodeMac}");
    }
}
