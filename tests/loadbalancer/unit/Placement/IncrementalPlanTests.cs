using System.Collections.Immutable;
using Clarion.Membership.Interfaces;
using Clarion.Model.Advertisements;
using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using FsCheck.Fluent;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Unit.Placement;

/// <summary>
/// Tests that incremental planning matches planning from scratch. A new planner that is given the current owners must
/// produce the same placements.
/// </summary>
public sealed class IncrementalPlanTests
{
    private const int MaxBatchSize = 5;

    private static readonly string[] NodeNames = ["a", "b", "c", "d", "e"];

    private static readonly Configuration[] Configurations =
    [
        DefaultConfiguration,
        DefaultConfiguration with { L2Rules = [] },
        DefaultConfiguration with
        {
            L2Rules =
            [
                new L2Rule("rack") { NodeSelectors = [MatchLabel("rack", "1")], Interfaces = ["eth1"] },
                new L2Rule("all") { Preferences = [new NodePreference(5, MatchLabel("rack", "0"))] },
            ],
        },
        DefaultConfiguration with { L2Rules = [new L2Rule("rack") { NodeSelectors = [MatchLabel("rack", "1")] }] },
    ];

    [Fact]
    public void Incremental_plan_matches_a_fresh_plan_and_reports_every_change() =>
        Prop.ForAll(Gen.Choose(0, int.MaxValue).ArrayOf().ToArbitrary(), numbers =>
        {
            var outbox = new Outbox<ServicePlacement>();
            var planner = new Planner(TimeSpan.Zero);
            var unbatchedPlanner = new Planner(TimeSpan.Zero);
            var reportedPlacements = new Dictionary<ServiceName, ServicePlacement>();
            planner.Handle(CreateInitialInputs(), Instant.Zero, outbox);
            unbatchedPlanner.Handle(CreateInitialInputs(), Instant.Zero, new Outbox<ServicePlacement>());
            foreach (var placement in outbox.Items)
                reportedPlacements[placement.Service] = placement;
            outbox.Clear();
            foreach (var batch in numbers.Chunk(1 + (numbers.Length % MaxBatchSize)))
            {
                planner.Handle([.. batch.Select(GenerateInput)], Instant.Zero, outbox);
                foreach (var number in batch)
                    unbatchedPlanner.Handle([GenerateInput(number)], Instant.Zero, new Outbox<ServicePlacement>());
                foreach (var placement in outbox.Items)
                    reportedPlacements[placement.Service] = placement;
                outbox.Clear();
            }

            var freshPlanner = PlanFromScratch(planner);
            Assert.Equal(GetPlacements(freshPlanner), GetPlacements(planner));
            Assert.Equal(GetUnannounced(unbatchedPlanner), GetUnannounced(planner));
            Assert.All(planner.Placements, entry => Assert.Equal(entry.Value, reportedPlacements[entry.Key]));
            Assert.All(reportedPlacements.Where(entry => !planner.Placements.ContainsKey(entry.Key)),
                entry => Assert.Null(entry.Value.Owner));
        }).Verify(cases: 300, maxSize: 120);

    [Fact]
    public void Plan_from_node_classes_matches_an_evaluation_of_every_node() =>
        Prop.ForAll(Gen.Choose(0, int.MaxValue).ArrayOf().ToArbitrary(), numbers =>
        {
            var planner = new Planner(TimeSpan.Zero);
            var outbox = new Outbox<ServicePlacement>();
            planner.Handle(CreateInitialInputs(), Instant.Zero, outbox);
            foreach (var number in numbers)
            {
                var owners = planner.Placements.Values.SelectMany(placement =>
                    placement.Addresses.Select(address => KeyValuePair.Create(address, placement.Owner!.Value)));
                planner.Handle([new PlacementInput.OwnersUpdated(owners.ToSnapshotDictionary())], Instant.Zero, outbox);
                var input = number % 3 == 0 ? GenerateInterfaces(number) : GenerateInput(number);
                planner.Handle([input], Instant.Zero, outbox);
                foreach (var (name, placement) in planner.Placements)
                {
                    var verdicts = PlacementExplanation.Create(planner.ClusterState, name, placement.Owner).Nodes;
                    var expected = verdicts.FirstOrDefault(verdict => verdict.Reason == NodeReason.Owner).Node;
                    Assert.Equal(expected.Value, placement.Owner?.Value);
                }
            }
        }).Verify(cases: 100, maxSize: 60);

    [Fact]
    public void Incremental_routes_match_routes_that_are_computed_from_scratch() =>
        Prop.ForAll(Gen.Choose(0, int.MaxValue).ArrayOf().ToArbitrary(), numbers =>
        {
            var node = new NodeName("a");
            var peer = new PeerDefinition("tor", new Asn(64500)) { Address = IpAddress.ParseOrThrow("192.0.2.1") };
            var configuration = DefaultConfiguration with { BgpRules = [new BgpRule("all")], Peers = [peer] };
            var tracker = new ClusterTracker(TimeSpan.Zero);
            var planner = new RoutePlanner(node, TimeSpan.Zero, TimeSpan.Zero);
            var observed = ClusterState.Empty.WithReadyNodes([.. NodeNames.Select(name => new NodeName(name))], []);
            var now = Instant.Zero;
            foreach (var input in CreateInitialInputs().Concat(numbers.Select(GenerateInput)))
            {
                tracker.Handle([input, Observed(configuration)], observed, now);
                planner.PlanRoutes(tracker.ClusterState, now);
                now += TimeSpan.FromSeconds(10);
                var routes = planner.PlanRoutes(tracker.ClusterState, now);
                var expected = NodeRoutes.Compute(tracker.ClusterState, node);
                Assert.True(expected.All.ToHashSet().SetEquals(routes.All));
                Assert.Empty(routes.Services.GetChangedKeys(expected.Services));
            }
        }).Verify(cases: 100, maxSize: 60);

    private static PlacementInput.InterfacesUpdated GenerateInterfaces(int number)
    {
        var random = new Random(number);
        string[] networks = ["10.0.0.0", "10.0.1.0", "192.168.0.0", "fd01::"];
        return new PlacementInput.InterfacesUpdated(NodeNames.ToImmutableDictionary(name => new NodeName(name), _ =>
        {
            var subnets = random.GetItems(networks, random.Next(2))
                .Select(network => Prefix.Create(IpAddress.ParseOrThrow(network), 24));
            var kubeProxy = random.Next(2) == 0 ? KubeProxyStatus.Running : KubeProxyStatus.Stopped;
            return new NodeInterfaces([new UsableInterface($"eth{random.Next(2)}", [.. subnets])], kubeProxy);
        }));
    }

    /// <summary>
    /// Creates a cluster in which all Services are announced. The node "anchor" ensures that one node is always Ready.
    /// </summary>
    private static List<PlacementInput> CreateInitialInputs() =>
    [
        Observed(Node("anchor")), Observed(DefaultConfiguration),
        .. NodeNames.SelectMany(node => new[] { Observed(Node(node)), ReadyPod(node) }),
        .. Enumerable.Range(0, 8).SelectMany(number => new[]
        {
            Observed(Service($"s{number}", $"10.0.1.{number}")), Endpoints($"s{number}", NodeNames),
        }),
    ];

    private static PlacementInput GenerateInput(int number)
    {
        var bits = (uint)number;
        var service = $"s{(bits >> 4) % 8}";
        var node = NodeNames[(bits >> 8) % 5];
        return (bits % 16) switch
        {
            < 4 => Observed(Service(service, $"10.0.0.{(bits >> 12) % 4}", $"fd00::{(bits >> 16) % 4}") with
            {
                TrafficPolicy = (ExternalTrafficPolicy)((bits >> 20) & 1),
            }),
            4 => new PlacementInput.ServiceRemoved(Name(service)),
            < 7 => Endpoints(service, node, NodeNames[(bits >> 12) % 5]),
            7 => new PlacementInput.EndpointsRemoved(Name(service), $"{service}-1"),
            < 11 => Observed(Node(node, "rack", $"{(bits >> 12) % 3}") with { IsReady = ((bits >> 16) & 3) != 0 }),
            11 => new PlacementInput.NodeRemoved(new NodeName(node)),
            < 15 => ReadyPod(node),
            _ => Observed(Configurations[(bits >> 12) % 4]),
        };
    }

    private static IEnumerable<ServicePlacement> GetPlacements(Planner planner) => planner.Placements.Values
        .Select(item => item.Owner is null ? item : item with { Reason = PlacementReason.Claimed })
        .OrderBy(placement => placement.Service);

    /// <summary>Returns the placements of the Services that no node announces.</summary>
    private static IEnumerable<ServicePlacement> GetUnannounced(Planner planner) =>
        GetPlacements(planner).Where(placement => placement.Owner is null);

    private static Planner PlanFromScratch(Planner incrementalPlanner)
    {
        var cluster = incrementalPlanner.ClusterState;
        var planner = new Planner(TimeSpan.Zero);
        planner.Handle(
            [
                .. cluster.Services.Values.Select(Observed),
                .. cluster.Endpoints.Values.SelectMany(slices => slices.Values)
                    .Select(slice => new PlacementInput.EndpointsUpdated(slice)),
                .. cluster.Nodes.Values.Select(Observed),
                .. cluster.ReadyNodes.Select(member => ReadyPod(member.Value)),
                Observed(cluster.Configuration),
                new PlacementInput.OwnersUpdated(incrementalPlanner.Placements.Values
                    .SelectMany(placement => placement.Addresses.Select(address => (Address: address, placement.Owner)))
                    .DistinctBy(item => item.Address)
                    .ToSnapshotDictionary(item => item.Address, item => item.Owner!.Value)),
            ],
            Instant.Zero, new Outbox<ServicePlacement>());
        return planner;
    }
}
