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
using Clarion.Primitives.Selectors;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

public sealed class NodeRoutesTests
{
    private static readonly Configuration BgpConfiguration = DefaultConfiguration with
    {
        L2Rules = [], BgpRules = [new BgpRule("all")], Peers = [CreatePeer("tor")],
    };

    private readonly Planner planner = new(Planner.DefaultOrphanGrace);
    private readonly ClusterTracker tracker = new(Planner.DefaultOrphanGrace);

    [Fact]
    public void All_nodes_advertise_a_Service_that_has_an_endpoint_on_any_node()
    {
        Handle(
            BgpConfiguration, Observed(Service("web", "10.0.0.1", "fd00::1")), Endpoints("web", "a"),
            Observed(Service("idle", "10.0.0.2")));
        Assert.Equal("tor 10.0.0.1/32, tor fd00::1/128", FormatRoutes("a"));
        Assert.Equal(FormatRoutes("a"), FormatRoutes("b"));
        Assert.Equal(PlacementReason.AnnouncedByBgp, planner.Placements[Name("web")].Reason);
        Assert.Equal(PlacementReason.NoEndpoints, planner.Placements[Name("idle")].Reason);
    }

    [Fact]
    public void Single_family_peer_receives_only_routes_of_its_own_family()
    {
        Handle(
            BgpConfiguration with { Peers = [CreatePeer("tor") with { IsDualStack = false }] },
            Observed(Service("web", "10.0.0.1", "fd00::1")), Endpoints("web", "a"),
            Observed(Service("v6-only", "fd00::2")), Endpoints("v6-only", "a"));
        Assert.Equal("tor 10.0.0.1/32", FormatRoutes("a"));
        Assert.Equal(PlacementReason.NoPeer, planner.Placements[Name("v6-only")].Reason);
    }

    [Fact]
    public void Local_policy_includes_terminating_endpoints_that_still_serve()
    {
        Handle(BgpConfiguration,
            Observed(Service("web", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local }),
            TerminatingEndpoints("a", "b"));
        Assert.Equal(("tor 10.0.0.1/32", "tor 10.0.0.1/32"), (FormatRoutes("a"), FormatRoutes("b")));
        Handle(BgpConfiguration, RefusingEndpoints("a", "b"));
        Assert.Equal(("", "tor 10.0.0.1/32"), (FormatRoutes("a"), FormatRoutes("b")));
        Handle(BgpConfiguration, TerminatingEndpoints("a"));
        Assert.Equal(("tor 10.0.0.1/32", ""), (FormatRoutes("a"), FormatRoutes("b")));
    }

    [Fact]
    public void Services_in_one_aggregate_share_a_route_with_merged_communities()
    {
        Handle(
            BgpConfiguration with
            {
                BgpRules =
                [
                    new BgpRule("a") { AggregationLength = 24, Communities = ParseCommunity("1:1"), LocalPref = 100 },
                    new BgpRule("b") { AggregationLength = 24, Communities = ParseCommunity("2:2"), LocalPref = 200 },
                ],
            },
            Observed(Service("one", "10.0.0.1")), Endpoints("one", "a"),
            Observed(Service("two", "10.0.0.2")), Endpoints("two", "a"));
        var (prefix, policy) = Assert.Single(GetRoutes("a").GetRoutes("tor"));
        Assert.Equal("10.0.0.0/24 1:1 2:2, 200", $"{prefix} {policy.Communities}, {policy.LocalPref}");
    }

    [Fact]
    public void Aggregated_Local_Service_also_has_host_routes_from_the_nodes_with_its_pods()
    {
        var aggregate = new BgpRule("a")
        {
            AggregationLength = 24, AggregationLengthV6 = 126, Communities = ParseCommunity("1:1"), IsWeighted = true,
        };
        Handle(
            BgpConfiguration with { BgpRules = [aggregate] },
            Observed(Service("local", "10.0.0.1", "fd00::5") with { TrafficPolicy = ExternalTrafficPolicy.Local }),
            Endpoints("local", "a"), Observed(Service("other", "10.0.0.2", "fd00::6")), Endpoints("other", "a"));

        Assert.Equal("tor 10.0.0.0/24, tor 10.0.0.1/32, tor fd00::4/126, tor fd00::5/128", FormatRoutes("a"));
        Assert.Equal("tor 10.0.0.0/24, tor fd00::4/126", FormatRoutes("b"));
        Assert.All(GetRoutes("a").GetRoutes("tor"), route =>
        {
            Assert.Equal("1:1", route.Value.Communities.ToString());
            Assert.Equal(route.Key.Length is 32 or 128 ? 1 : null, route.Value.Weight);
        });
    }

    [Fact]
    public void Host_route_of_another_advertisement_does_not_get_the_communities_of_the_aggregate()
    {
        Handle(
            BgpConfiguration with
            {
                BgpRules =
                [
                    new BgpRule("upstream") { AggregationLength = 24, Communities = ParseCommunity("1:1") },
                    new BgpRule("site") { Communities = ParseCommunity("2:2") },
                ],
            },
            Observed(Service("web", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local }),
            Endpoints("web", "a"));
        var hostRoute = GetRoutes("a").GetRoutes("tor").Single(route => route.Key.Length == 32);
        Assert.Equal("2:2", hostRoute.Value.Communities.ToString());
    }

    [Fact]
    public void Each_node_takes_its_session_settings_from_its_own_annotations()
    {
        const string Name = "clarion-lb.dev/router";
        PlacementInput Annotate(string node, string value) =>
            Observed(Node(node) with { Annotations = LabelSet.From([KeyValuePair.Create(Name, value)]) });

        var peer = CreatePeer("tor") with
        {
            IsDualStack = false, NodeSources = NodeSettingSources.None with { PeerAddress = Name },
        };
        Handle(
            BgpConfiguration with { Peers = [peer] }, Annotate("a", "fd89::1"), Annotate("b", "rack-2"),
            Observed(Service("web", "fd00::1")), Endpoints("web", "a"));

        Assert.Equal("fd89::1", Assert.Single(GetRoutes("a").Peers).Address.ToString());
        Assert.Equal("tor fd00::1/128", FormatRoutes("a"));
        Assert.Empty(GetRoutes("b").Peers);
        Assert.Contains(
            "\"rack-2\"", Assert.Single(GetRoutes("b").UnresolvedPeers).Error.Detail, StringComparison.Ordinal);

        Handle(BgpConfiguration with { Peers = [peer] }, Annotate("b", "fd89:2::1"));
        Assert.Equal("tor fd00::1/128", FormatRoutes("b"));
    }

    [Theory]
    [InlineData(20u, 10u, 10u)]
    [InlineData(20u, null, null)]
    public void Lowest_MED_of_several_advertisements_is_used(uint? firstMed, uint? secondMed, uint? expected)
    {
        Handle(
            BgpConfiguration
                with { BgpRules = [new BgpRule("a") { Med = firstMed }, new BgpRule("b") { Med = secondMed }] },
            Observed(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Assert.Equal(expected, Assert.Single(GetRoutes("a").GetRoutes("tor")).Value.Med);
    }

    [Fact]
    public void Weighted_route_carries_the_local_endpoint_count_with_the_Local_policy()
    {
        int?[] GetWeights(ExternalTrafficPolicy policy, params BgpRule[] rules)
        {
            Handle(
                BgpConfiguration with { BgpRules = [.. rules] },
                Observed(Service("web", "10.0.0.1") with { TrafficPolicy = policy }),
                new PlacementInput.EndpointsUpdated(
                    new EndpointFacts(
                        Name("web"), "web-1", true, [new NodeName("a"), new NodeName("b")]) { ReadyCounts = [1, 3] }));
            return [.. new[] { "a", "b" }.Select(node => Assert.Single(GetRoutes(node).GetRoutes("tor")).Value.Weight)];
        }

        var weighted = new BgpRule("a") { IsWeighted = true };
        Assert.Equal([1, 3], GetWeights(ExternalTrafficPolicy.Local, weighted));
        Assert.Equal([null, null], GetWeights(ExternalTrafficPolicy.Cluster, weighted));
        Assert.Equal([null, null], GetWeights(ExternalTrafficPolicy.Local, weighted, new BgpRule("b")));
    }

    [Fact]
    public void Advertisements_select_peers_and_peers_select_nodes()
    {
        Handle(
            BgpConfiguration with
            {
                BgpRules = [new BgpRule("remote") { Peers = ["remote"] }],
                Peers =
                [
                    CreatePeer("tor"),
                    CreatePeer("remote", "192.0.2.2") with { NodeSelectors = [MatchLabel("rack", "1")] },
                ],
            },
            Observed(Service("web", "10.0.0.1")), Endpoints("web", "a"), Observed(Node("c", "rack", "1")));
        Assert.Equal(("", "remote 10.0.0.1/32"), (FormatRoutes("a"), FormatRoutes("c")));
        Assert.Equal(["remote"], GetRoutes("c").Services[Name("web")]);
    }

    [Fact]
    public void Older_of_two_duplicate_peers_is_used_and_advertisements_can_name_either()
    {
        Handle(
            BgpConfiguration with
            {
                BgpRules = [new BgpRule("one") { Peers = ["new"] }],
                Peers = [CreatePeer("old"), CreatePeer("new"), CreatePeer("other", "192.0.2.2")],
            },
            Observed(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Assert.Equal(["old", "other"], GetRoutes("a").Peers.Select(peer => peer.Name));
        Assert.Equal("old 10.0.0.1/32", FormatRoutes("a"));
    }

    [Fact]
    public void Aggregate_that_exceeds_its_pool_falls_back_to_a_host_route()
    {
        Handle(
            CreateConfiguration(Pool("p", "10.0.0.0-10.0.0.255", "10.0.1.16-10.0.1.31")) with
            {
                BgpRules = [new BgpRule("wide") { AggregationLength = 24 }], Peers = [CreatePeer("tor")],
            },
            Observed(Service("web", "10.0.0.1")), Endpoints("web", "a"),
            Observed(Service("host-route", "10.0.1.17")), Endpoints("host-route", "a"));
        Assert.Equal("tor 10.0.0.0/24, tor 10.0.1.17/32", FormatRoutes("a"));
    }

    [Fact]
    public void Frozen_advertisement_adds_no_routes_when_a_valid_advertisement_exists()
    {
        Handle(
            BgpConfiguration with
            {
                BgpRules = [new BgpRule("lan") { Peers = ["tor"] }],
                Peers = [CreatePeer("tor"), CreatePeer("isp", "192.0.2.2")],
            },
            Observed(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Handle(BgpConfiguration with
        {
            BgpRules = [new BgpRule("lan") { Peers = ["tor"] }, new BgpRule("typo") { IsFrozen = true }],
            Peers = [CreatePeer("tor"), CreatePeer("isp", "192.0.2.2")],
        });
        Assert.Equal("tor 10.0.0.1/32", FormatRoutes("a"));
    }

    [Fact]
    public void Routes_remain_for_the_grace_period_after_the_advertisement_is_deleted()
    {
        Handle(BgpConfiguration, Observed(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Handle(BgpConfiguration with { BgpRules = [] });
        Assert.Equal("tor 10.0.0.1/32", FormatRoutes("a"));
        tracker.Handle([], planner.ClusterState, At(11));
        Assert.Equal("", FormatRoutes("a"));
        Assert.Equal(PlacementReason.NoMatchingAdvertisement, planner.Placements[Name("web")].Reason);
    }

    [Fact]
    public void Advertisement_that_was_never_valid_adds_no_routes()
    {
        Handle(BgpConfiguration with { BgpRules = [] }, Observed(Service("web", "10.0.0.1")), Endpoints("web", "a"));
        Handle(BgpConfiguration with { BgpRules = [new BgpRule("typo") { IsFrozen = true }] });
        Assert.Equal("", FormatRoutes("a"));
    }

    [Fact]
    public void Drained_node_first_advertises_routes_with_the_graceful_shutdown_community()
    {
        Handle(
            BgpConfiguration, Observed(Service("web", "10.0.0.1")), Endpoints("web", "a"),
            Observed(Node("a") with { IsExcluded = true }));
        var drainingRoutes = NodeRoutes.Compute(tracker.ClusterState, new NodeName("a"), isGracefulShutdown: true);
        var (_, policy) = Assert.Single(drainingRoutes.GetRoutes("tor"));
        Assert.Equal((0u, "65535:0"), (policy.LocalPref, policy.Communities.ToString()));
        Assert.Equal(("", "tor 10.0.0.1/32"), (FormatRoutes("a"), FormatRoutes("b")));
    }

    [Fact]
    public void Explanation_gives_the_reason_for_each_node()
    {
        Handle(
            BgpConfiguration with { Peers = [CreatePeer("tor") with { NodeSelectors = [MatchLabel("rack", "1")] }] },
            Observed(Service("web", "10.0.0.1")), Endpoints("web", "a"), Observed(Node("c", "rack", "1")),
            Observed(Node("d") with { IsExcluded = true }), ReadyPod("c"));
        Assert.Equal(
            "a NoPeer, b NoPeer, c Owner, d NodeLabeledExcludeBalancers",
            string.Join(", ", RouteExplanation.Create(planner.ClusterState, Name("web")).Nodes
                .Select(node => $"{node.Node} {node.Reason}")));
    }

    private static PeerDefinition CreatePeer(string name, string address = "192.0.2.1") => new(name, new Asn(64500))
    {
        PeerAsn = new Asn(64501), Address = IpAddress.ParseOrThrow(address), IsDualStack = true,
    };

    private static CommunitySet ParseCommunity(string text) =>
        CommunitySet.TryParse(text, out var community) ? community : null!;

    private void Handle(Configuration configuration, params PlacementInput[] inputs)
    {
        PlacementInput[] allInputs =
        [
            Observed(Node("a")), Observed(Node("b")), ReadyPod("a"), ReadyPod("b"), Observed(configuration), .. inputs,
        ];
        planner.Handle(allInputs, Instant.Zero, new Outbox<ServicePlacement>());
        tracker.Handle(allInputs, planner.ClusterState, Instant.Zero);
    }

    private NodeRoutes GetRoutes(string node) =>
        NodeRoutes.Compute(tracker.ClusterState, new NodeName(node));

    private string FormatRoutes(string node)
    {
        var routes = GetRoutes(node);
        var lines = routes.Peers.SelectMany(peer => routes.GetRoutes(peer.Name).Keys
            .Select(prefix => $"{peer.Name} {prefix}")
            .Order(StringComparer.Ordinal));
        return string.Join(", ", lines);
    }
}
