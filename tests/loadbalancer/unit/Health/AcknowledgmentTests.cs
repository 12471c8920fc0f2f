using Clarion.Api;
using Clarion.Api.Reports;
using Clarion.Checks.Evaluation;
using Clarion.Health;
using Clarion.Model.Pools;
using Clarion.Model.Tracking;
using Clarion.Neighbors.Interfaces;

namespace Clarion.Tests.Unit.Health;

/// <summary>Tests the annotation with which an operator acknowledges a legitimate layout.</summary>
public sealed class AcknowledgmentTests
{
    private const string Annotation = "clarion-lb.dev/acknowledge";
    private const string LanIp = "192.0.2.100";
    private const string RoutedIp = "203.0.113.100";

    [Theory]
    [InlineData(RoutedIp)]
    [InlineData("2001:db8::1")]
    public void Routed_pool_has_a_notice_until_it_is_acknowledged(string ip) =>
        AssertNoticeCanBeHidden(CreateLayer2Cluster(ip), "NoNodeOnSubnet");

    [Theory]
    [InlineData("192.0.2.12/32", "NoNodeOnSubnet")]
    [InlineData("192.0.2.12/24", "OwnerNotOnSubnet")]
    public void Owner_with_a_host_address_has_a_notice_until_it_is_acknowledged(string otherNodeAddress, string code)
    {
        var cluster = CreateLayer2Cluster(LanIp);
        SetAddress(cluster, "a", "192.0.2.11/32");
        SetAddress(cluster, "b", otherNodeAddress);

        AssertNoticeCanBeHidden(cluster, code);
    }

    [Fact]
    public void BGP_pool_in_the_node_subnet_has_a_notice_until_it_is_acknowledged()
    {
        var cluster = new TestCluster("a").AddBgpAdvertisement().AddPeer("router").AddService("web", LanIp, "a")
            .AddSession("a", TestCluster.Established("router", $"{LanIp}/32"));

        AssertNoticeCanBeHidden(cluster, "BgpPoolOnLink");
    }

    [Fact]
    public void Every_health_reason_can_be_acknowledged_unless_it_is_listed_as_a_fact()
    {
        string[] facts =
        [
            "AddressReserved", "AnnouncedExternally", "AnnouncementMissing", "BfdNotUp", "BgpNodeAnnotationInvalid",
            "DeadEndpointRemovalNotRedundant", "DuplicateAllocation", "DuplicateBgpSession", "EndpointsTerminating",
            "ForeignRequestNotApplied", "FrrConfigurationIgnored", "GossipIncompatible", "GossipKeyMismatch",
            "GossipKeyMissing", "GracefulRestartNotNegotiated", "HealthDataMissing", "NeighborRequestsDropped",
            "NodeDead", "PortUnavailable", "RouteNotSent", "SessionDown", "SettingIgnored", "SpeakerUnhealthy",
            "SplitBrain", "StatusWriterConflict",
        ];
        var codes = typeof(HealthEvaluator).Assembly.GetTypes()
            .Where(type => type.IsEnum && type.Name.EndsWith("Reason", StringComparison.Ordinal))
            .Append(typeof(HostProblem))
            .SelectMany(Enum.GetNames);

        Assert.Equal(facts, codes.Except(LayoutNotices.Codes).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Acknowledged_firewall_neither_degrades_an_IP_nor_fails_the_check()
    {
        var cluster = CreateLayer2Cluster(LanIp)
            .ReportPeer("a", new MembershipPeer { Node = "b", Icmp = "Blocked", Gossip = "Reachable" });
        Assert.Equal("Degraded IcmpBlocked", cluster.Summarize(LanIp));

        Acknowledge(cluster, "IcmpBlocked");
        Assert.Equal("Announced", cluster.Summarize(LanIp));
        Assert.Equal(CheckOutcome.Passed, NodeEvaluator.Evaluate(cluster.Evaluate()).Outcome);
    }

    [Theory]
    [InlineData(RoutedIp, "ReversePathWithoutAddress")]
    [InlineData("2001:db8::1", "Ipv6Disabled")]
    public void Setting_of_a_VLAN_degrades_a_routed_IP_until_it_is_acknowledged(string ip, string code)
    {
        var cluster = new TestCluster("a").AddL2Advertisement().AddService("web", ip, "a")
            .Own("a", new Layer2Address { Address = ip, Interfaces = ["eth0", "eth1"] });
        var host = new HostSection
        {
            Interfaces = [.. cluster.Reports["a"].Host.Interfaces, new HostInterface { Name = "eth1", Parent = "lan" }],
            Problems = [new HostSettingProblem { Reason = code, Interface = "eth1", Detail = "detail" }],
        };
        cluster.ChangeReport("a", report => report with { Host = host });
        Acknowledge(cluster, "NoNodeOnSubnet");
        Assert.Equal($"Degraded {code}", cluster.Summarize(ip));

        Acknowledge(cluster, $"NoNodeOnSubnet,{code}");
        Assert.Equal("Announced", cluster.Summarize(ip));
    }

    [Theory]
    [InlineData(RoutedIp, "203.0.113.0/24")]
    [InlineData("2001:db8::1", "2001:db8::/64")]
    public void Removed_node_address_is_acknowledged_like_a_routed_pool(string ip, string subnet)
    {
        var cluster = CreateLayer2Cluster(ip)
            .ChangeReport("a", report => report with { Host = report.Host with { LostSubnets = [subnet] } });
        Assert.Equal(HealthState.Degraded, cluster.Evaluate(ip).State);

        AssertNoticeCanBeHidden(cluster, "NoNodeOnSubnet");
    }

    [Theory]
    [InlineData(BgpProblemKind.ReversePathFilter, "Announced")]
    [InlineData(BgpProblemKind.UnsuitableNextHop, "Announced")]
    [InlineData(BgpProblemKind.NoNextHop, "Degraded NextHopUnusable")]
    public void BGP_problem_can_be_acknowledged_unless_it_prevents_routes(BgpProblemKind kind, string expected)
    {
        var problem = new BgpSessionProblem { Kind = kind.ToString(), Detail = "detail" };
        var cluster = new TestCluster("a").AddBgpAdvertisement().AddPeer("router").AddService("web", RoutedIp, "a")
            .AddSession("a", TestCluster.Established("router", $"{RoutedIp}/32") with { Problems = [problem] });
        Assert.Equal(HealthState.Degraded, cluster.Evaluate(RoutedIp).State);

        Acknowledge(cluster, "SessionImpaired,NextHopUnusable");
        Assert.Equal(expected, cluster.Summarize(RoutedIp));
    }

    [Fact]
    public void Acknowledgment_does_not_hide_why_an_IP_is_not_announced()
    {
        var conflict = new Layer2Conflict { Interface = "eth0", Mac = "02:00:00:00:00:99" };
        var blocked = new TestCluster("a").AddL2Advertisement().AddService("web", LanIp, "a")
            .Own("a", new Layer2Address { Address = LanIp, Conflicts = [conflict] });
        var misspelled = new TestCluster("a").AddL2Advertisement("""{"interfaces":["eht0"]}""")
            .AddService("web", LanIp, "a");
        Acknowledge(blocked, "AddressConflict");
        Acknowledge(misspelled, "InterfaceUnusable");

        FindingAssert.HasCause(blocked.Evaluate(LanIp), HealthState.Down, "AddressConflict");
        FindingAssert.HasCause(misspelled.Evaluate(LanIp), HealthState.Down, "InterfaceUnusable");
    }

    [Fact]
    public void Acknowledgment_does_not_apply_to_another_pool_or_on_a_Service()
    {
        const string OtherIp = "198.51.100.1";
        var cluster = CreateLayer2Cluster(RoutedIp).AddService("other", OtherIp, "a").Reply("a", OtherIp)
            .Annotate("other", Annotation, "NoNodeOnSubnet");
        Acknowledge(cluster, "NoNodeOnSubnet");
        var otherPool = TestCluster.Parse(Kinds.IPAddressPool, "other", """{"addresses":["198.51.100.0/24"]}""");
        cluster.Configuration = cluster.Configuration with { Pools = [.. cluster.Configuration.Pools, otherPool] };

        Assert.Equal("Announced", cluster.Summarize(RoutedIp));
        Assert.Equal("Unverified NoNodeOnSubnet SettingIgnored", cluster.Summarize(OtherIp));
    }

    [Theory]
    [InlineData("NoNodeOnSubent")]
    [InlineData("SplitBrain")]
    public void Code_that_cannot_be_acknowledged_is_reported_and_the_others_apply(string code)
    {
        var cluster = CreateLayer2Cluster(RoutedIp).Reply("b", RoutedIp);
        Acknowledge(cluster, $"{code}, NoNodeOnSubnet");

        var warning = Assert.Single(new ConfigurationTracker().Update(cluster.Configuration).Warnings);
        Assert.Contains($"\"{code}\"", warning.Message, StringComparison.Ordinal);
        Assert.Equal("Degraded SplitBrain", cluster.Summarize(RoutedIp));
    }

    [Fact]
    public void Misspelled_annotation_is_reported()
    {
        var cluster = CreateLayer2Cluster(RoutedIp);
        Acknowledge(cluster, "NoNodeOnSubnet", $"{Annotation}d");

        var warning = Assert.Single(new ConfigurationTracker().Update(cluster.Configuration).Warnings);
        Assert.Contains($"{Annotation}d", warning.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void IP_that_another_program_announces_is_unknown_once_its_pool_is_acknowledged()
    {
        var cluster = new TestCluster("a").AddService("web", RoutedIp, "a");
        Assert.Equal("Down NoMatchingAdvertisement", cluster.Summarize(RoutedIp));

        Acknowledge(cluster, "UnannouncedPool");
        Assert.Equal("Unknown AnnouncedExternally", cluster.Summarize(RoutedIp));

        cluster.AddL2Advertisement("""{"nodeSelectors":[{"matchLabels":{"typo":"true"}}]}""");
        Assert.Equal("Down NoMatchingAdvertisement", cluster.Summarize(RoutedIp));
    }

    private static TestCluster CreateLayer2Cluster(string ip) =>
        new TestCluster("a", "b").AddL2Advertisement().AddService("web", ip, "a").Reply("a", ip);

    private static void AssertNoticeCanBeHidden(TestCluster cluster, string code)
    {
        var notice = Assert.Single(cluster.Evaluate().GetAllFindings());
        Assert.Contains($"add {code} to the annotation {Annotation}", notice.Format(), StringComparison.Ordinal);

        Acknowledge(cluster, code);
        Assert.Empty(cluster.Evaluate().GetAllFindings());
    }

    private static void Acknowledge(TestCluster cluster, string codes, string name = Annotation)
    {
        var pool = cluster.Configuration.Pools.Single();
        var metadata = pool.Metadata with { Annotations = new Dictionary<string, string> { [name] = codes } };
        cluster.Configuration = cluster.Configuration with { Pools = [pool with { Metadata = metadata }] };
    }

    private static void SetAddress(TestCluster cluster, string node, string address) => cluster.ChangeReport(
        node,
        report => report with
        {
            Host = new HostSection { Interfaces = [report.Host.Interfaces[0] with { Addresses = [address] }] },
        });
}
