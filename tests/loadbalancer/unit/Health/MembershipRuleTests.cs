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
    [InlineData(Ip, false)]
    [InlineData("203.0.113.1", true)]
    public void IP_of_an_isolated_node_is_degraded_although_no_other_speaker_is_ready(string ip, bool usesBgp)
    {
        var cluster = new TestCluster("a", "b").AddService("web", ip, "a");
        if (usesBgp)
            cluster.AddBgpAdvertisement().AddPeer("tor").AddSession("a", TestCluster.Established("tor", $"{ip}/32"));
        else
            cluster.AddL2Advertisement().Reply("a", ip);
        cluster.ReportPeer("a", CreatePeer("b", "Gone", "NoReply", "Unknown"));
        cluster.Pods["b"] = cluster.Pods["b"] with { Status = new("Running") };
        Assert.Equal("Announced", cluster.Summarize(ip));

        Change(cluster, "a", section => section with { Phase = "Isolated" });
        Assert.Equal("Degraded NodeIsolated", cluster.Summarize(ip));
    }

    [Theory]
    [InlineData("a", "b", false, "eth0", "Degraded ServedNetworkUnreachable")]
    [InlineData("b", "a", true, "eth0", "Degraded ServedNetworkUnreachable")]
    [InlineData("a", "b", true, "eth0", "Announced")]
    [InlineData("a", "b", false, "removed", "Announced")]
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

    /// <summary>Each string has the senders on one node. Null is a node whose firewall drops its own beacons.</summary>
    [Theory]
    [InlineData("", "c", "b", "Reachable", "Degraded ServedNetworkUnreachable")]
    [InlineData("c", "", "a", "Reachable", "Announced")]
    [InlineData("", "", "", "Reachable", "Announced")]
    [InlineData("", "ac", "ab", "Reachable", "Announced")]
    [InlineData(null, "c", "b", "Reachable", "Announced")]
    [InlineData("", "c", "b", "Unknown", "Announced")]
    public void Owner_on_another_segment_degrades_its_IPs_unless_a_firewall_explains_the_missing_beacons(
        string? onA, string onB, string onC, string gossip, string expected)
    {
        var cluster = CreateCluster("a", "b", "c").ReportPeer("b", CreatePeer("a", "Present", "Reachable", gossip));
        foreach (var (node, senders) in new[] { ("a", onA), ("b", onB), ("c", onC) })
        {
            MembershipBeacons[] beacons = senders is null
                ? []
                : [new MembershipBeacons { Interface = "eth0", Senders = [.. senders.Select(name => $"{name}")] }];
            Change(cluster, node, section => section with { Beacons = beacons });
        }

        Assert.Equal(expected, cluster.Summarize(Ip));
    }

    /// <summary>The nodes share eth0. Only 203.0.113.0/24 has a pool, and the others can be local bridges.</summary>
    [Theory]
    [InlineData("203.0.113", "lost", true)]
    [InlineData("203.0.113", "received", false)]
    [InlineData("203.0.113", "dropped by a firewall", false)]
    [InlineData("172.17.0", "lost", false)]
    public void Only_two_nodes_in_the_subnet_of_a_pool_are_reported_if_their_beacons_are_lost(
        string network, string fate, bool isReported)
    {
        var cluster = CreateCluster("a", "b");
        foreach (var (node, peer, host) in new[] { ("a", "b", 1), ("b", "a", 2) })
        {
            var eth1 = new HostInterface { Name = "eth1", HasCarrier = true, Addresses = [$"{network}.{host}/24"] };
            cluster.ReportPeer(node, CreatePeer(peer, "Present", "Reachable", "Reachable"));
            HostInterface[] links = [.. cluster.Reports[node].Host.Interfaces, eth1];
            cluster.ChangeReport(node, report => report with { Host = report.Host with { Interfaces = links } });
            var beacons = new MembershipBeacons { Interface = "eth1", Senders = fate == "received" ? [peer] : [] };
            if (fate != "dropped by a firewall")
                Change(cluster, node, section => section with { Beacons = [beacons] });
        }

        var codes = cluster.Evaluate().ClusterFindings.Select(finding => finding.Code);
        Assert.Equal(isReported, codes.Contains("ServedNetworkUnreachable"));
    }

    [Fact]
    public void Silent_link_without_a_third_node_names_both_ends_and_does_not_advise_a_drain()
    {
        var cluster = CreateCluster("a", "b");
        var link = new MembershipSilentLink { Interface = "eth0", Node = "a", PeerInterface = "eth0" };
        Change(cluster, "b", section => section with { SilentLinks = [link] });

        var finding = HasCause(cluster.Evaluate(Ip), HealthState.Degraded, "ServedNetworkUnreachable");
        Assert.Matches("eth0 of node a and .*eth0 of node b", finding.Format());
        Assert.DoesNotContain("drain", finding.Format(), StringComparison.Ordinal);
    }

    [Fact]
    public void Silent_link_does_not_degrade_an_IP_in_the_subnet_of_another_interface()
    {
        var cluster = new TestCluster("a", "b").AddL2Advertisement().AddService("web", Ip, "a")
            .Own("a", new Layer2Address { Address = Ip, Interfaces = ["eth0", "eth1"] });
        var link = new MembershipSilentLink { Interface = "eth1", Node = "b", PeerInterface = "eth1" };
        Change(cluster, "a", section => section with { SilentLinks = [link] });
        Change(cluster, "b", section => section with { ServedInterfaces = ["eth1"] });

        Assert.Equal("ServedNetworkUnreachable", Assert.Single(cluster.Evaluate().ClusterFindings).Code);
        Assert.Equal("Announced", cluster.Summarize(Ip));
    }

    [Theory]
    [InlineData("gossip", "Present", HealthState.Degraded)]
    [InlineData("gossip", "SpeakerGone", HealthState.Degraded)]
    [InlineData("metrics", "Present", HealthState.Announced)]
    public void Port_of_another_program_is_reported_for_its_node(string purpose, string status, HealthState expected)
    {
        var gossip = purpose == "gossip" ? "Incompatible" : "Reachable";
        var cluster = CreateCluster("a", "b").ReportPeer("a", CreatePeer("b", status, "Reachable", gossip));
        TakePort(cluster, "b", purpose);

        var finding = Assert.Single(cluster.Evaluate().ClusterFindings);
        Assert.Equal(("PortUnavailable", "b"), (finding.Code, finding.Subject.Name));
        Assert.Contains("UDP port 7946", finding.Format(), StringComparison.Ordinal);
        Assert.Equal(expected, cluster.Evaluate(Ip).State);
    }

    [Theory]
    [InlineData("Running", 0)]
    [InlineData("Failed", 1)]
    public void Port_is_not_reported_while_the_previous_speaker_runs(string phase, int expectedCount)
    {
        var cluster = CreateCluster("a", "b");
        TakePort(cluster, "b", "gossip");
        cluster.Pods["old"] = cluster.Pods["b"] with { Metadata = new() { Name = "old" }, Status = new(phase) };

        Assert.Equal(expectedCount, cluster.Evaluate().ClusterFindings.Length);
    }

    [Fact]
    public void Hung_speaker_is_a_problem_while_its_pod_is_still_ready()
    {
        var cluster = CreateCluster("a", "b").ReportPeer("a", CreatePeer("b", "SpeakerGone", "Reachable", "Silent"));

        var finding = Assert.Single(cluster.Evaluate().ClusterFindings);
        Assert.Equal(("SpeakerUnhealthy", "b"), (finding.Code, finding.Subject.Name));
        Assert.True(finding.Diagnostic.IsError);
    }

    private static void TakePort(TestCluster cluster, string node, string purpose)
    {
        var port = new UnavailablePort { Purpose = purpose, Protocol = "UDP", Port = 7946 };
        cluster.ChangeReport(
            node, report => report with { Speaker = report.Speaker with { UnavailablePorts = [port] } });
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
