using Clarion.Neighbors.Arp;
using Clarion.Tests.Network.Layer2;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>Tests a gateway and a host that ignore announcements, and that never ask for the VIP again.</summary>
public sealed class VipCacheUpdateTests(SharedControlPlane shared) : VipFaultTest(shared)
{
    [Fact]
    public async Task A_gateway_learns_the_new_owner_after_a_power_loss()
    {
        var first = await StartAsync();

        await IgnoreAnnouncementsAsync(first, async () =>
        {
            await Lan.CrashAsync(first);

            var second = await Lan.WaitForOwnerAsync(except: first);
            await Lan.Hub.WaitForNeighborAsync(Vip, Lan.GetMac(second));
            await Lan.Hub.WaitForNeighborAsync(Vip6, Lan.GetMac(second));
        });
    }

    [Fact]
    public async Task A_host_that_asked_the_previous_owner_learns_the_new_owner()
    {
        foreach (var node in Lan.Nodes)
            await node.RunShellAsync("ip route delete default && ip -6 route delete default");
        await Lan.StartAgentsAsync();
        var first = await Lan.WaitForOwnerAsync();
        await Lan.Hub.RunIpAsync($"neighbor flush to {Vip}");
        await Lan.WaitForKubectlAsync(Vip);

        await IgnoreAnnouncementsAsync(first, async () =>
        {
            await Lan.CrashAsync(first);

            await Lan.Hub.WaitForNeighborAsync(Vip, Lan.GetMac(await Lan.WaitForOwnerAsync(except: first)));
        });
    }

    [Fact]
    public async Task A_gateway_that_used_the_other_side_of_a_partition_learns_the_remaining_owner()
    {
        var owner = await StartAsync();
        var standby = GetOthers(owner)[^1];
        await Lan.Hub.RunIpAsync($"link set {Lan.GetPort(standby)} nomaster");
        await ObserveAsync();

        await IgnoreAnnouncementsAsync(standby, async () =>
        {
            await Lan.Hub.RunIpAsync($"link set {Lan.GetPort(standby)} master eth0");

            await Lan.Hub.WaitForNeighborAsync(Vip, Lan.GetMac(owner));
            await Lan.Hub.WaitForNeighborAsync(Vip6, Lan.GetMac(owner));
        });
    }

    [Fact]
    public async Task An_agent_that_inherits_the_VIP_sends_only_announcements()
    {
        var owner = Lan.Nodes[0];
        Lan.StartAgent(owner);
        await WaitForServiceAsync();
        await Lan.Agents[owner].TerminateAsync();
        await using var capture = await FrameCapture.StartAsync(Lan.Hub, "arp");

        Lan.StartAgent(owner);

        // The six initial rounds and two refreshes last longer than all cache updates would.
        for (var announcements = 0; announcements < 16;)
        {
            var frame = await capture.ReceiveArpAsync(Vip);
            Assert.False(frame.Operation == ArpOperation.Request && frame.TargetIp != frame.SenderIp, $"{frame}");
            announcements += frame.TargetIp == frame.SenderIp ? 1 : 0;
        }
    }

    /// <summary>Runs a test while the hub ignores announcements, starting with the MAC address of a node.</summary>
    private async Task IgnoreAnnouncementsAsync(LabNode cachedNode, Func<Task> test)
    {
        await Lan.Hub.SetIgnoresAnnouncementsAsync(true);
        try
        {
            var mac = Lan.GetMac(cachedNode);
            foreach (var address in new[] { Vip, Vip6 })
                await Lan.Hub.RunIpAsync($"neigh replace {address} lladdr {mac} dev eth0 nud reachable");
            await test();
        }
        finally
        {
            await Lan.Hub.SetIgnoresAnnouncementsAsync(false);
        }
    }
}
