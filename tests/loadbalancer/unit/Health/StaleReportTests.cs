using Clarion.Api.Core;
using Clarion.Api.Reports;
using Clarion.Health;
using Clarion.Health.Facts;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Health.FindingAssert;

namespace Clarion.Tests.Unit.Health;

/// <summary>Tests that only current reports count, and that missing facts give Unknown.</summary>
public sealed class StaleReportTests
{
    private const string Ip = "192.0.2.100";

    private readonly TestCluster cluster =
        new TestCluster("a", "b", "c").AddL2Advertisement().AddService("web", Ip, "c").Reply("a", Ip);

    [Theory]
    [InlineData("no report")]
    [InlineData("earlier pod")]
    [InlineData("earlier pod with the same name")]
    [InlineData("pod not ready")]
    [InlineData("node not ready")]
    [InlineData("no API access")]
    [InlineData("size limit")]
    public void IP_is_unknown_without_a_current_report_of_its_owner(string fault)
    {
        Inject(fault, "a");

        var cause = HasCause(cluster.Evaluate(Ip), HealthState.Unknown, "HealthDataMissing");
        Assert.Contains("on node a ", cause.Diagnostic.Message, StringComparison.Ordinal);
        Assert.Contains(cluster.Evaluate().Unchecked, item => item.Contains("of node a ", StringComparison.Ordinal));
    }

    [Fact]
    public void Missing_report_of_another_node_is_listed_but_leaves_the_IP_announced()
    {
        Inject("no report", "b");

        IsAnnounced(cluster.Evaluate(Ip));
        Assert.Contains(cluster.Evaluate().Unchecked, item => item.Contains("of node b ", StringComparison.Ordinal));
    }

    [Fact]
    public void Unreadable_reports_or_objects_give_unknown_and_are_listed()
    {
        var input = cluster.CreateInput();
        HealthInput[] inputs =
        [
            input with { Reports = [], ReportsError = "forbidden" },
            input with { Nodes = [], ObjectsError = "forbidden" },
        ];

        Assert.All(inputs.Select(HealthEvaluator.Evaluate), health =>
        {
            HasCause(Assert.Single(health.Addresses.Values), HealthState.Unknown, "HealthDataMissing");
            Assert.Contains(health.Unchecked, item => item.Contains("forbidden", StringComparison.Ordinal));
        });
    }

    [Fact]
    public void Last_report_of_a_dead_owner_does_not_count_as_a_reply()
    {
        Vote("b", "a", "Gone");
        Vote("c", "a", "Gone");
        HasCause(cluster.Evaluate(Ip), HealthState.Down, "AnnouncementMissing");

        cluster.Reply("b", Ip);
        IsAnnounced(cluster.Evaluate(Ip));
        Assert.Equal("b", cluster.Evaluate(Ip).Layer2Nodes.Join());
    }

    [Theory]
    [InlineData("Present")]
    [InlineData(null)]
    public void IP_is_unknown_while_an_eligible_node_has_not_reported_the_failure_of_the_owner(string? oldStatus)
    {
        var large = new TestCluster("a", "b", "c", "d").AddL2Advertisement().AddService("web", Ip, "c").Reply("a", Ip);
        foreach (var voter in new[] { "c", "d" })
            large.ReportPeer(voter, new MembershipPeer { Node = "a", Status = "Gone", IsKernelDead = true });
        if (oldStatus is not null)
            large.ReportPeer("b", new MembershipPeer { Node = "a", Status = oldStatus });

        var cause = HasCause(large.Evaluate(Ip), HealthState.Unknown, "HealthDataMissing");
        Assert.Contains("of node b ", cause.Diagnostic.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void IP_is_unknown_while_the_successor_has_not_reported_that_the_owner_has_left()
    {
        cluster.Pods.Remove("a");
        cluster.Reports.Remove("a");
        Vote("b", "a", "Present");

        HasCause(cluster.Evaluate(Ip), HealthState.Unknown, "HealthDataMissing");
    }

    [Fact]
    public void Endpoints_on_a_running_node_without_peers_or_a_gateway_are_degraded_but_not_down()
    {
        Vote("a", "c", "Gone");
        Vote("b", "c", "Gone");
        cluster.ChangeReport("c", report => report with { Membership = new() { Phase = "Isolated" } });

        Assert.Equal([ReportState.Current], GetStates("c"));
        HasCause(cluster.Evaluate(Ip), HealthState.Degraded, "NodeDead");

        ChangeSpeaker("c", speaker => speaker with { NotReadyReason = "no usable interface" });
        HasCause(cluster.Evaluate(Ip), HealthState.Down, "NodeDead");
    }

    [Fact]
    public void Isolated_node_stays_cut_off_after_it_has_timed_its_peers_out()
    {
        cluster.ChangeReport("c", report => report with { Membership = new() { Phase = "Isolated" } });
        foreach (var peer in new[] { "a", "b" })
        {
            Vote(peer, "c", "Gone");
            Vote("c", peer, "Gone");
        }

        Assert.Equal([ReportState.Current], GetStates("a"));
        Assert.Contains("NodeDead", cluster.Summarize(Ip), StringComparison.Ordinal);
    }

    [Fact]
    public void Nodes_that_die_together_do_not_refute_the_survivor()
    {
        Vote("a", "b", "Present");
        Vote("b", "a", "Present");
        Vote("c", "a", "Gone");
        Vote("c", "b", "Gone");

        Assert.Equal([ReportState.NodeDead, ReportState.NodeDead, ReportState.Current], GetStates("a", "b", "c"));
    }

    [Fact]
    public void Node_is_not_dead_if_as_many_peers_reach_it()
    {
        Vote("b", "a", "Gone");
        Vote("c", "a", "Present");

        Assert.Equal([ReportState.Current], GetStates("a"));
    }

    [Fact]
    public void Nodes_that_report_each_other_as_dead_are_a_split_brain()
    {
        Vote("a", "b", "Gone");
        Vote("b", "a", "Gone");
        cluster.Reply("b", Ip);

        Assert.Equal(HealthState.Degraded, cluster.Evaluate(Ip).State);
        Assert.Contains("SplitBrain", cluster.Summarize(Ip), StringComparison.Ordinal);
    }

    [Fact]
    public void IP_is_down_when_every_speaker_is_crashing()
    {
        var crashing = new ContainerStatus(3, new ContainerState(new ContainerWaiting("CrashLoopBackOff")));
        foreach (var (node, pod) in cluster.Pods.ToList())
            cluster.Pods[node] = pod with { Status = new PodStatus("Running", ContainerStatuses: [crashing]) };

        HasCause(cluster.Evaluate(Ip), HealthState.Down, "NoSpeaker");
    }

    [Theory]
    [InlineData("Unhealthy")]
    [InlineData("Stopped")]
    public void Failing_kube_proxy_check_is_a_warning_for_the_IPs_of_its_node(string status)
    {
        cluster.AddService("other", "192.0.2.101", "c").Reply("b", "192.0.2.101");
        ChangeSpeaker("a", speaker => speaker with { KubeProxy = status });
        ChangeSpeaker("b", speaker => speaker with { KubeProxy = "Running" });

        Assert.Equal("Announced KubeProxyUnhealthy", cluster.Summarize(Ip));
        Assert.Equal("Announced", cluster.Summarize("192.0.2.101"));
    }

    [Theory]
    [InlineData("Stopped", true)]
    [InlineData("Running", false)]
    public void Stopped_kube_proxy_of_a_NotReady_node_is_a_warning_that_spares_the_IPs_of_other_nodes(
        string status, bool isReported)
    {
        ChangeSpeaker("b", speaker => speaker with { KubeProxy = status });
        Inject("node not ready", "b");

        Assert.Equal(
            isReported, cluster.Evaluate().ClusterFindings.Any(finding => finding.Code == "KubeProxyUnhealthy"));
        Assert.Equal("Announced", cluster.Summarize(Ip));
    }

    [Fact]
    public void Stale_report_is_a_problem_and_its_statements_about_peers_are_ignored()
    {
        Inject("no API access", "b");
        cluster.ReportPeer("b", new MembershipPeer { Node = "a", Status = "Gone", IsReportStale = true });

        Assert.Equal([ReportState.Current, ReportState.Stale], GetStates("a", "b"));
        Assert.Contains(cluster.Evaluate().ClusterFindings, finding => finding.Code == "SpeakerUnhealthy");
    }

    [Fact]
    public void Node_that_has_never_reached_its_peers_through_a_firewall_is_not_dead()
    {
        foreach (var peer in new[] { "a", "b" })
        {
            Vote(peer, "c", "Gone");
            Vote("c", peer, "Unheard");
        }

        Assert.Equal([ReportState.Current], GetStates("c"));
    }

    [Fact]
    public void Speaker_failure_on_a_node_that_blocks_ICMP_does_not_make_its_endpoints_down()
    {
        cluster.ReportPeer("a", new MembershipPeer { Node = "c", Status = "Gone", IsKernelDead = false });
        HasCause(cluster.Evaluate(Ip), HealthState.Degraded, "NodeDead");

        Inject("pod not ready", "c");
        IsAnnounced(cluster.Evaluate(Ip));
    }

    [Fact]
    public void Speaker_that_has_left_because_it_lost_its_link_still_reports_the_cause()
    {
        Inject("pod not ready", "b");
        ChangeSpeaker("b", speaker => speaker with { NotReadyReason = "no usable interface" });
        Vote("a", "b", "Leaving");

        Assert.Contains(cluster.Evaluate().ClusterFindings, finding => finding.Code == "SpeakerUnhealthy");
    }

    private void ChangeSpeaker(string node, Func<SpeakerSection, SpeakerSection> change) =>
        cluster.ChangeReport(node, report => report with { Speaker = change(report.Speaker) });

    private IEnumerable<ReportState> GetStates(params string[] nodes) =>
        nodes.Select(node => cluster.Evaluate().Nodes[new NodeName(node)].State);

    private void Vote(string voter, string target, string status) => cluster.ReportPeer(
        voter, new MembershipPeer { Node = target, Status = status, IsKernelDead = status == "Gone" });

    private void Inject(string fault, string node)
    {
        var pod = cluster.Pods[node];
        switch (fault)
        {
            case "no report":
                cluster.Reports.Remove(node);
                break;
            case "earlier pod":
                cluster.Pods[node] = pod with { Metadata = pod.Metadata with { Name = "new", Uid = "new" } };
                break;
            case "earlier pod with the same name":
                cluster.Pods[node] = pod with { Metadata = pod.Metadata with { Uid = "new" } };
                break;
            case "pod not ready":
                cluster.Pods[node] = pod with { Status = new PodStatus("Running") };
                break;
            case "node not ready":
                cluster.Nodes[node] = cluster.Nodes[node] with { Status = new NodeStatus() };
                break;
            case "no API access":
                cluster.ReportPeer("c", new MembershipPeer { Node = node, Status = "Present", IsReportStale = true });
                break;
            default:
                cluster.ChangeReport(node, report => report with { Layer2 = new() { OmittedAddresses = 1 } });
                break;
        }
    }
}
