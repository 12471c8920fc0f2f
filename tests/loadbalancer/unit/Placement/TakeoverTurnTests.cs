using Clarion.Placement.Bgp;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Placement;

public sealed class TakeoverTurnTests
{
    private const int TerminationSeconds = 3;

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void Speaker_without_a_working_predecessor_does_not_wait(bool isReady, bool isTerminating)
    {
        var node = new NodeName("a");
        Assert.True(new TakeoverTurn(node).Update([new RolloutPod(node, isReady, isTerminating)], Instant.Zero));
    }

    /// <param name="startSeconds">When each node's new speaker starts. With -1, its pod exists but never runs.</param>
    [Theory]
    [InlineData(0, 0, 0, 0)]
    [InlineData(9, 6, 3, 0)]
    [InlineData(-1, 0, 0, 0)]
    [InlineData(0, -1, 5, -1, 0)]
    public void All_running_speakers_take_over_one_at_a_time(params int[] startSeconds)
    {
        var nodes = startSeconds.Select((_, index) => new NodeName($"n{index}")).ToList();
        var turns = nodes.Select(node => new TakeoverTurn(node)).ToList();
        var takeoverSeconds = new Dictionary<NodeName, int>();
        for (var second = 0; second < 300; second++)
        {
            var oldPods = nodes
                .Where(node => second < takeoverSeconds.GetValueOrDefault(node, second) + TerminationSeconds)
                .Select(node => new RolloutPod(node, IsReady: true, takeoverSeconds.ContainsKey(node))).ToList();
            foreach (var (node, turn, start) in nodes.Zip(turns, startSeconds))
            {
                var newPods = nodes.Where(other => other != node)
                    .Select(other => new RolloutPod(other, takeoverSeconds.ContainsKey(other), IsTerminating: false));
                var isRunning = start >= 0 && second >= start;
                if (isRunning && turn.Update(oldPods.Concat(newPods), Instant.Zero + TimeSpan.FromSeconds(second)))
                    takeoverSeconds.TryAdd(node, second);
            }
        }

        var times = takeoverSeconds.Values.Order().ToList();
        Assert.Equal(startSeconds.Count(start => start >= 0), times.Count);
        Assert.All(times.Zip(times.Skip(1)), pair => Assert.InRange(
            pair.Second - pair.First, TerminationSeconds + TakeoverTurn.ReconnectTime.Seconds, 100));
    }
}
