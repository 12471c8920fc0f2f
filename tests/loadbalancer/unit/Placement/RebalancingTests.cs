using System.Collections.Immutable;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using FsCheck.Fluent;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Tests which groups move to balance the load across nodes, and that rebalancing terminates.</summary>
public sealed class RebalancingTests
{
    private static readonly ImmutableArray<NodeName> Nodes = [new("a"), new("b"), new("c"), new("d")];

    [Fact]
    public void Groups_of_equal_load_are_balanced_with_the_fewest_moves() =>
        Prop.ForAll(ArbMap.Default.ArbFor<byte[]>(), owners =>
        {
            var groups = owners.Select((owner, i) => CreateGroup(i, Nodes[owner % 4], 1, Nodes)).ToList();
            var before = Nodes.Select(node => groups.Count(group => group.Owner == node)).ToArray();
            var moves = Rebalancing.GetMoves(groups).ToList();
            var after = before.Zip(Nodes, (count, node) =>
                count + moves.Count(move => move.To == node) - moves.Count(move => move.From == node)).ToArray();

            Assert.True(after.Max() - after.Min() <= 1, string.Join(' ', after));
            var minBalancedCount = groups.Count / 4;
            var maxBalancedCount = (groups.Count + 3) / 4;
            var surplus = before.Sum(count => Math.Max(0, count - maxBalancedCount));
            var deficit = before.Sum(count => Math.Max(0, minBalancedCount - count));
            Assert.Equal(Math.Max(surplus, deficit), moves.Count);
        }).Verify();

    [Fact]
    public void Every_move_targets_an_eligible_node_and_reduces_the_imbalance() =>
        Prop.ForAll(ArbMap.Default.ArbFor<ushort[]>(), numbers =>
        {
            // Each number encodes a group: its owner, its load and its eligible nodes.
            ImmutableArray<NodeName> GetEligibleNodes(int bits) =>
                [.. Nodes.Where((_, node) => ((bits >> node) & 1) != 0)];
            var groups = numbers.Select((number, i) =>
                CreateGroup(i, Nodes[number & 3], (number >> 2) & 7, GetEligibleNodes(number >> 5))).ToList();
            var loads = Nodes.ToDictionary(
                node => node, node => groups.Where(group => group.Owner == node).Sum(group => group.Load));
            var moveCount = 0;
            foreach (var move in Rebalancing.GetMoves(groups))
            {
                Assert.Contains(move.To, move.Group.StandbyNodes.Select(node => node.Node));
                var imbalance = loads[move.From] - loads[move.To];
                loads[move.From] -= move.Group.Load;
                loads[move.To] += move.Group.Load;
                Assert.True(Math.Abs(loads[move.From] - loads[move.To]) < imbalance);
                Assert.True(++moveCount <= 10 * groups.Count, "Rebalancing does not terminate.");
            }
        }).Verify();

    [Fact]
    public void Group_does_not_move_to_a_less_preferred_node()
    {
        var groups = Enumerable.Range(0, 6).Select(
            i => CreateGroup(i, Nodes[0], 1, Nodes) with { OwnerPreferenceWeight = 5 }).ToList();
        Assert.Empty(Rebalancing.GetMoves(groups));
        groups[3] = groups[3] with { StandbyNodes = [new EligibleNode(Nodes[2], 5), new EligibleNode(Nodes[1], 0)] };
        Assert.Equal([new GroupMove(groups[3], Nodes[0], Nodes[2])], Rebalancing.GetMoves(groups));
    }

    [Fact]
    public void Speakers_move_one_group_per_second_after_30_stable_seconds_and_stop_when_balanced()
    {
        var speakers = new SpeakerGroupFixture(hasGossip: true, ["a", "b", "c"], rebalance: true);
        speakers.Handle(0,
            [
                .. Enumerable.Range(0, 12).SelectMany(LoadTests.CreateServiceInputs),
                new PlacementInput.AnnouncersUpdated(Enumerable.Range(0, 12).ToSnapshotDictionary(
                    number => IpAddress.ParseOrThrow($"10.0.0.{number}"), _ => new NodeName("a"))),
            ]);
        speakers.RunEverySecond(1, 29);
        Assert.Equal([12, 0, 0], speakers.OwnedAddressCounts);

        speakers.RunEverySecond(30, 32);
        Assert.Equal(3, speakers.MoveCount);
        speakers.RunEverySecond(33, 60);
        Assert.Equal([4, 4, 4], speakers.OwnedAddressCounts);
        speakers.RunEverySecond(61, 600);
        Assert.Equal(8, speakers.MoveCount);
    }

    private static PlacedGroup CreateGroup(int number, NodeName owner, int load, ImmutableArray<NodeName> nodes) => new(
        [Name($"s{number}")], [new IpAddress(IpFamily.IPv4, (uint)number)], owner, PlacementReason.Claimed)
    {
        Load = load,
        StandbyNodes = [.. nodes.Remove(owner).Select(node => new EligibleNode(node, 0))],
    };
}
