using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Migration;

namespace Clarion.Commands.Migrate;

/// <summary>Creates the JSON and YAML report of <c>clarion migrate</c>, which lists every object.</summary>
internal static class MigrationDocument
{
    private static readonly Column[] ObjectColumns =
    [
        new Column("OBJECT", "object"), new Column("SOURCE", "source"), new Column("OUTCOME", "outcome"),
        new Column("ACCESS CONTROL", "losesAccessControl"), new Column("LOST", "lost"), new Column("NOTES", "notes"),
        new Column("REVIEWED", "reviewed"), new Column("OUTPUT", "output"),
    ];

    private static readonly Column[] GapColumns =
    [
        new Column("SUBJECT", "subject"), new Column("CODE", "code"), new Column("DETAIL", "detail"),
        new Column("FIX", "fix"), new Column("EFFECT", "effect"),
    ];

    public static Document Create(MigrationPlan plan) => new(
        new TableSection(
            "objects", ObjectColumns, [.. plan.Objects.OrderBy(item => !item.LosesAccessControl).Select(CreateRow)]),
        new FactsSection(
            "helmValues", [.. plan.HelmValues.Select(entry => CreateFact(entry.Key, new Cell("", entry.Value)))]),
        new TableSection("notChecked", GapColumns, [.. plan.Gaps.Select(CreateRow)]),
        new TableSection("notes", GapColumns, [.. plan.Remarks.Select(CreateRow)]),
        new FactsSection("skipped", [.. plan.SkippedKinds.Select(entry => CreateFact(entry.Key, entry.Value))]),
        new FactsSection("counts",
        [
            CreateFact("unchanged", plan.Count(MigrationOutcome.Unchanged)),
            CreateFact("converted", plan.Count(MigrationOutcome.Converted)),
            CreateFact("unsupported", plan.Count(MigrationOutcome.Unsupported)),
            CreateFact("notChecked", plan.Count(MigrationOutcome.NotChecked)),
            CreateFact("skipped", plan.Skipped.Count),
            CreateFact("leftBehind", plan.LeftBehindCount),
            CreateFact("losingAccessControl", plan.Objects.Count(item => item.LosesAccessControl)),
        ]),
        new FactsSection("result",
        [
            CreateFact("hasProblem", plan.HasProblem),
            CreateFact("stopsWorking", plan.StopsWorking),
            CreateFact("isComplete", !plan.IsIncomplete),
        ]));

    private static Fact CreateFact(string key, Cell value) => new(key, key, value);

    private static Cell[] CreateRow(ObjectReport item) =>
    [
        item.Input.Title,
        item.Input.Origin,
        JsonNamingPolicy.CamelCase.ConvertName(item.Outcome.ToString()),
        item.LosesAccessControl,
        new Cell("", new JsonArray([.. item.Lost.Select(loss => ToJson(loss, item))])),
        Cell.FromList(item.Notes.Distinct()),
        new Cell("", new JsonArray([.. item.Reviewed.Select(loss => ToJson(loss, item))])),
        new Cell("", new JsonArray([.. item.Output.Select(output => output.Json.DeepClone())])),
    ];

    private static Cell[] CreateRow(InputGap gap) =>
    [
        gap.Subject, gap.Diagnostic.Code, gap.Diagnostic.Message, gap.Diagnostic.Fix, gap.Diagnostic.Effect.ToString(),
    ];

    private static JsonObject ToJson(LostSetting setting, ObjectReport report) => new()
    {
        ["id"] = report.GetId(setting),
        ["code"] = setting.Diagnostic.Code,
        ["field"] = setting.Diagnostic.Field,
        ["impact"] = JsonNamingPolicy.CamelCase.ConvertName(setting.Impact.ToString()),
        ["detail"] = setting.Diagnostic.Message,
        ["fix"] = setting.Diagnostic.Fix,
        ["effect"] = setting.Diagnostic.Effect.ToString(),
        ["cause"] = setting.Cause?.Input.Title,
    };
}
