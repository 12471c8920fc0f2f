using System.Net;
using System.Net.Sockets;
using Clarion.Testing.Sources;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.ControlPlane;

/// <summary>Tests <c>clarion vip</c> with real kernels, API servers and kubectl.</summary>
public sealed class VipAgentTests : IAsyncDisposable
{
    private const string Vip = ControlPlaneLan.Vip;
    private const string Vip6 = ControlPlaneLan.Vip6;

    private readonly ControlPlaneLan lan = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync() => lan.DisposeAsync();

    [Fact]
    [Trait("level", "full")]
    public async Task Kubectl_works_through_the_VIP_after_a_power_loss_and_after_a_killed_API_server()
    {
        await lan.StartAsync(nodeCount: 3);
        await lan.StartAgentsAsync();
        var first = await WaitForServiceAsync(except: null);

        await lan.PowerOffAsync(first);
        var second = await WaitForServiceAsync(except: first);
        var (_, metrics) = await second.RunAsync("curl -s --noproxy * 127.0.0.1:7948/metrics");
        Assert.Contains($"clarion_vip_owner{{address=\"{Vip}\"}} 1", metrics, StringComparison.Ordinal);
        Assert.Contains($"clarion_vip_members{{address=\"{Vip}\"}} 3", metrics, StringComparison.Ordinal);

        await lan.KillAsync(lan.ApiServers[second]);
        await WaitForServiceAsync(except: second);
        Assert.Contains(" dev eth0 ", await second.RunIpAsync($"route get {Vip6}"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_failure_detector_finds_a_pulled_cable_and_the_VIP_does_not_fail_back()
    {
        await lan.StartAsync(nodeCount: 2);
        await lan.StartAgentsAsync();
        var first = await WaitForServiceAsync(except: null);
        var port = $"p{lan.Nodes.IndexOf(first) + 1}";

        // The node keeps its carrier, as if a cable between two switches had been pulled.
        await lan.Hub.RunIpAsync($"link set {port} nomaster");
        await lan.WaitForLogAsync(lan.Nodes.Single(node => node != first), "is unreachable");
        await lan.WaitForKubectlAsync(Vip);
        await lan.Hub.RunIpAsync($"link set {port} master eth0");

        await WaitForServiceAsync(except: first);
    }

    [Fact]
    public async Task A_frozen_agent_loses_the_address_before_a_peer_takes_it_and_a_frozen_API_server_moves_it_back()
    {
        await lan.StartAsync(nodeCount: 2);
        await lan.StartAgentsAsync();
        var first = await WaitForServiceAsync(except: null);

        lan.Agents[first].Pause();
        await Wait.UntilAsync(
            async () => await lan.GetOwnersAsync() is [] && await lan.GetOwnersAsync(Vip6) is [],
            () => Task.FromResult("The VIP was never without an owner."));
        var second = await WaitForServiceAsync(except: first);
        lan.Agents[first].Resume();
        await lan.WaitForLogAsync(first, "was paused");
        Assert.Equal([second], await lan.GetOwnersAsync());

        lan.ApiServers[second].Pause();
        await WaitForServiceAsync(except: second);
    }

    [Fact]
    public async Task A_stopping_agent_resets_its_clients_and_leaves_no_address()
    {
        await lan.StartAsync(nodeCount: 2);
        await lan.StartAgentsAsync();
        var owner = await WaitForServiceAsync(except: null);
        using var client = await lan.Hub.OpenSocketAsync(IPAddress.Parse(Vip));
        await client.ConnectAsync(IPAddress.Parse(Vip), 6443, Cancellation);

        await lan.Agents[owner].TerminateAsync();

        Assert.DoesNotContain(owner, await lan.GetOwnersAsync());
        await Assert.ThrowsAsync<SocketException>(() =>
            client.ReceiveAsync(new byte[1], Cancellation).AsTask().WaitAsync(Wait.DefaultTimeout, Cancellation));
        await WaitForServiceAsync(except: owner);
    }

    [Fact]
    public async Task A_sole_agent_keeps_an_IPv6_address_across_its_restart()
    {
        await lan.StartAsync(nodeCount: 1);
        var agent = lan.StartAgent(lan.Nodes[0], $"--address {Vip6}");
        var owner = await lan.WaitForOwnerAsync(address: Vip6);

        await agent.TerminateAsync();
        Assert.Equal([owner], await lan.GetOwnersAsync(Vip6));
        Assert.DoesNotContain("forever", await owner.RunIpAsync($"address show to {Vip6}"), StringComparison.Ordinal);
        lan.StartAgent(owner, $"--address {Vip6}");

        await lan.WaitForLogAsync(owner, "the previous agent on node 2001:db8::1 owned it");
        await lan.WaitForKubectlAsync($"[{Vip6}]");
        Assert.Contains(
            "src 2001:db8::1 ", await owner.RunIpAsync("route get 2001:db8::101"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, "another host (02:00:00:00:00:fe)")]
    [InlineData(true, "another program has added to eth0")]
    public async Task The_agent_waits_for_an_address_that_is_in_use(bool isOnNode, string message)
    {
        await lan.StartAsync(nodeCount: 1);
        var holder = isOnNode ? lan.Nodes[0] : lan.Hub;
        await holder.RunIpAsync($"address add {Vip}/32 dev eth0");
        await lan.StartAgentsAsync();
        await lan.WaitForLogAsync(lan.Nodes[0], message);
        Assert.Empty(await lan.GetOwnersAsync());

        await holder.RunIpAsync($"address del {Vip}/32 dev eth0");

        await WaitForServiceAsync(except: null);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_operator_can_override_a_conflict(bool isOnNode)
    {
        await lan.StartAsync(nodeCount: 1);
        await (isOnNode ? lan.Nodes[0] : lan.Hub).RunIpAsync($"address add {Vip}/32 dev eth0");

        lan.StartAgent(lan.Nodes[0], $"--address {Vip} --ignore-conflicts");

        await lan.WaitForOwnerAsync();
    }

    [Fact]
    public async Task The_agent_logs_why_it_cannot_send_hellos()
    {
        await lan.ConnectAsync(nodeCount: 1);
        await lan.Nodes[0].RunShellAsync(
            "nft 'table inet fault { chain output { type filter hook output priority 0; udp dport 7948 drop; }; }'");

        lan.StartAgent(lan.Nodes[0]);

        await lan.WaitForLogAsync(lan.Nodes[0], "over UDP on eth0 (EPERM)");
    }

    [Fact]
    public async Task The_status_command_shows_why_a_response_is_not_a_report()
    {
        await lan.ConnectAsync(nodeCount: 1);
        using var listener = await lan.Hub.OpenSocketAsync(IPAddress.Any);
        listener.Bind(new IPEndPoint(IPAddress.Any, 7948));
        listener.Listen();

        var command = lan.Hub.RunAsync($"{SourceTree.Program} vip status");
        using var connection = await listener.AcceptAsync(Cancellation);
        await connection.SendAsync("HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\n<html>"u8.ToArray(), Cancellation);

        var (code, output) = await command;
        Assert.Contains("'<' is an invalid start", output, StringComparison.Ordinal);
        Assert.Equal(3, code);
    }

    [Theory]
    [InlineData("env", "", "--address is missing")]
    [InlineData("env", "--address 10.9.0.100/24", "Invalid value")]
    [InlineData("env", "--address 10.9.0.100 --address 10.9.0.101", "one address per IP family")]
    [InlineData("env", "--address 10.9.0.1", "own address")]
    [InlineData("env", "--address 10.9.0.254", "default gateway")]
    [InlineData("env", "--address 2001:db8::254", "default gateway")]
    [InlineData("env", "--address 10.9.0.255", "first or last address")]
    [InlineData("env", "--address 10.9.0.100 --require-port 70000", "for --require-port")]
    [InlineData("env", "--address 10.9.0.100 --status-port 6443", "port of the control plane")]
    [InlineData("env", "status", "--key-file has no effect")]
    [InlineData("setpriv --bounding-set -net_admin", "--address 10.9.0.100", "NET_ADMIN")]
    [InlineData("setpriv --bounding-set -net_raw", "--address 10.9.0.100", "EPERM")]
    [InlineData("env", "--address 10.9.0.100", "Cannot read the key file", "/nonexistent")]
    [InlineData("env", "--address 10.9.0.100", "Base64", "/dev/zero")]
    public async Task Invalid_options_are_rejected(string wrapper, string options, string error, string? keyFile = null)
    {
        await lan.ConnectAsync(nodeCount: 1);

        var (code, output) = await lan.Nodes[0].RunAsync(
            $"{wrapper} {SourceTree.Program} vip --key-file {keyFile ?? lan.KeyFile} {options}".TrimEnd());

        Assert.Contains(error, output, StringComparison.Ordinal);
        Assert.Equal(2, code);
        Assert.Contains("127.0.0.1/8", await lan.Nodes[0].RunIpAsync("address show lo"), StringComparison.Ordinal);
    }

    private async Task<LabNode> WaitForServiceAsync(LabNode? except)
    {
        var owner = await lan.WaitForOwnerAsync(except);
        await lan.WaitForKubectlAsync(Vip);
        await lan.WaitForKubectlAsync($"[{Vip6}]");
        return owner;
    }
}
