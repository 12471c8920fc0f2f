using System.Text.RegularExpressions;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>
/// Sends the same traffic through nginx, an Ingress and a route, with the same incident. The test runs alone, because
/// some combinations have short timeouts.
/// </summary>
[CollectionDefinition(nameof(NginxComparisonTests), DisableParallelization = true)]
[Collection(nameof(NginxComparisonTests))]
[NeedsTools]
public sealed class NginxComparisonTests
{
    /// <summary>The variable with a regular expression that selects other combinations than the sample.</summary>
    private const string SelectionVariable = "CLARION_COMBINATIONS";

    /// <summary>
    /// How often a worse outcome must occur. Some incidents race with the request in both proxies, such as a reset that
    /// follows a response. A harmful outcome counts the first time.
    /// </summary>
    private const int Rounds = 3;

    private const int MaxReportedFaults = 100;

    [Fact]
    public async Task Outcome_is_at_least_as_good_as_with_nginx()
    {
        var pattern = Environment.GetEnvironmentVariable(SelectionVariable);
        var selected = pattern is null
            ? Combinations.Sample.ToList()
            : [.. Combinations.All.Where(combination => Regex.IsMatch(combination.Name, pattern))];
        Assert.True(selected.Count > 0, $"{SelectionVariable}={pattern} selects no combination.");

        using var rig = new ComparisonRig();
        var results = await rig.RunAsync(selected);
        var log = results.ConvertAll(result => $"{Judge(result)} {result}");
        var faults = results.FindAll(result => Judge(result) == Verdict.Harmful);
        var suspects = results.FindAll(IsSuspect);
        var suspectCount = suspects.Count;
        for (var round = 2; round <= Rounds && suspects.Count > 0; round++)
        {
            var keys = suspects.Select(result => (result.Combination, result.Front)).ToHashSet();
            var repeated = await rig.RunAsync(suspects.Select(result => result.Combination).Distinct());
            log.AddRange(repeated.Select(result => $"Round {round}: {Judge(result)} {result}"));
            faults.AddRange(repeated.Where(result => Judge(result) == Verdict.Harmful));
            suspects = [.. repeated.Where(IsSuspect).IntersectBy(keys, result => (result.Combination, result.Front))];
        }

        faults.AddRange(suspects);
        var logFile = Path.Combine(SourceTree.Root, "artifacts", "test", "nginx-comparison.log");
        Directory.CreateDirectory(Path.GetDirectoryName(logFile)!);
        await File.WriteAllLinesAsync(logFile, log, TestContext.Current.CancellationToken);
        var summary = $"{selected.Count} combinations, {results.Count} comparisons with nginx: {faults.Count} faults, "
            + $"{results.Count(result => Judge(result) == Verdict.Intended)} intended differences, and "
            + $"{suspectCount - suspects.Count} differences that did not repeat. All outcomes are in {logFile}.";
        Console.WriteLine(summary);
        Assert.True(faults.Count == 0, $"{summary}\n{string.Join('\n', faults.Take(MaxReportedFaults))}");
        if (selected.Count == Combinations.All.Count())
            AssertEveryDifferenceOccurs(results);
    }

    private static bool IsSuspect(Result result) => Judge(result) is Verdict.Worse or Verdict.Invalid;

    private static Verdict Judge(Result result)
    {
        if (result.Clarion.IsHarmful(result.Combination))
            return Verdict.Harmful;
        if (result is { Combination.IsUndisturbed: true, Nginx: not (Delivery.Complete, _, _, Flaws.None) })
            return Verdict.Invalid;
        if (result.Clarion.IsAtLeastAsGoodAs(result.Nginx))
            return Verdict.Good;
        return IntendedDifferences.All.Any(difference => difference.Matches(result)) ? Verdict.Intended : Verdict.Worse;
    }

    private static void AssertEveryDifferenceOccurs(List<Result> results)
    {
        var intended = results.FindAll(result => Judge(result) == Verdict.Intended);
        Assert.All(IntendedDifferences.All, difference => Assert.True(
            intended.Exists(difference.Matches), $"Remove this difference, which did not occur: {difference.Reason}"));
    }

    private enum Verdict
    {
        Good,
        Intended,
        Worse,
        Harmful,

        /// <summary>nginx fails without an incident, so the combination proves nothing.</summary>
        Invalid,
    }
}
