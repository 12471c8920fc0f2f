using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Inputs;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Inputs;

/// <summary>Tests how <see cref="FactsReader"/> converts Kubernetes objects to the inputs of placement.</summary>
public sealed class FactsReaderTests
{
    private static readonly DateTimeOffset PodStartTime = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Service_facts_contain_everything_that_placement_needs()
    {
        var facts = Read(CreateService("LoadBalancer", "10.0.0.1", "fd00::1"), "")!;

        Assert.Equal(new ServiceName("ns", "web"), facts.Name);
        Assert.Equal(["10.0.0.1", "fd00::1"], facts.Addresses.Select(address => address.ToString()));
        Assert.Equal(ExternalTrafficPolicy.Local, facts.TrafficPolicy);
        Assert.Equal("app=x", facts.Labels.ToString());
        Assert.Equal(new PoolName("first"), facts.RecordedPool);
        Assert.True(facts.AllowsSharedIp);
    }

    [Fact]
    public void Service_is_ignored_when_it_has_no_IP_or_a_different_type_or_class()
    {
        Assert.Null(Read(CreateService("LoadBalancer"), ""));
        Assert.Null(Read(CreateService("NodePort", "10.0.0.1"), ""));
        Assert.Null(Read(CreateService("LoadBalancer", "10.0.0.1"), "other"));
        Assert.NotNull(Read(CreateService("LoadBalancer", "10.0.0.1"), ""));
    }

    [Theory]
    [InlineData(null, null, true)]
    [InlineData(true, null, true)]
    [InlineData(false, true, true)]
    [InlineData(false, false, false)]
    [InlineData(false, null, false)]
    public void Endpoint_is_usable_when_it_is_ready_or_serving(bool? ready, bool? serving, bool isUsable)
    {
        var facts = FactsReader.Read(CreateSlice(new Endpoint
        {
            NodeName = "n1",
            Conditions = new EndpointConditions() { Ready = ready, Serving = serving },
        }))!;

        Assert.Equal(isUsable, facts.HasUsableEndpoint);
        Assert.Equal(isUsable ? ["n1"] : [], facts.Nodes.Select(node => node.Value));
        var expectedReadyCount = ready == false ? 0 : 1;
        Assert.Equal(isUsable ? [expectedReadyCount] : [], facts.ReadyCounts);
        Assert.Equal(isUsable && ready == false ? ["n1"] : [], facts.TerminatingNodes.Select(node => node.Value));
    }

    [Fact]
    public void Endpoints_without_a_node_or_conditions_are_usable_and_each_node_is_listed_once()
    {
        var facts = FactsReader.Read(CreateSlice(
            new Endpoint(), new Endpoint { NodeName = "n2" }, new Endpoint { NodeName = "n1" },
            new Endpoint { NodeName = "n2" }))!;

        Assert.True(facts.HasUsableEndpoint);
        Assert.Equal(["n1", "n2"], facts.Nodes.Select(node => node.Value));
        Assert.Null(FactsReader.Read(new EndpointSlice { Metadata = new ObjectMeta() { Name = "manual" } }));
    }

    [Fact]
    public void Node_facts_contain_the_conditions_and_the_exclusion_label()
    {
        var node = new Node
        {
            Metadata = new ObjectMeta()
            {
                Name = "n1",
                Labels = CreateLabels("node.kubernetes.io/exclude-from-external-load-balancers", ""),
            },
            Status = new NodeStatus()
                { Conditions = [CreateCondition("Ready", "True"), CreateCondition("NetworkUnavailable", "True")] },
        };
        var facts = FactsReader.Read(node, default);

        Assert.Equal((true, true, true), (facts.IsReady, facts.IsNetworkUnavailable, facts.IsExcluded));
        Assert.False(FactsReader.Read(node, new EligibilityOptions(IgnoresExcludeLabel: true)).IsExcluded);
        var unreachableNode = node with
        {
            Status = new NodeStatus() { Conditions = [CreateCondition("Ready", "Unknown")] },
        };
        var unreachableFacts = FactsReader.Read(unreachableNode, new EligibilityOptions(IgnoresExcludeLabel: true));
        Assert.Equal((false, false), (unreachableFacts.IsReady, unreachableFacts.IsNetworkUnavailable));
    }

    [Fact]
    public void Cordon_applies_only_when_enabled_and_the_out_of_service_taint_always_applies()
    {
        var node = JsonSerializer.Deserialize(
            """
            {"metadata": {"name": "n1"}, "spec": {"unschedulable": true, "taints": [
             {"key": "node.kubernetes.io/out-of-service", "value": "nodeshutdown", "effect": "NoExecute"}]}}
            """,
            Kinds.Node.Json)!;
        var facts = FactsReader.Read(node, default);
        Assert.Equal((true, false), (facts.IsOutOfService, facts.IsCordoned));
        Assert.True(FactsReader.Read(node, new EligibilityOptions(DrainsOnCordon: true)).IsCordoned);
        Assert.False(FactsReader.Read(node with { Spec = new NodeSpec() }, new EligibilityOptions(DrainsOnCordon: true))
            .IsCordoned);
    }

    [Theory]
    [InlineData("True", 0, 0, true, false)]
    [InlineData("False", 0, 0, false, false)]
    [InlineData("False", 0, 1, false, false)]
    [InlineData("False", 0, 30, false, true)]
    [InlineData("False", 1, 0, false, true)]
    public void Pod_facts_show_whether_the_pod_is_Ready_and_whether_it_was_Ready_before(
        string status, int restartCount, int secondsAfterStart, bool isReady, bool wasReady)
    {
        var pod = new Pod
        {
            Metadata = new ObjectMeta() { Name = "speaker-x" },
            Spec = new PodSpec() { NodeName = "n1" },
            Status = new PodStatus()
            {
                StartTime = PodStartTime,
                Conditions = [CreateCondition("Ready", status, PodStartTime.AddSeconds(secondsAfterStart))],
                ContainerStatuses = [new ContainerStatus() { RestartCount = restartCount }],
            },
        };
        var facts = FactsReader.Read(pod, PodStartTime.AddSeconds(40))!;

        Assert.Equal((new NodeName("n1"), isReady, wasReady), (facts.Node, facts.IsReady, facts.WasReady));
        Assert.Equal(TimeSpan.FromSeconds(40 - secondsAfterStart), facts.TimeSinceTransition);
        Assert.Null(FactsReader.Read(pod with { Spec = new PodSpec() }, PodStartTime));
        Assert.False(FactsReader.Read(pod with { Status = new PodStatus() }, PodStartTime)!.WasReady);
    }

    private static ServiceFacts? Read(Service service, string loadBalancerClass) =>
        FactsReader.Read(service, ServiceParser.Parse(service), loadBalancerClass);

    private static Service CreateService(string type, params string[] addresses) => new()
    {
        Metadata = new ObjectMeta()
        {
            Namespace = "ns",
            Name = "web",
            Labels = CreateLabels("app", "x"),
            Annotations = new Dictionary<string, string>
            {
                ["metallb.io/ip-allocated-from-pool"] = "first",
                ["metallb.universe.tf/allow-shared-ip"] = "key",
            },
        },
        Spec = new ServiceSpec() { Type = type, ExternalTrafficPolicy = "Local" },
        Status = new ServiceStatus()
        {
            LoadBalancer =
                new LoadBalancerStatus() { Ingress = [.. addresses.Select(ip => new LoadBalancerIngress { Ip = ip })] },
        },
    };

    private static EndpointSlice CreateSlice(params Endpoint[] endpoints) => new()
    {
        Metadata = new ObjectMeta()
        {
            Namespace = "ns",
            Name = "web-1",
            Labels = CreateLabels("kubernetes.io/service-name", "web"),
        },
        Endpoints = endpoints,
    };

    private static Condition CreateCondition(string type, string status, DateTimeOffset? transitionTime = null) =>
        new Condition() { Type = type, Status = status, LastTransitionTime = transitionTime };

    private static Dictionary<string, string> CreateLabels(string key, string value) => new() { [key] = value };
}
