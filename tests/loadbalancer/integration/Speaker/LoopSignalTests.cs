using Clarion.Hosting.Loops;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Speaker;

public sealed class LoopSignalTests
{
    [Theory]
    [InlineData(0, 1_000)]
    [InlineData(300, 700)]
    [InlineData(5_800, 200)]
    [InlineData(997, 1_000)]
    public async Task Idle_loop_wakes_once_at_each_whole_second(int startMillis, int expectedMillis)
    {
        var cancellation = TestContext.Current.CancellationToken;
        var time = new ManualTime();
        using var signal = new LoopSignal(time);
        time.Advance(TimeSpan.FromMilliseconds(startMillis));

        var wait = signal.WaitAsync(null, cancellation);
        await time.WaitForTimerAsync(delay => delay == TimeSpan.FromMilliseconds(expectedMillis), cancellation);
        time.Advance(TimeSpan.FromMilliseconds(expectedMillis));
        await wait;
    }
}
