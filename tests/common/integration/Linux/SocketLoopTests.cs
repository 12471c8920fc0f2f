using Clarion.Hosting.Loops;
using Clarion.Linux.Interop;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Linux;

public sealed class SocketLoopTests
{
    [Fact]
    public async Task Loop_is_reported_as_stuck_when_it_fails_and_does_not_restart()
    {
        var time = new ManualTime();
        time.Advance(TimeSpan.FromSeconds(1));
        var loop = new SocketLoop("test", time);
        HostedLoop[] loops = [new("test", _ => Task.CompletedTask) { LastIteration = () => loop.LastIteration }];
        await Assert.ThrowsAsync<IOException>(() => loop.RunAsync(
            (_, _) =>
            {
                loop.BeginIteration();
                throw new IOException("the kernel has no more sockets");
            },
            TestContext.Current.CancellationToken));
        Assert.Null(loops.FindStuck(time));

        time.Advance(TimeSpan.FromMinutes(1));
        Assert.NotNull(loops.FindStuck(time));
    }
}
