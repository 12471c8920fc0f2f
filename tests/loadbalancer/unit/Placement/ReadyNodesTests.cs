using Clarion.Placement.Cluster;
using Clarion.Placement.Readiness;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

public sealed class ReadyNodesTests
{
    private readonly ReadyNodes readyNodes = new();
    private readonly Outbox<ReadinessChange> outbox = new();

    [Fact]
    public void Node_with_a_Ready_speaker_is_ready()
    {
        Handle(0, Observed(Node("n1")), Observed(Node("n2")), ReadyPod("n1"), UnreadyPod("n2"));

        Assert.Equal("n1", ReadyNodeNames);
        Assert.Equal([new ReadinessChange(new NodeName("n1"), true)], outbox.Items.ToArray());
        Assert.Null(readyNodes.NextDeadline);
    }

    [Fact]
    public void Node_stays_ready_for_15_seconds_after_its_speaker_becomes_unready()
    {
        Handle(0, Observed(Node("n1")), ReadyPod("n1"));
        Handle(10, UnreadyPod("n1"));

        Assert.Equal(At(25), readyNodes.NextDeadline);
        Assert.Equal("n1", AdvanceAndGetReadyNodes(24.999));
        Assert.Equal("", AdvanceAndGetReadyNodes(25));
        Assert.Null(readyNodes.NextDeadline);
    }

    [Fact]
    public void Previous_announcer_has_15_seconds_to_start_when_all_speakers_restart()
    {
        var previousOwners = SnapshotDictionary<IpAddress, NodeName>.Empty.SetItem(
            IpAddress.ParseOrThrow("10.0.0.1"), new("n1"));
        Handle(0, Observed(Node("n1")), Observed(Node("n2")), UnreadyPod("n1"), UnreadyPod("n2"),
            new PlacementInput.AnnouncersUpdated(previousOwners) { AreRestarting = true });

        Assert.Equal("n1", AdvanceAndGetReadyNodes(14.999));
        Assert.Equal("", AdvanceAndGetReadyNodes(15));
    }

    [Fact]
    public void Speaker_that_recovers_within_15_seconds_causes_no_change()
    {
        Handle(0, Observed(Node("n1")), ReadyPod("n1"));
        outbox.Clear();
        Handle(10, UnreadyPod("n1"));
        Handle(20, ReadyPod("n1"));

        Assert.Equal("n1", AdvanceAndGetReadyNodes(100));
        Assert.Equal(0, outbox.Count);
    }

    [Fact]
    public void Node_stays_ready_while_its_speaker_pod_is_replaced()
    {
        Handle(0, Observed(Node("n1")), ReadyPod("n1"));
        Handle(10, new PlacementInput.SpeakerPodRemoved("speaker-n1"));
        Handle(12, CreatePodInput("speaker-new", "n1", false));

        Assert.Equal(At(25), readyNodes.NextDeadline);
        Handle(14, CreatePodInput("speaker-new", "n1", true));
        Assert.Equal("n1", AdvanceAndGetReadyNodes(100));
    }

    [Fact]
    public void Node_stays_ready_while_one_of_two_speaker_pods_is_Ready()
    {
        Handle(0, Observed(Node("n1")), ReadyPod("n1"), CreatePodInput("speaker-new", "n1", true));
        Handle(10, new PlacementInput.SpeakerPodRemoved("speaker-n1"));

        Assert.Null(readyNodes.NextDeadline);
        Assert.Equal("n1", ReadyNodeNames);
    }

    [Fact]
    public void NotReady_node_is_removed_immediately_and_returns_when_its_speaker_is_Ready()
    {
        Handle(0, Observed(Node("n1")), Observed(Node("n2")), ReadyPod("n1"), ReadyPod("n2"));
        Handle(10, Observed(Node("n1") with { IsReady = false }), UnreadyPod("n1"));
        Assert.Equal("n2", ReadyNodeNames);

        Handle(12, Observed(Node("n1")));
        Assert.Equal("n2", ReadyNodeNames);
        Handle(13, ReadyPod("n1"));
        Assert.Equal("n1 n2", ReadyNodeNames);
    }

    [Fact]
    public void Deleted_node_is_removed_immediately()
    {
        Handle(0, Observed(Node("n1")), Observed(Node("n2")), ReadyPod("n1"), ReadyPod("n2"));
        Handle(10, new PlacementInput.NodeRemoved(new NodeName("n1")));

        Assert.Equal("n2", ReadyNodeNames);
    }

    [Theory]
    [InlineData(-100, 15)]
    [InlineData(0, 15)]
    [InlineData(4, 11)]
    [InlineData(14.5, 0.5)]
    public void Initial_sync_gives_a_recently_Ready_speaker_the_rest_of_its_grace_period(
        double secondsSinceTransition, double remainingSeconds)
    {
        Handle(0, Observed(Node("n1")), UnreadyPod("n1", wasReady: true, secondsSinceTransition));

        Assert.Equal("n1", ReadyNodeNames);
        Assert.Equal(At(remainingSeconds), readyNodes.NextDeadline);
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 15)]
    [InlineData(true, 1000)]
    public void Initial_sync_excludes_a_speaker_that_was_never_Ready_or_is_past_its_grace_period(
        bool wasReady, double secondsSinceTransition)
    {
        Handle(0, Observed(Node("n1")), UnreadyPod("n1", wasReady, secondsSinceTransition));

        Assert.Equal("", ReadyNodeNames);
    }

    [Fact]
    public void Initial_sync_excludes_NotReady_nodes()
    {
        Handle(0, Observed(Node("n1") with { IsReady = false }), Observed(Node("n2")), ReadyPod("n1"), ReadyPod("n2"));

        Assert.Equal("n2", ReadyNodeNames);
    }

    [Fact]
    public void No_node_is_removed_while_all_nodes_are_NotReady()
    {
        Handle(0, Observed(Node("n1")), Observed(Node("n2")), ReadyPod("n1"), ReadyPod("n2"));
        Handle(10, Observed(Node("n1") with { IsReady = false }), Observed(Node("n2") with { IsReady = false }),
            UnreadyPod("n1"), UnreadyPod("n2"));

        Assert.Equal("n1 n2", AdvanceAndGetReadyNodes(1000));
        Assert.Null(readyNodes.NextDeadline);
    }

    [Fact]
    public void Initial_sync_uses_pod_readiness_when_all_nodes_are_NotReady()
    {
        Handle(0, Observed(Node("n1") with { IsReady = false }), Observed(Node("n2") with { IsReady = false }),
            ReadyPod("n1"), UnreadyPod("n2"));

        Assert.Equal("n1", ReadyNodeNames);
    }

    [Fact]
    public void Other_nodes_have_30_seconds_to_recover_after_the_first_node_is_Ready_again()
    {
        Handle(0, Observed(Node("n1")), Observed(Node("n2")), ReadyPod("n1"), ReadyPod("n2"));
        Handle(10, Observed(Node("n1") with { IsReady = false }), Observed(Node("n2") with { IsReady = false }),
            UnreadyPod("n1"), UnreadyPod("n2"));
        Handle(100, Observed(Node("n1")));

        Assert.Equal("n1 n2", AdvanceAndGetReadyNodes(129.999));
        Handle(129.999, ReadyPod("n1"));
        Assert.Equal("n1", AdvanceAndGetReadyNodes(130));
        Assert.Null(readyNodes.NextDeadline);
    }

    [Fact]
    public void No_node_is_removed_during_an_API_outage_or_for_30_seconds_after_it()
    {
        Handle(0, Observed(Node("n1")), Observed(Node("n2")), ReadyPod("n1"), ReadyPod("n2"));
        Handle(1, UnreadyPod("n2"));
        Handle(2, new PlacementInput.ApiServerLost());
        Assert.Equal("n1 n2", AdvanceAndGetReadyNodes(1000));

        Handle(1000, new PlacementInput.ApiServerRecovered(), Observed(Node("n1") with { IsReady = false }));
        Assert.Equal("n1 n2", AdvanceAndGetReadyNodes(1029.999));
        Assert.Equal("", AdvanceAndGetReadyNodes(1030));
    }

    [Fact]
    public void Initial_sync_after_an_API_outage_uses_pod_readiness_for_30_seconds()
    {
        Handle(0, Observed(Node("n1")), Observed(Node("n2") with { IsReady = false }), ReadyPod("n1"),
            UnreadyPod("n2", wasReady: true, sinceSeconds: 1), new PlacementInput.ApiServerRecovered());

        Assert.Equal("n1 n2", AdvanceAndGetReadyNodes(29.999));
        Assert.Equal("n1", AdvanceAndGetReadyNodes(30));
    }

    [Fact]
    public void Speaker_that_becomes_unready_after_an_API_outage_gets_the_full_15_seconds()
    {
        Handle(0, Observed(Node("n1")), ReadyPod("n1"));
        Handle(2, new PlacementInput.ApiServerLost());
        Handle(100, new PlacementInput.ApiServerRecovered());
        Handle(120, UnreadyPod("n1"));

        Assert.Equal("n1", AdvanceAndGetReadyNodes(134.999));
        Assert.Equal("", AdvanceAndGetReadyNodes(135));
    }

    private string ReadyNodeNames => string.Join(' ', readyNodes.Current);

    private static PlacementInput.SpeakerPodUpdated CreatePodInput(string name, string node, bool isReady) =>
        new PlacementInput.SpeakerPodUpdated(new SpeakerPodFacts(name, new NodeName(node), isReady));

    private void Handle(double seconds, params PlacementInput[] inputs) =>
        readyNodes.Handle(inputs, PlacementTestData.At(seconds), outbox);

    private string AdvanceAndGetReadyNodes(double seconds)
    {
        readyNodes.Handle([], PlacementTestData.At(seconds), outbox);
        return ReadyNodeNames;
    }
}
