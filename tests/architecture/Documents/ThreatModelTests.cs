using System.Text.RegularExpressions;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Checks that the guarantees of the threat model name tests, and that CI runs those tests.</summary>
public sealed partial class ThreatModelTests
{
    private const string Page = "docs/security-guarantees.md";
    private const string FullLevelTrait = """[Trait("level", "full")]""";

    private static readonly string Text = File.ReadAllText(Repository.GetPath(Page));

    private static readonly ILookup<string, string> FilesByClass =
        Repository.FindFiles("tests", "*Tests.cs").ToLookup(file => Path.GetFileNameWithoutExtension(file));

    [Fact]
    public void Every_guarantee_names_a_test()
    {
        var guarantees = GuaranteeTable().Matches(Text)
            .SelectMany(table => table.Groups["row"].Captures.Select(row => row.Value.Trim())).ToList();
        Assert.NotEmpty(guarantees);
        Rule.AssertNoViolations(guarantees.Where(guarantee => !TestName().IsMatch(guarantee))
            .Select(guarantee => $"{Page} has a guarantee without a test: {guarantee}"));
    }

    [Fact]
    public void Every_named_test_exists() => Rule.AssertNoViolations(
        from name in TestName().Matches(Text)
        where !FindDeclaringFiles(name).Any()
        select $"{Page} names the test {name.Value}, which does not exist. Correct the name or remove the guarantee.");

    [Fact]
    public void Every_named_test_runs_in_CI()
    {
        var suites = File.ReadLines(Repository.GetPath("tests/rigs/runner/suites")).Where(row => !row.StartsWith('#'))
            .Select(row => row.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(columns => (Folder: $"{columns[1]}/", Level: columns[2])).ToList();
        Rule.AssertNoViolations(
            from name in TestName().Matches(Text)
            from file in FindDeclaringFiles(name)
            let level = suites.First(suite => file.StartsWith(suite.Folder, StringComparison.Ordinal)).Level
            where level is not ("basic" or "split" or "full")
            where !(level == "mixed" && HasFullLevelTrait(file, name.Groups["method"].Value))
            select $"{Page} names the test {name.Value}, which ./test --full does not run. Mark the method with "
                + $"{FullLevelTrait}, or move it to a suite of the basic or the full level.");
    }

    private static IEnumerable<string> FindDeclaringFiles(Match name) => FilesByClass[name.Groups["class"].Value]
        .Where(file => File.ReadAllText(Repository.GetPath(file))
            .Contains($" {name.Groups["method"].Value}(", StringComparison.Ordinal));

    private static bool HasFullLevelTrait(string file, string method) => File.ReadLines(Repository.GetPath(file))
        .TakeWhile(line => !line.Contains($" {method}(", StringComparison.Ordinal))
        .Reverse().TakeWhile(line => line.Length > 0)
        .Any(line => line.Trim() == FullLevelTrait);

    [GeneratedRegex(@"^\| Guarantee \| Test \|\n\|---\|---\|\n(?<row>\|.*\n)+", RegexOptions.Multiline)]
    private static partial Regex GuaranteeTable();

    [GeneratedRegex(@"`(?<class>\w+Tests)\.(?<method>\w+)`")]
    private static partial Regex TestName();
}
