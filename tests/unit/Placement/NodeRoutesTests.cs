using Clarion.Model.Advertisements;
using Clarion.Model.Communities;
using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.Facts;

namespace Clarion.Tests.Unit.Placement;

public sealed class NodeRoutesTests
{
    private static readonly Configuration Routed = Everything with
    {
        L2Rules = [], BgpRules = [new BgpRule("all")], Peers = [Router("tor")],
    };

    private readonly Planner planner = new(Planner.DefaultOrphanGrace);
    private readonly ClusterTracker tracker = new(Planner.DefaultOrphanGrace);

    [Fact]
    public void Every_node_announces_a_Service_that_has_an_endpoint_anywhere()
    {
        Tell(
            Routed, Seen(Service("web", "10.0.0.1", "fd00::1")), Endpoints("web", "a"),
            Seen(Service("idle", "10.0.0.2")));
        Assert.Equal("tor 10.0.0.1/32, tor fd00::1/128", RoutesOf("a"));
        Assert.Equal(RoutesOf("a"), RoutesOf("b"));
        Assert.Equal(PlacementReason.AnnouncedByBgp, planner.Placements[Name("web")].Reason);
        Assert.Equal(PlacementReason.NoEndpoints, planner.Placements[Name("idle")].Reason);
    }

    [Fact]
    public void Only_a_peer_that_both_families_are_for_is_told_the_other_one()
    {
        Tell(
            Routed with { Peers = [Router("tor") with { HasBothFamilies = false }] },
            Seen(Service("web", "10.0.0.1", "fd00::1")), Endpoints("web", "a"),
            Seen(Service("six", "fd00::2")), Endpoints("six", "a"));
        Assert.Equal("tor 10.0.0.1/32", RoutesOf("a"));
        Assert.Equal(PlacementReason.NoPeer, planner.Placements[Name("six")].Reason);
    }

    [Fact]
    public void With_the_Local_policy_only_nodes_with_a_ready_endpoint_do_and_the_last_one_goes_on_while_it_ends()
    {
        Tell(Routed, Seen(Service("web", "10.0.0.1") with { TrafficPolicy = TrafficPolicy.Local }), Ending("a", "b"));
        Assert.Equal(("", "tor 10.0.0.1/32"), (RoutesOf("a"), RoutesOf("b")));
        Tell(Routed, Ending("a"));
        Assert.Equal(("tor 10.0.0.1/32", ""), (RoutesOf("a"), RoutesOf("b")));
    }

    [Fact]
    public void Services_on_one_prefix_make_one_route_with_the_communities_of_both()
    {
        Tell(
            Routed with
            {
                BgpRules =
                [
                    new BgpRule("a") { AggregationLength = 24, Communities = Of("1:1"), LocalPref = 100 },
                    new BgpRule("b") { AggregationLength = 24, Communities = Of("2:2"), LocalPref = 200 },
                ],
            },
            Seen(Service("one", "10.0.0.1")), Endpoints("one", "a"),
            Seen(Service("two", "10.0.0.2")), Endpoints("two", "a"));
        var (prefix, policy) = Assert.Single(RoutesFrom("a").To("tor"));
        Assert.Equal("10.0.0.0/24 1:1 2:2, 200", $"{prefix} {policy.Communities}, {policy.LocalPref}");
    }

    [Theory]
    [InlineData(20u, 10u, 10u)]
    [InlineData(20u, null, null)]
    public void Of_several_advertisements_the_most_preferred_MED_counts(uint? first, uint? second, uint? expected)
    {
        Tell(
            Routed with { BgpRules = [new BgpRule("a") { Med = first }, new BgpRule("b") { Med = second }] },
            Seen(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Assert.Equal(expected, Assert.Single(RoutesFrom("a").To("tor")).Value.Med);
    }

    [Fact]
    public void With_the_Local_policy_a_weighted_route_says_how_many_endpoints_the_node_has()
    {
        int?[] Weights(TrafficPolicy policy, params BgpRule[] rules)
        {
            Tell(
                Routed with { BgpRules = [.. rules] },
                Seen(Service("web", "10.0.0.1") with { TrafficPolicy = policy }), new PlacementInput.EndpointsSeen(
                    new(Name("web"), "web-1", true, [new("a"), new("b")]) { ReadyCounts = [1, 3] }));
            return [.. new[] { "a", "b" }.Select(node => Assert.Single(RoutesFrom(node).To("tor")).Value.Weight)];
        }

        var weighted = new BgpRule("a") { IsWeighted = true };
        Assert.Equal([1, 3], Weights(TrafficPolicy.Local, weighted));
        Assert.Equal([null, null], Weights(TrafficPolicy.Cluster, weighted));
        Assert.Equal([null, null], Weights(TrafficPolicy.Local, weighted, new BgpRule("b")));
    }

    [Fact]
    public void Advertisements_choose_peers_and_peers_choose_nodes()
    {
        Tell(
            Routed with
            {
                BgpRules = [new BgpRule("far") { Peers = ["far"] }],
                Peers = [Router("tor"), Router("far", "192.0.2.2") with { NodeSelectors = [Where("rack", "1")] }],
            },
            Seen(Service("web", "10.0.0.1")), Endpoints("web", "a"), Seen(Node("c", "rack", "1")));
        Assert.Equal(("", "far 10.0.0.1/32"), (RoutesOf("a"), RoutesOf("c")));
        Assert.Equal(["far"], RoutesFrom("c").Services[Name("web")]);
    }

    [Fact]
    public void Of_two_peers_that_are_one_session_the_older_counts_and_advertisements_may_name_either()
    {
        Tell(
            Routed with
            {
                BgpRules = [new BgpRule("one") { Peers = ["new"] }],
                Peers = [Router("old"), Router("new"), Router("other", "192.0.2.2")],
            },
            Seen(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Assert.Equal(["old", "other"], RoutesFrom("a").Peers.Select(peer => peer.Name));
        Assert.Equal("old 10.0.0.1/32", RoutesOf("a"));
    }

    [Fact]
    public void A_prefix_that_goes_beyond_its_pool_is_cut_to_the_address()
    {
        Tell(
            Configured(Pool("p", "10.0.0.0-10.0.0.255", "10.0.1.16-10.0.1.31")) with
            {
                BgpRules = [new BgpRule("wide") { AggregationLength = 24 }], Peers = [Router("tor")],
            },
            Seen(Service("web", "10.0.0.1")), Endpoints("web", "a"),
            Seen(Service("cut", "10.0.1.17")), Endpoints("cut", "a"));
        Assert.Equal("tor 10.0.0.0/24, tor 10.0.1.17/32", RoutesOf("a"));
    }

    [Fact]
    public void A_refused_advertisement_adds_nothing_to_one_that_is_good()
    {
        Tell(
            Routed with
            {
                BgpRules = [new BgpRule("lan") { Peers = ["tor"] }],
                Peers = [Router("tor"), Router("isp", "192.0.2.2")],
            },
            Seen(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Tell(Routed with
        {
            BgpRules = [new BgpRule("lan") { Peers = ["tor"] }, new BgpRule("typo") { IsFrozen = true }],
            Peers = [Router("tor"), Router("isp", "192.0.2.2")],
        });
        Assert.Equal("tor 10.0.0.1/32", RoutesOf("a"));
    }

    [Fact]
    public void A_Service_keeps_its_routes_for_the_grace_when_its_advertisement_goes()
    {
        Tell(Routed, Seen(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Tell(Routed with { BgpRules = [] });
        Assert.Equal("tor 10.0.0.1/32", RoutesOf("a"));
        tracker.Handle([], planner.ClusterState.ReadyNodes, At(11));
        Assert.Equal("", RoutesOf("a"));
        Assert.Equal(PlacementReason.NoMatchingAdvertisement, planner.Placements[Name("web")].Reason);
    }

    [Fact]
    public void A_refused_advertisement_that_was_never_good_announces_nothing_new()
    {
        Tell(Routed with { BgpRules = [] }, Seen(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Tell(Routed with { BgpRules = [new BgpRule("typo") { IsFrozen = true }] });
        Assert.Equal("", RoutesOf("a"));
    }

    [Fact]
    public void A_node_that_is_drained_first_tells_routers_to_prefer_others()
    {
        Tell(
            Routed, Seen(Service("web", "10.0.0.1")), Endpoints("web", "a"),
            Seen(Node("a") with { IsExcluded = true }));
        var leaving = NodeRoutes.Of(tracker.ClusterState, new("a"), isLeaving: true);
        var (_, policy) = Assert.Single(leaving.To("tor"));
        Assert.Equal((0u, "65535:0"), (policy.LocalPref, policy.Communities.ToString()));
        Assert.Equal(("", "tor 10.0.0.1/32"), (RoutesOf("a"), RoutesOf("b")));
    }

    [Fact]
    public void Each_node_says_why_it_does_not_announce()
    {
        Tell(
            Routed with { Peers = [Router("tor") with { NodeSelectors = [Where("rack", "1")] }] },
            Seen(Service("web", "10.0.0.1")), Endpoints("web", "a"), Seen(Node("c", "rack", "1")),
            Seen(Node("d") with { IsExcluded = true }), ReadyPod("c"));
        Assert.Equal(
            "a NoPeer, b NoPeer, c Owner, d Excluded",
            string.Join(", ", RouteExplanation.Of(planner.ClusterState, Name("web")).Nodes
                .Select(node => $"{node.Node} {node.Reason}")));
    }

    private static Peer Router(string name, string address = "192.0.2.1") => new(name, new(64500))
    {
        PeerAsn = new(64501), Address = IpAddress.ParseOrThrow(address), HasBothFamilies = true,
    };

    private static CommunitySet Of(string text) => CommunitySet.TryParse(text, out var community) ? community : null!;

    private void Tell(Configuration configuration, params PlacementInput[] inputs)
    {
        PlacementInput[] all =
            [Seen(Node("a")), Seen(Node("b")), ReadyPod("a"), ReadyPod("b"), Seen(configuration), .. inputs];
        planner.Handle(all, Instant.Zero, new());
        tracker.Handle(all, planner.ClusterState.ReadyNodes, Instant.Zero);
    }

    private NodeRoutes RoutesFrom(string node) =>
        NodeRoutes.Of(tracker.ClusterState, new(node));

    private string RoutesOf(string node)
    {
        var routes = RoutesFrom(node);
        return string.Join(", ", routes.Peers.SelectMany(
            peer => routes.To(peer.Name).Keys.Select(prefix => $"{peer.Name} {prefix}").Order(StringComparer.Ordinal)));
    }
}
