using System.Text.Json.Nodes;

namespace Clarion.Tests.Integration.Commands.Migrate.Verify;

/// <summary>Assertions for the output of <c>clarion migrate verify -o json</c>.</summary>
internal static class VerifyAssertions
{
    public static void AssertExitCode(this CliRun run, int expected, string phrase = "") => Assert.True(
        run.ExitCode == expected && run.ToString().Contains(phrase, StringComparison.Ordinal), run.ToString());

    public static JsonNode AssertDifference(this CliRun run, string kind, string url, string cause)
    {
        var difference = JsonNode.Parse(run.Output)!["differences"]!.AsArray().FirstOrDefault(item =>
            $"{item!["kind"]} {item["request"]}" == $"{kind} GET {url}"
            && $"{item["cause"]}".Contains(cause, StringComparison.Ordinal));
        Assert.True(difference is not null, $"Expected {kind} {url} with \"{cause}\":\n{run}");
        return difference;
    }
}
