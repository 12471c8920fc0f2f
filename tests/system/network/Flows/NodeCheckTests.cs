using System.Runtime.InteropServices;
using Clarion.Flows.Detours;
using Clarion.Flows.Planning;
using Clarion.Lab.Networks;
using Clarion.Primitives;
using Clarion.Speaker.Detours;
using Clarion.Speaker.Flows;

namespace Clarion.Tests.Network.Flows;

/// <summary>Tests the check that determines whether a node supports stable flows.</summary>
public sealed class NodeCheckTests() : FlowTest(IpFamily.IPv4)
{
    private const int CapabilityVersion3 = 0x20080522;
    private const int NetAdminCapabilityBit = 1 << 12;

    private Machine Node => Lab.Network.Nodes[0];

    [Theory]
    [InlineData("nft 'table ip wall { chain in { type filter hook input priority 0; policy drop; }; }'", "Stable ")]
    [InlineData(
        "nft 'table inet wall { chain out { type filter hook output priority 0; policy drop; }; }'",
        "FirewallDropsByDefault chain out of table wall")]
    [InlineData("sysctl net.netfilter.nf_conntrack_tcp_loose=0", "StrictConntrack ")]
    [InlineData("ip link add cilium_host type veth", "ForeignDataPlane Cilium")]
    [InlineData("ip link add bpfin.cali type veth", "ForeignDataPlane Calico eBPF")]
    [InlineData("ip link add kube-ipvs0 type veth; ip a add 10.96.0.1 dev kube-ipvs0", "IpvsDataPlane kube-ipvs0")]
    [InlineData(
        "ip link add kube-dummy-if type veth; ip a add fd00:96::1 dev kube-dummy-if", "IpvsDataPlane kube-dummy-if")]
    [InlineData("ip link add kube-ipvs0 type veth", "Stable ")]
    [InlineData("sysctl net.ipv4.conf.all.rp_filter=1; ip route del default", "StrictReversePath eth0")]
    [InlineData("ip address flush eth0", "NoNodeAddress ")]
    public async Task Node_check_reports_the_setting_that_prevents_stable_flows(string command, string expected)
    {
        await Tool.RunAsync(Node.WrapCommand("sh", "-c", command));

        var report = await Node.RunAsync(Check);

        Assert.Equal(expected, $"{report.Reason} {report.Detail}");
    }

    [Theory]
    [InlineData("eth1 eth2", 2, "Stable ")]
    [InlineData("eth2 a-name-that-is-too-long", 2, "NoClientInterface eth2, a-name-that-is-too-long")]
    [InlineData("eth1", 1, "StrictReversePath eth0")]
    [InlineData("eth0", 1, "Stable ")]
    public async Task Node_check_considers_the_interfaces_for_clients(string interfaces, int rpFilter, string expected)
    {
        await Node.RunIpAsync("link add eth1 type veth");
        await Node.SetSysctlsAsync(("ipv4/conf/all/rp_filter", $"{rpFilter}"));

        var report = await Node.RunAsync(
            () => NodeCheck.Run([Lab.GetNodeAddress(1)], interfaces.Split(' ')).Report);

        Assert.Equal(expected, $"{report.Reason} {report.Detail}");
    }

    [Theory]
    [InlineData("ip address add 10.77.0.1/24 dev eth0", false)]
    [InlineData("ip address flush eth0", true)]
    [InlineData("ip link add kube-ipvs0 type veth; ip address add 10.96.0.1 dev kube-ipvs0", true)]
    public async Task Change_of_the_subnet_or_the_data_plane_is_detected(string command, bool expected)
    {
        var check = await Node.RunAsync(() => NodeCheck.Run([Lab.GetNodeAddress(1)]));

        await Tool.RunAsync(Node.WrapCommand("sh", "-c", command));

        Assert.Equal(expected, await Node.RunAsync(check.HasNetworkChanged));
    }

    [Fact]
    public async Task Node_check_reports_a_missing_NET_ADMIN_capability()
    {
        // Restore the capability immediately, because threads started by this thread would inherit the reduced set.
        var (report, detours) = await Node.RunAsync(() =>
        {
            int[] capabilityHeader = [CapabilityVersion3, 0];
            var sets = new int[6];
            Assert.Equal(0, GetCapabilities(capabilityHeader, sets));
            Assert.Equal(0, SetCapabilities(capabilityHeader, [sets[0] & ~NetAdminCapabilityBit, .. sets[1..]]));
            var resultsWithoutCapability = (Check(), DetourCheck.Run());
            Assert.Equal(0, SetCapabilities(capabilityHeader, sets));
            return resultsWithoutCapability;
        });

        Assert.Equal(new NodeFlowReport(FlowReason.NotEnabled, "the NET_ADMIN capability"), report);
        Assert.Equal(DetourSupport.NoPermission, detours.Support);
    }

    private static NodeFlowReport Check() => NodeCheck.Run([IpAddress.ParseOrThrow(LabAddresses.Node(1))]).Report;

    [DllImport("libc", EntryPoint = "capget")]
    private static extern int GetCapabilities(int[] header, [Out] int[] sets);

    [DllImport("libc", EntryPoint = "capset")]
    private static extern int SetCapabilities(int[] header, int[] sets);
}
