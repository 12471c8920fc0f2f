using System.Collections.Immutable;
using Clarion.Membership;
using Clarion.Membership.Wire;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Membership;

/// <summary>Tests which peers each node probes.</summary>
public sealed class WatchRingTests
{
    [Fact]
    public void Each_node_probes_eight_peers_and_probing_is_mutual()
    {
        Assert.All(GetProbeTargets(9).Values, targets => Assert.Equal(8, targets.Count));
        var largeClusterTargets = GetProbeTargets(100);
        Assert.All(largeClusterTargets.Values, targets => Assert.Equal(8, targets.Count));
        Assert.All(largeClusterTargets,
            entry => Assert.All(entry.Value, peer => Assert.Contains(entry.Key, largeClusterTargets[peer])));
    }

    [Fact]
    public void Dead_neighbors_are_replaced_by_the_next_nodes_on_the_ring()
    {
        var ring = CreateRing(0, 100);
        var originalNeighbors = ring.GetNeighbors(GetNodeName(0)).ToList();
        originalNeighbors.ForEach(DeclareDead);
        var newNeighbors = ring.GetNeighbors(GetNodeName(0));
        Assert.Equal(8, newNeighbors.Count(peer => !peer.IsDead));
        Assert.Empty(originalNeighbors.Except(newNeighbors));
    }

    private static void DeclareDead(Peer peer)
    {
        peer.BeginSuspicion(new Suspicion(Nonce: 1, SuspicionSubject.Node, SuspicionOrigin.Local, Instant.Zero));
        peer.ConfirmSuspicion(MembershipTiming.Fast);
    }

    private static ImmutableDictionary<NodeName, HashSet<NodeName>> GetProbeTargets(int count) =>
        Enumerable.Range(0, count).ToImmutableDictionary(
            GetNodeName,
            self => CreateRing(self, count).GetNeighbors(GetNodeName(self)).Select(peer => peer.Node).ToHashSet());

    private static WatchRing CreateRing(int self, int count) =>
        new WatchRing(
            [.. Enumerable.Range(0, count).Except([self]).Select(i => new Peer(new Member(GetNodeName(i), default)))]);

    private static NodeName GetNodeName(int i) => new($"node-{i}");
}
