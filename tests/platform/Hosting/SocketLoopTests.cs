using Clarion.Hosting.Loops;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Platform.Hosting;

public sealed class SocketLoopTests
{
    [Fact]
    public async Task A_loop_is_stuck_only_while_it_runs()
    {
        var time = new ManualTime();
        time.Advance(TimeSpan.FromSeconds(1));
        var loop = new SocketLoop("test", time);
        HostedLoop[] loops = [new("test", _ => Task.CompletedTask) { LastIteration = () => loop.LastIteration }];
        await loop.RunAsync(
            (_, _) =>
            {
                loop.BeginIteration();
                time.Advance(TimeSpan.FromMinutes(1));
                Assert.NotNull(loops.FindStuck(time));
            },
            TestContext.Current.CancellationToken);
        Assert.Null(loops.FindStuck(time));
    }
}
