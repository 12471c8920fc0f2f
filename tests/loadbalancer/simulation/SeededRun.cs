using System.Collections.Concurrent;

namespace Clarion.Tests.Simulation;

/// <summary>
/// Simulates one cluster through a sequence of random failures and checks the invariants after each failure.
/// </summary>
internal sealed class SeededRun
{
    /// <summary>The description of a failure that lost probes can make look longer than it was.</summary>
    public const string LossyIsolation = "was isolated for 300 ms in a network with loss";

    /// <summary>The time after a failure by which every address must have one stable owner.</summary>
    private const double ConvergenceSeconds = 2;

    private readonly ConcurrentBag<(TimeSpan Gap, string Description)> gaps;
    private readonly VirtualCluster cluster;
    private readonly int seed;

    /// <param name="nodeCount">The number of nodes, or <c>null</c> for a random number from 3 to 9.</param>
    public SeededRun(int seed, ConcurrentBag<(TimeSpan Gap, string Description)> gaps, int? nodeCount = null)
    {
        this.seed = seed;
        this.gaps = gaps;
        var random = new Random(seed);
        cluster = new VirtualCluster(seed, nodeCount ?? random.Next(3, 10), 10)
        {
            LossRate = new[] { 0, 0.001, 0.01 }[random.Next(3)],
            DuplicationRate = new[] { 0, 0.01 }[random.Next(2)],
            ReorderingRate = new[] { 0, 0.01 }[random.Next(2)],
        };
    }

    /// <summary>
    /// The maximum number of address owners that lose power at once. If set, the run has only this one failure.
    /// </summary>
    public int? MaxSimultaneousOwnerFailures { get; init; }

    /// <summary>The average number of packets that a node sends per second. It is set at the end of the run.</summary>
    public double SentPerSecond { get; private set; }

    private Random Random => cluster.Random;

    /// <summary>
    /// The packet budget per node. A node probes the gateway and up to eight peers 20 times per second each. In a large
    /// cluster, it also probes up to eight dead peers. Other messages add 20%.
    /// </summary>
    private double MaxSentPerSecond => (cluster.Nodes.Count > 9 ? 17 : 9) * 20 * 1.2;

    /// <summary>Runs the simulation and returns a description of each invariant violation.</summary>
    public IEnumerable<string> FindViolations()
    {
        cluster.Start();
        foreach (var violation in CheckOwners("the start"))
            yield return violation;
        var start = cluster.Now;
        var initialSentCount = cluster.SentCount;
        for (var i = 0; i < (MaxSimultaneousOwnerFailures is null ? 4 : 1); i++)
        {
            var failedAt = cluster.Now;
            var addressesByNode = cluster.Nodes.ToDictionary(node => node, node => node.Announced);
            var (description, expectsNoMoves) = MaxSimultaneousOwnerFailures is { } maxOwners
                ? PowerOffOwners(maxOwners)
                : InjectFailure();
            cluster.Run(ConvergenceSeconds);
            var stableAt = cluster.Now;
            cluster.Run(3);
            foreach (var violation in CheckOwners(description))
                yield return violation;
            var liveNodeAddresses = addressesByNode.Where(entry => entry.Key.HasPower).SelectMany(entry => entry.Value)
                .ToList();
            if (liveNodeAddresses.Count < cluster.Addresses.Count
                && cluster.History.CountMoves(failedAt, liveNodeAddresses) > 0)
                yield return $"{description}: a live node lost an address\n{cluster.History.Describe(failedAt)}";
            // The history also shows whether an address had no owner, or several, between two checks.
            if (cluster.History.GetLongestGap(stableAt, cluster.Now)
                + cluster.History.GetLongestConflict(stableAt, cluster.Now)
                > TimeSpan.Zero)
                yield return $"{description}: an address had no owner or several "
                    + $"owners\n{cluster.History.Describe(failedAt)}";
            if (cluster.History.CountMoves(expectsNoMoves ? failedAt : stableAt) is var moves and > 0)
                yield return $"{description}: {moves} addresses moved\n{cluster.History.Describe(failedAt)}";
        }

        SentPerSecond =
            (cluster.SentCount - initialSentCount) / (cluster.Now - start).TotalSeconds / cluster.Nodes.Count;
        if (SentPerSecond > MaxSentPerSecond)
            yield return $"{SentPerSecond:0} messages per second per node";
    }

    private IEnumerable<string> CheckOwners(string phase)
    {
        foreach (var address in cluster.Addresses)
        {
            var owners = cluster.GetOwners(address);
            if (owners.Count != 1)
                yield return $"{phase}: {address} is owned by [{string.Join(' ', owners.Select(node => node.Name))}]";
        }
    }

    /// <summary>Injects one random failure.</summary>
    /// <returns>A description of the failure, and whether all addresses must stay with their owners.</returns>
    private (string Description, bool ExpectsNoMoves) InjectFailure()
    {
        var deadNodes = cluster.Nodes.Where(node => !node.HasPower).ToList();
        var liveNodes = cluster.Nodes.Except(deadNodes).ToArray();
        Random.Shuffle(liveNodes);
        switch (Random.Next(10))
        {
            case 0 when deadNodes.Count > 0:
                deadNodes.ForEach(node => node.Start());
                return ("the dead nodes restarted", true);
            case 1:
                var seconds = Random.NextDouble() * 3;
                liveNodes[0].Stall(TimeSpan.FromSeconds(seconds));
                cluster.Run(seconds);
                return ($"{liveNodes[0].Name} stalled", true);
            case 2:
                // With only one live node, etcd has no quorum.
                if (liveNodes.Length == 1)
                    cluster.DisconnectApiServer();
                liveNodes[0].Kill();
                cluster.Run(1);
                liveNodes[0].Start();
                return ($"the speaker on {liveNodes[0].Name} was restarted", true);
            case 3:
                var outageSeconds = 0.1 + (Random.NextDouble() * 5);
                cluster.SetConnected(liveNodes[0], false);
                // Simulate a paused virtual machine, which resumes shortly before its link does.
                if (Random.Next(2) == 0)
                    liveNodes[0].Stall(TimeSpan.FromSeconds(outageSeconds * (1 - (Random.NextDouble() / 10))));
                cluster.Run(outageSeconds);
                cluster.SetConnected(liveNodes[0], true);
                return ($"{liveNodes[0].Name} was disconnected", false);
            case 4 when liveNodes.Length > 2:
                cluster.Cut(liveNodes[0], liveNodes[1]);
                cluster.Run(3);
                cluster.HealPartitions();
                return ($"{liveNodes[0].Name} could not reach {liveNodes[1].Name}", true);
            case 5 when liveNodes.Length > 1:
                return PowerOff(liveNodes[..Random.Next(1, liveNodes.Length)]);
            case 6:
                liveNodes[0].DropsPings = true;
                cluster.Run(Random.NextDouble() * 8);
                liveNodes[0].DropsPings = false;
                return ($"{liveNodes[0].Name} dropped pings for a while", true);
            case 7 when liveNodes.Length > 1:
                cluster.Partition(liveNodes[..(liveNodes.Length / 2)]);
                cluster.Run(Random.NextDouble() * 5);
                cluster.HealPartitions();
                return ("the network was partitioned", false);
            case 8:
                cluster.Partition([liveNodes[0]]);
                cluster.Run(0.3);
                cluster.HealPartitions();
                var isolation = cluster.LossRate > 0 ? LossyIsolation : "was isolated for 300 ms";
                return ($"{liveNodes[0].Name} {isolation}", true);
            case 9:
                liveNodes[0].DropsPings = true;
                liveNodes[0].DropsGossip = true;
                cluster.Run(Random.NextDouble() * 4);
                liveNodes[0].DropsPings = false;
                liveNodes[0].DropsGossip = false;
                return ($"{liveNodes[0].Name} dropped pings and gossip for a while", true);
            default:
                return ("no failure", true);
        }
    }

    private (string Description, bool ExpectsNoMoves) PowerOffOwners(int maxOwners) => PowerOff(
        [.. Random.GetItems([.. cluster.Addresses], Random.Next(maxOwners) + 1).Select(cluster.GetOwner).Distinct()]);

    private (string Description, bool ExpectsNoMoves) PowerOff(VirtualNode[] victims)
    {
        var failedAt = cluster.Now;
        foreach (var node in victims)
            node.PowerOff();
        cluster.Run(ConvergenceSeconds);
        gaps.Add((cluster.History.GetLongestGap(failedAt, cluster.Now),
            $"seed {seed}: {victims.Length} of {cluster.Nodes.Count} died\n{cluster.History.Describe(failedAt)}"));
        return ($"{string.Join(' ', victims.Select(node => node.Name))} lost power", false);
    }
}
