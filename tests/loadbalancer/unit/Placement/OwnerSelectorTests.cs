using System.Collections.Immutable;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using FsCheck;
using FsCheck.Fluent;

namespace Clarion.Tests.Unit.Placement;

/// <summary>Property tests for the selection of an owner. Each test generates groups with up to 20 nodes.</summary>
public sealed class OwnerSelectorTests
{
    private static readonly Arbitrary<byte[]> Bytes = ArbMap.Default.ArbFor<byte[]>();

    [Fact]
    public void Selection_is_independent_of_the_node_order() => Prop.ForAll(Bytes, bytes =>
    {
        var (group, readyNodes) = GenerateGroup(bytes);
        var reversed = group with { Eligible = [.. group.Eligible.Reverse()] };

        Assert.Equal(
            OwnerSelector.SelectOwner(group, readyNodes, null), OwnerSelector.SelectOwner(reversed, readyNodes, null));
    }).Verify();

    [Fact]
    public void Failure_of_another_node_does_not_change_the_owner() => Prop.ForAll(Bytes, bytes =>
    {
        var (group, readyNodes) = GenerateGroup(bytes);
        var before = OwnerSelector.SelectOwner(group, readyNodes, null);
        foreach (var failedNode in readyNodes.Where(member => member != before.Owner))
            Assert.Equal(before, OwnerSelector.SelectOwner(group, readyNodes.Remove(failedNode), null));
    }).Verify();

    [Fact]
    public void New_node_either_becomes_the_owner_or_changes_nothing() => Prop.ForAll(Bytes, bytes =>
    {
        var (group, readyNodes) = GenerateGroup(bytes);
        var before = OwnerSelector.SelectOwner(group, readyNodes, null);
        foreach (var node in group.Eligible.Select(candidate => candidate.Node))
        {
            var after = OwnerSelector.SelectOwner(group, readyNodes.Add(node), null);
            Assert.True(after.Owner == node || after == before);
        }
    }).Verify();

    [Fact]
    public void Owner_is_a_ready_eligible_node_with_the_highest_weight() => Prop.ForAll(Bytes, bytes =>
    {
        var (group, readyNodes) = GenerateGroup(bytes);
        var readyCandidates = group.Eligible.Where(candidate => readyNodes.Contains(candidate.Node)).ToList();
        var decision = OwnerSelector.SelectOwner(group, readyNodes, null);

        Assert.Equal(readyCandidates.Count > 0, decision.Owner is not null);
        if (readyCandidates.Count > 0)
            Assert.Equal(readyCandidates.Max(node => node.Weight),
                readyCandidates.Single(node => node.Node == decision.Owner).Weight);
    }).Verify();

    [Fact]
    public void Current_owner_keeps_a_group_while_it_is_eligible() => Prop.ForAll(Bytes, bytes =>
    {
        var (group, readyNodes) = GenerateGroup(bytes);
        foreach (var owner in group.Eligible.Select(candidate => candidate.Node))
            Assert.Equal(new PlacementDecision(owner, PlacementReason.Claimed),
                OwnerSelector.SelectOwner(group, readyNodes, owner));
        Assert.Equal(OwnerSelector.SelectOwner(group, readyNodes, null),
            OwnerSelector.SelectOwner(group, readyNodes, new NodeName("unknown-node")));
    }).Verify();

    [Fact]
    public void Reason_is_NoSpeaker_when_no_eligible_node_is_ready()
    {
        var group = new AddressGroup(
            IpAddress.ParseOrThrow("10.0.0.1"), [new EligibleNode(new NodeName("a"), 0)], PlacementReason.NoAddress);

        Assert.Equal(new PlacementDecision(null, PlacementReason.NoSpeaker),
            OwnerSelector.SelectOwner(group, new HashSet<NodeName>(), null));
    }

    [Fact]
    public void Group_reason_is_reported_when_no_node_is_eligible()
    {
        var group = new AddressGroup(IpAddress.ParseOrThrow("10.0.0.1"), [], PlacementReason.NoLocalEndpoints);

        Assert.Equal(new PlacementDecision(null, PlacementReason.NoLocalEndpoints),
            OwnerSelector.SelectOwner(group, new HashSet<NodeName>(), null));
    }

    /// <summary>
    /// Generates a group with one node per byte. The two low bits are the node's weight, and the third bit is whether
    /// the node is ready.
    /// </summary>
    private static (AddressGroup Group, ImmutableSortedSet<NodeName> ReadyNodes) GenerateGroup(byte[] bytes)
    {
        var nodes = bytes.Take(20).Select((value, index) => (Node: new NodeName($"n{index}"), Value: value)).ToList();
        var address = new IpAddress(IpFamily.IPv4, (UInt128)(uint)bytes.Sum(value => value));
        return (
            new AddressGroup(address, [.. nodes.Select(node => new EligibleNode(node.Node, node.Value & 3))],
                PlacementReason.NoAddress),
            [.. nodes.Where(node => (node.Value & 4) != 0).Select(node => node.Node)]);
    }
}
