using System.Text.Json.Nodes;
using Clarion.Migration;
using Clarion.Schemas;

namespace Clarion.Commands.Migrate;

/// <summary>The result of <c>clarion migrate</c>, from which every output format and the exit code derive.</summary>
/// <param name="ns">The namespace of Clarion's Helm release.</param>
internal sealed class MigrationPlan(MigrationReport report, IReadOnlyList<InputGap> gaps, string ns)
{
    private readonly List<InputGap> reviewedGaps = [];

    public string Namespace => ns;

    public IReadOnlyList<ObjectReport> Objects => report.Objects;

    public JsonObject HelmValues { get; } = CreateHelmValues(report.Objects);

    /// <summary>The parts of the input that could not be read and that could hide a loss.</summary>
    public IEnumerable<InputGap> Gaps => gaps.Except(Remarks).Where(gap => !reviewedGaps.Contains(gap));

    /// <summary>The limits of the checks that do not affect the exit code.</summary>
    public IEnumerable<InputGap> Remarks => gaps.Where(gap => gap.ExitCode == ExitCode.Success);

    /// <summary>The input objects that are not relevant to the migration.</summary>
    public IReadOnlyList<InputObject> Skipped => report.Skipped;

    public IEnumerable<KeyValuePair<string, int>> SkippedKinds =>
        Skipped.CountBy(DescribeKind).OrderBy(entry => entry.Key, StringComparer.Ordinal);

    public bool HasOutput => Objects.Any(item => item.Output.Count > 0);

    /// <summary>Whether an access control, an IP or an announcement would be lost, or a setting is invalid.</summary>
    public bool HasProblem => Impacts.Any(impact => impact >= LossImpact.Invalid);

    public bool StopsWorking => Impacts.Contains(LossImpact.StopsWorking);

    public bool IsIncomplete => Impacts.Contains(LossImpact.NotChecked) || Gaps.Any();

    public int ReviewedCount => Objects.Sum(item => item.Reviewed.Count) + reviewedGaps.Count;

    /// <summary>The number of sites that will not respond, and whose outage the user has accepted.</summary>
    public int LeftBehindCount => Objects.Count(item => item.Reviewed.Exists(loss => loss.IsDown));

    /// <summary>The reviewed IDs whose entry was resolved or whose object has changed.</summary>
    public List<string> OutdatedReviews { get; } = [];

    private IEnumerable<LossImpact> Impacts => Objects.SelectMany(item => item.Lost, (_, loss) => loss.Impact);

    /// <summary>Takes the entries that the user has reviewed out of the report and the exit code.</summary>
    public void ApplyReviews(IReadOnlySet<string> ids)
    {
        foreach (var item in Objects)
            item.ApplyReviews(ids);
        reviewedGaps.AddRange(gaps.Where(gap => gap.Id is { } id && ids.Contains(id)));
        var used = Objects.SelectMany(item => item.Reviewed.Select(item.GetId));
        OutdatedReviews.AddRange(ids.Except(used).Except(reviewedGaps.Select(gap => gap.Id!)));
    }

    public int Count(MigrationOutcome outcome) => Objects.Count(item => item.Outcome == outcome);

    /// <summary>Returns the exit code. A known loss takes precedence over anything that was not checked.</summary>
    public int GetExitCode()
    {
        if (HasProblem)
            return ExitCode.ProblemFound;
        if (StopsWorking)
            return ExitCode.RequestsBroken;
        if (gaps.Any(gap => gap.ExitCode == ExitCode.Unreachable))
            return ExitCode.Unreachable;
        return IsIncomplete ? ExitCode.Inconclusive : ExitCode.Success;
    }

    private static JsonObject CreateHelmValues(IEnumerable<ObjectReport> reports)
    {
        var values = new JsonObject();
        foreach (var (path, value) in reports.SelectMany(item => item.HelmValues))
        {
            var keys = path.Split('.');
            var section = keys[..^1].Aggregate(values, (parent, key) => parent.GetOrAddObject(key));
            section[keys[^1]] = value.DeepClone();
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
