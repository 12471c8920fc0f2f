using Clarion.Model.Advertisements;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>
/// Tests which node announces each Service and why. Most tests use the nodes a, b and c, each with a Ready speaker.
/// </summary>
public sealed class PlannerTests
{
    private readonly Planner planner = new(Planner.DefaultOrphanGrace);
    private readonly Outbox<ServicePlacement> outbox = new();

    [Fact]
    public void Service_is_placed_on_the_node_that_MetalLB_would_choose()
    {
        Handle(Observed(Node("node-a")), Observed(Node("node-b")), Observed(Node("node-c")),
            ReadyPod("node-a"), ReadyPod("node-b"), ReadyPod("node-c"), Observed(DefaultConfiguration),
            Observed(Service("s", "10.20.30.1")), Endpoints("s", "endpoint-node"));

        Assert.Equal("node-b Ranked", DescribePlacement("s"));
        Assert.Equal([IpAddress.ParseOrThrow("10.20.30.1")], planner.Placements[Name("s")].Addresses);
        Assert.Empty(planner.Placements[Name("s")].Interfaces);
    }

    [Fact]
    public void Dual_stack_Service_is_ranked_by_its_first_address()
    {
        Start(Observed(DefaultConfiguration), Observed(Service("pair", "fd00::1", "10.0.0.12")), Endpoints("pair", "a"),
            Observed(Service("single", "fd00::1")), Endpoints("single", "a"));

        Assert.Equal(DescribePlacement("single"), DescribePlacement("pair"));
        var ipv4Planner = new Planner(TimeSpan.Zero);
        ipv4Planner.Handle(
            [.. NodeInputs, Observed(DefaultConfiguration), Observed(Service("v4", "10.0.0.12")), Endpoints("v4", "a")],
            Instant.Zero, outbox);
        Assert.NotEqual(ipv4Planner.Placements[Name("v4")].Owner, planner.Placements[Name("pair")].Owner);
    }

    [Fact]
    public void Repeated_inputs_change_nothing()
    {
        PlacementInput[] inputs =
            [.. NodeInputs, Observed(DefaultConfiguration), Observed(Service("s", "10.0.0.1")), Endpoints("s", "a"),
                Observed(Node("a"))];
        Handle(inputs);
        Assert.Equal(1, outbox.Count);
        var cluster = planner.ClusterState;
        outbox.Clear();
        Handle(inputs);

        Assert.Equal(0, outbox.Count);
        Assert.Same(cluster, planner.ClusterState);
    }

    [Fact]
    public void Service_without_a_usable_endpoint_is_not_announced()
    {
        Start(Observed(DefaultConfiguration), Observed(Service("s", "10.0.0.1")));
        Assert.Equal("- NoEndpoints", DescribePlacement("s"));

        Handle(new PlacementInput.EndpointsUpdated(new EndpointFacts(Name("s"), "s-1", false, [])));
        Assert.Equal("- NoEndpoints", DescribePlacement("s"));

        Handle(new PlacementInput.EndpointsUpdated(new EndpointFacts(Name("s"), "s-2", true, [])));
        Assert.NotNull(planner.Placements[Name("s")].Owner);

        Handle(new PlacementInput.EndpointsRemoved(Name("s"), "s-2"));
        Assert.Equal("- NoEndpoints", DescribePlacement("s"));
    }

    [Fact]
    public void Address_outside_all_pools_is_not_announced()
    {
        Start(Observed(CreateConfiguration(Pool("p", "10.0.0.0-10.0.0.9"), new L2Rule("all"))),
            Observed(Service("outside-pool", "10.0.0.10")), Endpoints("outside-pool", "a"),
            Observed(Service("half-outside-pool", "10.0.0.9", "fd00::1")), Endpoints("half-outside-pool", "a"));

        Assert.Equal("- IpNotAllowed", DescribePlacement("outside-pool"));
        Assert.Equal("- IpNotAllowed", DescribePlacement("half-outside-pool"));
    }

    [Fact]
    public void Advertisement_selects_pools_by_name_by_label_or_by_default()
    {
        var pool = Pool("p", "10.0.0.0-10.0.0.9") with { Labels = Labels("zone", "east") };
        string GetReason(L2Rule rule)
        {
            var planner = new Planner(TimeSpan.Zero);
            planner.Handle(
                [.. NodeInputs, Observed(CreateConfiguration(pool, rule)), Observed(Service("s", "10.0.0.1")),
                    Endpoints("s", "a")],
                Instant.Zero, outbox);
            return planner.Placements[Name("s")].Reason.ToString();
        }

        Assert.Equal("Ranked", GetReason(new L2Rule("all")));
        Assert.Equal("Ranked", GetReason(new L2Rule("name") { Pools = [new("p")] }));
        Assert.Equal("Ranked", GetReason(new L2Rule("label") { PoolSelectors = [MatchLabel("zone", "east")] }));
        Assert.Equal("Ranked",
            GetReason(
                new L2Rule("name-or-label") { Pools = [new("q")], PoolSelectors = [MatchLabel("zone", "east")] }));
        Assert.Equal("NoMatchingAdvertisement", GetReason(new L2Rule("other") { Pools = [new("q")] }));
        Assert.Equal(
            "NoMatchingAdvertisement", GetReason(new L2Rule("label") { PoolSelectors = [MatchLabel("zone", "west")] }));
        Assert.Equal(
            "NoMatchingAdvertisement", GetReason(new L2Rule("svc") { ServiceSelectors = [MatchLabel("app", "x")] }));
    }

    [Fact]
    public void Node_selectors_follow_label_changes()
    {
        Start(Observed(Node("b", "rack", "1")),
            Observed(
                CreateConfiguration(
                    DefaultConfiguration.Pools[0], new L2Rule("rack") { NodeSelectors = [MatchLabel("rack", "1")] })),
            Observed(Service("s", "10.0.0.1")), Endpoints("s", "a"));
        Assert.Equal("b Ranked", DescribePlacement("s"));

        Handle(Observed(Node("b")), Observed(Node("c", "rack", "1")));
        Assert.Equal("c Ranked", DescribePlacement("s"));

        Handle(Observed(Node("c")));
        Assert.Equal("- NoMatchingAdvertisement", DescribePlacement("s"));
    }

    [Fact]
    public void Unavailable_excluded_out_of_service_or_cordoned_node_does_not_announce()
    {
        Start(Observed(Node("b", "rack", "1")),
            Observed(
                CreateConfiguration(
                    DefaultConfiguration.Pools[0], new L2Rule("rack") { NodeSelectors = [MatchLabel("rack", "1")] })),
            Observed(Service("s", "10.0.0.1")), Endpoints("s", "a"));

        Handle(Observed(Node("b", "rack", "1") with { IsNetworkUnavailable = true, IsExcluded = true }));
        Assert.Equal("- NodeNetworkUnavailable", DescribePlacement("s"));

        Handle(Observed(Node("b", "rack", "1") with { IsExcluded = true }));
        Assert.Equal("- NodeLabeledExcludeBalancers", DescribePlacement("s"));

        Handle(Observed(Node("b", "rack", "1") with { IsOutOfService = true }));
        Assert.Equal("- NodeOutOfService", DescribePlacement("s"));

        Handle(Observed(Node("b", "rack", "1") with { IsCordoned = true }));
        Assert.Equal("- NodeCordoned", DescribePlacement("s"));

        Handle(Observed(Node("b", "rack", "1")));
        Assert.Equal("b Ranked", DescribePlacement("s"));
    }

    [Fact]
    public void Local_policy_follows_the_endpoints()
    {
        var local = Service("s", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local };
        Start(Observed(DefaultConfiguration), Observed(local), Endpoints("s", "a"));
        Assert.Equal("a Ranked", DescribePlacement("s"));

        Handle(Endpoints("s", "c"));
        Assert.Equal("c Ranked", DescribePlacement("s"));

        Handle(Endpoints("s", "endpoint-node"));
        Assert.Equal("- NoLocalEndpoints", DescribePlacement("s"));
    }

    [Fact]
    public void Local_policy_uses_a_terminating_endpoint_only_when_no_node_has_a_ready_one()
    {
        var local = Service("s", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local };
        PlacementInput CreateSlice(params string[] nodes) => new PlacementInput.EndpointsUpdated(
            new EndpointFacts(local.Name, "s-1", true, [.. nodes.Select(node => new NodeName(node))])
            {
                ReadyCounts = [.. nodes.Select(node => node == "a" ? 0 : 1)],
            });
        Start(Observed(DefaultConfiguration), Observed(local), CreateSlice("a"));
        Assert.Equal("a Ranked", DescribePlacement("s"));

        Handle(CreateSlice("a", "c"));
        Assert.Equal("c Ranked", DescribePlacement("s"));
    }

    [Fact]
    public void Owner_with_a_terminating_endpoint_keeps_the_address_until_the_endpoint_stops_serving()
    {
        var local = Service("web", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local };
        var owners = SnapshotDictionary<IpAddress, NodeName>.Empty.SetItem(local.Addresses[0], new NodeName("a"));
        Start(Observed(DefaultConfiguration), Observed(local), new PlacementInput.OwnersUpdated(owners));

        Handle(TerminatingEndpoints("a", "c"));
        Assert.Equal("a Claimed", DescribePlacement("web"));

        Handle(Endpoints("web", "c"));
        Assert.Equal("c Ranked", DescribePlacement("web"));
    }

    [Theory]
    [InlineData("c", "c Ranked")]
    [InlineData("endpoint-node", "a Claimed")]
    public void Owner_whose_endpoint_refuses_connections_yields_to_an_eligible_node(string readyNode, string expected)
    {
        var local = Service("web", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local };
        var owners = SnapshotDictionary<IpAddress, NodeName>.Empty.SetItem(local.Addresses[0], new NodeName("a"));
        Start(Observed(DefaultConfiguration), Observed(local), new PlacementInput.OwnersUpdated(owners));

        Handle(RefusingEndpoints("a", readyNode));

        Assert.Equal(expected, DescribePlacement("web"));
    }

    [Fact]
    public void Shared_address_cannot_be_combined_with_a_Service_selector()
    {
        var shared = Service("s", "10.0.0.1") with { AllowsSharedIp = true, Labels = Labels("app", "x") };
        Start(Observed(CreateConfiguration(DefaultConfiguration.Pools[0], new L2Rule("all"),
                new L2Rule("svc") { ServiceSelectors = [MatchLabel("app", "x")] })),
            Observed(shared), Endpoints("s", "a"));
        Assert.Equal("- SharedIpWithServiceSelector", DescribePlacement("s"));

        Handle(Observed(shared with { AllowsSharedIp = false }));
        Assert.Equal("Ranked", planner.Placements[Name("s")].Reason.ToString());
    }

    [Fact]
    public void Sum_of_preference_weights_takes_precedence_over_the_rank()
    {
        var rankedOwner = Start(Observed(DefaultConfiguration), Observed(Service("s", "10.0.0.1")), Endpoints("s", "a"))
            .Owner;
        var preferredNode = rankedOwner == new NodeName("a") ? "b" : "a";
        var thirdNode = new[] { "a", "b", "c" }.Single(
            node => node != preferredNode && node != rankedOwner!.Value.Value);
        var firstRule = new L2Rule("one")
        {
            Preferences =
                [new NodePreference(40, MatchLabel("tier", "1")), new NodePreference(70, MatchLabel("tier", "2"))],
        };
        var secondRule = new L2Rule("two") { Preferences = [new NodePreference(40, MatchLabel("tier", "1"))] };
        Handle(
            Observed(Node(preferredNode, "tier", "1")),
            Observed(Node(thirdNode, "tier", "2")),
            Observed(CreateConfiguration(DefaultConfiguration.Pools[0], firstRule, secondRule)));

        Assert.Equal($"{preferredNode} Preferred", DescribePlacement("s"));
    }

    [Fact]
    public void Interfaces_are_the_union_of_all_advertisements_that_select_the_owner()
    {
        var firstRule = new L2Rule("one") { Interfaces = ["eth1", "eth0"] };
        var secondRule = new L2Rule("two") { Interfaces = ["eth2", "eth0"] };
        var unmatchedRule = new L2Rule("empty-selection") { NodeSelectors = [MatchLabel("rack", "none")] };
        Start(Observed(CreateConfiguration(DefaultConfiguration.Pools[0], firstRule, secondRule, unmatchedRule)),
            Observed(Service("s", "10.0.0.1")), Endpoints("s", "a"));
        Assert.Equal(["eth0", "eth1", "eth2"], planner.Placements[Name("s")].Interfaces);

        Handle(
            Observed(
                CreateConfiguration(
                    DefaultConfiguration.Pools[0], firstRule, secondRule, new L2Rule("every-interface"))));
        Assert.Empty(planner.Placements[Name("s")].Interfaces);
    }

    [Fact]
    public void Node_deletion_moves_only_the_Services_of_that_node()
    {
        Start([Observed(DefaultConfiguration), .. Enumerable.Range(1, 50).SelectMany(n => new[]
        {
            Observed(Service($"s{n}", $"10.0.0.{n}")), Endpoints($"s{n}", "a"),
        })]);
        var deletedNode = new NodeName("a");
        var orphanedCount = planner.Placements.Values.Count(placement => placement.Owner == deletedNode);
        outbox.Clear();
        Handle(new PlacementInput.NodeRemoved(deletedNode));

        Assert.InRange(orphanedCount, 1, 49);
        Assert.Equal(orphanedCount, outbox.Count);
        Assert.All(planner.Placements.Values, placement => Assert.NotEqual(deletedNode, placement.Owner));
    }

    [Fact]
    public void Service_is_not_announced_without_a_ready_speaker()
    {
        Handle(Observed(Node("a")), UnreadyPod("a"), Observed(DefaultConfiguration), Observed(Service("s", "10.0.0.1")),
            Endpoints("s", "a"));

        Assert.Equal("- NoSpeaker", DescribePlacement("s"));
    }

    [Fact]
    public void Service_that_loses_its_address_is_withdrawn_once()
    {
        Start(Observed(DefaultConfiguration), Observed(Service("s", "10.0.0.1")), Endpoints("s", "a"));
        outbox.Clear();
        Handle(new PlacementInput.ServiceRemoved(Name("s")), new PlacementInput.ServiceRemoved(Name("never-added")));

        Assert.Equal([new ServicePlacement(Name("s"), null, PlacementReason.NoAddress)], outbox.Items.ToArray());
        Assert.Empty(planner.Placements);
    }

    private static IEnumerable<PlacementInput> NodeInputs =>
        new[] { "a", "b", "c" }.SelectMany(node => new[] { Observed(Node(node)), ReadyPod(node) });

    private ServicePlacement Start(params PlacementInput[] inputs)
    {
        Handle([.. NodeInputs, .. inputs]);
        return planner.Placements.Values.First();
    }

    private void Handle(params PlacementInput[] inputs) => planner.Handle(inputs, Instant.Zero, outbox);

    private string DescribePlacement(string service)
    {
        var placement = planner.Placements[Name(service)];
        return $"{placement.Owner?.Value ?? "-"} {placement.Reason}";
    }
}
