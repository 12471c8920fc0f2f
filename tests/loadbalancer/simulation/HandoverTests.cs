using Clarion.Membership.Wire;
using Clarion.Placement.Cluster;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Simulation;

/// <summary>Verifies the handover from an ineligible owner to peers that have missed the change.</summary>
public sealed class HandoverTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(12)]
    public void Excluded_owner_transfers_its_addresses_to_peers_without_API_access(int nodeCount)
    {
        var (cluster, owner) = StartWithApiAccessOnlyOnOwner(nodeCount);
        var startTime = cluster.Now;
        var ownedCount = owner.Announced.Count;
        Exclude(owner, observer: owner);
        cluster.Run(60);

        Assert.Empty(owner.Announced);
        Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now).TotalSeconds, 0, 0.5);
        Assert.Equal(TimeSpan.Zero, cluster.History.GetLongestConflict(startTime, cluster.Now));
        Assert.Equal(ownedCount, cluster.History.CountMoves(startTime));
    }

    [Fact]
    public void Excluded_owner_tries_another_peer_when_the_first_one_returns_the_addresses()
    {
        var (cluster, owner) = StartWithApiAccessOnlyOnOwner(nodeCount: 3);
        var peers = cluster.Nodes.Except([owner]).ToList();
        Exclude(owner, observer: owner);
        Exclude(peers[0], observer: peers[0]);
        Exclude(peers[1], observer: peers[0]);
        cluster.Run(120);

        Assert.All(cluster.Addresses, address => Assert.Equal([peers[1]], cluster.GetOwners(address)));
    }

    [Fact]
    public void Owner_transfers_an_address_when_its_last_local_endpoint_disappears()
    {
        var (cluster, owner) = StartWithApiAccessOnlyOnOwner(nodeCount: 3);
        var address = cluster.Addresses[0];
        foreach (var node in cluster.Nodes)
        {
            node.Handle(Endpoints("s0", [.. cluster.Nodes.Select(host => host.Name.Value)]));
            node.Handle(
                Observed(Service("s0", address) with { TrafficPolicy = Model.Services.ExternalTrafficPolicy.Local }));
        }

        cluster.Run(1);
        var remaining = cluster.Nodes.First(node => node != owner);
        owner.Handle(Endpoints("s0", remaining.Name.Value));
        cluster.Run(3);
        Assert.Equal([remaining], cluster.GetOwners(address));
    }

    [Fact]
    public void Speaker_that_restarts_on_an_excluded_node_transfers_its_claims()
    {
        var (cluster, owner) = StartWithApiAccessOnlyOnOwner(nodeCount: 3);
        owner.Kill();
        owner.Start();
        Exclude(owner, observer: owner);
        cluster.Run(5);
        Assert.All(cluster.Addresses, address => Assert.NotEqual(owner, cluster.GetOwner(address)));
    }

    [Fact]
    public void Nodes_that_each_consider_only_the_other_eligible_back_off_and_recover()
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 2, addressCount: 1);
        cluster.Start();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        var peer = cluster.Nodes.Single(node => node != owner);
        var claims = new HashSet<long>();
        cluster.OnMessageSent = (_, _, message) =>
        {
            if (message is GossipMessage.ClaimUpdate { Nonce: 0 } update)
                claims.UnionWith(update.Claims.Select(claim => claim.Epoch));
        };
        Exclude(owner, observer: owner);
        Exclude(peer, observer: peer);
        cluster.Run(300);
        Assert.InRange(claims.Count, 2, 15);

        Exclude(owner, observer: peer);
        peer.Handle(Observed(Node(peer.Name.Value) with { IsReady = true }));
        cluster.Run(11);
        Assert.Equal([peer], cluster.GetOwners(cluster.Addresses[0]));
    }

    private static (VirtualCluster Cluster, VirtualNode Owner) StartWithApiAccessOnlyOnOwner(int nodeCount)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount, addressCount: 24);
        cluster.Start();
        var owner = cluster.GetOwner(cluster.Addresses[0]);
        foreach (var peer in cluster.Nodes.Except([owner]))
            peer.Handle(new PlacementInput.ApiServerLost());
        return (cluster, owner);
    }

    private static void Exclude(VirtualNode node, VirtualNode observer) =>
        observer.Handle(Observed(Node(node.Name.Value) with { IsReady = true, IsExcluded = true }));
}
