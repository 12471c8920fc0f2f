using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Testing.Sources;
using Clarion.Tests.Network.ControlPlane.Faults;
using Clarion.Tests.Network.Topology;
using static Clarion.Tests.Network.ControlPlane.Faults.VipFaultTest;

namespace Clarion.Tests.Network.ControlPlane;

/// <summary>Tests the faults that affect clients although the API servers work. Stubs replace those servers.</summary>
[Collection(nameof(VipFaultTestGroup))]
public sealed class VipClientViewTests : IAsyncDisposable
{
    private const string Vip = ControlPlaneLan.Vip;
    private const string Vip6 = ControlPlaneLan.Vip6;

    private readonly ControlPlaneLan lan = new();
    private readonly Dictionary<LabNode, StubApiServer> servers = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public ValueTask DisposeAsync()
    {
        foreach (var (node, agent) in lan.Agents)
            TestContext.Current.TestOutputHelper?.WriteLine($"{node.Name}:\n{string.Join('\n', agent.GetLines())}");
        foreach (var server in servers.Values)
            server.Dispose();
        return lan.DisposeAsync();
    }

    [Theory]
    [InlineData(Vip6, -1, 1, "does not name", true)]
    [InlineData(Vip, -1, 1, "does not name", false)]
    [InlineData(Vip, -3, 1, "is valid only from", true)]
    [InlineData(Vip, 1, 1, "is valid only from", true)]
    [InlineData(Vip, -1, 2, "different issuer", false)]
    public async Task A_flawed_certificate_is_reported_and_moves_the_VIP_if_clients_reject_it(
        string name, int startDay, byte issuerKey, string flaw, bool moves)
    {
        var (owner, standby) = await StartPairAsync();

        servers[owner].SetCertificate([name], startDay, issuerKey);

        await WaitForProblemAsync(owner, "VipCertificateInvalid", flaw);
        await ObserveAsync(3);
        await lan.WaitForOwnerAsync(except: moves ? owner : standby);
    }

    [Fact]
    public async Task A_certificate_without_the_DNS_name_of_the_other_nodes_is_reported_and_moves_the_VIP()
    {
        await ConnectAsync(nodeCount: 3);
        foreach (var node in lan.Nodes)
            servers[node].SetCertificate([Vip, Vip6, "api.example.com", "api.example.org", $"{node.Name}.example.com"]);
        await lan.StartAgentsAsync();
        await Task.WhenAll(lan.Nodes.Select(WaitForHealthyAsync));
        var owner = await lan.WaitForOwnerAsync();

        servers[owner].SetCertificate([Vip, Vip6, $"{owner.Name}.example.com"]);

        var successor = await lan.WaitForOwnerAsync(except: owner);
        await WaitForProblemAsync(successor, $"node {lan.GetAddress(owner)} does not name api.example.com");
        await WaitForProblemAsync(successor, $"node {lan.GetAddress(owner)} does not name api.example.org");
        await WaitForProblemAsync(owner, "VipCertificateInvalid", "DNS names");

        servers[owner].SetCertificate([Vip, Vip6, "*.example.com"]);
        await WaitForHealthyAsync(successor);
        var (_, status) = await successor.RunAsync($"{SourceTree.Program} vip status");
        Assert.Contains($"names of node {lan.GetAddress(owner)} were not checked", status, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_VIP_stays_if_the_other_API_server_is_about_as_slow_and_moves_if_its_own_hangs()
    {
        var (owner, standby) = await StartPairAsync();
        await ObserveAsync();

        var history = await OwnerHistory.RecordAsync(lan.Nodes, () =>
        {
            servers[owner].ResponseDelay = TimeSpan.FromSeconds(1.3);
            servers[standby].ResponseDelay = TimeSpan.FromSeconds(0.7);
            return ObserveAsync();
        });
        Assert.Equal(0, history.Moves);

        servers[owner].ResponseDelay = TimeSpan.FromMinutes(5);
        await lan.WaitForOwnerAsync(except: owner);
    }

    [Fact]
    public async Task The_VIP_stays_if_only_the_agent_was_stalled()
    {
        var (owner, _) = await StartPairAsync();
        // With this delay, a check is nearly always pending.
        servers[owner].ResponseDelay = TimeSpan.FromSeconds(0.5);
        await ObserveAsync();

        var history = await OwnerHistory.RecordAsync(lan.Nodes, async () =>
        {
            for (var stall = 0; stall < 3; stall++)
            {
                lan.Agents[owner].Pause();
                await ObserveAsync(3);
                lan.Agents[owner].Resume();
                await ObserveAsync(3);
            }
        });

        Assert.Equal(0, history.Moves);
    }

    [Theory]
    [InlineData(401, "", "counts as Ready", "--token-file")]
    [InlineData(403, "", "Degraded (status 403)", "--token-file")]
    [InlineData(401, " --token-file /dev/null", "Degraded (status 401)", "/dev/null has a current token")]
    [InlineData(401, " --token-file /nonexistent", "Cannot read a token", "/nonexistent")]
    [InlineData(401, " --token-file /etc/passwd", "Cannot read a token", "/etc/passwd")]
    public async Task A_denied_check_is_reported_and_the_VIP_still_has_an_owner(
        int statusCode, string option, string problem, string fix)
    {
        var node = await ConnectAsync(nodeCount: 1);
        servers[node].StatusCode = statusCode;

        lan.StartAgent(node, ControlPlaneLan.DualStack + option);

        await WaitForProblemAsync(node, "VipCheckDenied", problem, fix);
        await lan.WaitForOwnerAsync();
    }

    [Fact]
    public async Task Status_names_the_bind_address_if_the_API_server_listens_only_on_the_node_address()
    {
        var node = await ConnectAsync(nodeCount: 1, IPAddress.Parse("10.9.0.1"));

        lan.StartAgent(node);

        await WaitForProblemAsync(node, "Down", "--bind-address");
    }

    [Theory]
    [InlineData(ControlPlaneLan.DualStack)]
    [InlineData($"--address {Vip6}")]
    public async Task An_agent_waits_for_the_IPv6_prefix_and_accepts_an_on_link_route(string options)
    {
        var node = await ConnectAsync(nodeCount: 1);
        await node.RunIpAsync("-6 address flush dev eth0 scope global");
        lan.StartAgent(node, options);
        await WaitForProblemAsync(node, "VipNodeDisconnected", Vip6);
        if (options == ControlPlaneLan.DualStack)
            await lan.WaitForOwnerAsync();
        Assert.Empty(await lan.GetOwnersAsync(Vip6));

        await node.RunIpAsync("address add 2001:db8::1/128 dev eth0 nodad");
        await node.RunIpAsync("route add 2001:db8::/64 dev eth0");

        await lan.WaitForOwnerAsync(address: Vip6);
        await WaitForHealthyAsync(node);
    }

    [Theory]
    [InlineData("ip -6 address flush dev eth0 scope global")]
    [InlineData("sysctl -q net.ipv6.conf.all.disable_ipv6=1")]
    [InlineData($"ip address add {Vip6}/128 dev eth0 nodad")]
    public async Task Trouble_with_IPv6_neither_moves_the_IPv4_address_nor_prevents_its_failover(string fault)
    {
        var (owner, standby) = await StartPairAsync();
        foreach (var node in new[] { owner, standby })
        {
            await node.RunShellAsync(fault);
            await WaitForProblemAsync(node, Vip6);
        }

        Assert.Equal([owner], await lan.GetOwnersAsync());
        servers[owner].StatusCode = 500;
        await lan.WaitForOwnerAsync(except: owner);
        await lan.Hub.TriggerResolutionAsync(Vip);
        await lan.Hub.WaitForNeighborAsync(Vip, lan.GetMac(standby));
    }

    [Fact]
    public async Task A_host_with_the_second_address_blocks_only_that_address()
    {
        var node = await ConnectAsync(nodeCount: 1);
        await lan.Hub.RunIpAsync($"address add {Vip6}/128 dev eth0 nodad");

        lan.StartAgent(node);

        await WaitForStatusAsync(node, "an owner", report => report["owner"] is not null);
        await WaitForProblemAsync(node, $"Waiting for {Vip6}");
        Assert.Empty(await lan.GetOwnersAsync(Vip6));
    }

    [Fact]
    public async Task A_second_address_whose_prefix_arrives_late_is_not_taken_from_another_host()
    {
        var node = await ConnectAsync(nodeCount: 1);
        await lan.Hub.RunIpAsync($"address add {Vip6}/128 dev eth0 nodad");
        await node.RunIpAsync("-6 address flush dev eth0 scope global");
        lan.StartAgent(node);
        await lan.WaitForOwnerAsync();

        await node.RunIpAsync("address add 2001:db8::1/64 dev eth0 nodad");

        await WaitForProblemAsync(node, $"Waiting for {Vip6}");
        Assert.Empty(await lan.GetOwnersAsync(Vip6));
    }

    [Fact]
    public async Task The_owner_corrects_a_router_that_missed_the_first_announcements()
    {
        var node = await ConnectAsync(nodeCount: 1);
        lan.StartAgent(node);
        await lan.WaitForOwnerAsync();
        await ObserveAsync(6);

        foreach (var address in new[] { Vip, Vip6 })
        {
            await lan.Hub.RunIpAsync($"neighbor replace {address} lladdr 02:00:00:00:00:99 dev eth0 nud stale");
            await lan.Hub.WaitForNeighborAsync(address, lan.GetMac(node));
        }
    }

    [Fact]
    public async Task A_missing_default_route_is_reported_and_a_blocked_API_port_moves_the_VIP()
    {
        var (owner, standby) = await StartPairAsync();
        await owner.RunShellAsync("ip route delete default && ip -6 route delete default");
        await WaitForProblemAsync(standby, "VipNodeDisconnected", Vip);
        await WaitForProblemAsync(owner, "VipNodeDisconnected", Vip6);
        Assert.Equal([owner], await lan.GetOwnersAsync());

        await FilterAsync(owner, "input", "iif eth0 tcp dport 6443 drop");

        await lan.WaitForOwnerAsync(except: owner);
        await WaitForProblemAsync(standby, $"port 6443 of node {lan.GetAddress(owner)}");
    }

    [Fact]
    public async Task A_node_keeps_the_VIP_while_all_agents_restart()
    {
        await StartPairAsync();

        await Task.WhenAll(lan.Agents.Values.Select(agent => agent.TerminateAsync()));

        var history = await OwnerHistory.RecordAsync(lan.Nodes, async () =>
        {
            await lan.StartAgentsAsync();
            await Task.WhenAll(lan.Nodes.Select(WaitForHealthyAsync));
        });
        Assert.False(history.HadNoOwner);
        Assert.Equal(0, history.Moves);
    }

    [Fact]
    public async Task Replies_with_the_MAC_address_of_a_member_do_not_block_the_VIP()
    {
        var member = await ConnectAsync(nodeCount: 2);
        servers[member].Dispose();

        // Proxy entries reply like a switch that has cached the last owner: the member does not have the addresses.
        await member.RunShellAsync("sysctl -q net.ipv4.ip_forward=1 net.ipv6.conf.all.{forwarding,proxy_ndp}=1 "
            + "&& ip link add side up type bridge "
            + $"&& ip route add {Vip} dev side && ip neighbor add proxy {Vip} dev eth0 "
            + $"&& ip neighbor add proxy {Vip6} dev eth0");
        lan.StartAgent(lan.Nodes[1]);
        await WaitForProblemAsync(lan.Nodes[1], $"Waiting for {Vip}", lan.GetMac(member));

        lan.StartAgent(member);

        await lan.WaitForOwnerAsync();
        await lan.WaitForOwnerAsync(address: Vip6);
    }

    [Fact]
    public async Task Pipelined_requests_for_the_status_port_are_throttled()
    {
        const int RequestCount = 500;
        var node = await ConnectAsync(nodeCount: 1);
        lan.StartAgent(node);
        await WaitForHealthyAsync(node);
        using var socket = await lan.Hub.OpenSocketAsync(IPAddress.Any);
        await socket.ConnectAsync(IPAddress.Parse(lan.GetAddress(node)), 7948, Cancellation);

        var requests = string.Concat(Enumerable.Repeat("GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n", RequestCount));
        await socket.SendAsync(Encoding.ASCII.GetBytes(requests), Cancellation);
        await ObserveAsync(3);

        var buffer = new byte[1 << 20];
        var length = await socket.ReceiveAsync(buffer, SocketFlags.None, Cancellation);
        Assert.InRange(buffer.AsSpan(0, length).Count("200 OK"u8), 1, RequestCount / 4);
        await AssertStatusCommandAsync(node, exitCode: 0);
    }

    [Fact]
    public async Task Only_a_local_command_forgets_a_node_and_only_after_it_has_left()
    {
        var (owner, standby) = await StartPairAsync();
        var forget = $"{SourceTree.Program} vip forget {lan.GetAddress(standby)}";
        Assert.Equal(1, (await owner.RunAsync(forget)).Code);
        await lan.CrashAsync(standby);
        await WaitForProblemAsync(owner, "clarion vip forget");
        var url = $"{lan.GetAddress(owner)}:7948/members?node={lan.GetAddress(standby)}";
        var (_, response) = await lan.Hub.RunAsync($"curl -si --noproxy * -X DELETE {url}");
        Assert.Contains("403 Forbidden", response, StringComparison.Ordinal);

        Assert.Equal(0, (await owner.RunAsync(forget)).Code);

        await WaitForHealthyAsync(owner);
    }

    private static async Task WaitForHealthyAsync(LabNode node) =>
        await WaitForStatusAsync(node, "no problem", report => report["problems"]!.AsArray().Count == 0);

    /// <returns>The first node.</returns>
    private async Task<LabNode> ConnectAsync(int nodeCount, IPAddress? bindAddress = null)
    {
        await lan.ConnectAsync(nodeCount);
        foreach (var node in lan.Nodes)
            servers[node] = await StubApiServer.StartAsync(node, bindAddress ?? IPAddress.IPv6Any);
        return lan.Nodes[0];
    }

    private async Task<(LabNode Owner, LabNode Standby)> StartPairAsync()
    {
        await ConnectAsync(nodeCount: 2);
        await lan.StartAgentsAsync();
        await Task.WhenAll(lan.Nodes.Select(WaitForHealthyAsync));
        var owner = await lan.WaitForOwnerAsync(address: Vip6);
        return (owner, lan.Nodes.Single(node => node != owner));
    }
}
