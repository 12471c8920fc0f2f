using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>Tests restarts of agents and nodes.</summary>
public sealed class VipRestartTests(SharedControlPlane shared) : VipFaultTest(shared)
{
    [Fact]
    public async Task A_rolling_restart_moves_the_VIP_only_with_its_owner_and_keeps_the_node_addresses()
    {
        var addresses = await Task.WhenAll(Lan.Nodes.Select(DescribeAddressesAsync));
        var owner = await StartAsync();

        foreach (var node in GetOthers(owner).Prepend(owner))
        {
            await AssertMovesAsync(node == owner ? 1 : 0, async () =>
            {
                await Lan.Agents[node].TerminateAsync();
                Lan.StartAgent(node);
                owner = await WaitForRecoveryAsync();
            });
        }

        Assert.Equal(addresses, await Task.WhenAll(Lan.Nodes.Select(DescribeAddressesAsync)));
    }

    [Fact]
    public async Task The_restart_of_a_sole_agent_breaks_no_connection()
    {
        var node = Lan.Nodes[0];
        Lan.StartAgent(node);
        await WaitForServiceAsync();
        using var watches = new IdleWatches();
        await watches.OpenAsync(Lan.Hub);

        await AssertNoMoveAsync(async () =>
        {
            await Lan.Agents[node].TerminateAsync();
            await ObserveAsync();
            Lan.StartAgent(node);
            await Lan.WaitForLogAsync(node, $"Took {Vip6}");
            await WaitForServiceAsync();
        });

        watches.AssertOpen();
    }

    [Fact]
    public async Task An_agent_in_a_crash_loop_never_causes_two_owners()
    {
        await StartAsync();

        var history = await OwnerHistory.RecordAsync(Lan.Nodes, async () =>
        {
            // The agent returns before, around and after the end of the address's lifetime.
            foreach (var seconds in new[] { 0, 4, 6.5 })
            {
                var owner = await Lan.WaitForOwnerAsync();
                await Lan.KillAsync(Lan.Agents[owner]);
                await ObserveAsync(seconds);
                Lan.StartAgent(owner);
                await WaitForStatusAsync(owner, "an owner", report => report["owner"] is not null);
                await WaitForRecoveryAsync();
            }
        });

        Assert.False(history.HadTwoOwners);
    }

    [Fact]
    public async Task An_agent_that_starts_slowly_does_not_restore_an_address_that_has_expired()
    {
        var first = await StartAsync();

        // The agent finds the address, and then waits for its first check of the API server.
        Lan.ApiServers[first].Pause();
        await Lan.KillAsync(Lan.Agents[first]);
        var agent = Lan.StartAgent(first);
        await agent.WaitForLineAsync(line => line.Contains("This node is", StringComparison.Ordinal));
        agent.Pause();
        Lan.ApiServers[first].Resume();
        var second = await Lan.WaitForOwnerAsync(except: first);
        agent.Resume();

        Assert.Equal(second, await WaitForRecoveryAsync());
        Assert.Equal(0, agent.CountLines("Took"));
    }

    [Fact]
    public async Task After_all_nodes_restart_the_first_API_server_gets_the_VIP()
    {
        await StartAsync();
        foreach (var node in Lan.Nodes)
            await Lan.PowerOffAsync(node);

        await AssertMovesAsync(0, async () =>
        {
            // The agents start before the switch does.
            Lan.Nodes.ForEach(node => Lan.StartAgent(node));
            await WaitForProblemAsync(Lan.Nodes[0], "eth0");
            await Task.WhenAll(Lan.Nodes.Select(Lan.PlugInAsync));
            await WaitForProblemAsync(Lan.Nodes[0], Lan.GetAddress(Lan.Nodes[2]), "Down");
            await ObserveAsync();
            await WaitForStatusAsync(Lan.Nodes[0], "no owner", report => report["owner"] is null);
        });

        await AssertMovesAsync(1, async () =>
        {
            await Lan.RepairApiServersAsync();
            Assert.Equal(Lan.Nodes[0], await WaitForRecoveryAsync());
        });
    }

    /// <summary>Returns the addresses from which programs pick a node IP, and the kernel's source addresses.</summary>
    private static async Task<string> DescribeAddressesAsync(LabNode node) =>
        await node.RunIpAsync("-brief address show dev eth0 scope global")
        + await node.RunIpAsync("route get 10.9.0.101") + await node.RunIpAsync("route get 2001:db8::101");
}
