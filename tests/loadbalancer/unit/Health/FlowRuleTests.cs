using Clarion.Api.Core;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Health;

namespace Clarion.Tests.Unit.Health;

public sealed class FlowRuleTests
{
    private const string Address = "192.0.2.100";

    private readonly TestCluster cluster = new TestCluster("n1", "n2", "n3")
        .AddL2Advertisement().AddService("db", Address, "n1", "n2").Reply("n1", Address)
        .Annotate("db", Annotations.StableFlows, "true");

    public FlowRuleTests()
    {
        foreach (var (node, pod) in cluster.Pods.ToList())
        {
            Container[] containers = [new Container { Name = "speaker", Args = ["--stable-flows"] }];
            cluster.Pods[node] = pod with { Spec = pod.Spec with { Containers = containers } };
            Change(node, _ => new StableFlowsSection
            {
                IsEnabled = true,
                Reason = "Stable",
                Interfaces = ["eth0"],
                Addresses = [Address],
            });
        }
    }

    [Fact]
    public void Service_is_announced_when_every_node_confirms_its_rules_and_paths()
    {
        FindingAssert.IsAnnounced(cluster.Evaluate(Address));
        Assert.Equal("Flows are stable and carried by n1, n2.", cluster.EvaluateService("db").Flows!.Message);
    }

    [Fact]
    public void Node_with_IPVS_degrades_the_IP()
    {
        Change("n2", section => section with { Reason = "IpvsDataPlane", Detail = "kube-ipvs0", Addresses = [] });

        AssertCause(HealthState.Degraded, "IpvsDataPlane", "Node n2 serves Services with IPVS (kube-ipvs0)");
    }

    [Theory]
    [InlineData("Blocked", 7947, "PathBlocked", "to node n2 (192.0.2.12) through the tunnel on UDP port 7947")]
    [InlineData("LargePacketsBlocked", null, "MtuBlackHole", "1500 bytes forwarded from node n3 to node n2")]
    [InlineData("NoResponse", 7946, "PathBlocked", "from node n3 to node n2 (192.0.2.12) on UDP port 7946")]
    [InlineData("RepliesBlocked", null, "PathBlocked", "node n2 sends from a load balancer IP")]
    public void Failed_path_is_reported_with_its_nodes_and_port(string state, int? port, string reason, string text)
    {
        ReportPath("n3", new StableFlowsPath { Address = "192.0.2.12", State = state, Port = port, Bytes = 1500 });

        AssertCause(HealthState.Degraded, reason, text);
    }

    [Theory]
    [InlineData("FragmentsBlocked", "PathBlocked")]
    [InlineData("DontFragmentSet", "MtuBlackHole")]
    public void Fragmentation_problem_affects_only_Services_with_UDP_ports(string state, string reason)
    {
        ReportPath("n1", new StableFlowsPath { Address = "192.0.2.12", State = state, Bytes = 1450 });
        FindingAssert.IsAnnounced(cluster.Evaluate(Address));

        ServicePort[] ports = [new ServicePort(Port: 53) { Protocol = "UDP" }];
        cluster.ChangeService("db", service => service with { Spec = service.Spec with { Ports = ports } });

        AssertCause(HealthState.Degraded, reason, "1450 bytes");
    }

    [Fact]
    public void Failed_path_to_a_node_without_pods_of_the_Service_is_ignored()
    {
        ReportPath("n1", new StableFlowsPath { Address = "192.0.2.13", State = "Blocked" });

        FindingAssert.IsAnnounced(cluster.Evaluate(Address));
    }

    [Fact]
    public void State_is_unknown_until_a_node_has_probed_its_paths()
    {
        Change("n3", section => section with { Addresses = [] });

        AssertCause(HealthState.Unknown, "PathNotVerified", "node n3");
    }

    [Fact]
    public void Node_without_a_speaker_is_reported_only_if_it_runs_pods_of_the_Service()
    {
        cluster.Pods.Remove("n3");
        FindingAssert.IsAnnounced(cluster.Evaluate(Address));

        cluster.Pods.Remove("n2");
        Change("n1", section => section with { NodesWithoutSpeaker = ["n2"] });

        AssertCause(HealthState.Degraded, "PodsWithoutSpeaker", "Node n2 runs pods");
    }

    [Fact]
    public void Fallback_for_a_speaker_that_still_reports_degrades_the_IP()
    {
        Change("n1", section => section with { NodesWithoutSpeaker = ["n2"] });

        Assert.Equal("PodsWithoutSpeaker", cluster.EvaluateService("db").Flows!.Reason.Code);
    }

    [Fact]
    public void Gap_between_two_speaker_pods_is_not_a_fallback()
    {
        cluster.Pods.Remove("n2");

        AssertCause(HealthState.Unknown, "PathNotVerified", "Node n2");
    }

    [Fact]
    public void Speaker_that_does_not_start_degrades_the_IP_once_another_node_falls_back()
    {
        cluster.Pods["n2"] = cluster.Pods["n2"] with { Status = new("Pending") };
        Assert.Equal("PathNotVerified", cluster.EvaluateService("db").Flows!.Reason.Code);

        Change("n1", section => section with { NodesWithoutSpeaker = ["n2"] });

        Assert.Equal("PodsWithoutSpeaker", cluster.EvaluateService("db").Flows!.Reason.Code);
    }

    [Fact]
    public void Failed_path_to_a_carrier_that_is_not_Ready_is_reported()
    {
        var node = cluster.Nodes["n2"];
        cluster.Nodes["n2"] = node with { Status = node.Status with { Conditions = [] } };
        ReportPath("n1", new StableFlowsPath { Address = "192.0.2.12", State = "Blocked" });

        Assert.Equal("PathBlocked", cluster.EvaluateService("db").Flows!.Reason.Code);
    }

    [Fact]
    public void Layer_2_IP_on_an_interface_that_the_rules_ignore_is_degraded()
    {
        Change("n1", section => section with { Interfaces = ["wg0"] });

        AssertCause(HealthState.Degraded, "UnlistedInterface", "node n1 on interface eth0");
    }

    [Fact]
    public void BGP_next_hop_on_an_interface_that_the_rules_ignore_is_degraded()
    {
        cluster.Configuration = cluster.Configuration with { L2Advertisements = [] };
        cluster.ChangeReport("n1", report => report with { Layer2 = new Layer2Section() })
            .AddPeer("router").AddBgpAdvertisement()
            .AddSession("n1", TestCluster.Established("router", $"{Address}/32"));
        Assert.Null(cluster.EvaluateService("db").Flows!.Cause);

        Change("n1", section => section with { Interfaces = ["wg0"] });

        Assert.Equal("UnlistedInterface", cluster.EvaluateService("db").Flows!.Reason.Code);
    }

    private void AssertCause(HealthState state, string reason, string text)
    {
        var finding = FindingAssert.HasCause(cluster.Evaluate(Address), state, reason);
        Assert.Contains(text, finding.Diagnostic.Message, StringComparison.Ordinal);
        Assert.Equal(finding.Format(), cluster.EvaluateService("db").Flows!.Message);
    }

    private void ReportPath(string node, StableFlowsPath path) =>
        Change(node, section => section with { Paths = [path] });

    private void Change(string node, Func<StableFlowsSection, StableFlowsSection> change) =>
        cluster.ChangeReport(node, report => report with { StableFlows = change(report.StableFlows) });
}
