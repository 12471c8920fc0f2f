using System.Net.Sockets;
using Clarion.Flows.Detours;
using Clarion.Lab.Networks;
using Clarion.Primitives;
using Clarion.Speaker.Detours;
using Clarion.Testing.Waiting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Network.Flows;

/// <summary>
/// Tests the rules of dead node avoidance against a real kernel. Clients arrive at node 3, where an imitation of
/// kube-proxy sends every connection to the pod on node 1. It uses an unusual masquerade mark, without which the pods
/// on other nodes would reply past node 3.
/// </summary>
public abstract class DetourRuleTests(IpFamily family) : FlowTest(family)
{
    private const string Mark = "0x200";

    private readonly DetourReconciler reconciler = new("lab", TimeProvider.System, NullLogger.Instance);

    private Machine Node => Lab.Network.Nodes[2];

    private bool IsIPv4 => Lab.Address.Family == IpFamily.IPv4;

    [Trait("level", "full")]
    [Theory]
    [InlineData("nft")]
    [InlineData("tables-nft")]
    [InlineData("tables-legacy")]
    public async Task New_flows_avoid_the_dead_pod_and_keep_their_pod_after_the_rules_are_removed(string mode)
    {
        await ImitateKubeProxyAsync(mode);
        await AssertNewFlowsReachAsync(1);

        await ApplyAsync(CreatePlan());
        Assert.Equal(["n1"], reconciler.Section!.AvoidedNodes);
        await AssertNewFlowsReachAsync(2, 3);
        var flows = await OpenFlowsAsync(SocketType.Stream);
        var pods = await GetRespondersAsync(flows);

        await ApplyAsync(DetourPlan.Empty);
        Assert.Empty(reconciler.Section.AvoidedNodes);
        Assert.DoesNotContain("clarion", await RunNftAsync(3, "list tables"), StringComparison.Ordinal);
        Assert.Equal(pods, await GetRespondersAsync(flows));
        await AssertNewFlowsReachAsync(1);
    }

    [Trait("level", "full")]
    [Fact]
    public async Task Clients_outside_the_source_ranges_are_left_to_kube_proxy()
    {
        await ImitateKubeProxyAsync("tables-nft");
        var client = Lab.SelectAddress(LabAddresses.RemoteClient, LabAddresses.RemoteClient6);
        var neighbor = Prefix.Create(client with { Value = client.Value ^ 1 }, client.BitCount);
        var otherFamily = Prefix.Create(IpAddress.ParseOrThrow(IsIPv4 ? "::" : "0.0.0.0"), 0);

        foreach (var ranges in (Prefix[][])[[], [neighbor], [otherFamily]])
        {
            await ApplyAsync(CreatePlan(ranges));
            await AssertNewFlowsReachAsync(1);
        }

        await ApplyAsync(CreatePlan([neighbor, Prefix.Create(client, client.BitCount - 8)]));
        await AssertNewFlowsReachAsync(2, 3);
    }

    [Fact]
    public async Task Rules_expire_without_renewal_and_only_an_idle_successor_removes_them()
    {
        await ImitateKubeProxyAsync("nft");
        var plan = CreatePlan();
        await ApplyAsync(plan);
        var successor = new DetourReconciler("lab", TimeProvider.System, NullLogger.Instance);
        Task<string> RunSuccessorAsync() => Node.RunAsync(() =>
        {
            successor.CheckNode();
            successor.Apply(DetourPlan.Empty);
            return successor.Section!.State;
        });

        Assert.Equal("Available", await RunSuccessorAsync());
        Assert.Contains("clarion-detour-lab", await RunNftAsync(3, "list tables"), StringComparison.Ordinal);
        await Eventually.WaitUntilAsync(
            "the lease has expired", DetourRules.LeaseDuration * 3, _ => RunNftAsync(3, "list sets"),
            sets => !sets.Contains("expires", StringComparison.Ordinal), Cancellation);
        await AssertNewFlowsReachAsync(1);

        await ApplyAsync(plan);
        await AssertNewFlowsReachAsync(2, 3);

        await Node.RunAsync(() =>
        {
            successor.RemoveAbandonedRules();
            return true;
        });
        Assert.DoesNotContain("clarion", await RunNftAsync(3, "list tables"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Kernel_accepts_and_updates_the_largest_plan()
    {
        await ImitateKubeProxyAsync("nft");
        var plan = CreatePlan();
        var otherPorts = Enumerable.Range(1_000, (DetourPlan.MaxRules / 2) - plan.Ports.Count)
            .Select(number => plan.Ports[0] with { Port = (ushort)number }).ToList();

        await ApplyAsync(plan with { Ports = [.. otherPorts] });
        await ApplyAsync(plan with { Ports = [.. otherPorts, .. plan.Ports] });

        await AssertNewFlowsReachAsync(2, 3);
    }

    [Theory]
    [InlineData(null, null, "NoKubeProxy")]
    [InlineData(null, "cilium_host", "NoKubeProxy")]
    [InlineData("nft", "cilium_host", "Available")]
    [InlineData("nft", "bpfin.cali", "NoKubeProxy")]
    [InlineData("tables-nft", "kube-ipvs0", "Ipvs")]
    public async Task Only_a_node_on_which_kube_proxy_translates_connections_is_supported(
        string? mode, string? dataPlaneInterface, string expected)
    {
        if (mode is not null)
            await ImitateKubeProxyAsync(mode);
        if (dataPlaneInterface is not null)
        {
            await Node.RunIpBatchAsync(
                [$"link add {dataPlaneInterface} up type bridge", $"address add 10.96.0.1 dev {dataPlaneInterface}"]);
        }

        Assert.Equal(expected == "Available", await Node.RunAsync(reconciler.CheckNode));
        Assert.Equal(expected, reconciler.Section!.State);
        Assert.DoesNotContain("clarion", await RunNftAsync(3, "list tables"), StringComparison.Ordinal);
    }

    private DetourPlan CreatePlan(Prefix[]? sourceRanges = null)
    {
        var ports = Lab.CreateService("rrr").Ports.Select(port => new DetourPort(
            port.Address, port.Protocol, port.Port,
            [.. port.Endpoints.Select(pod => new DetourEndpoint(pod.Node, pod.Address!.Value, pod.Port))])
        {
            SourceRanges = sourceRanges,
        });
        var planner = new DetourPlanner(new NodeName("n3"), new HashSet<NodeName> { new("n1") });
        return planner.Plan(ports, zone: null, Instant.Zero);
    }

    private async Task ApplyAsync(DetourPlan plan) => Assert.Equal("Available", await Node.RunAsync(() =>
    {
        reconciler.CheckNode();
        reconciler.Apply(plan);
        return reconciler.Section!.State;
    }));

    private async Task AssertNewFlowsReachAsync(params int[] pods)
    {
        foreach (var type in (SocketType[])[SocketType.Stream, SocketType.Dgram])
            Assert.Equal(pods, (await GetRespondersAsync(await OpenFlowsAsync(type))).Distinct().Order());
    }

    /// <param name="mode"><c>nft</c>, or the end of the name of an iptables executable.</param>
    private async Task ImitateKubeProxyAsync(string mode)
    {
        await Node.SetSysctlsAsync(("ipv4/ip_forward", "1"), ("ipv6/conf/all/forwarding", "1"));
        await Node.RunIpBatchAsync([.. Enumerable.Range(1, 2).Select(
            number => $"route replace {Lab.GetPodAddress(number)} via {Lab.GetNodeAddress(number)}")]);
        var ip = IsIPv4 ? "ip" : "ip6";
        var target = new System.Net.IPEndPoint(Lab.GetPodAddress(1).ToIPAddress(), FlowNetwork.PodPort);
        var script = mode == "nft"
            ? $$"""
                nft -f - <<EOF
                table {{ip}} kube-proxy {
                    chain masquerading { mark and {{Mark}} == 0 return; masquerade; }
                    chain postrouting { type nat hook postrouting priority 100; jump masquerading; }
                    chain prerouting {
                        type nat hook prerouting priority -100
                        {{ip}} daddr {{Lab.Address}} meta l4proto { tcp, udp } mark set {{Mark}} dnat to {{target}}
                    }
                }
                EOF
                """
            : $"""
                {ip}{mode}-restore <<EOF
                *nat
                :KUBE-MARK-DROP -
                :KUBE-MARK-MASQ -
                -A KUBE-MARK-DROP -j MARK --or-mark 0x8000
                -A KUBE-MARK-MASQ -j MARK --or-mark {Mark}
                -A PREROUTING -d {Lab.Address} -j KUBE-MARK-MASQ
                -A PREROUTING -d {Lab.Address} -p tcp -j DNAT --to-destination {target}
                -A PREROUTING -d {Lab.Address} -p udp -j DNAT --to-destination {target}
                -A POSTROUTING -m mark --mark {Mark}/{Mark} -j MASQUERADE
                COMMIT
                EOF
                """;
        await Tool.RunAsync(Node.WrapCommand("sh", "-c", script));
    }

    public sealed class OverIPv4() : DetourRuleTests(IpFamily.IPv4);

    public sealed class OverIPv6() : DetourRuleTests(IpFamily.IPv6);
}
