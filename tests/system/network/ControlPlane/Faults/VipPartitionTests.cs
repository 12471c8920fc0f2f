using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>Tests partitions and firewalls. All API servers keep their connection to etcd.</summary>
public sealed class VipPartitionTests(SharedControlPlane shared) : VipFaultTest(shared)
{
    [Fact]
    public async Task Both_sides_of_a_partition_report_it_and_one_owner_remains_after_it_heals()
    {
        var first = await StartAsync();

        foreach (var other in GetOthers(first))
        {
            await DropFramesAsync(first, other);
            await DropFramesAsync(other, first);
        }

        await WaitForOtherOwnerAsync(first);
        await Lan.WaitForKubectlAsync(Vip);
        await WaitForProblemAsync(first, Lan.GetAddress(GetOthers(first)[0]));
        await WaitForProblemAsync(GetOthers(first)[0], Lan.GetAddress(first));
        await Task.WhenAll(Lan.Nodes.Select(RemoveFiltersAsync));
        await WaitForRecoveryAsync();
    }

    [Fact]
    public async Task An_owner_that_cannot_send_loses_the_VIP()
    {
        var first = await StartAsync();

        await DropFramesAsync(Lan.Hub, Lan.GetPort(first));

        var second = await WaitForServiceAsync(except: first);
        await WaitForProblemAsync(second, Lan.GetAddress(first));
        await RemoveFiltersAsync(Lan.Hub);
        Assert.Equal(second, await WaitForRecoveryAsync());
    }

    [Fact]
    public async Task An_owner_that_cannot_receive_loses_its_clients_to_another_node()
    {
        var first = await StartAsync();

        await DropFramesAsync(first, "eth0");

        var second = await WaitForOtherOwnerAsync(first);
        await Lan.WaitForKubectlAsync(Vip);
        await Lan.WaitForKubectlAsync($"[{Vip6}]");
        await AssertClientsStayWithAsync(second);
        await WaitForProblemAsync(second, Lan.GetAddress(first));
        await RemoveFiltersAsync(first);
        Assert.Equal(second, await WaitForRecoveryAsync());
    }

    [Fact]
    public async Task A_standby_that_cannot_receive_does_not_attract_the_clients()
    {
        var owner = await StartAsync();
        var standby = GetOthers(owner)[^1];

        await DropFramesAsync(standby, "eth0");

        await AssertClientsStayWithAsync(owner);
        await WaitForProblemAsync(owner, Lan.GetAddress(standby));
        await RemoveFiltersAsync(standby);
        Assert.Equal(owner, await WaitForRecoveryAsync());
    }

    [Fact]
    public async Task The_last_node_serves_without_its_gateway_and_announces_when_the_gateway_returns()
    {
        var first = await StartAsync();
        var survivor = GetOthers(first)[0];

        // The node probes its gateway with ARP, so the hub remains usable as an IPv6 client.
        await DropFramesAsync(survivor, "eth0", "arp saddr ip 10.9.0.254");
        await Task.WhenAll(GetOthers(survivor).Select(Lan.CrashAsync));

        await Lan.WaitForOwnerAsync(except: first);
        await Lan.Hub.RunIpAsync($"neighbor flush to {Vip6}");
        await Lan.WaitForKubectlAsync($"[{Vip6}]");
        await ObserveAsync(6);
        await RemoveFiltersAsync(survivor);
        await Lan.Hub.WaitForNeighborAsync(Vip, Lan.GetMac(survivor));
        await WaitForServiceAsync(except: first);
    }

    [Fact]
    public async Task A_standby_that_returns_from_isolation_breaks_no_connection()
    {
        var owner = await StartAsync();
        var port = Lan.GetPort(GetOthers(owner)[^1]);
        using var watches = new IdleWatches();
        await watches.OpenAsync(Lan.Hub);

        foreach (var seconds in new[] { AllTimersSeconds, 1 })
        {
            await Lan.Hub.RunIpAsync($"link set {port} nomaster");
            await ObserveAsync(seconds);
            await Lan.Hub.RunIpAsync($"link set {port} master eth0");
            Assert.Equal(owner, await WaitForRecoveryAsync());
        }

        watches.AssertOpen();
    }

    [Fact]
    public async Task A_one_way_partition_between_the_owner_and_one_standby_moves_nothing()
    {
        var owner = await StartAsync();
        var standby = GetOthers(owner)[^1];

        await AssertNoMoveAsync(async () =>
        {
            foreach (var (sender, receiver) in new[] { (owner, standby), (standby, owner) })
            {
                await DropFramesAsync(sender, receiver);
                await ObserveAsync();
                await WaitForProblemAsync(receiver, Lan.GetAddress(sender));
                await RemoveFiltersAsync(receiver);
                await WaitForRecoveryAsync();
            }
        });
    }

    [Theory]
    [InlineData("icmp")]
    [InlineData("udp")]
    [InlineData("icmp, udp")]
    public async Task A_new_firewall_moves_nothing_and_a_power_loss_behind_it_is_detected(string protocols)
    {
        var owner = await StartAsync();
        using var watches = new IdleWatches();
        await watches.OpenAsync(Lan.Hub);

        await AssertNoMoveAsync(async () =>
        {
            foreach (var node in GetOthers(owner).Prepend(owner))
            {
                await FilterAsync(node, "input", $"meta l4proto {{ {protocols} }} drop");
                await ObserveAsync(2);
            }

            await ObserveAsync();
            await WaitForProblemAsync(owner, "Allow");
        });

        await AssertMovesAsync(1, crashed: owner, action: async () =>
        {
            await Lan.CrashAsync(owner);
            await WaitForServiceAsync(except: owner);
            await watches.WaitForResetAsync();
        });
    }

    [Theory]
    [InlineData(Vip, Vip)]
    [InlineData(Vip6, $"[{Vip6}]")]
    public async Task A_network_that_drops_non_IP_frames_has_one_owner(string address, string host)
    {
        foreach (var node in Lan.Nodes)
        {
            await DropFramesAsync(node, "eth0", "ether type 0x88b5");
            Lan.StartAgent(node, $"--address {address}");
        }

        var first = await Lan.WaitForOwnerAsync(address: address);
        foreach (var node in Lan.Nodes)
            await WaitForStatusAsync(node, "three members", report => report["members"]!.AsArray().Count == 3);

        await Lan.CrashAsync(first);

        await Lan.WaitForKubectlAsync(host);
        await ObserveAsync();
        Assert.Single(await Lan.GetOwnersAsync(address));
    }

    [Fact]
    public async Task A_resumed_VM_gives_up_the_VIP_and_breaks_no_connection_to_the_new_owner()
    {
        var first = await StartAsync();
        Lan.Agents[first].Pause();
        await Lan.Hub.RunIpAsync($"link set {Lan.GetPort(first)} nomaster");

        // A suspended kernel does not expire addresses.
        await first.RunIpAsync($"address change {Vip}/32 dev lo scope host valid_lft 600 preferred_lft 0");
        await first.RunIpAsync($"address change {Vip6}/128 dev lo valid_lft 600 preferred_lft 0 noprefixroute");
        var second = await WaitForOtherOwnerAsync(first);
        await ObserveAsync();
        using var watches = new IdleWatches();
        await watches.OpenAsync(Lan.Hub);

        await Lan.Hub.RunIpAsync($"link set {Lan.GetPort(first)} master eth0");
        Lan.Agents[first].Resume();

        Assert.Equal(second, await WaitForRecoveryAsync());
        watches.AssertOpen();
    }

    private static Task DropFramesAsync(LabNode receiver, string device, string match = "") => receiver.RunShellAsync(
        $"nft 'table netdev fault {{ chain in {{ type filter hook ingress device {device} priority 0; }}; }}' "
        + $"&& nft add rule netdev fault in {match} drop");

    private Task DropFramesAsync(LabNode sender, LabNode receiver) =>
        DropFramesAsync(receiver, "eth0", $"ether saddr {Lan.GetMac(sender)}");

    private async Task<LabNode> WaitForOtherOwnerAsync(LabNode first)
    {
        await Wait.UntilAsync(
            async () => await OwnerHistory.GetOwnersAsync(GetOthers(first)) is not [],
            () => Task.FromResult("No other node took the VIP."));
        return Assert.Single(await OwnerHistory.GetOwnersAsync(GetOthers(first)));
    }

    private async Task AssertClientsStayWithAsync(LabNode owner)
    {
        await using var monitor = Lan.Hub.Start("ip monitor neigh");
        await ObserveAsync();
        foreach (var other in GetOthers(owner))
            Assert.Equal(0, monitor.CountLines($"100 dev eth0 lladdr {Lan.GetMac(other)}"));
        Assert.Contains(Lan.GetMac(owner), await Lan.Hub.GetNeighborEntryAsync(Vip), StringComparison.Ordinal);
    }
}
