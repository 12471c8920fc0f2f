using System.Text.RegularExpressions;

namespace Clarion.Tests.Architecture.Documents;

/// <summary>Checks the benchmark results that other pages quote.</summary>
public sealed partial class BenchmarkPageTests
{
    private const string MeasurementHeader = "| Measurement |";

    [Fact]
    public void No_other_page_of_the_site_has_a_table_of_measurements() => Assert.Equal(
        ["docs/benchmarks/index.md"],
        Repository.FindFiles("docs", "*.md").Where(
            page => File.ReadAllText(Repository.GetPath(page)).Contains(MeasurementHeader, StringComparison.Ordinal)));

    [Fact]
    public void Readme_quotes_only_results_of_the_benchmark_page()
    {
        var medians = File.ReadLines(Repository.GetPath("docs/benchmarks/index.md"))
            .Select(row => GetCells(row).Select(RemoveParentheses).ToList()).ToList();
        var quotedRows = File.ReadLines(Repository.GetPath("README.md"))
            .SkipWhile(line => !line.StartsWith(MeasurementHeader, StringComparison.Ordinal))
            .TakeWhile(line => line.Length > 0).Skip(2).ToList();

        Assert.NotEmpty(quotedRows);
        Rule.AssertNoViolations(
            from row in quotedRows
            from comparison in GetComparisons(row)
            where !medians.Any(results => comparison.All(results.Contains))
            select $"README.md has a row that is not on the benchmark page. Copy the current results into: {row}");
    }

    /// <summary>
    /// Returns the results of a row, and the numbers in its trade-off. Each group must come from one benchmark row.
    /// </summary>
    private static IEnumerable<IEnumerable<string>> GetComparisons(string row)
    {
        var cells = GetCells(row).ToList();
        yield return cells.SkipLast(1).Select(RemoveParentheses);
        yield return Quantity().Matches(cells[^1]).Select(match => match.Value);
    }

    private static string RemoveParentheses(string cell) => cell.Split(" (")[0];

    private static IEnumerable<string> GetCells(string row) =>
        row.Split('|', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Skip(1);

    [GeneratedRegex(@"\d+([.,]\d+)*(%| (s|ms|µs|MB)\b)?")]
    private static partial Regex Quantity();
}
