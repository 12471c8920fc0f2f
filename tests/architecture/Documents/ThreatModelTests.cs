using System.Text.RegularExpressions;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Checks that the guarantees of the threat model name tests, and that those tests exist.</summary>
public sealed partial class ThreatModelTests
{
    private const string Page = "docs/operations/security.md";

    private static readonly string Text = File.ReadAllText(Repository.GetPath(Page));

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
    public void Every_named_test_exists()
    {
        var filesByClass = Repository.FindFiles("tests", "*Tests.cs").ToLookup(Path.GetFileNameWithoutExtension);
        Rule.AssertNoViolations(
            from name in TestName().Matches(Text)
            let declaration = $" {name.Groups["method"].Value}("
            where !filesByClass[name.Groups["class"].Value].Any(
                file => File.ReadAllText(Repository.GetPath(file)).Contains(declaration, StringComparison.Ordinal))
            select $"{Page} names the test {name.Value}, which does not exist. Correct the name or remove the row.");
    }

    [GeneratedRegex(@"^\| Guarantee \| Test \|\n\|---\|---\|\n(?<row>\|.*\n)+", RegexOptions.Multiline)]
    private static partial Regex GuaranteeTable();

    [GeneratedRegex(@"`(?<class>\w+Tests)\.(?<method>\w+)`")]
    private static partial Regex TestName();
}
