using Clarion.Testing.Processes;

namespace Clarion.Tests.Integration;

/// <summary>Validates metrics text with <c>promtool check metrics</c>.</summary>
internal static class Promtool
{
    /// <summary>
    /// Asserts that promtool parses the metrics and reports lint problems only for names inherited from MetalLB.
    /// </summary>
    public static async Task AssertValidAsync(string text)
    {
        var command = new Command("promtool", "check", "metrics") { Input = text };
        var result = await command.RunAsync(TestContext.Current.CancellationToken);
        // Exit code 3 means that the metrics were parsed but have lint problems.
        Assert.True(result.ExitCode is 0 or 3, result.ToString());
        Assert.All(
            result.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries),
            warning => Assert.Matches("^metallb_.* \"_total\" suffix$", warning));
    }
}
