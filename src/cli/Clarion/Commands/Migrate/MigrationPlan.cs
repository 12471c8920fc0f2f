using System.Text.Json.Nodes;
using Clarion.Migration;
using Clarion.Schemas;

namespace Clarion.Commands.Migrate;

/// <summary>The result of <c>clarion migrate</c>, from which every output format and the exit code derive.</summary>
/// <param name="ns">The namespace of Clarion's Helm release.</param>
internal sealed class MigrationPlan(MigrationReport report, IReadOnlyList<InputGap> gaps, string ns)
{
    public string Namespace => ns;

    public IReadOnlyList<ObjectReport> Objects => report.Objects;

    public JsonObject HelmValues { get; } = CreateHelmValues(report.Objects);

    /// <summary>The parts of the input that could not be read and that could hide a loss.</summary>
    public IEnumerable<InputGap> Gaps => gaps.Where(gap => gap.ExitCode != ExitCode.Success);

    /// <summary>The limits of the checks that do not affect the exit code.</summary>
    public IEnumerable<InputGap> Remarks => gaps.Except(Gaps);

    /// <summary>The input objects that are not relevant to the migration.</summary>
    public IReadOnlyList<InputObject> Skipped => report.Skipped;

    public IEnumerable<KeyValuePair<string, int>> SkippedKinds =>
        Skipped.CountBy(DescribeKind).OrderBy(entry => entry.Key, StringComparer.Ordinal);

    public bool HasOutput => Objects.Any(item => item.Output.Count > 0);

    public bool HasProblem => report.HasProblem;

    public bool IsIncomplete => report.IsIncomplete || Gaps.Any();

    public int Count(MigrationOutcome outcome) => Objects.Count(item => item.Outcome == outcome);

    /// <summary>Returns the exit code. A known loss takes precedence over anything that was not checked.</summary>
    public int GetExitCode()
    {
        if (HasProblem)
            return ExitCode.ProblemFound;
        if (gaps.Any(gap => gap.ExitCode == ExitCode.Unreachable))
            return ExitCode.Unreachable;
        return IsIncomplete ? ExitCode.Inconclusive : ExitCode.Success;
    }

    private static JsonObject CreateHelmValues(IEnumerable<ObjectReport> reports)
    {
        var values = new JsonObject();
        foreach (var (path, _) in reports.SelectMany(item => item.HelmValues).Where(entry => entry.Value))
        {
            var keys = path.Split('.');
            var section = keys[..^1].Aggregate(values, (parent, key) => parent.GetOrAddObject(key));
            section[keys[^1]] = true;
        }

        return values;
    }

    private static string DescribeKind(InputObject item) => item switch
    {
        { Kind: "" } => "Document",
        { Group: "" } => item.Kind,
        _ => $"{item.Kind}.{item.Group}",
    };
}
