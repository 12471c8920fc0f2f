using Clarion.Api.Reports;
using Clarion.Health;
using static Clarion.Tests.Unit.Health.FindingAssert;

namespace Clarion.Tests.Unit.Health;

public sealed class AnnouncementRuleTests
{
    private const string Ip = "192.0.2.100";
    private const string RoutedIp = "203.0.113.22";

    private static readonly BgpSessionReport Rejected =
        new() { Peer = "router", State = BgpSessionReport.Down, Error = "the peer sent Bad Peer AS" };

    [Fact]
    public void IP_with_one_replying_node_is_announced()
    {
        var cluster = CreateLayer2Cluster().Reply("b", Ip);

        IsAnnounced(cluster.Evaluate(Ip));
        Assert.Equal("b", cluster.Evaluate(Ip).Layer2Nodes.Join());
    }

    [Fact]
    public void IP_for_which_no_node_replies_is_down() =>
        HasCause(CreateLayer2Cluster().Evaluate(Ip), HealthState.Down, "AnnouncementMissing");

    [Theory]
    [InlineData(0, HealthState.Unknown, "HealthDataMissing")]
    [InlineData(59, HealthState.Unknown, "HealthDataMissing")]
    [InlineData(60, HealthState.Down, "AnnouncementMissing")]
    [InlineData(-3600, HealthState.Down, "AnnouncementMissing")]
    public void New_IP_is_unknown_while_the_report_of_its_owner_may_be_on_its_way(
        int ageSeconds, HealthState state, string reason) =>
        HasCause(CreateLayer2Cluster().SetAllocationAge("web", ageSeconds).Evaluate(Ip), state, reason);

    [Theory]
    [InlineData(59, HealthState.Unknown, "HealthDataMissing")]
    [InlineData(60, HealthState.Down, "RouteNotSent")]
    public void New_IP_is_unknown_while_the_report_of_its_route_may_be_on_its_way(
        int ageSeconds, HealthState state, string reason)
    {
        var cluster = new TestCluster("a").AddBgpAdvertisement().AddPeer("router").AddService("web", RoutedIp, "a")
            .AddSession("a", TestCluster.Established("router")).SetAllocationAge("web", ageSeconds);

        HasCause(cluster.Evaluate(RoutedIp), state, reason);
    }

    [Fact]
    public void New_IP_is_down_at_once_if_a_report_shows_the_cause()
    {
        var cluster = new TestCluster("a").AddBgpAdvertisement().AddPeer("router").AddService("web", RoutedIp, "a")
            .AddSession("a", Rejected).SetAllocationAge("web", 1);

        HasCause(cluster.Evaluate(RoutedIp), HealthState.Down, "SessionDown");
    }

    [Fact]
    public void IP_without_an_advertisement_is_down_even_without_reports()
    {
        var cluster = new TestCluster("a").AddService("web", Ip, "a");
        cluster.Reports.Clear();

        HasCause(cluster.Evaluate(Ip), HealthState.Down, "NoMatchingAdvertisement");
    }

    [Fact]
    public void Two_replying_nodes_degrade_an_IP_unless_it_is_spread()
    {
        var cluster = CreateLayer2Cluster().Reply("a", Ip).Reply("b", Ip);
        HasCause(cluster.Evaluate(Ip), HealthState.Degraded, "SplitBrain");

        cluster.Annotate("web", "clarion-lb.dev/spread", "true");
        Assert.DoesNotContain("SplitBrain", cluster.Summarize(Ip), StringComparison.Ordinal);
    }

    [Fact]
    public void Foreign_host_is_the_cause_of_a_missing_reply()
    {
        var conflict = new Layer2Conflict { Interface = "eth0", Mac = "02:00:00:00:00:99" };
        var cluster = CreateLayer2Cluster().Own("a", new Layer2Address { Address = Ip, Conflicts = [conflict] });

        var cause = HasCause(cluster.Evaluate(Ip), HealthState.Down, "AddressConflict");
        Assert.Contains(conflict.Mac, cause.Diagnostic.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Unusable_interface_is_the_cause_of_a_missing_reply()
    {
        var missing = new Layer2UnusableInterface { Name = "eth9", Reason = "Missing" };
        var cluster = CreateLayer2Cluster()
            .Own("a", new Layer2Address { Address = Ip, UnusableInterfaces = [missing] });

        HasCause(cluster.Evaluate(Ip), HealthState.Down, "InterfaceUnusable");
    }

    [Fact]
    public void IP_is_down_and_not_announced_when_all_BGP_sessions_are_down()
    {
        var verdict = CreateBgpCluster().AddSession("a", Rejected).AddSession("b", Rejected).Evaluate(RoutedIp);

        var cause = HasCause(verdict, HealthState.Down, "SessionDown");
        Assert.Contains("Bad Peer AS", cause.Diagnostic.Message, StringComparison.Ordinal);
        Assert.False(verdict.IsAnnounced);
    }

    [Theory]
    [InlineData("203.0.113.22/32")]
    [InlineData("203.0.113.20-203.0.113.22")]
    [InlineData("203.0.113.0/24")]
    public void One_session_that_is_down_degrades_an_IP_that_another_node_advertises(string prefix)
    {
        var verdict = CreateBgpCluster().AddSession("a", Rejected)
            .AddSession("b", TestCluster.Established("router", prefix)).Evaluate(RoutedIp);

        HasCause(verdict, HealthState.Degraded, "SessionDown");
        Assert.Equal("b", verdict.BgpNodes.Join());
    }

    [Fact]
    public void Session_of_a_node_that_need_not_advertise_the_IP_does_not_degrade_it()
    {
        var cluster = CreateBgpCluster().UseLocalPolicy("web").AddSession("b", Rejected)
            .AddSession("a", TestCluster.Established("router", $"{RoutedIp}/32"));

        IsAnnounced(cluster.Evaluate(RoutedIp));
        Assert.Contains(cluster.Evaluate().ClusterFindings, finding => $"{finding.Subject}" == "BGPPeer/router");
    }

    [Fact]
    public void IP_is_down_when_established_sessions_have_sent_only_other_routes()
    {
        var session = TestCluster.Established("router", "203.0.113.1-203.0.113.21", "203.0.113.23/32");
        var cluster = CreateBgpCluster().AddSession("a", session).AddSession("b", session);

        HasCause(cluster.Evaluate(RoutedIp), HealthState.Down, "RouteNotSent");
    }

    [Fact]
    public void IP_is_unknown_while_a_session_connects_or_its_routes_are_omitted()
    {
        var connecting = new BgpSessionReport { Peer = "router", State = BgpSessionReport.Connecting };
        var truncated = TestCluster.Established("router") with { OmittedPrefixes = 1 };

        Assert.Equal(HealthState.Unknown, CreateBgpCluster().AddSession("a", connecting).Evaluate(RoutedIp).State);
        Assert.Equal(HealthState.Unknown, CreateBgpCluster().AddSession("a", truncated).Evaluate(RoutedIp).State);
    }

    [Fact]
    public void Family_without_a_peer_is_down_and_degrades_the_Service()
    {
        var cluster = CreateBgpCluster().AddService("dual", "203.0.113.5,2001:db8::5", "a")
            .AddSession("a", TestCluster.Established("router", "203.0.113.5/32"));

        IsAnnounced(cluster.Evaluate("203.0.113.5"));
        HasCause(cluster.Evaluate("2001:db8::5"), HealthState.Down, "NoPeer");
        Assert.Equal(HealthState.Degraded, cluster.EvaluateService("dual").State);
    }

    [Fact]
    public void Failure_of_one_of_two_protocols_degrades_the_IP()
    {
        var withoutBgp = CreateBgpCluster().AddL2Advertisement().Reply("a", RoutedIp).AddSession("a", Rejected);
        var withoutLayer2 = CreateBgpCluster().AddL2Advertisement()
            .AddSession("a", TestCluster.Established("router", $"{RoutedIp}/32"));

        HasCause(withoutBgp.Evaluate(RoutedIp), HealthState.Degraded, "SessionDown");
        HasCause(withoutLayer2.Evaluate(RoutedIp), HealthState.Degraded, "AnnouncementMissing");
    }

    [Fact]
    public void Layer_2_IP_needs_no_peer_for_its_family() => Assert.Equal(
        HealthState.Unverified,
        CreateBgpCluster().AddL2Advertisement().AddService("six", "2001:db8::5", "a").Reply("a", "2001:db8::5")
            .AddSession("a", Rejected).Evaluate("2001:db8::5").State);

    private static TestCluster CreateLayer2Cluster() =>
        new TestCluster("a", "b", "c").AddL2Advertisement().AddService("web", Ip, "a");

    private static TestCluster CreateBgpCluster() =>
        new TestCluster("a", "b").AddBgpAdvertisement().AddPeer("router").AddService("web", RoutedIp, "a");
}
