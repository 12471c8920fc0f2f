using Clarion.Api.Reports;
using Clarion.Health;
using static Clarion.Tests.Unit.Health.FindingAssert;

namespace Clarion.Tests.Unit.Health;

/// <summary>Tests the findings about blocked traffic between nodes, isolation and served networks.</summary>
public sealed class MembershipRuleTests
{
    private const string Ip = "192.0.2.100";

    [Theory]
    [InlineData("Reachable", "Blocked", "GossipBlocked", "UDP port 7946 does not arrive from b to a")]
    [InlineData("Reachable", "Silent", "GossipBlocked", "UDP port 7946 does not arrive from b to a")]
    [InlineData("Blocked", "Reachable", "IcmpBlocked", "ICMP echo from a to b")]
    [InlineData("Blocked", "Blocked", "NodeNetworkUnreachable", "UDP port 7946 passes between a and b")]
    [InlineData("Reachable", "WrongKey", "GossipKeyMismatch", "from b to a")]
    [InlineData("Reachable", "Incompatible", "GossipIncompatible", "from b to a")]
    public void Blocked_traffic_degrades_an_IP_and_names_the_nodes(
        string icmp, string gossip, string reason, string text)
    {
        var cluster = CreateCluster("a", "b").ReportPeer("a", CreatePeer("b", "Unknown", icmp, gossip));

        var finding = HasCause(cluster.Evaluate(Ip), HealthState.Degraded, reason);
        Assert.Contains(text, finding.Diagnostic.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Silent", true)]
    [InlineData("Reachable", false)]
    public void Speaker_that_no_node_receives_may_be_unresponsive(string gossipAtThirdNode, bool expected)
    {
        var cluster = CreateCluster("a", "b", "c")
            .ReportPeer("a", CreatePeer("b", "Silent", "Reachable", "Silent"))
            .ReportPeer("c", CreatePeer("b", "Silent", "Reachable", gossipAtThirdNode));

        var finding = HasCause(cluster.Evaluate(Ip), HealthState.Degraded, "GossipBlocked");
        Assert.Equal(expected, finding.Format().Contains("restart the speaker on node b", StringComparison.Ordinal));
    }

    [Fact]
    public void Stopped_speaker_and_dead_node_are_not_reported_as_a_firewall()
    {
        var cluster = CreateCluster("a", "b", "c")
            .ReportPeer("a", CreatePeer("b", "Silent", "Reachable", "Silent"))
            .ReportPeer("a", CreatePeer("c", "Gone", "NoReply", "Unknown"));
        cluster.Pods["b"] = cluster.Pods["b"] with { Status = new("Running") };

        Assert.DoesNotContain(cluster.Evaluate().GetAllFindings(), finding => finding.Rank == CauseRank.Membership);
    }

    [Theory]
    [InlineData("Gone", "NoReply", "Unknown")]
    [InlineData("Unknown", "Reachable", "Silent")]
    public void Node_that_looks_dead_but_reports_the_same_loss_is_behind_a_firewall(
        string status, string icmp, string gossip)
    {
        var cluster = CreateCluster("a", "b")
            .ReportPeer("a", CreatePeer("b", "Gone", "NoReply", "Unknown"))
            .ReportPeer("b", CreatePeer("a", status, icmp, gossip));

        HasCause(cluster.Evaluate(Ip), HealthState.Degraded, "NodeNetworkUnreachable");
    }

    [Fact]
    public void Missing_key_is_not_reported_as_a_firewall()
    {
        var cluster = CreateCluster("a", "b")
            .ReportPeer("a", CreatePeer("b", "Unknown", "Reachable", "Silent"))
            .ReportPeer("b", CreatePeer("a", "Unknown", "Reachable", "Silent"));
        Change(cluster, "b", section => section with { IsKeyMissing = true });

        Assert.Equal("Degraded GossipKeyMissing", cluster.Summarize(Ip));
    }

    [Fact]
    public void IP_is_degraded_while_an_isolated_node_waits_for_its_owner_to_time_out()
    {
        var cluster = CreateCluster("a", "b").ReportPeer("b", CreatePeer("a", "Unknown", "NoReply", "Unknown"));
        Change(cluster, "b", section => section with { Phase = "Isolated" });

        HasCause(cluster.Evaluate(Ip), HealthState.Degraded, "NodeIsolated");
    }

    [Theory]
    [InlineData("a", "b", false, "eth0", "Degraded ServedNetworkUnreachable")]
    [InlineData("b", "a", true, "eth0", "Degraded ServedNetworkUnreachable")]
    [InlineData("a", "b", true, "eth0", "Healthy")]
    [InlineData("a", "b", false, "removed", "Healthy")]
    public void Silent_link_degrades_only_the_IPs_of_the_disconnected_node(
        string observer, string peer, bool receivesOtherNodes, string peerInterface, string expected)
    {
        var cluster = CreateCluster("a", "b", "c");
        var link = new MembershipSilentLink
        {
            Interface = "eth0",
            Node = peer,
            PeerInterface = peerInterface,
            ReceivesOtherNodes = receivesOtherNodes,
        };
        Change(cluster, observer, section => section with { SilentLinks = [link] });

        Assert.Equal(expected, cluster.Summarize(Ip));
    }

    /// <summary>Creates a cluster in which node a replies for the IP.</summary>
    private static TestCluster CreateCluster(params string[] nodes)
    {
        var cluster = new TestCluster(nodes).AddL2Advertisement().AddService("web", Ip, "a").Reply("a", Ip);
        foreach (var node in nodes)
            Change(cluster, node, section => section with { GossipPort = 7946, ServedInterfaces = ["eth0"] });
        return cluster;
    }

    private static MembershipPeer CreatePeer(string node, string status, string icmp, string gossip) =>
        new() { Node = node, Status = status, Icmp = icmp, Gossip = gossip };

    private static void Change(TestCluster cluster, string node, Func<MembershipSection, MembershipSection> change) =>
        cluster.ChangeReport(node, report => report with { Membership = change(report.Membership) });
}
