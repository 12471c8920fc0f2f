using Clarion.Api.Reports;
using Clarion.Health;
using Clarion.Health.Layer2;
using Clarion.Model.Services;
using Clarion.Neighbors.Interfaces;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Health;

/// <summary>Tests the rules about subnets and kernel settings. 203.0.113.0/24 is a second network.</summary>
public sealed class NetworkRuleTests
{
    private const string LanIp = "192.0.2.100";
    private const string DmzIp = "203.0.113.100";
    private const string ListsEth1 = """{"interfaces":["eth1"]}""";

    private static readonly HostInterface Addressless = new() { Name = "eth1", HasCarrier = true };
    private static readonly HostInterface OnDmz = Addressless with { Addresses = ["203.0.113.11/24"] };

    [Theory]
    [InlineData(LanIp, "Announced")]
    [InlineData(DmzIp, "Unverified NoNodeOnSubnet")]
    [InlineData("2001:db8::1", "Unverified NoNodeOnSubnet")]
    public void IP_outside_all_subnets_is_unverified(string ip, string expected) =>
        Assert.Equal(expected, Create(ip).Reply("n1", ip).Summarize(ip));

    [Fact]
    public void IP_outside_all_subnets_is_announced_if_a_BGP_peer_has_its_route()
    {
        var cluster = new TestCluster("n1").AddBgpAdvertisement().AddPeer("router").AddService("web", DmzIp, "n1")
            .AddSession("n1", TestCluster.Established("router", $"{DmzIp}/32"));

        Assert.Equal("Announced", cluster.Summarize(DmzIp));
        Assert.Equal("Announced NoNodeOnSubnet", cluster.AddL2Advertisement().Reply("n1", DmzIp).Summarize(DmzIp));
    }

    [Fact]
    public void Prefix_from_a_router_advertisement_counts_as_a_subnet()
    {
        var cluster = Create("2001:db8::1");
        AddInterface(cluster, "n1", Addressless with { OnLinkPrefixes = ["2001:db8::/64"] });

        Assert.Equal("Announced", ReplyOnBoth(cluster, "n1", "2001:db8::1").Summarize("2001:db8::1"));
    }

    [Fact]
    public void IP_is_degraded_on_a_node_outside_the_subnet_of_another_node()
    {
        var cluster = AddInterface(Create(DmzIp), "n1", OnDmz).Reply("n2", DmzIp);

        Assert.Equal("Degraded OwnerNotOnSubnet", cluster.Summarize(DmzIp));
        Assert.Equal(
            "Node n2 announces 203.0.113.100, but has no interface in subnet 203.0.113.0/24, which is configured on "
            + "node n1.",
            cluster.Evaluate(DmzIp).Findings[0].Diagnostic.Message);
    }

    [Theory]
    [InlineData(null, "Announced OwnerNotOnSubnet")]
    [InlineData("NotRunning", "Degraded OwnerNotOnSubnet")]
    public void Unlisted_interface_without_an_address_is_a_problem_only_after_a_failure(string? fault, string expected)
    {
        var cluster = AddInterface(Create(DmzIp), "n1", OnDmz with { UnusableReason = fault });

        Assert.Equal(expected, ReplyOnBoth(AddInterface(cluster, "n2", Addressless), "n2", DmzIp).Summarize(DmzIp));
    }

    [Fact]
    public void Listed_interface_without_an_address_is_announced()
    {
        var cluster = AddInterface(AddInterface(Create(DmzIp, ListsEth1), "n1", OnDmz), "n2", Addressless);
        cluster.Own("n2", new Layer2Address { Address = DmzIp, Interfaces = ["eth1"] });

        FindingAssert.IsAnnounced(cluster.Evaluate(DmzIp));
    }

    [Fact]
    public void IP_is_down_when_the_only_interface_in_its_subnet_has_no_carrier()
    {
        var cluster = AddInterface(Create(DmzIp), "n1", OnDmz with { UnusableReason = "NotRunning" });

        Assert.Equal("Down SubnetInterfaceDown", cluster.Reply("n1", DmzIp).Summarize(DmzIp));
    }

    [Fact]
    public void Overlay_without_an_address_does_not_replace_the_interface_in_the_subnet()
    {
        var cluster = AddInterface(Create(DmzIp), "n1", Addressless with { IsOverlay = true });
        AddInterface(cluster, "n1", OnDmz with { Name = "eth2", UnusableReason = "NotRunning" });

        Assert.Equal("Down SubnetInterfaceDown", ReplyOnBoth(cluster, "n1", DmzIp).Summarize(DmzIp));
    }

    [Fact]
    public void IP_is_down_when_a_foreign_host_blocks_it_in_its_subnet_and_another_interface_still_replies()
    {
        var conflict = new Layer2Conflict { Interface = "eth0", Mac = "02:00:00:00:00:99" };
        var cluster = AddInterface(Create(LanIp), "n1", OnDmz)
            .Own("n1", new Layer2Address { Address = LanIp, Interfaces = ["eth1"], Conflicts = [conflict] });

        Assert.Equal("Down AddressConflict", cluster.Summarize(LanIp));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Reverse_path_filter_of_an_overlay_or_trunk_does_not_degrade_a_routed_IP(bool isOverlay)
    {
        var cluster = AddInterface(Create(DmzIp), "n1", Addressless with { IsOverlay = isOverlay });
        if (!isOverlay)
            AddInterface(cluster, "n1", new() { Name = "eth1.5", Parent = "eth1", Addresses = ["10.5.0.2/24"] });
        AddProblem(cluster, "n1", HostProblem.ReversePathWithoutAddress, "eth1");

        Assert.Equal("Unverified NoNodeOnSubnet", ReplyOnBoth(cluster, "n1", DmzIp).Summarize(DmzIp));
    }

    [Theory]
    [InlineData("{}", "eth9")]
    [InlineData(ListsEth1, null)]
    public void Reverse_path_filter_of_a_VLAN_or_a_listed_interface_degrades_an_IP(string spec, string? parent)
    {
        var cluster = AddInterface(Create(DmzIp, spec), "n1", Addressless with { Parent = parent });
        AddProblem(cluster, "n1", HostProblem.ReversePathWithoutAddress, "eth1");

        Assert.Equal(
            "Degraded ReversePathWithoutAddress NoNodeOnSubnet", ReplyOnBoth(cluster, "n1", DmzIp).Summarize(DmzIp));
    }

    [Fact]
    public void Spare_interface_does_not_hide_a_setting_of_the_interface_that_carries_a_routed_IP()
    {
        var cluster = AddInterface(Create(DmzIp), "n1", Addressless);
        AddProblem(cluster, "n1", HostProblem.Ipv4ForwardingDisabled, "eth0");

        Assert.Equal(
            "Degraded Ipv4ForwardingDisabled NoNodeOnSubnet", ReplyOnBoth(cluster, "n1", DmzIp).Summarize(DmzIp));
    }

    [Fact]
    public void IP_is_down_when_no_node_can_use_a_listed_interface()
    {
        var cluster = AddInterface(Create(DmzIp, ListsEth1), "n1", OnDmz with { UnusableReason = "Down" });

        var finding = FindingAssert.HasCause(
            cluster.Evaluate(DmzIp), HealthState.Down, "InterfaceUnusable");
        Assert.EndsWith(
            "eth1 on node n1 (Down), eth1 on node n2 (Missing).", finding.Diagnostic.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(DmzIp, false, HostProblem.ReversePathWithoutAddress, "Unverified NoNodeOnSubnet")]
    [InlineData(DmzIp, false, HostProblem.Ipv4ForwardingDisabled, "Unverified NoNodeOnSubnet")]
    [InlineData("2001:db8::1", false, HostProblem.Ipv6Disabled, "Unverified NoNodeOnSubnet")]
    [InlineData(LanIp, false, HostProblem.ReversePathWithoutAddress, "Announced")]
    [InlineData(DmzIp, true, HostProblem.ReversePathStrict, "Degraded ReversePathStrict")]
    [InlineData(DmzIp, true, HostProblem.Ipv4ForwardingDisabled, "Degraded Ipv4ForwardingDisabled")]
    [InlineData(DmzIp, true, HostProblem.Ipv6ForwardingDisabled, "Announced")]
    [InlineData("2001:db8::1", true, HostProblem.Ipv6Disabled, "Degraded Ipv6Disabled NoNodeOnSubnet")]
    public void Setting_of_an_interface_affects_only_the_IPs_that_it_serves(
        string ip, bool hasAddress, HostProblem problem, string expected)
    {
        var cluster = AddInterface(Create(ip), "n1", hasAddress ? OnDmz : Addressless);
        AddProblem(cluster, "n1", problem, "eth1");

        Assert.Equal(expected, ReplyOnBoth(cluster, "n1", ip).Summarize(ip));
    }

    [Theory]
    [InlineData("10.5.0", null, null, HealthState.Announced)]
    [InlineData("10.5.0", "10.5.0.1", null, HealthState.Degraded)]
    [InlineData("10.5.0", "10.5.0.12", null, HealthState.Announced)]
    [InlineData("10.5.0", null, "10.0.0.0/8", HealthState.Degraded)]
    [InlineData("203.0.113", null, null, HealthState.Degraded)]
    [InlineData("203.0.113", "203.0.113.1", "203.0.113.0/25", HealthState.Announced)]
    public void Strict_reverse_path_filter_degrades_an_IP_only_if_remote_clients_are_expected(
        string network, string? gateway, string? sourceRange, HealthState expected)
    {
        var ip = $"{network}.100";
        var cluster = AddInterface(Create(ip), "n1", Addressless with { Addresses = [$"{network}.11/24"] });
        AddInterface(cluster, "n2", Addressless with { Addresses = [$"{network}.12/24"] });
        AddProblem(cluster, "n1", HostProblem.ReversePathStrict, "eth1");
        if (gateway is not null)
            cluster.ChangeReport("n1", report => report with { Host = report.Host with { Gateways = [gateway] } });
        if (sourceRange is not null)
        {
            cluster.ChangeService(
                "web", web => web with { Spec = web.Spec with { LoadBalancerSourceRanges = [sourceRange] } });
        }

        Assert.Equal($"{expected} ReversePathStrict", ReplyOnBoth(cluster, "n1", ip).Summarize(ip));
    }

    [Fact]
    public void IP_is_degraded_when_the_only_node_in_its_subnet_has_lost_its_address()
    {
        var cluster = AddInterface(Create(DmzIp), "n1", Addressless).ChangeReport(
            "n1", report => report with { Host = report.Host with { LostSubnets = ["203.0.113.0/24"] } });

        Assert.Equal("Degraded NoNodeOnSubnet", ReplyOnBoth(cluster, "n1", DmzIp).Summarize(DmzIp));
    }

    [Theory]
    [InlineData(LanIp, "Degraded StrictArpDisabled")]
    [InlineData("2001:db8::1", "Unverified NoNodeOnSubnet")]
    public void Missing_strictARP_on_any_node_degrades_IPv4_addresses(string ip, string expected)
    {
        var cluster = Create(ip).Reply("n1", ip);
        AddProblem(cluster, "n2", HostProblem.StrictArpDisabled, null);

        Assert.Equal(expected, cluster.Summarize(ip));
    }

    [Fact]
    public void Missing_strictARP_is_not_reported_without_an_L2Advertisement()
    {
        var cluster = new TestCluster("n1", "n2");
        AddProblem(cluster, "n2", HostProblem.StrictArpDisabled, null);

        Assert.DoesNotContain(
            cluster.Evaluate().ClusterFindings, finding => finding.Code == "StrictArpDisabled");
    }

    [Theory]
    [InlineData("none", true)]
    [InlineData("trunk", true)]
    [InlineData("overlay", true)]
    [InlineData("without address", false)]
    [InlineData("in subnet", false)]
    public void Move_leaves_the_subnet_unless_the_new_node_may_be_attached(string secondInterface, bool expected)
    {
        var cluster = AddInterface(Create(DmzIp), "n1", OnDmz);
        if (secondInterface == "overlay")
            AddInterface(cluster, "n2", Addressless with { IsOverlay = true });
        else if (secondInterface != "none")
            AddInterface(cluster, "n2", secondInterface == "in subnet" ? OnDmz : Addressless);
        if (secondInterface == "trunk")
            AddInterface(cluster, "n2", new() { Name = "eth1.5", Parent = "eth1", Addresses = ["10.5.0.2/24"] });

        Assert.Equal(expected ? "203.0.113.0/24" : null, FindLostSubnet(cluster, DmzIp));
    }

    [Theory]
    [InlineData("203.0.113.11/24", "2001:db8::/64")]
    [InlineData("192.0.2.50/24", null)]
    public void IPv6_address_can_move_to_an_IPv4_only_interface_only_on_the_same_network(
        string sourceAddress, string? expected)
    {
        var dualStack = Addressless with { Addresses = [sourceAddress, "2001:db8::1:1/64"] };

        Assert.Equal(expected, FindLostSubnet(AddInterface(Create("2001:db8::1"), "n1", dualStack), "2001:db8::1"));
    }

    /// <summary>Returns the subnet that an IP would leave if it moved from n1 to n2.</summary>
    private static string? FindLostSubnet(TestCluster cluster, string ip)
    {
        var nodes = cluster.Evaluate().Nodes;
        var subnet = ReportedNetwork.FindLostSubnet(
            cluster.CreateInput().Cluster, new ServiceName("default", "web"), IpAddress.ParseOrThrow(ip),
            nodes[new NodeName("n1")], nodes[new NodeName("n2")]);
        return subnet?.ToString();
    }

    private static TestCluster Create(string ip, string advertisement = "{}") =>
        new TestCluster("n1", "n2").AddL2Advertisement(advertisement).AddService("web", ip, "n1", "n2");

    private static TestCluster ReplyOnBoth(TestCluster cluster, string node, string ip) =>
        cluster.Own(node, new Layer2Address { Address = ip, Interfaces = ["eth0", "eth1"] });

    private static TestCluster AddInterface(TestCluster cluster, string node, HostInterface item) =>
        cluster.ChangeReport(
            node, report => report with { Host = report.Host with { Interfaces = [.. report.Host.Interfaces, item] } });

    private static void AddProblem(TestCluster cluster, string node, HostProblem problem, string? interfaceName)
    {
        var setting = new HostSettingProblem { Reason = $"{problem}", Interface = interfaceName, Detail = "a detail" };
        cluster.ChangeReport(node, report => report with { Host = report.Host with { Problems = [setting] } });
    }
}
