using System.Collections.Immutable;
using Clarion.Membership;
using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Ownership;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using FsCheck.Fluent;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Tests that a Service without an owner is placed on the least loaded node.</summary>
public sealed class LoadTests
{
    private static readonly string[] Nodes = ["a", "b", "c", "d"];

    private readonly Outbox<ServicePlacement> outbox = new();

    [Fact]
    public void Services_spread_evenly_over_eligible_nodes_for_any_batch_sizes() =>
        Prop.ForAll(ArbMap.Default.ArbFor<byte[]>(), batchSizes =>
        {
            var planner = CreatePlanner(Nodes);
            var number = 0;
            foreach (var batchSize in batchSizes.Take(12))
            {
                Handle(planner, [.. Enumerable.Range(number, batchSize % 40).SelectMany(CreateServiceInputs)]);
                number += batchSize % 40;
                var counts = Nodes.Select(
                    node => planner.Placements.Values.Count(placement => placement.Owner == new NodeName(node)));
                Assert.True(counts.Max() - counts.Min() <= 1, string.Join(' ', counts));
                Assert.Equal(counts, Nodes.Select(node => planner.GetLoad(new NodeName(node))));
            }
        }).Verify();

    [Fact]
    public void Placement_is_independent_of_the_order_within_a_batch()
    {
        var first = CreatePlanner(Nodes);
        var second = CreatePlanner(["d", "b", "a", "c"]);
        Handle(first, [.. Enumerable.Range(0, 100).SelectMany(CreateServiceInputs)]);
        Handle(second, [.. Enumerable.Range(0, 100).Reverse().SelectMany(CreateServiceInputs)]);

        Assert.Equal(first.Placements.OrderBy(entry => entry.Key), second.Placements.OrderBy(entry => entry.Key));
    }

    [Fact]
    public void Load_of_a_group_is_the_weight_of_its_heaviest_Service()
    {
        var planner = CreatePlanner("a", "b");
        Handle(planner,
            Observed(Service("heavy", "10.0.0.1") with { Weight = 3 }), Endpoints("heavy", "a"),
            Observed(Service("co-located", "10.0.0.1")), Endpoints("co-located", "a"));
        Handle(planner, [.. Enumerable.Range(2, 3).SelectMany(CreateServiceInputs)]);

        var heavyOwner = planner.Placements[Name("heavy")].Owner;
        Assert.Equal(heavyOwner, planner.Placements[Name("co-located")].Owner);
        Assert.All(
            Enumerable.Range(2, 3),
            number => Assert.NotEqual(heavyOwner, planner.Placements[Name($"s{number}")].Owner));
        Assert.Equal((3, 3), (planner.GetLoad(new NodeName("a")), planner.GetLoad(new NodeName("b"))));
        Handle(planner, Observed(Service("heavy", "10.0.0.1")));
        Assert.Equal(1, planner.GetLoad(heavyOwner!.Value));
    }

    [Fact]
    public void Node_preference_takes_precedence_over_load()
    {
        var planner = new Planner(TimeSpan.Zero);
        Handle(planner,
            Observed(Node("a", "tier", "1")), Observed(Node("b", "tier", "1")), Observed(Node("c")),
            ReadyPod("a"), ReadyPod("b"), ReadyPod("c"),
            Observed(
                CreateConfiguration(DefaultConfiguration.Pools[0],
                    new L2Rule("all") { Preferences = [new NodePreference(5, MatchLabel("tier", "1"))] })));
        Handle(planner, [.. Enumerable.Range(0, 10).SelectMany(CreateServiceInputs)]);

        Assert.Equal((5, 5, 0), (planner.GetLoad(new NodeName("a")), planner.GetLoad(new NodeName("b")),
            planner.GetLoad(new NodeName("c"))));
        Assert.All(planner.Placements.Values, placement => Assert.Equal(PlacementReason.Preferred, placement.Reason));
    }

    [Fact]
    public void Previous_announcer_keeps_its_addresses_regardless_of_load()
    {
        var planner = CreatePlanner("a", "b");
        Handle(planner,
            [
                .. Enumerable.Range(0, 4).SelectMany(CreateServiceInputs),
                new PlacementInput.AnnouncersUpdated(Enumerable.Range(0, 3).ToSnapshotDictionary(
                    number => IpAddress.ParseOrThrow($"10.0.0.{number}"), number => new NodeName("a"))),
            ]);

        Assert.Equal((3, 1), (planner.GetLoad(new NodeName("a")), planner.GetLoad(new NodeName("b"))));
        Assert.Equal(new PlacementDecision(new NodeName("b"), PlacementReason.LeastLoaded), GetDecision(planner, "s3"));
    }

    [Fact]
    public void New_node_takes_no_existing_Services_but_gets_the_new_ones()
    {
        var planner = CreatePlanner("a", "b");
        Handle(planner, [.. Enumerable.Range(0, 10).SelectMany(CreateServiceInputs)]);
        outbox.Clear();
        Handle(planner, Observed(Node("c")), ReadyPod("c"));
        Assert.Equal(0, outbox.Count);

        Handle(planner, [.. Enumerable.Range(10, 5).SelectMany(CreateServiceInputs)]);
        Assert.Equal(5, planner.GetLoad(new NodeName("c")));
    }

    [Fact]
    public void Node_claims_an_address_itself_when_no_peer_claims_it()
    {
        var members = Nodes.ToImmutableSortedDictionary(node => new NodeName(node), _ => MemberStatus.Present);
        foreach (var self in Nodes)
        {
            var ownership = new IpOwnership(new NodeName(self), MembershipTiming.Fast, TimeSpan.Zero);
            List<PlacementInput> inputs =
            [
                Observed(DefaultConfiguration),
                .. Nodes.SelectMany(node => new[] { Observed(Node(node)), ReadyPod(node) }),
                .. CreateServiceInputs(0),
            ];
            var membership = new MembershipState(MembershipPhase.Connected, members, true) { IsReceivingClaims = true };
            ownership.Observe(membership, SnapshotDictionary<IpAddress, NodeName>.Empty, inputs);
            var changes = ownership.Update(inputs, Instant.Zero, outbox);
            for (var seconds = 1; changes.Claimed.IsEmpty; seconds++)
            {
                Assert.InRange(seconds, 1, Nodes.Length - 1);
                changes = ownership.Update([], Instant.Zero + TimeSpan.FromSeconds(seconds), outbox);
            }

            Assert.Equal(new NodeName(self), ownership.Placements[Name("s0")].Owner);
        }
    }

    [Fact]
    public void Reused_address_goes_to_the_least_loaded_node_rather_than_its_previous_owner()
    {
        var speakers = new SpeakerGroupFixture(hasGossip: true, ["a", "b"]);
        speakers.Handle(1, [.. Enumerable.Range(0, 6).SelectMany(CreateServiceInputs)]);
        var numbersByIsOnA = Enumerable.Range(0, 6).ToLookup(
            number => speakers["a"].Placements[Name($"s{number}")].Owner == new NodeName("a"));
        var reused = numbersByIsOnA[false].First();
        var removed = numbersByIsOnA[true].Append(reused);
        speakers.Handle(2, [.. removed.Select(number => new PlacementInput.ServiceRemoved(Name($"s{number}")))]);
        Assert.Equal([0, 2], speakers.OwnedAddressCounts);

        speakers.Handle(3, [.. CreateServiceInputs(reused)]);
        Assert.Equal([1, 2], speakers.OwnedAddressCounts);
    }

    [Fact]
    public void Node_failure_moves_only_the_addresses_of_that_node()
    {
        var speakers = new SpeakerGroupFixture(hasGossip: true, Nodes);
        speakers.Handle(1, [.. Enumerable.Range(0, 100).SelectMany(CreateServiceInputs)]);
        var before = speakers.Owners;
        Assert.Equal([25, 25, 25, 25], speakers.OwnedAddressCounts);
        Assert.Equal(0, speakers.MoveCount);

        speakers.PowerOff("b", 2);
        Assert.Equal(25, speakers.MoveCount);
        Assert.All(before.Where(entry => entry.Value != new NodeName("b")),
            entry => Assert.Equal(entry.Value, speakers.Owners[entry.Key]));
        Assert.All(speakers.Owners.Values, owner => Assert.NotEqual(new NodeName("b"), owner));
    }

    [Fact]
    public void Drained_node_keeps_announcing_until_peers_claim_its_addresses()
    {
        var speakers = new SpeakerGroupFixture(hasGossip: true, Nodes);
        speakers.Handle(1, [.. Enumerable.Range(0, 20).SelectMany(CreateServiceInputs)]);
        var drained = Observed(Node("b") with { IsExcluded = true });
        speakers.Handle("b", 2, drained);
        Assert.Equal(5, CountOwned(speakers, "b"));

        speakers.Handle(2.1, drained);
        Assert.Equal((0, 5), (CountOwned(speakers, "b"), speakers.MoveCount));
        Assert.Equal([6, 7, 7], speakers.OwnedAddressCounts.Where(count => count > 0).Order());
    }

    [Fact]
    public void Nodes_agree_on_the_new_owners_when_they_observe_a_drain_in_any_order() =>
        Prop.ForAll(ArbMap.Default.ArbFor<int>(), seed =>
        {
            var random = new Random(seed);
            var speakers = new SpeakerGroupFixture(hasGossip: true, Nodes);
            speakers.Handle(1, [.. Enumerable.Range(0, 40).SelectMany(CreateServiceInputs)]);
            var order = Nodes.ToArray();
            random.Shuffle(order);
            foreach (var node in order)
            {
                speakers.Handle(node, 2, Observed(Node("b") with { IsExcluded = true }));
                if (random.Next(2) == 0)
                    speakers.ExchangeClaims(2);
            }

            speakers.ExchangeClaims(2);
            speakers.Handle(3);
            Assert.DoesNotContain(new NodeName("b"), speakers.Owners.Values);
            Assert.All(Nodes, node => Assert.Equal(
                speakers.Owners.Values.Count(owner => owner == new NodeName(node)), CountOwned(speakers, node)));
        }).Verify();

    [Fact]
    public void Drained_node_stops_announcing_after_2_seconds_without_a_handover()
    {
        var speakers = new SpeakerGroupFixture(hasGossip: true, Nodes);
        speakers.Handle(1, [.. Enumerable.Range(0, 20).SelectMany(CreateServiceInputs)]);
        for (var round = 0; round < 2; round++)
        {
            speakers.Handle("b", 10 + round, Observed(Node("b") with { IsExcluded = true }));
            Assert.Equal(At(12 + round), speakers["b"].NextDeadline);
            speakers.Handle("b", 11.9 + round);
            Assert.Equal(5, CountOwned(speakers, "b"));
            speakers.Handle("b", 12 + round);
            Assert.Equal(0, CountOwned(speakers, "b"));
            speakers.Handle("b", 12 + round, Observed(Node("b")));
            Assert.Equal(5, CountOwned(speakers, "b"));
        }
    }

    [Fact]
    public void Drained_node_does_not_announce_a_new_Service_that_reuses_its_old_address()
    {
        var speakers = new SpeakerGroupFixture(hasGossip: true, ["a", "b"]);
        speakers.Handle(1, CreateServiceInputs(1));
        var owner = speakers.Owners.Values.Single().Value;
        speakers.Handle(
            2, new PlacementInput.ServiceRemoved(Name("s1")), Observed(Node(owner) with { IsExcluded = true }));

        speakers.Handle(owner, 3, CreateServiceInputs(1));
        speakers.Handle(owner, 3, Observed(Node(owner, "any", "label") with { IsExcluded = true }));
        Assert.Equal(0, CountOwned(speakers, owner));
    }

    [Fact]
    public void Speakers_converge_when_they_observe_Services_in_different_orders() =>
        Prop.ForAll(ArbMap.Default.ArbFor<int>(), seed =>
        {
            var random = new Random(seed);
            var speakers = new SpeakerGroupFixture(hasGossip: true, Nodes);
            var services = Enumerable.Range(0, 40).ToArray();
            foreach (var node in Nodes)
            {
                random.Shuffle(services);
                foreach (var batch in services.Chunk(7))
                    speakers.Handle(node, 1, [.. batch.SelectMany(CreateServiceInputs)]);
            }

            speakers.ExchangeClaims(1);
            speakers.RunEverySecond(2, 6);
            Assert.Equal(40, speakers.Owners.Count);
            foreach (var node in Nodes)
            {
                Assert.All(speakers[node].Placements.Values,
                    placement => Assert.Equal(speakers.Owners[placement.Addresses[0]], placement.Owner));
            }
        }).Verify();

    [Fact]
    public void Node_that_does_not_claim_its_addresses_is_skipped()
    {
        var speakers = new SpeakerGroupFixture(hasGossip: true, ["a", "b"]);
        speakers.Handle("a", 1, [.. Enumerable.Range(0, 10).SelectMany(CreateServiceInputs)]);
        speakers.ExchangeClaims(1);
        Assert.Equal([5, 0], speakers.OwnedAddressCounts);
        Assert.Equal(At(2), speakers["a"].NextDeadline);

        speakers.Handle("a", 2);
        speakers.ExchangeClaims(2);
        Assert.Equal([10, 0], speakers.OwnedAddressCounts);
    }

    [Fact]
    public void Sole_eligible_node_stays_the_owner_without_a_claim()
    {
        var speakers = new SpeakerGroupFixture(hasGossip: true, ["a", "b"]);
        speakers.Handle("a", 1,
            Observed(Service("s", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local }),
            Endpoints("s", "b"));
        speakers.Handle("a", 2);
        speakers.Handle("a", 3);
        Assert.Equal(new NodeName("b"), speakers["a"].Placements[Name("s")].Owner);
    }

    [Fact]
    public void Speakers_without_gossip_agree_by_using_the_rank()
    {
        var speakers = new SpeakerGroupFixture(hasGossip: false, Nodes);
        var services = Enumerable.Range(0, 50).ToList();
        speakers.Handle("a", 1, [.. services.SelectMany(CreateServiceInputs)]);
        foreach (var number in Enumerable.Reverse(services))
            speakers.Handle("b", 1, [.. CreateServiceInputs(number)]);

        Assert.Equal(
            speakers["a"].Placements.OrderBy(entry => entry.Key), speakers["b"].Placements.OrderBy(entry => entry.Key));
        Assert.All(
            speakers["a"].Placements.Values, placement => Assert.Equal(PlacementReason.Ranked, placement.Reason));
    }

    [Fact]
    public void Allocations_for_one_Service_change_do_not_grow_with_the_number_of_Services()
    {
        Assert.InRange(MeasureAllocatedBytes(4_000), 0, 2 * MeasureAllocatedBytes(100));

        long MeasureAllocatedBytes(int count)
        {
            var planner = CreatePlanner(Nodes);
            Handle(planner, [.. Enumerable.Range(0, count).SelectMany(CreateServiceInputs)]);
            Handle(planner, [.. CreateServiceInputs(count)]);
            var before = GC.GetAllocatedBytesForCurrentThread();
            Handle(planner, [.. CreateServiceInputs(count + 1)]);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Theory]
    [InlineData(0, 10)]
    [InlineData(2, 5)]
    public void Node_that_plans_slowly_waits_longer_for_the_claims_of_other_nodes(int planSeconds, int expectedCount)
    {
        var speakers = new SpeakerGroupFixture(hasGossip: true, ["a", "b"]);
        speakers.Handle("a", 0, [.. Enumerable.Range(0, 10).SelectMany(CreateServiceInputs)]);
        speakers["a"].RecordUpdateDuration(TimeSpan.FromSeconds(planSeconds));
        speakers.Handle("a", 3);
        Assert.Equal(expectedCount, CountOwned(speakers, "a"));

        // Later updates do not extend the wait, so a node that stays busy still takes over.
        speakers["a"].RecordUpdateDuration(TimeSpan.FromSeconds(planSeconds));
        speakers.Handle("a", 8);
        Assert.Equal(10, CountOwned(speakers, "a"));
    }

    [Fact]
    public void Update_reports_progress_for_each_group()
    {
        var progressCount = 0;
        var ownership = new IpOwnership(new NodeName("a"), MembershipTiming.Fast, TimeSpan.Zero)
        {
            OnProgress = () => progressCount++,
        };
        var services = Enumerable.Range(0, 10).SelectMany(CreateServiceInputs);
        ownership.Update(
            [Observed(DefaultConfiguration), Observed(Node("a")), ReadyPod("a"), .. services], Instant.Zero, outbox);
        Assert.Equal(10, progressCount);
    }

    private static int CountOwned(SpeakerGroupFixture speakers, string node) =>
        speakers[node].Placements.Values.Count(placement => placement.Owner == new NodeName(node));

    internal static PlacementInput[] CreateServiceInputs(int number) =>
        [Observed(Service($"s{number}", $"10.0.{number / 250}.{number % 250}")),
            Endpoints($"s{number}", "endpoint-node")];

    private static PlacementDecision GetDecision(Planner planner, string service) =>
        new PlacementDecision(planner.Placements[Name(service)].Owner, planner.Placements[Name(service)].Reason);

    private Planner CreatePlanner(params string[] nodes)
    {
        var planner = new Planner(TimeSpan.Zero);
        var nodeInputs = nodes.SelectMany(node => new[] { Observed(Node(node)), ReadyPod(node) });
        Handle(planner, [Observed(DefaultConfiguration), .. nodeInputs]);
        return planner;
    }

    private void Handle(Planner planner, params PlacementInput[] inputs) =>
        planner.Handle(inputs, Instant.Zero, outbox);
}
