using System.Text.Json.Nodes;
using Clarion.Inspection.Findings;

namespace Clarion.Commands;

/// <summary>Implements <c>clarion warnings</c>, which lists all problems and notices with their fixes.</summary>
internal static class WarningsCommand
{
    private static readonly Column[] Columns =
    [
        new Column("LEVEL", "level"), new Column("OBJECT", "about"), new Column("MESSAGE", "finding"),
    ];

    public static Command Create(Invocation invocation) => new QueryCommand(
        invocation,
        ("warnings", "List configuration errors, conflicts and other problems, with their fixes.",
            ["clarion warnings", "clarion warnings -o json", "clarion warnings -w"]),
        (session, _, cancellationToken) => Inspector.InspectAsync(
            session,
            async dryRun =>
            {
                var gatewayTask = new GatewayReader(session, cancellationToken).ReadIfAnyAsync();
                var speakers = await Layer2QueryResult.QueryAllAsync(session, dryRun, cancellationToken);
                return CreateReport(dryRun, speakers, await gatewayTask);
            },
            cancellationToken));

    public static TableSection CreateTable(IEnumerable<Finding> findings) =>
        new TableSection("warnings", Columns, [.. findings.Select(CreateRow)]) { IdentityColumnCount = 3 };

    private static CommandOutcome CreateReport(DryRun dryRun, Layer2QueryResult speakers, GatewayView gateways)
    {
        var findings = Finding.FindAll(dryRun, speakers, gateways);
        var notChecked = dryRun.CreateNotCheckedSection(
            [.. dryRun.GetUncheckedHealth(), .. speakers.Errors.Union(gateways.ReadErrors)]);
        var table = CreateTable(findings) with
        {
            EmptyText = notChecked.IsEmpty
                ? "No problems found."
                : "No problems found, but some checks could not be run.",
        };
        var hasProblem = findings.Exists(finding => finding.Level == FindingLevel.Problem);
        return CommandOutcome.FromDocument(
            new Document(table, notChecked, DryRun.CreateUntestedPathSection(hasProblem)), hasProblem);
    }

    private static Cell[] CreateRow(Finding finding) =>
    [
        finding.Level == FindingLevel.Problem
            ? ((Cell)"problem").WithTone(Tone.Bad)
            : ((Cell)"notice").WithTone(Tone.Warning),
        Cell.FromObjectReference(finding.Subject),
        new Cell(finding.Text, new JsonObject
        {
            ["code"] = finding.Reason.Code,
            ["message"] = finding.Message,
            ["remedy"] = finding.Reason.Remedy,
            ["docs"] = finding.Reason.Anchor,
        })
        {
            Remedy = finding.MessageIncludesRemedy ? null : finding.Reason.Remedy,
        },
    ];
}
