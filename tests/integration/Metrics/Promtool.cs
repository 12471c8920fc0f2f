using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Metrics;

/// <summary>What Prometheus' own check says of metrics.</summary>
internal static class Promtool
{
    /// <summary>Asserts that Prometheus reads them, and finds fault with no name that is ours to choose.</summary>
    public static async Task ReadsAsync(string text)
    {
        Assert.SkipUnless(TestTools.IsOnPath("promtool"), TestTools.PackageSkipReason);
        var command = new Command("promtool", "check", "metrics") { Input = text };
        var result = await command.RunAsync(TestContext.Current.CancellationToken);
        // 3: it read all, and found names that are not as it would have them.
        Assert.True(result.ExitCode is 0 or 3, result.ToString());
        Assert.All(
            result.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries),
            complaint => Assert.Matches("^metallb_.* \"_total\" suffix$", complaint));
    }
}
