using System.Text.RegularExpressions;

namespace Clarion.Tests.Tooling.Scripts;

/// <summary>Checks which suites <c>./test</c> selects.</summary>
public sealed partial class SuiteSelectionTests
{
    private const string Unit = "common-unit load-balancer-unit proxy-unit";
    private const string Basic = $"{Unit} architecture simulation smoke";
    private const string Split = "common load-balancer proxy cli";
    private const string Remainder = $"docs scripts tooling {Split} network e2e";

    [Theory]
    [InlineData("", $"{Basic} {Split}")]
    [InlineData("--basic --suite integration", Split)]
    [InlineData("--remainder", Remainder)]
    [InlineData("--full", $"{Basic} {Remainder}")]
    [InlineData("--suite e2e --suite unit", $"{Unit} e2e")]
    [InlineData("--suite integration", "common load-balancer proxy cli embedded-api-server")]
    [InlineData("--all --suite kernel", "kernel")]
    [InlineData("--all --suite applications", "applications")]
    [InlineData("--all --suite installers", "installers")]
    [InlineData("--suite platforms cilium", "platforms")]
    [InlineData("allocatorproperty", "load-balancer-unit")]
    [InlineData("Controller.AllocationTests+OnApiServer", "load-balancer")]
    [InlineData("SessionOptionTests.TTL_security", "network")]
    [InlineData("shellcheck", "scripts")]
    [InlineData("ThisNameDoesNotExist", "")]
    public async Task Arguments_select_suites_in_the_order_of_their_cost(string arguments, string expected)
    {
        var suites = await Script.RunAsync(
            "test", ["--list", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        Assert.Equal(expected, string.Join(' ', suites));
    }

    [Fact]
    public void Every_test_project_belongs_to_a_suite()
    {
        var table = File.ReadAllText(Repository.GetPath("tests/rigs/runner/suites"));
        Rule.AssertNoViolations(
            from project in Repository.FindFiles("tests", "Clarion.Tests.*.csproj")
            where !table.Contains($" {Path.GetDirectoryName(project)} ", StringComparison.Ordinal)
            select $"./test never runs {project}. Add its folder to tests/rigs/runner/suites.");
    }

    [Fact]
    public void Every_user_of_a_test_tool_exists() => Rule.AssertNoViolations(
        from match in TestPath().Matches(File.ReadAllText(Repository.GetPath("tests/rigs/runner/install")))
        let path = match.Groups[1].Value
        where !Path.Exists(Repository.GetPath(path))
        select $"tests/rigs/runner/install names {path}, which does not exist. Correct the path.");

    [GeneratedRegex("\"(tests/[^\"*]+)\"")]
    private static partial Regex TestPath();
}
