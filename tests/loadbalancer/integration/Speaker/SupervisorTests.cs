using Clarion.Hosting.Loops;
using Clarion.Testing.Clocks;
using Clarion.Testing.Logging;

namespace Clarion.Tests.Integration.Speaker;

/// <summary>Tests the backoff that <see cref="Supervisor"/> applies before it restarts a failed loop.</summary>
public sealed class SupervisorTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Supervisor_resets_the_backoff_when_a_loop_ran_for_a_long_time()
    {
        var time = new ManualTime();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var runCount = 0;
        var runTask = Supervisor.RunAsync(
            "test",
            async token =>
            {
                if (++runCount == 4)
                    await Task.Delay(TimeSpan.FromSeconds(31), time, token);
                throw new InvalidOperationException();
            },
            time, new CapturingLogger(), stop.Token);

        foreach (var seconds in new[] { 0.5, 1, 2, 31, 0.5, 1 })
        {
            var delay = TimeSpan.FromSeconds(seconds);
            await time.WaitForTimerAsync(span => span == delay, Cancellation);
            time.Advance(delay);
        }

        await stop.CancelAsync();
        await runTask;
    }
}
