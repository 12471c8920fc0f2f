using Clarion.Tests.Network.Layer2;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>Tests kernel settings and other programs that affect the address.</summary>
public sealed class VipAddressTests(SharedControlPlane shared) : VipFaultTest(shared)
{
    [Fact]
    public async Task The_owner_restores_addresses_that_were_deleted_by_hand()
    {
        var owner = await StartAsync();

        await owner.RunShellAsync($"ip address delete {Vip}/32 dev lo && ip address delete {Vip6}/128 dev lo");

        Assert.Equal(owner, await WaitForRecoveryAsync());
    }

    [Fact]
    public async Task The_VIP_fails_over_with_strict_ARP_and_strict_reverse_path_filtering()
    {
        foreach (var node in Lan.Nodes)
            await node.RunShellAsync("sysctl -q net.ipv4.conf.eth0.{arp_ignore=1,arp_announce=2,rp_filter=1}");
        var first = await StartAsync();
        using var watches = new IdleWatches();
        foreach (var client in GetOthers(first).Prepend(Lan.Hub))
            await watches.OpenAsync(client);
        await ObserveAsync(4);

        await Lan.CrashAsync(first);

        await watches.WaitForResetAsync();
        await AssertNoMoveAsync(() => ObserveAsync());

        // Announcements create no neighbor entry, so the client depends on a reply.
        await Lan.Hub.RunIpAsync("neighbor flush dev eth0");
        await WaitForServiceAsync(except: first);
    }

    [Fact]
    public async Task An_owner_that_loses_its_node_address_hands_over_and_exits_when_it_gets_another()
    {
        var first = await StartAsync();

        await first.RunIpAsync("-4 address flush dev eth0");

        var second = await WaitForServiceAsync(except: first);
        await WaitForProblemAsync(first, "VipNodeDisconnected");
        await AssertNoMoveAsync(async () =>
        {
            await first.RunIpAsync("address add 10.9.0.9/24 dev eth0");
            await Lan.WaitForLogAsync(first, $"no longer has {Lan.GetAddress(first)}");
            await Lan.Agents[first].StopAsync();
            Lan.StartAgent(first);
            await WaitForHealthyStatusAsync(first, second);
            await WaitForRecoveryAsync();
        });
    }

    [Fact]
    public async Task An_agent_that_fails_hands_over_with_the_cause_and_is_reported_as_a_problem()
    {
        Lan.Nodes.ForEach(node => Lan.StartAgent(node, $"--address {Vip6}"));
        var first = await Lan.WaitForOwnerAsync(address: Vip6);
        var name = $"2001:db8::{Lan.Nodes.IndexOf(first) + 1}";
        try
        {
            await first.RunShellAsync("sysctl -q net.ipv6.conf.lo.disable_ipv6=1");

            var second = await Lan.WaitForOwnerAsync(except: first, Vip6);
            await WaitForProblemAsync(second, name, $"Cannot change {Vip6}");
            await Lan.WaitForLogAsync(second, $"because the agent on node {name} failed");
        }
        finally
        {
            await first.RunShellAsync("sysctl -q net.ipv6.conf.lo.disable_ipv6=0");
        }
    }

    [Fact]
    public async Task A_reply_of_the_gateway_is_no_problem_for_an_agent_that_ignores_conflicts()
    {
        var node = Lan.Nodes[0];
        await Lan.Hub.RunIpAsync($"address add {Vip}/32 dev eth0");

        Lan.StartAgent(node, $"--address {Vip} --ignore-conflicts");

        await WaitForHealthyStatusAsync(node, node);
        await ObserveAsync(5);
        await AssertStatusCommandAsync(node, exitCode: 0);
    }

    [Fact]
    public async Task A_Service_with_the_VIP_in_IPVS_mode_is_reported_and_does_not_prevent_a_failover()
    {
        var first = await StartAsync();
        foreach (var node in GetOthers(first))
        {
            // The fixture removes a macvlan together with its parent. Like kube-proxy's interface, it stays down.
            await node.RunShellAsync("sysctl -q net.ipv4.conf.eth0.{arp_ignore=1,arp_announce=2} "
                + $"&& ip link add kube-ipvs0 link eth0 type macvlan && ip address add {Vip}/32 dev kube-ipvs0");
            await WaitForProblemAsync(node, "kube-ipvs0");
        }

        await Lan.CrashAsync(first);

        await WaitForServiceAsync(except: first);
    }

    [Fact]
    public async Task The_VIP_fails_over_on_nodes_without_IPv4()
    {
        foreach (var node in Lan.Nodes)
        {
            await node.RunIpAsync("-4 address flush dev eth0");
            Lan.StartAgent(node, $"--address {Vip6}");
        }

        var first = await Lan.WaitForOwnerAsync(address: Vip6);
        await Lan.WaitForKubectlAsync($"[{Vip6}]");

        await Lan.CrashAsync(first);

        await Lan.WaitForLogAsync(await Lan.WaitForOwnerAsync(except: first, Vip6), "is unreachable");
        await Lan.WaitForKubectlAsync($"[{Vip6}]");
    }

    [Fact]
    public async Task The_owner_reports_a_host_that_takes_the_VIP_later_and_wins_its_clients_back()
    {
        var intruder = Lan.Nodes[2];
        GetOthers(intruder).ForEach(node => Lan.StartAgent(node));
        var owner = await WaitForServiceAsync();

        await using var keepalived = await Keepalived.StartAsync(intruder, Vip);

        await WaitForProblemAsync(owner, Lan.GetMac(intruder));
        await WaitForProblemAsync(Lan.Nodes.Except([owner, intruder]).Single());
        await keepalived.StopAsync();
        Assert.Equal(owner, await WaitForServiceAsync());
    }

    [Fact]
    public async Task The_owner_reports_a_host_that_takes_the_VIP_without_announcing_it()
    {
        var intruder = Lan.Nodes[2];
        GetOthers(intruder).ForEach(node => Lan.StartAgent(node));
        var owner = await WaitForServiceAsync();
        await ObserveAsync();

        await intruder.RunIpAsync($"address add {Vip}/32 dev eth0");

        await WaitForProblemAsync(owner, Lan.GetMac(intruder));
        await intruder.RunIpAsync($"address delete {Vip}/32 dev eth0");
        await WaitForHealthyStatusAsync(owner, owner);
    }

    [Fact]
    public async Task A_firewall_that_blocks_only_the_VIP_moves_it_for_the_first_address_and_not_for_the_second()
    {
        var owner = await StartAsync();

        await AssertNoMoveAsync(async () =>
        {
            await FilterAsync(owner, "input", $"iif eth0 ip6 daddr {Vip6} drop");
            await WaitForProblemAsync(GetOthers(owner)[0], $"[{Vip6}]:6443");
            await WaitForProblemAsync(owner);
            await ObserveAsync();
        });

        await AssertMovesAsync(1, async () =>
        {
            await FilterAsync(owner, "input", $"iif eth0 ip daddr {Vip} drop");
            await WaitForServiceAsync(except: owner);
            await WaitForRecoveryAsync();
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_migration_from_keepalived_node_by_node_never_has_two_owners(bool startsWithMaster)
    {
        await using var keepalived3 = await Keepalived.StartAsync(Lan.Nodes[2], Vip, intervalSeconds: "1");
        await Lan.WaitForKubectlAsync(Vip);
        await using var keepalived2 = await Keepalived.StartAsync(Lan.Nodes[1], Vip, intervalSeconds: "1");
        await using var keepalived1 = await Keepalived.StartAsync(Lan.Nodes[0], Vip, intervalSeconds: "1");
        var steps = Lan.Nodes.Zip([keepalived1, keepalived2, keepalived3]);

        var history = await OwnerHistory.RecordAsync(Lan.Nodes, async () =>
        {
            foreach (var (node, keepalived) in startsWithMaster ? steps.Reverse() : steps)
            {
                Lan.StartAgent(node, $"--address {Vip}");
                await ObserveAsync(8);
                Assert.Empty(await Lan.GetOwnersAsync());
                await WaitForProblemAsync(node);
                await keepalived.StopAsync();
                await Lan.WaitForKubectlAsync(Vip);
            }

            var owner = await Lan.WaitForOwnerAsync();
            await Task.WhenAll(Lan.Nodes.Select(node => WaitForHealthyStatusAsync(node, owner)));
        });

        Assert.False(history.HadTwoOwners);
    }
}
