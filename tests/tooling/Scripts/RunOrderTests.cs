namespace Clarion.Tests.Tooling.Scripts;

/// <summary>Runs <c>./test --full</c> in a folder whose builds, suites and linters are scripts.</summary>
public sealed class RunOrderTests
{
    /// <summary>The argument is the call of a suite or of a linter that fails.</summary>
    private const string RunWithFakeSuites = """
        folder=$(mktemp -d) && trap 'rm -r "$folder"' EXIT && cd "$folder" || exit
        unset CLARION_IMAGE CLARION_EXECUTABLE SUDO_UID SUDO_USER
        export FAILING="$1"
        runner=tests/rigs/runner
        fake() { mkdir -p "$(dirname "$1")" && printf '#!/bin/bash\n%s\n' "$2" >"$1" && chmod +x "$1"; }
        fake build/sdk.sh 'ensure_dotnet_sdk() { :; }'
        fake build/sudo.sh 'adapt_to_sudo() { :; }; return_files_to_user() { :; }'
        fake build/compile :
        fake $runner/netns 'exec "$@"'
        fake $runner/prerequisites.sh 'select_kubernetes_version() { version_filters=(); }
            install_prerequisites() { :; }; find_obstacle() { :; }; find_missing_prerequisite() { :; }'
        fake $runner/lint '[ "lint $1" != "$FAILING" ]'
        for suite in unit integration; do
            fake tests/$suite/bin/Debug/net11.0/$suite 'all="$*" && call="${0##*/} ${all% -result-ctrf *}"
                echo "call: $call" && [ "$call" != "$FAILING" ] || exit
                report=${all#* -result-ctrf } && echo "\"summary\":{\"passed\":10}" >"${report%% *}"'
            touch tests/$suite/$suite.csproj
        done
        printf '%s\n' 'basics tests/unit basic' 'scripts tests full' 'proxy tests/integration split' >$runner/suites
        cp "$0/test" . && cp "$0/$runner/results.sh" $runner
        ./test --full 2>&1
        echo "exit code $?"
        """;

    private const string Unit = "unit -failSkips";
    private const string Basic = "integration -failSkips -trait- level=full";
    private const string Remainder = "integration -trait level=full";

    [Fact]
    public async Task Full_level_runs_the_basic_level_and_then_the_remainder()
    {
        var (calls, result) = await RunAsync(failing: "");

        Assert.Equal([Unit, Basic, Remainder], calls);
        Assert.Equal(["35 passed, 0 failed, 0 skipped", "exit code 0"], result);
    }

    [Fact]
    public async Task Failure_in_the_basic_level_ends_the_run()
    {
        var (calls, result) = await RunAsync(failing: Basic);

        Assert.Equal([Unit, Basic], calls);
        Assert.Equal(["10 passed, 1 failed, 0 skipped", "exit code 1"], result);
    }

    [Fact]
    public async Task Failure_of_a_linter_in_the_background_fails_the_run()
    {
        var (_, result) = await RunAsync(failing: "lint tsc");

        Assert.EndsWith(" passed, 1 failed, 0 skipped", result[0], StringComparison.Ordinal);
        Assert.Equal("exit code 1", result[1]);
    }

    private static async Task<(string[] Calls, string[] Result)> RunAsync(string failing)
    {
        const string Prefix = "call: ";
        var lines = await Script.RunAsync("/bin/sh", "-c", RunWithFakeSuites, Repository.Root, failing);
        var calls = lines.Where(line => line.StartsWith(Prefix, StringComparison.Ordinal));
        return ([.. calls.Select(line => line[Prefix.Length..])], lines[^2..]);
    }
}
