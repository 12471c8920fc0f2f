using Clarion.Testing.Sources;

namespace Clarion.Tests.Tooling.Scripts;

/// <summary>Checks which files <c>tests/rigs/runner/lint</c> rejects, in a repository with one script.</summary>
public sealed class LintTests
{
    private const string CheckOneFile = """
        folder=$(mktemp -d) && trap 'rm -r "$folder"' EXIT && cd "$folder" && git init --quiet || exit
        mkdir -p tests/rigs "$(dirname "$3")" && cp -r "$0" tests/rigs && printf '%s\n' "$4" >"$3" || exit
        CLARION_TOOLS=$(dirname "$1") tests/rigs/runner/lint "$2" 2>&1
        echo "exit $?"
        """;

    private const string UntypedPython = "def double(value):\n    return 2 * value";
    private const string TypedPython = "def double(value: int) -> int:\n    return 2 * value";
    private const string UnknownVariable = "document.title = heading;";
    private const string WrongType = "document.title = 1;";
    private const string ValidJavaScript = "document.title = 'Clarion';";

    [Theory]
    [InlineData("mypy", "bench/new.py", UntypedPython, "[no-untyped-def]")]
    [InlineData("mypy", "build/new", $"#!/usr/bin/env python3\n{UntypedPython}", "[no-untyped-def]")]
    [InlineData("eslint", "src/new.js", UnknownVariable, "no-undef")]
    [InlineData("eslint", "tests/new.js", "console.log(heading);", "no-undef")]
    [InlineData("tsc", "src/new.js", WrongType, "TS2322")]
    public async Task New_script_with_a_mistake_is_rejected(string check, string path, string text, string finding)
    {
        var output = await CheckAsync(check, path, text);

        Assert.NotEqual("exit 0", output[^1]);
        Assert.Contains(output, line => line.Contains(finding, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("mypy", "bench/new.py", TypedPython)]
    [InlineData("mypy", "tests/new.py", UntypedPython)]
    [InlineData("mypy", "build/release_commands.py", UntypedPython)]
    [InlineData("eslint", "src/new.js", ValidJavaScript)]
    [InlineData("eslint", "src/cli/Clarion/Commands/Dashboard/page.js", UnknownVariable)]
    [InlineData("tsc", "src/new.js", ValidJavaScript)]
    [InlineData("tsc", "tests/new.js", WrongType)]
    public async Task Script_that_is_correct_or_exempt_passes(string check, string path, string text)
    {
        var output = await CheckAsync(check, path, text);

        Assert.True(output[^1] == "exit 0", string.Join('\n', output));
    }

    [Fact]
    public void Every_exempt_script_exists() => Rule.AssertNoViolations(
        from path in File.ReadLines(Repository.GetPath("tests/rigs/runner/exempt"))
        where !path.StartsWith('#') && !File.Exists(Repository.GetPath(path))
        select $"{path} does not exist. Update or remove its line in tests/rigs/runner/exempt.");

    private static Task<string[]> CheckAsync(string check, string path, string text)
    {
        TestTools.RequirePrograms("git", "node");
        var tool = TestTools.GetPath(check == "mypy" ? "mypy" : "javascript");
        return Script.RunAsync(
            "/bin/sh", "-c", CheckOneFile, Repository.GetPath("tests/rigs/runner"), tool, check, path, text);
    }
}
