using System.Net;
using System.Net.Sockets;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane.Faults;

/// <summary>Tests which faults of the API servers and of etcd move the VIP.</summary>
public sealed class VipHealthTests(SharedControlPlane shared) : VipFaultTest(shared)
{
    [Fact]
    public async Task An_API_server_that_is_cut_off_from_etcd_loses_the_VIP_and_its_clients()
    {
        var first = await StartAsync();
        using var watches = new IdleWatches();
        await watches.OpenAsync(Lan.Hub);

        await AssertMovesAsync(1, async () =>
        {
            await CutOffFromEtcdAsync(first);
            var second = await WaitForServiceAsync(except: first);
            await watches.WaitForResetAsync();
            await WaitForProblemAsync(second, Lan.GetAddress(first), "Degraded");
            await RemoveFiltersAsync(first);
            await WaitForRecoveryAsync();
        });
    }

    [Fact]
    public async Task Slow_or_frozen_etcd_and_an_overload_of_all_API_servers_move_nothing()
    {
        var owner = await StartAsync();
        await ObserveAsync();

        await AssertNoMoveAsync(async () =>
        {
            await StallAsync(Lan.Etcd, seconds: 2);
            Lan.Etcd.Pause();
            await ObserveAsync();
            await WaitForProblemAsync(owner, Lan.GetAddress(owner), "Degraded");
            Lan.Etcd.Resume();
            await ObserveAsync();

            await Task.WhenAll(Lan.Nodes.Select(node => StallAsync(Lan.ApiServers[node], node == owner ? 5 : 4)));
            await WaitForRecoveryAsync();
        });
    }

    [Fact]
    public async Task A_flapping_API_server_causes_one_move()
    {
        var first = await StartAsync();

        await AssertMovesAsync(1, async () =>
        {
            for (var flap = 0; flap < 4; flap++)
            {
                await RefuseConnectionsAsync(first);
                await WaitForProblemAsync(first, Lan.GetAddress(first), "Down");
                await RemoveFiltersAsync(first);
                await WaitForRecoveryAsync();
            }

            await ObserveAsync();
        });
    }

    [Fact]
    public async Task The_owner_keeps_the_VIP_while_all_API_servers_are_down_and_the_first_to_return_gets_it()
    {
        var owner = await StartAsync();
        await AssertNoMoveAsync(async () =>
        {
            foreach (var node in GetOthers(owner).Append(owner))
            {
                await RefuseConnectionsAsync(node);
                await WaitForProblemAsync(owner, Lan.GetAddress(node), "Down");
            }

            await ObserveAsync();
        });

        await RemoveFiltersAsync(GetOthers(owner)[0]);

        Assert.Equal(GetOthers(owner)[0], await WaitForServiceAsync(except: owner));
    }

    [Fact]
    public async Task A_required_port_that_is_open_only_on_another_address_moves_the_VIP()
    {
        using var listener1 = await ListenAsync(Lan.Nodes[0]);
        using var listener2 = await ListenAsync(Lan.Nodes[1]);
        using var listener3 = await ListenAsync(Lan.Nodes[2]);
        Socket[] listeners = [listener1, listener2, listener3];
        var first = await StartAsync($"{ControlPlaneLan.DualStack} --require-port 9345");

        await AssertMovesAsync(1, async () =>
        {
            listeners[Lan.Nodes.IndexOf(first)].Close();
            using var localOnly = await ListenAsync(first, IPAddress.Loopback);
            await WaitForServiceAsync(except: first);
            await WaitForProblemAsync(first, "Degraded", "9345");
            localOnly.Close();
            using var reopened = await ListenAsync(first);
            await WaitForRecoveryAsync();
        });
    }

    [Fact]
    public async Task The_VIP_has_an_owner_while_a_required_port_is_closed_on_all_nodes()
    {
        foreach (var node in Lan.Nodes)
            Lan.StartAgent(node, $"{ControlPlaneLan.DualStack} --require-port 9345");

        var owner = await Lan.WaitForOwnerAsync();

        await Lan.WaitForKubectlAsync(ControlPlaneLan.Vip);
        await WaitForProblemAsync(owner, "Degraded", "9345");
    }

    [Theory]
    [InlineData("--require-port 6443")]
    [InlineData("--ignore-conflicts")]
    public async Task An_option_that_only_one_agent_has_is_reported(string option)
    {
        Lan.StartAgent(Lan.Nodes[0]);
        Lan.StartAgent(Lan.Nodes[1], $"{ControlPlaneLan.DualStack} {option}");

        await WaitForProblemAsync(Lan.Nodes[0], Lan.GetAddress(Lan.Nodes[1]), option);
    }

    [Fact]
    public async Task Without_anonymous_access_the_agent_checks_readiness_with_its_current_token()
    {
        var first = Lan.Nodes[0];
        var tokenFile = $"{Lan.Folder}/token";
        var kubectl = Lan.GetKubectl(Lan.GetAddress(first));
        var createToken = $"{kubectl} create serviceaccount vip && {kubectl} create token vip >{tokenFile}.new "
            + $"&& mv {tokenFile}.new {tokenFile}";
        Lan.StartApiServer(first, "--secure-port=6444 --anonymous-auth=false");
        await Lan.WaitForKubectlAsync(Lan.GetAddress(first), "get --raw /readyz --server https://10.9.0.1:6444");
        await Lan.Hub.RunShellAsync(createToken);
        Lan.StartAgent(first, $"{ControlPlaneLan.DualStack} --api-port 6444 --token-file {tokenFile}");
        await Lan.WaitForLogAsync(first, "status 200");
        await WaitForServiceAsync();
        GetOthers(first).ForEach(node => Lan.StartAgent(node));

        // An API server that rejects the token is not known to be ready.
        await Lan.Hub.RunShellAsync($"{kubectl} delete serviceaccount vip");
        var second = await WaitForServiceAsync(except: first);
        await WaitForProblemAsync(first, "VipCheckDenied", "status 401", tokenFile);

        await Lan.Hub.RunShellAsync(createToken);
        await WaitForProblemAsync(second, "--api-port 6444");

        // An anonymous request would still get 401, and miss this fault.
        await CutOffFromEtcdAsync(first);
        await WaitForProblemAsync(first, "VipApiServerNotReady", "Degraded");
    }

    private static Task RefuseConnectionsAsync(LabNode node) =>
        FilterAsync(node, "input", "tcp dport 6443 reject with tcp reset");

    private static async Task StallAsync(NamespacedProcess process, int seconds)
    {
        for (var stall = 0; stall < 3; stall++)
        {
            process.Pause();
            await ObserveAsync(seconds);
            process.Resume();
            await ObserveAsync(1);
        }
    }

    private static async Task<Socket> ListenAsync(LabNode node, IPAddress? address = null)
    {
        var socket = await node.OpenSocketAsync(IPAddress.Any);
        socket.Bind(new IPEndPoint(address ?? IPAddress.Any, 9345));
        socket.Listen();
        return socket;
    }
}
