using Clarion.Tests.E2E.Setup;

namespace Clarion.Tests.E2E.Comparison;

/// <summary>
/// Runs Clarion's half of the most important scenarios of the comparison suite (docs/development.md). It needs no
/// MetalLB and compares no durations.
/// </summary>
[NeedsLabCluster]
[SecondCluster]
[Trait("level", "full")]
public sealed class ComparisonScenarioTests(ClusterFixture fixture) : ClusterTest(fixture)
{
    [Fact]
    public async Task Clients_connect_in_the_setups_that_work_with_MetalLB()
    {
        await Clarion.InstallAsync(Cancellation);
        var command = Cluster.CreateShellCommand(
            "tests/system/comparison/run --product clarion --main --current-cluster ''");

        var output = await (command with { TimeLimit = TimeSpan.FromMinutes(15) }).RunOrThrowAsync(Cancellation);

        await Console.Error.WriteLineAsync(output, TestContext.Current.CancellationToken);
    }
}
