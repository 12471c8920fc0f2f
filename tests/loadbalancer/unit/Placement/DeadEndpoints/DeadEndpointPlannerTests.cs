using Clarion.Placement.DeadEndpoints;

namespace Clarion.Tests.Unit.Placement.DeadEndpoints;

public sealed class DeadEndpointPlannerTests
{
    private readonly Incident incident = new(6);

    public DeadEndpointPlannerTests() => incident.ReportDead(1, 5, 6);

    [Fact]
    public void Pod_on_a_dead_node_is_removed_with_one_survivor_for_each_group()
    {
        incident.Groups.Add(Incident.CreateGroup("web", true, 1, 2, 3));
        incident.Groups.Add(Incident.CreateGroup("internal", false, 1, 4));
        var removal = Assert.Single(incident.Plan().Removals);
        Assert.Equal(Incident.GetPod(1), removal.Pod);
        Assert.Equal([Incident.GetPod(2), Incident.GetPod(4)], removal.Survivors);
    }

    [Fact]
    public void Pod_that_Clarion_does_not_serve_is_left_alone()
    {
        incident.Groups.Add(Incident.CreateGroup("internal", false, 1, 2));
        var plan = incident.Plan();
        Assert.Empty(plan.Removals);
        Assert.Empty(plan.RetainedPods);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Last_ready_endpoint_of_any_Service_is_retained(bool isServedByClarion)
    {
        incident.Groups.Add(Incident.CreateGroup("web", true, 1, 2));
        incident.Groups.Add(Incident.CreateGroup("primary", isServedByClarion, 1));
        var plan = incident.Plan();
        Assert.Empty(plan.Removals);
        Assert.Equal("primary", Assert.Single(plan.RetainedPods).Group);
    }

    [Fact]
    public void Pod_on_the_same_dead_node_or_a_pod_that_is_not_ready_is_no_survivor()
    {
        incident.Groups.Add(new EndpointGroup("web", true,
        [
            new GroupEndpoint(Incident.GetPod(1), Incident.GetNode(1), IsReady: true),
            new GroupEndpoint(Incident.GetPod(11), Incident.GetNode(1), IsReady: true),
            new GroupEndpoint(Incident.GetPod(2), Incident.GetNode(2), IsReady: false),
        ]));
        Assert.Equal(2, incident.Plan().RetainedPods.Count);
    }

    [Fact]
    public void Endpoint_outside_the_cluster_is_a_survivor_that_needs_no_verification()
    {
        incident.Groups.Add(new EndpointGroup("web", true,
        [
            new GroupEndpoint(Incident.GetPod(1), Incident.GetNode(1), IsReady: true),
            new GroupEndpoint(Pod: null, Node: null, IsReady: true),
        ]));
        Assert.Empty(Assert.Single(incident.Plan().Removals).Survivors);
    }

    [Fact]
    public void Node_is_no_survivor_from_its_first_report_until_the_suspect_period_has_passed()
    {
        incident.Groups.Add(Incident.CreateGroup("web", true, 1, 2));
        incident.ReportDead(2, 5);
        Assert.Empty(incident.Plan().Removals);
        incident.Report(2, KernelLiveness.Alive, 5);
        Assert.Empty(incident.Plan().Removals);
        incident.Wait(DeadNodeTracker.SuspectPeriod.TotalSeconds);
        Assert.Single(incident.Plan().Removals);
    }

    [Fact]
    public void Survivor_that_failed_verification_is_replaced_until_none_is_left()
    {
        incident.Groups.Add(Incident.CreateGroup("web", true, 1, 2, 3));
        incident.Planner.Exclude(Incident.GetNode(1), Incident.GetPod(2));
        Assert.Equal([Incident.GetPod(3)], Assert.Single(incident.Plan().Removals).Survivors);
        incident.Planner.Exclude(Incident.GetNode(1), Incident.GetPod(3));
        Assert.Empty(incident.Plan().Removals);
    }

    [Fact]
    public void Pod_is_removed_once_per_incident()
    {
        incident.Groups.Add(Incident.CreateGroup("web", true, 1, 2));
        incident.Planner.Exclude(Incident.GetNode(1), Assert.Single(incident.Plan().Removals).Pod);
        Assert.Empty(incident.Plan().Removals);

        incident.Report(1, KernelLiveness.Alive, 5, 6);
        Assert.Empty(incident.Plan().Removals);
        incident.ReportDead(1, 5, 6);
        Assert.Single(incident.Plan().Removals);
    }

    [Fact]
    public void Pod_that_the_kubelet_restored_after_another_replica_marked_it_is_not_removed_again()
    {
        var group = Incident.CreateGroup("web", true, 1, 2);
        incident.Groups.Add(
            group with { Endpoints = [group.Endpoints[0] with { IsReady = false }, group.Endpoints[1]] });
        Assert.Empty(incident.Plan().Removals);
        incident.Groups[0] = group;
        Assert.Empty(incident.Plan().Removals);
    }

    /// <summary>
    /// Two replicas receive the same random reports and Lease renewals, each with its own delay of up to 7s. Their
    /// EndpointSlices never change and survivors are not verified, which is the worst case for both replicas. Each run
    /// is shorter than the suspect period, so no marked pod is restored.
    /// </summary>
    [Fact]
    public void Replicas_with_different_delays_never_remove_all_endpoints_of_a_group_together()
    {
        var runsWithRemovals = 0;
        for (var seed = 0; seed < 1000; seed++)
        {
            var random = new Random(seed);
            var nodeCount = random.Next(2, 8);
            var groups = Enumerable.Range(0, 4).Select(index => Incident.CreateGroup(
                $"group-{index}", true, random.Next(1, nodeCount + 1), random.Next(1, nodeCount + 1))).ToList();
            var changes = Enumerable.Range(0, 28).Select(_ => CreateRandomChange(random, nodeCount)).ToList();
            var marked = RunReplica(random, nodeCount, groups, changes)
                .Union(RunReplica(random, nodeCount, groups, changes)).ToList();

            runsWithRemovals += marked.Count > 0 ? 1 : 0;
            Assert.All(groups, group => Assert.True(
                group.Endpoints.Any(endpoint => !marked.Contains(endpoint.Pod!)),
                $"Seed {seed} removed all endpoints of {group.Name}."));
        }

        Assert.InRange(runsWithRemovals, 100, 1000);
    }

    private static Action<Incident> CreateRandomChange(Random random, int nodeCount)
    {
        var node = random.Next(1, nodeCount + 1);
        int[] reporters = [.. Enumerable.Range(1, nodeCount).Where(other => other != node && random.Next(8) > 0)];
        return random.Next(4) switch
        {
            0 => replica => replica.ReportDead(node, reporters),
            1 => replica => replica.RenewLease(node),
            _ => replica => replica.Report(node, KernelLiveness.Alive, reporters),
        };
    }

    /// <summary>Delivers the changes 250 ms apart, plans after a random subset, and returns the marked pods.</summary>
    private static HashSet<PodIdentity> RunReplica(
        Random random, int nodeCount, List<EndpointGroup> groups, List<Action<Incident>> changes)
    {
        var replica = new Incident(nodeCount);
        replica.Groups.AddRange(groups);
        var stallAt = random.Next(changes.Count);
        var marked = new HashSet<PodIdentity>();
        foreach (var (index, change) in changes.Index())
        {
            replica.Wait(index == stallAt ? random.Next(8) : 0.25);
            change(replica);
            if (random.Next(2) == 0)
                marked.UnionWith(replica.Plan().Removals.Select(removal => removal.Pod));
        }

        return marked;
    }
}
