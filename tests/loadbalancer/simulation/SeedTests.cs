using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Clarion.Membership.Wire;
using Clarion.Placement.Cluster;
using Clarion.Tests.Unit.Placement;

namespace Clarion.Tests.Simulation;

/// <summary>
/// Checks the invariants that must hold after any failure. <c>SIM_SEEDS</c> sets the number of runs, and
/// <c>SIM_SEED</c> repeats a single run.
/// </summary>
public sealed class SeedTests
{
    private const int DefaultSeedCount = 1_000;

    private static readonly TimeSpan MaxFailoverTime = TimeSpan.FromMilliseconds(500);

    [Fact]
    public void Every_address_has_exactly_one_owner_after_random_failures()
    {
        var violations = new ConcurrentBag<string>();
        var gaps = new ConcurrentBag<(TimeSpan Gap, string Description)>();
        var count = Environment.GetEnvironmentVariable("SIM_SEEDS") is { } countText
            ? int.Parse(countText, null)
            : DefaultSeedCount;
        var seeds = Environment.GetEnvironmentVariable("SIM_SEED") is { } seedText ? [int.Parse(seedText, null)]
            : Enumerable.Range(0, count);
        Parallel.ForEach(seeds, seed =>
        {
            foreach (var violation in new SeededRun(seed, gaps).FindViolations())
                violations.Add($"seed {seed}: {violation}");
        });

        // If the probes before an isolation are lost, the node is silent for as long as a dead one. See seed 3098.
        var tolerated = violations
            .Where(violation => Regex.IsMatch(violation, $@"{SeededRun.LossyIsolation}: \d+ addresses moved"))
            .Take(count / 10_000);
        var remaining = violations.Except(tolerated).Order().Take(10).ToList();
        Assert.True(remaining.Count == 0, string.Join('\n', remaining));
        // A probe and its retries can all be lost, so one failover in a thousand may be late.
        var lateFailovers = gaps.Where(gap => gap.Gap > MaxFailoverTime).OrderByDescending(gap => gap.Gap).ToList();
        Assert.True(lateFailovers.Count <= gaps.Count / 1_000,
            $"{lateFailovers.Count} of {gaps.Count} failovers were late. Slowest: {lateFailovers.FirstOrDefault()}");
    }

    /// <summary>Renaming the Services changes their hash codes, as the hash seed of another process would.</summary>
    [Fact]
    public void Run_does_not_depend_on_hash_codes() =>
        Assert.Equal(RecordLossyRun(servicePrefix: "a"), RecordLossyRun(servicePrefix: "b"));

    [Fact]
    public void Invariants_hold_in_a_large_cluster_where_each_node_probes_only_some_peers()
    {
        var gaps = new ConcurrentBag<(TimeSpan Gap, string Description)>();
        var violations =
            from seed in Enumerable.Range(0, 20)
            from violation in new SeededRun(seed, gaps, nodeCount: 30).FindViolations()
            select $"seed {seed}: {violation}";
        Assert.Empty(violations);
        Assert.InRange(gaps.Max(gap => gap.Gap), TimeSpan.Zero, MaxFailoverTime);
    }

    [Fact]
    public void Failover_is_timely_and_moves_only_the_addresses_of_dead_nodes_for_any_subset_of_up_to_seven_nodes()
    {
        var subsets =
            from count in Enumerable.Range(2, 6)
            from bits in Enumerable.Range(1, (1 << count) - 2)
            select (count, bits);
        Assert.All(subsets, subset =>
        {
            var cluster = new VirtualCluster(subset.bits, subset.count, addressCount: 7);
            cluster.Start();
            var victims = cluster.Nodes.Where((_, number) => (subset.bits & (1 << number)) != 0).ToList();
            var startTime = cluster.Now;
            var orphanedAddressCount = victims.Sum(node => node.Announced.Count);
            victims.ForEach(node => node.PowerOff());
            cluster.Run(2);
            Assert.InRange(cluster.History.GetLongestGap(startTime, cluster.Now), TimeSpan.Zero, MaxFailoverTime);
            Assert.Equal(TimeSpan.Zero, cluster.History.GetLongestConflict(startTime, cluster.Now));
            Assert.Equal(orphanedAddressCount, cluster.History.CountMoves(startTime));
        });
    }

    /// <summary>Returns every claim that is sent in a run with failovers, a split brain and transfers.</summary>
    private static List<string> RecordLossyRun(string servicePrefix)
    {
        var cluster = new VirtualCluster(seed: 1, nodeCount: 5, addressCount: 60, servicePrefix) { LossRate = 0.05 };
        var sent = new List<string>();
        cluster.OnMessageSent = (from, to, message) =>
        {
            if (message is GossipMessage.ClaimUpdate update)
                sent.AddRange(update.Claims.Select(claim => $"{from.Name} to {to.Name}: {claim}"));
        };
        cluster.Start();
        cluster.Partition(cluster.Nodes.Take(2));
        cluster.Run(2);
        cluster.HealPartitions();
        cluster.Run(2);
        cluster.Nodes[0].PowerOff();
        var drained = PlacementTestData.Node(cluster.Nodes[2].Name.Value) with { IsReady = true, IsExcluded = true };
        cluster.Nodes[2].Handle(new PlacementInput.NodeUpdated(drained));
        cluster.Run(3);
        return sent;
    }
}
