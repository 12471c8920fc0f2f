namespace Clarion.Tests.Tooling.Scripts;

/// <summary>Checks how <c>.ci/run</c> judges the result of <c>./test --full</c>.</summary>
public sealed class CiScriptTests
{
    /// <summary>The argument is the command that replaces the full level.</summary>
    private const string RunWithFakeTests = """
        folder=$(mktemp -d) && trap 'rm -r "$folder"' EXIT
        install -D "$0" "$folder/.ci/run"
        printf '#!/bin/sh\ncase "$*" in --full) %s ;; esac\n' "$1" >"$folder/test"
        chmod +x "$folder/test"
        "$folder/.ci/run"
        echo "exit code $?"
        """;

    private const string Pass = "echo 10 passed, 0 failed, 0 skipped";
    private const string Skip = "echo 5 passed, 0 failed, 1 skipped";
    private const string Fail = "echo 5 passed, 2 failed, 0 skipped; exit 1";
    private const string Crash = "kill -9 $$";

    [Theory]
    [InlineData(Pass, "10 passed, 0 failed, 0 skipped", 0)]
    [InlineData(Skip, "5 passed, 0 failed, 1 skipped", 1)]
    [InlineData(Fail, "5 passed, 2 failed, 0 skipped", 1)]
    [InlineData(Crash, "0 passed, 1 failed, 0 skipped", 1)]
    [InlineData($"{Pass}; {Crash}", "10 passed, 1 failed, 0 skipped", 1)]
    public async Task Run_prints_one_summary_and_succeeds_only_if_all_tests_pass(
        string fullLevel, string summary, int exitCode)
    {
        var lines = await Script.RunAsync("/bin/sh", "-c", RunWithFakeTests, Repository.GetPath(".ci/run"), fullLevel);

        Assert.Equal([summary], lines.Where(line => line.Contains(" passed", StringComparison.Ordinal)));
        Assert.Equal($"exit code {exitCode}", lines[^1]);
    }
}
