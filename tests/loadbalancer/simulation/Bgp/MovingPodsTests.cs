using System.Collections.Immutable;
using Clarion.Model.Advertisements;
using Clarion.Model.Peers;
using Clarion.Model.Services;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Primitives;
using static Clarion.Tests.Unit.Placement.PlacementTestData;

namespace Clarion.Tests.Simulation.Bgp;

/// <summary>
/// Starts and terminates pods of a Service with <c>externalTrafficPolicy: Local</c> at random. Each node decides
/// independently whether to advertise the Service, but clients must always be able to reach a node that has a pod.
/// </summary>
public sealed class MovingPodsTests
{
    private const int SeedCount = 150;
    private const int NodeCount = 5;
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(250);

    [Fact]
    public void Service_is_always_advertised_by_a_node_with_a_serving_pod_while_pods_move()
    {
        for (var seed = 0; seed < SeedCount; seed++)
        {
            var simulation = new SimulatedCluster(new Random(seed));
            for (var step = 0; step < 400; step++)
            {
                simulation.Advance(shouldMovePods: step < 340);
                Assert.True(
                    simulation.ServingNodes.Overlaps(simulation.AdvertisingNodes),
                    $"seed {seed}, step {step}: {simulation}");
            }

            Assert.True(
                simulation.AdvertisingNodes.SetEquals(simulation.ServingNodes),
                $"seed {seed}, at the end: {simulation}");
        }
    }

    /// <summary>The simulated cluster for one seed.</summary>
    private sealed class SimulatedCluster
    {
        private readonly ClusterTracker tracker = new(TimeSpan.Zero);
        private readonly List<(NodeName Node, Instant? EndsAt)> pods = [];
        private readonly ImmutableArray<NodeName> nodes;
        private readonly ImmutableArray<RoutePlanner> planners;
        private readonly Random random;
        private Instant now = Instant.Zero + TimeSpan.FromHours(1);

        public SimulatedCluster(Random random)
        {
            this.random = random;
            nodes = [.. Enumerable.Range(0, NodeCount).Select(number => new NodeName($"n{number}"))];
            planners =
            [
                .. nodes.Select(node => new RoutePlanner(node, TimeSpan.Zero, RoutePlanner.DefaultDrainDelay)),
            ];
            pods.Add((nodes[0], null));
            UpdateTracker(
            [
                .. nodes.Select(node => Observed(Node(node.Value))), .. nodes.Select(node => ReadyPod(node.Value)),
                Observed(DefaultConfiguration with
                {
                    L2Rules = [], BgpRules = [new BgpRule("all")],
                    Peers =
                    [
                        new PeerDefinition("tor", new Asn(64500)) { Address = IpAddress.ParseOrThrow("192.0.2.1") },
                    ],
                }),
                Observed(Service("web", "10.0.0.1") with { TrafficPolicy = ExternalTrafficPolicy.Local }),
            ]);
        }

        public HashSet<NodeName> ReadyNodes => [.. pods.Where(pod => pod.EndsAt is null).Select(pod => pod.Node)];

        /// <summary>The nodes with any pod. kube-proxy uses terminating pods if a node has no ready ones.</summary>
        public HashSet<NodeName> ServingNodes => [.. pods.Select(pod => pod.Node)];

        public HashSet<NodeName> AdvertisingNodes { get; private set; } = [];

        public void Advance(bool shouldMovePods)
        {
            now += Step;
            pods.RemoveAll(pod => pod.EndsAt <= now);
            if (shouldMovePods && random.Next(6) == 0)
                pods.Add((nodes[random.Next(NodeCount)], null));
            // Terminate a ready pod. As in a Deployment, a replacement starts before the last pod exits.
            if (shouldMovePods && random.Next(6) == 0)
            {
                var index = pods.FindIndex(pod => pod.EndsAt is null);
                if (index >= 0)
                    pods[index] = (pods[index].Node, now + TimeSpan.FromSeconds(random.Next(1, 30)));
            }
            if (pods.TrueForAll(pod => pod.EndsAt <= now + (2 * Step)) || (!shouldMovePods && ReadyNodes.Count == 0))
                pods.Add((nodes[random.Next(NodeCount)], null));
            UpdateTracker([]);
            AdvertisingNodes =
            [
                .. planners.Where(planner => planner.PlanRoutes(tracker.ClusterState, now).Services.Count > 0)
                    .Select(planner => nodes[planners.IndexOf(planner)]),
            ];
        }

        public override string ToString() =>
            $"pods [{string.Join(' ', pods)}], advertised by [{string.Join(' ', AdvertisingNodes)}]";

        private void UpdateTracker(IEnumerable<PlacementInput> inputs)
        {
            var hosts = ServingNodes.Order().ToList();
            tracker.Handle(
                [
                    .. inputs,
                    new PlacementInput.EndpointsUpdated(new EndpointFacts(Name("web"), "web-1", true, [.. hosts])
                    {
                        ReadyCounts = [.. hosts.Select(host => pods.Count(pod => pod == (host, null)))],
                    }),
                ],
                ClusterState.Empty.WithReadyNodes([.. nodes], []), now);
        }
    }
}
