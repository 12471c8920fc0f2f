using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Commands.Planning;
using Clarion.Controller;
using Clarion.Controller.Allocation;
using Clarion.Inputs;
using Clarion.Inspection;
using Clarion.Ipam;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Kubernetes.Client;
using Clarion.Model.Services;
using Clarion.Output;
using Clarion.Placement.Bgp;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;
using Clarion.Primitives;
using Clarion.Speaker;
using Clarion.Speaker.Observers;
using Clarion.Testing.Clocks;
using Clarion.Tests.Integration.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Inspection;

/// <summary>
/// Verifies that a <see cref="DryRun"/> agrees with the controller and the speakers. The components receive the objects
/// of a random cluster one at a time and must reach the same result for every Service.
/// </summary>
public sealed class DecisionTests
{
    private const int ClusterCount = 400;

    private readonly ManualTime time = new();

    [Fact]
    [Slow]
    public async Task Controller_allocates_the_IPs_that_a_dry_run_predicts()
    {
        var reasons = new HashSet<AllocationReason>();
        await ForEachRandomClusterAsync(async (cluster, random, client) =>
        {
            var expected = new DryRun(new ClusterView(cluster.CreateSnapshot())).Allocate();
            var actual = await AllocateAsync(cluster, random, client);
            foreach (var (name, outcome) in expected)
                Assert.Equal(outcome, actual[name]);
            reasons.UnionWith(expected.Values.Select(outcome => outcome.Reason));
        });
        // The random clusters must cover nearly every reason, or the comparison proves too little. A dry run never
        // returns a Service that is left to Cilium.
        AllocationReason[] uncoveredReasons =
            [AllocationReason.NotLoadBalancer, AllocationReason.AddressAvoided, AllocationReason.AssignedByCilium];
        Assert.Empty(Enum.GetValues<AllocationReason>().Except([.. reasons, .. uncoveredReasons]));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Allocation_starts_when_the_reports_are_listed_or_after_a_timeout(bool areReportsListed)
    {
        using var server = new ScriptedServer();
        await using var client = server.CreateClient(time);
        var informers = new ControllerInformers(client, RandomCluster.ClarionNamespace, time, NullLogger.Instance);
        using var source = new NodeNetworkSource(informers.SpeakerReports, () => { });
        Assert.False(source.TryCompleteSync(Instant.Zero));

        var script = new InformerScript(new Random(1));
        script.Add(informers.SpeakerReports, []);
        if (areReportsListed)
            script.CompleteInitialSync();
        var now = areReportsListed ? Instant.Zero : source.NextDeadline!.Value;
        Assert.Null(source.Take(now));
        Assert.True(source.TryCompleteSync(now));
        Assert.Null(source.NextDeadline);
    }

    [Fact]
    [Slow]
    public async Task Speakers_announce_each_Service_from_the_node_that_a_dry_run_predicts()
    {
        var reasons = new HashSet<PlacementReason>();
        await ForEachRandomClusterAsync((cluster, random, client) =>
        {
            var snapshot = cluster.CreateSnapshot();
            // A Service that was announced before its advertisement became invalid stays announced, so the result
            // depends on the order of changes.
            var isFrozen = new ClusterView(snapshot).Configuration.L2Rules.Any(rule => rule.IsFrozen);
            var placements = RunPlanner(cluster, random, client, hasLateChanges: !isFrozen).Placements;
            var statuses = new ListResult<ServiceL2Status>([.. CreateL2Statuses(placements.Values)], null);
            var expected = new DryRun(new ClusterView(snapshot with { Layer2Statuses = statuses }));
            Assert.Equal(
                NormalizeOwnerReasons(expected.Planner.Placements.Values), NormalizeOwnerReasons(placements.Values));
            reasons.UnionWith(placements.Values.Select(placement => placement.Reason));
            return Task.CompletedTask;
        });
        PlacementReason[] uncoveredReasons =
        [
            PlacementReason.Claimed, PlacementReason.Rebalanced, PlacementReason.NoAddress,
            PlacementReason.NodeNetworkUnavailable, PlacementReason.NoListedInterface,
        ];
        Assert.Empty(Enum.GetValues<PlacementReason>().Except([.. reasons, .. uncoveredReasons]));
    }

    [Fact]
    [Slow]
    public async Task Speakers_advertise_each_Service_from_the_nodes_that_a_dry_run_predicts()
    {
        var advertisingNodeCounts = new HashSet<int>();
        await ForEachRandomClusterAsync((cluster, random, client) =>
        {
            var view = new ClusterView(cluster.CreateSnapshot());
            var expected = new DryRun(view);
            var state = RunPlanner(cluster, random, client, hasLateChanges: true).ClusterState;
            // Use a time long after the nodes booted, so that no node is still waiting for kube-proxy.
            var now = Instant.Zero + TimeSpan.FromHours(1);
            var actual = state.Nodes.Keys.Where(state.ReadyNodes.Contains).Order().ToDictionary(
                node => node, node => new RoutePlanner(node, TimeSpan.Zero, TimeSpan.Zero).PlanRoutes(state, now));
            Assert.Equal(
                from service in view.Services
                from node in expected.GetAdvertisingNodes(service.Name)
                select (service.Name, node),
                from speaker in actual
                from service in speaker.Value.Services.Keys
                orderby service
                select (service, speaker.Key.Value));
            foreach (var (node, routes) in actual)
                Assert.Equal(NodeRoutes.Compute(expected.Planner.ClusterState, node).All.ToHashSet(), [.. routes.All]);
            advertisingNodeCounts.UnionWith(
                view.Services.Select(service => expected.GetAdvertisingNodes(service.Name).Length));
            return Task.CompletedTask;
        });
        // The random clusters must cover Services that are advertised from zero, one and several nodes.
        Assert.Superset(new HashSet<int> { 0, 1, 2 }, advertisingNodeCounts);
    }

    private static IEnumerable<ServiceL2Status> CreateL2Statuses(IEnumerable<ServicePlacement> placements) =>
        placements.Where(placement => placement.Owner is not null).Select(placement => new ServiceL2Status
        {
            Metadata = new Api.Meta.ObjectMeta()
            {
                Labels = new Dictionary<string, string>
                {
                    [Labels.AnnouncedServiceNamespace] = placement.Service.Namespace,
                    [Labels.AnnouncedServiceName] = placement.Service.Name,
                },
            },
            Status = new ServiceL2StatusStatus() { Node = placement.Owner!.Value.Value },
        });

    /// <summary>
    /// Replaces the reason for choosing each owner with a fixed value. The actual reason depends on the load of the
    /// other nodes at the time of the choice.
    /// </summary>
    private static IEnumerable<ServicePlacement> NormalizeOwnerReasons(IEnumerable<ServicePlacement> placements) =>
        placements.OrderBy(placement => placement.Service).Select(placement => placement.Owner is null ? placement
            : placement with { Reason = PlacementReason.Claimed });

    private async Task ForEachRandomClusterAsync(Func<RandomCluster, Random, KubernetesClient, Task> check)
    {
        for (var seed = 0; seed < ClusterCount; seed++)
        {
            using var server = new ScriptedServer();
            await using var client = server.CreateClient(time);
            try
            {
                await check(new RandomCluster(seed, time.GetUtcNow()), new Random(seed), client);
            }
            catch (Exception exception)
            {
                throw new InvalidOperationException($"seed {seed}: {exception.Message}", exception);
            }
        }
    }

    private async Task<Dictionary<ServiceName, AllocationOutcome>> AllocateAsync(
        RandomCluster cluster, Random random, KubernetesClient client)
    {
        var informers = new ControllerInformers(client, RandomCluster.ClarionNamespace, time, NullLogger.Instance);
        using var configurations = new ConfigurationMonitor(informers, [], time);
        using var inputSource = new AllocatorEventSource(
            informers, configurations, cluster.LoadBalancerClass, () => { });
        var script = new InformerScript(random);
        script.Add(informers.Services, cluster.Services, cluster.PastServices);
        script.Add(informers.Namespaces, cluster.Namespaces);
        script.Add(informers.SpeakerReports, cluster.Reports);
        script.Add(informers.VipAgents, []);
        script.Add(informers.Nodes, cluster.Nodes);
        var hostSlices = informers.Configuration.Hosts.EndpointSlices;
        script.Add(
            hostSlices,
            cluster.Slices.Where(slice => slice.Metadata.Key == Api.Discovery.EndpointSlice.ApiServerSliceKey));
        AddConfiguration(script, informers.Configuration, cluster);

        var allocator = new Allocator(TimeSpan.Zero);
        var outbox = new Outbox<AllocationOutcome>();
        void DrainInputs()
        {
            while (inputSource.TryTake(Instant.Zero, out var input, out _))
                allocator.Handle(input, Instant.Zero, outbox);
        }

        while (script.Deliver(random.Next(20)))
            DrainInputs();
        script.CompleteInitialSync();
        using var stop = new CancellationTokenSource();
        var configurationTask = configurations.RunAsync(stop.Token);
        DrainInputs();
        await stop.CancelAsync();
        await configurationTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var actual = new Dictionary<ServiceName, AllocationOutcome>();
        foreach (var outcome in outbox.Items)
            actual[outcome.Service] = outcome;
        return actual;
    }

    private Planner RunPlanner(RandomCluster cluster, Random random, KubernetesClient client, bool hasLateChanges)
    {
        var options = new SpeakerOptions(new NodeName("n0"), "speaker-0", RandomCluster.ClarionNamespace)
        {
            LoadBalancerClass = cluster.LoadBalancerClass,
            Eligibility = cluster.Eligibility,
        };
        var informers = new ClusterInformers(client, options, time, NullLoggerFactory.Instance);
        using var configurations = new ConfigurationView(informers.Configuration, () => { });
        using var inputSource = new ClusterInputSource(informers, configurations, options, time, () => { });
        var staticObjects = new InformerScript(random);
        var changingObjects = new InformerScript(random);
        staticObjects.Add(informers.Nodes, cluster.Nodes);
        staticObjects.Add(informers.SpeakerPods, cluster.Pods.Where(pod => new ComponentPod(pod).IsSpeaker));
        AddConfiguration(staticObjects, informers.Configuration, cluster);
        changingObjects.Add(informers.Services, cluster.Services, cluster.PastServices);
        changingObjects.Add(informers.EndpointSlices, cluster.Slices, cluster.PastSlices);

        var planner = new Planner(TimeSpan.Zero);
        var outbox = new Outbox<ServicePlacement>();
        staticObjects.Deliver(int.MaxValue);
        changingObjects.Deliver(hasLateChanges ? random.Next(20) : int.MaxValue);
        Assert.Empty(inputSource.Drain());
        staticObjects.CompleteInitialSync();
        changingObjects.CompleteInitialSync();
        bool hasMore;
        do
        {
            planner.Handle(inputSource.Drain(), Instant.Zero, outbox);
            hasMore = changingObjects.Deliver(random.Next(1, 5));
        }
        while (hasMore);
        planner.Handle(inputSource.Drain(), Instant.Zero, outbox);
        return planner;
    }

    private static void AddConfiguration(InformerScript script, ConfigurationInformers informers, RandomCluster cluster)
    {
        script.Add(informers.Pools, cluster.Pools);
        script.Add(informers.L2Advertisements, cluster.L2Advertisements);
        script.Add(informers.BgpAdvertisements, cluster.BgpAdvertisements);
        script.Add(informers.BgpPeers, cluster.Peers);
        script.Add(informers.Communities, []);
        script.Add(informers.BfdProfiles, []);
        script.Add(informers.LegacyConfig, cluster.LegacyConfigMap is { } legacy ? [legacy] : []);
    }
}
