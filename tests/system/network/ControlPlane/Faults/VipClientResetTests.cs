using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>Tests that idle clients in every location notice a move of the VIP, over IPv4 and IPv6.</summary>
public sealed class VipClientResetTests(SharedControlPlane shared) : VipFaultTest(shared)
{
    /// <summary>The time in which the owner reports a new client to its peers several times.</summary>
    private const int GossipSeconds = 4;

    [Fact]
    public async Task A_power_loss_resets_500_clients_and_the_VIP_does_not_fail_back()
    {
        var first = await StartAsync();

        var second = await AssertResetAfterCrashAsync(first, [Lan.Hub], count: 250);

        await WaitForProblemAsync(second, Lan.GetAddress(first));
        await AssertNoMoveAsync(async () =>
        {
            await Lan.PlugInAsync(first);
            Lan.StartAgent(first);
            await ObserveAsync();
            await WaitForRecoveryAsync();
        });
    }

    [Fact]
    public async Task Two_power_losses_reset_clients_on_the_other_nodes_and_behind_a_router()
    {
        var first = await StartAsync();
        var remote = await Lan.AddClientAsync(Lan.Hub);

        var second = await AssertResetAfterCrashAsync(first, [remote, .. GetOthers(first)]);
        await AssertResetAfterCrashAsync(second, [remote, .. Lan.Nodes.Except([first, second])]);
    }

    [Fact]
    public async Task A_power_loss_resets_clients_whose_firewall_drops_invalid_packets()
    {
        var owner = await StartAsync();
        List<LabNode> clients = [Lan.Hub, .. GetOthers(owner)];
        foreach (var client in clients)
            await FilterAsync(client, "input", "ct state invalid drop");

        await AssertResetAfterCrashAsync(owner, clients);
    }

    [Theory]
    [InlineData("accept")]
    [InlineData("drop")]
    public async Task A_power_loss_resets_clients_behind_NAT_and_in_pods(string verdictForInvalidPackets)
    {
        var owner = await StartAsync();
        var clients = new List<LabNode>();
        foreach (var router in GetOthers(owner).Prepend(Lan.Hub))
        {
            clients.Add(await AddClientBehindNatAsync(router));

            // kube-proxy drops these packets.
            await FilterAsync(router, "forward", $"ct state invalid {verdictForInvalidPackets}");
        }

        await AssertResetAfterCrashAsync(owner, clients);
    }

    [Fact]
    public async Task A_handover_resets_clients_on_all_nodes_and_in_their_pods()
    {
        var owner = await StartAsync();
        using var watches = new IdleWatches();
        foreach (var machine in Lan.Nodes.Prepend(Lan.Hub))
        {
            await FilterAsync(machine, "prerouting", "ct state invalid drop");
            await watches.OpenAsync(machine);
            await watches.OpenAsync(await AddClientBehindNatAsync(machine));
        }

        watches.AssertOpen();
        await Lan.Agents[owner].TerminateAsync();

        await watches.WaitForResetAsync();
        await WaitForServiceAsync(except: owner);
        await watches.OpenAsync(owner);
    }

    [Fact]
    public async Task A_handover_resets_clients_that_reconnect_to_the_old_owner_at_once()
    {
        const int ClientCount = 300;
        var first = await StartAsync();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var clients = Task.WhenAll(Enumerable.Range(0, ClientCount).Select(_ => StayConnectedAsync(stop.Token)));
        try
        {
            await WaitForConnectionsAsync(first, ClientCount);

            await Lan.Agents[first].TerminateAsync();

            await WaitForConnectionsAsync(await Lan.WaitForOwnerAsync(except: first), ClientCount);
        }
        finally
        {
            await stop.CancelAsync();
            await clients.ConfigureAwait(
                ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    [Fact]
    public async Task An_unplugged_owner_has_its_remote_and_local_clients_reset()
    {
        var first = await StartAsync();
        using var remote = new IdleWatches();
        using var local = new IdleWatches();
        await remote.OpenAsync(Lan.Hub);
        await local.OpenAsync(first);
        await ObserveAsync(GossipSeconds);

        await Lan.Hub.RunIpAsync($"link set {Lan.GetPort(first)} down");

        await remote.WaitForResetAsync();
        await Lan.WaitForKubectlAsync(Vip);
        await WaitForProblemAsync(first, "eth0");
        await Lan.PlugInAsync(first);
        Assert.NotEqual(first, await WaitForRecoveryAsync());
        await local.WaitForResetAsync();
    }

    [Fact]
    public async Task A_killed_agent_never_causes_two_owners_and_its_clients_are_reset()
    {
        var first = await StartAsync();
        using var remote = new IdleWatches();
        using var local = new IdleWatches();
        await remote.OpenAsync(Lan.Hub);
        await local.OpenAsync(first);
        await ObserveAsync(GossipSeconds);

        await AssertMovesAsync(1, async () =>
        {
            await Lan.KillAsync(Lan.Agents[first]);
            var second = await WaitForServiceAsync(except: first);
            await remote.WaitForResetAsync();
            await WaitForProblemAsync(second, Lan.GetAddress(first));
            Lan.StartAgent(first);
            await WaitForRecoveryAsync();
        });

        // The source address of a local client is the VIP, so only an agent on its node can reset it.
        await local.WaitForResetAsync();
    }

    private static Task WaitForConnectionsAsync(LabNode node, int count)
    {
        async Task<int> CountAsync() =>
            (await node.RunAsync($"ss -Htn state established src {Vip}")).Output.Split(Vip).Length - 1;

        return Wait.UntilAsync(
            async () => await CountAsync() == count,
            async () => $"{node.Name} has {await CountAsync()} of {count} connections.");
    }

    /// <summary>Keeps an idle connection open, and reconnects as soon as it ends, as client-go does.</summary>
    private async Task StayConnectedAsync(CancellationToken cancellation)
    {
        // Opening a socket in another namespace takes longer than a handover, so spare sockets are opened first.
        var address = IPAddress.Parse(Vip);
        var spares = new ConcurrentQueue<Socket>();
        for (var index = 0; index < 4; index++)
            spares.Enqueue(await Lan.Hub.OpenSocketAsync(address));

        await using var cleanup = cancellation.Register(() => spares.ToList().ForEach(spare => spare.Dispose()));
        while (true)
        {
            using var socket = spares.TryDequeue(out var next) ? next : await Lan.Hub.OpenSocketAsync(address);
            try
            {
                await socket.ConnectAsync(address, 6443, cancellation);
                await socket.ReceiveAsync(new byte[1], cancellation);
            }
            catch (SocketException exception) when (exception.SocketErrorCode == SocketError.ConnectionReset)
            {
                // An agent has reset the connection.
            }
        }
    }

    private async Task<LabNode> AddClientBehindNatAsync(LabNode router)
    {
        await router.RunShellAsync("nft 'table inet nat { chain out { type nat hook postrouting priority 100; "
            + "iifname \"veth*\" masquerade random; }; }'");
        return await Lan.AddClientAsync(router);
    }

    private async Task<LabNode> AssertResetAfterCrashAsync(LabNode owner, List<LabNode> clients, int count = 1)
    {
        using var watches = new IdleWatches();
        foreach (var client in clients)
            await watches.OpenAsync(client, count);
        await ObserveAsync(GossipSeconds);
        watches.AssertOpen();

        await Lan.CrashAsync(owner);

        await watches.WaitForResetAsync();
        return await WaitForServiceAsync(except: owner);
    }
}
