using Clarion.Output;
using Clarion.Testing.Controllers;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Processes;

[NeedsApiServer]
public sealed class FailoverTests(ControllerPairFixture fixture) : IClassFixture<ControllerPairFixture>
{
    [Fact]
    public async Task Every_Service_gets_a_unique_IP_while_leaders_are_terminated_paused_and_killed()
    {
        var pair = fixture.Pair;
        var cancellation = TestContext.Current.CancellationToken;
        await using var load = new ServiceLoad(pair.Server);

        await pair.FailOverAsync(LeaderFailure.Stopped, load, cancellation);
        Assert.Empty(load.Violations);

        // Killing the leader after the freeze forces the previously frozen controller to become the leader again.
        await pair.FailOverAsync(LeaderFailure.Frozen, load, cancellation);
        await pair.FailOverAsync(LeaderFailure.Killed, load, cancellation);
        await Eventually.WaitUntilAsync(
            "every Service has a unique IP", ControllerPair.WaitTimeout,
            _ => Task.FromResult(load.Addresses.Values.Except([""]).Count() == load.Addresses.Count), cancellation);
    }
}
