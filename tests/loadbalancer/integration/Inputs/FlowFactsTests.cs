using System.Collections.Immutable;
using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Flows.Planning;
using Clarion.Inputs.Flows;
using Clarion.Membership;
using Clarion.Primitives;
using Clarion.Speaker.Flows;

namespace Clarion.Tests.Integration.Inputs;

/// <summary>Tests reading the Service and node state from which stable flows are planned.</summary>
public sealed class FlowFactsTests
{
    private const string ReadyStatus = """ "status": {"conditions": [{"type": "Ready", "status": "True"}]} """;

    private static readonly Node OtherNode =
        JsonSerializer.Deserialize($$"""{"metadata": {"name": "n2"}, {{ReadyStatus}} }""", ApiJson.Default.Node)!;

    [Theory]
    [InlineData("yes", "false", "Invalid value \"yes\" in annotation clarion-lb.dev/stable-flows.")]
    [InlineData("true", "1", "Invalid value \"1\" in annotation clarion-lb.dev/spread.")]
    public void Invalid_annotation_is_reported_with_its_name_and_value(
        string stableFlows, string spread, string expectedDetail)
    {
        var service = Assert.Single(FlowServices.Read([CreateService(stableFlows, spread, "TCP")], [], ""));

        Assert.Equal(expectedDetail, FlowPlan.Create(service, []).Detail);
    }

    [Theory]
    [InlineData("true", "true", "UDP", null)]
    [InlineData("yes", "false", "TCP", FlowReason.InvalidAnnotation)]
    [InlineData("false", "true", "TCP", FlowReason.InvalidAnnotation)]
    [InlineData("true", "false", "SCTP", FlowReason.ServiceUnsupported)]
    public void Service_with_invalid_flow_settings_is_rejected(
        string stableFlows, string spread, string protocol, FlowReason? expectedReason) =>
        Assert.Equal(expectedReason,
            Assert.Single(FlowServices.Read([CreateService(stableFlows, spread, protocol)], [], ""))
                .ValidationError?.Reason);

    [Fact]
    public void Spreading_is_rejected_when_the_IP_can_be_shared()
    {
        var service = CreateService("true", "true", "TCP");
        var annotations = service.Metadata.Annotations!.Append(
            new KeyValuePair<string, string>("metallb.io/allow-shared-ip", "db")).ToDictionary();
        service = service with { Metadata = service.Metadata with { Annotations = annotations } };
        Assert.Equal(
            FlowReason.InvalidAnnotation, Assert.Single(FlowServices.Read([service], [], "")).ValidationError?.Reason);
    }

    [Fact]
    public void Services_beyond_the_limit_are_rejected()
    {
        var services = Enumerable.Repeat(CreateService("true", "false", "TCP"), FlowPlan.MaxServices + 1);
        Assert.Equal(
            [null, FlowReason.ServiceUnsupported],
            FlowServices.Read(services, [], "").TakeLast(2).Select(service => service.ValidationError?.Reason));
    }

    [Fact]
    public void Speaker_report_can_be_read_by_other_nodes()
    {
        NodeFlowReport report = new(FlowReason.StrictReversePath, "eth0");
        Assert.Equal(report, CreateFlowNodes(report).Read(OtherNode).Report);
    }

    [Fact]
    public void Node_participates_for_five_minutes_after_its_speaker_dies_but_a_dead_node_needs_a_speaker_to_rejoin()
    {
        var participants = new FlowParticipants(new NodeName("n1"));
        bool IsParticipant(MemberStatus status, int minute) => participants.Update(
            [OtherNode], CreateFlowNodes(new NodeFlowReport(FlowReason.Stable)),
            CreateMembership(status), Instant.Zero + TimeSpan.FromMinutes(minute)).Count == 1;

        Assert.True(IsParticipant(MemberStatus.Silent, 0));
        Assert.False(IsParticipant(MemberStatus.Gone, 0));
        Assert.False(IsParticipant(MemberStatus.Silent, 0));
        Assert.True(IsParticipant(MemberStatus.Present, 0));
        Assert.True(IsParticipant(MemberStatus.SpeakerGone, 4));
        Assert.False(IsParticipant(MemberStatus.SpeakerGone, 5));
    }

    [Theory]
    [InlineData(false, MemberStatus.Unknown, 30)]
    [InlineData(true, MemberStatus.SpeakerGone, 300)]
    public void Node_with_a_stopped_speaker_causes_a_fallback(bool hasStarted, MemberStatus status, int second)
    {
        var participants = new FlowParticipants(new NodeName("n1"));
        var pod = JsonSerializer.Deserialize("""{"spec": {"nodeName": "n2"}}""", ApiJson.Default.Pod)!;
        var flowNodes = new FlowNodes([pod], []);

        Assert.False(CausesFallback(participants, flowNodes, hasStarted ? MemberStatus.Present : status, 0));
        Assert.False(CausesFallback(participants, flowNodes, status, second - 1));
        Assert.True(CausesFallback(participants, flowNodes, status, second));
        Assert.False(CausesFallback(participants, flowNodes, MemberStatus.Present, second + 1));
    }

    [Theory]
    [InlineData(false, MemberStatus.Unknown, 0, true)]
    [InlineData(false, MemberStatus.Silent, 0, true)]
    [InlineData(false, MemberStatus.Present, 0, false)]
    [InlineData(true, MemberStatus.Silent, 29, false)]
    [InlineData(true, MemberStatus.Leaving, 29, false)]
    [InlineData(true, MemberStatus.Leaving, 30, true)]
    [InlineData(true, MemberStatus.SpeakerGone, 15, true)]
    [InlineData(true, MemberStatus.Gone, 15, false)]
    public void Speaker_counts_as_stopped_unless_it_is_restarting_or_its_node_is_dead(
        bool hasStarted, MemberStatus status, int second, bool expected)
    {
        var participants = new FlowParticipants(new NodeName("n1"));
        var pod = JsonSerializer.Deserialize("""{"spec": {"nodeName": "n2"}}""", ApiJson.Default.Pod)!;
        var flowNodes = new FlowNodes([pod], []);
        CausesFallback(participants, flowNodes, hasStarted ? MemberStatus.Present : status, 0);

        Assert.False(CausesFallback(participants, flowNodes, status, second));

        var stopped = participants.FindStoppedSpeakers(
            [OtherNode], flowNodes, CreateMembership(status), Instant.Zero + TimeSpan.FromSeconds(second));
        Assert.Equal(expected, stopped.Contains(new NodeName("n2")));
    }

    [Fact]
    public void Dead_node_that_still_looks_Ready_causes_no_fallback()
    {
        var participants = new FlowParticipants(new NodeName("n1"));
        var flowNodes = CreateFlowNodes(new NodeFlowReport(FlowReason.Stable));

        Assert.False(CausesFallback(participants, flowNodes, MemberStatus.Gone, 0));
        Assert.False(CausesFallback(participants, flowNodes, MemberStatus.Gone, 50));
    }

    private static bool CausesFallback(FlowParticipants participants, FlowNodes nodes, MemberStatus status, int second)
    {
        var now = Instant.Zero + TimeSpan.FromSeconds(second);
        participants.Update([OtherNode], nodes, CreateMembership(status), now);
        return participants.FindNodesWithoutSpeaker([OtherNode], nodes, now).Count > 0;
    }

    private static MembershipState CreateMembership(MemberStatus status) =>
        new(default, ImmutableSortedDictionary<NodeName, MemberStatus>.Empty.Add(new NodeName("n2"), status));

    private static FlowNodes CreateFlowNodes(NodeFlowReport report)
    {
        var speaker = JsonSerializer.Deserialize(
            $$"""{"spec": {"nodeName": "n2", "containers": [{"args": ["--stable-flows"]}]}, {{ReadyStatus}} }""",
            ApiJson.Default.Pod)!;
        var state = new ConfigurationState
        {
            Metadata =
                new Api.Meta.ObjectMeta() { Labels = new Dictionary<string, string> { [Labels.NodeName] = "n2" } },
            Status = new ConfigurationStateStatus() { Conditions = [FlowNodes.CreateCondition(report)] },
        };
        return new FlowNodes([speaker], [state]);
    }

    private static Service CreateService(string stableFlows, string spread, string protocol) =>
        JsonSerializer.Deserialize(
        $$"""
        {"metadata": {"name": "db", "namespace": "a",
          "annotations": {"clarion-lb.dev/stable-flows": "{{stableFlows}}", "clarion-lb.dev/spread": "{{spread}}"} },
         "spec": {"type": "LoadBalancer", "clusterIPs": ["10.96.0.9"], "ipFamilies": ["IPv4"],
          "ports": [{"port": 1, "protocol": "{{protocol}}"}]},
         "status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.1"}]} } }
        """, ApiJson.Default.Service)!;
}
