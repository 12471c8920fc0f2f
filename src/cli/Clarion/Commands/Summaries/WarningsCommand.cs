using Clarion.Inspection.Findings;
using Clarion.Ipam.Reasons;

namespace Clarion.Commands.Summaries;

/// <summary>Implements <c>clarion warnings</c>, which lists all problems and notices with their fixes.</summary>
internal static class WarningsCommand
{
    /// <summary>The row limit of the table, in which problems precede notices.</summary>
    public static readonly (int Rows, string Hint) RowLimit = (100, "use -o yaml");

    private static readonly Column[] Columns =
    [
        new Column("LEVEL", "severity"), new Column("OBJECT", "object"), new Column("MESSAGE", "finding"),
    ];

    public static Command Create(Invocation invocation)
    {
        var installationOnly = new Setting<bool>(
            "--installation-only", null,
            "Check only Clarion's components and configuration, and no applications. helm test uses this option.",
            false, OptionParsers.ParseFlag);
        var command = new QueryCommand(
            invocation,
            ("warnings", "List configuration errors, conflicts and other problems, with their fixes.",
                ["clarion warnings", "clarion warnings -o json", "clarion warnings -w"]),
            (session, parsed, token) => ListAsync(session, parsed.GetValue(installationOnly), token));
        command.Options.Insert(0, installationOnly);
        return command;
    }

    public static TableSection CreateTable(IReadOnlyList<Diagnostic> findings) =>
        new("warnings", Columns, [.. findings.Select(CreateRow)]) { IdentityColumnCount = 3 };

    private static async Task<CommandOutcome> ListAsync(
        ClusterSession session, bool isInstallationOnly, CancellationToken cancellationToken)
    {
        var snapshotReader = new ClusterSnapshotReader(session) { SkipsWorkloads = isInstallationOnly };
        if (!(await snapshotReader.ReadAsync(cancellationToken)).TryGet(out var snapshot, out var error))
            return CommandOutcome.Failed(error);
        var cluster = new ClusterView(snapshot);
        var reader = new GatewayReader(session, cancellationToken);
        var gateways = await (isInstallationOnly ? reader.ReadComponentsAsync() : reader.ReadWithFailuresAsync());
        var vips = await new VipReader(session, cluster).ReadAsync(cancellationToken);
        var findings = Finding.FindAll(cluster, gateways, vips);
        if (isInstallationOnly)
            findings.RemoveAll(finding => IsCausedByApplication(cluster, gateways, finding));
        var notChecked = cluster.CreateNotCheckedSection(
            [.. cluster.GetUncheckedHealth(), .. gateways.ReadErrors, .. vips.Unchecked]);
        var table = CreateTable(findings) with
        {
            Limit = RowLimit,
            EmptyText = notChecked.IsEmpty
                ? "No problems found."
                : "No problems found, but some checks could not be run.",
        };
        var hasProblem = findings.Exists(finding => finding.IsError);
        return CommandOutcome.FromDocument(
            new Document(table, notChecked, ClusterView.CreateUntestedPathSection(hasProblem)), hasProblem);
    }

    /// <summary>Returns whether a finding is about a Service or its request, unless it is an IngressClass's.</summary>
    private static bool IsCausedByApplication(ClusterView cluster, GatewayView gateways, Diagnostic finding)
    {
        var ownServices = gateways.Owners.Select(owner => gateways.FindService(cluster, owner)?.Name.ToObjectId());
        return (finding.Subject.Kind == "Service" || AllocationReasons.Catalog.All.Contains(finding.Reason))
            && !finding.Affected.Append(finding.Subject).Any(item => ownServices.Contains(item));
    }

    private static Cell[] CreateRow(Diagnostic finding) =>
    [
        FindingCells.CreateSeverity(finding), FindingCells.CreateSubject(finding), FindingCells.CreateMessage(finding),
    ];
}
