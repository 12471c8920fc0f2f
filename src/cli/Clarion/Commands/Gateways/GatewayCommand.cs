using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Inspection.Findings;

namespace Clarion.Commands.Gateways;

/// <summary>Implements <c>clarion gateway</c> and its <c>listeners</c> subcommand.</summary>
internal static class GatewayCommand
{
    private static readonly Column[] Columns =
    [
        new Column("GATEWAY", "gateway"), new Column("LISTENER", "listener"),
        new Column("PORT", "port") { IsNumber = true },
        new Column("PROTOCOL", "protocol"), new Column("HOSTNAME", "hostname"),
        new Column("ROUTES", "routes") { IsNumber = true },
        new Column("STATE", "state"),
    ];

    public static Command Create(Invocation invocation) => new DocumentedCommand(
        "gateway", "Inspect Gateway listeners and request routing.", "clarion gateway listeners")
    {
        new QueryCommand(
            invocation,
            ("listeners", "List the listeners of all Gateways with their route count and state.",
                ["clarion gateway listeners", "clarion gateway listeners -o json", "clarion gateway listeners -w"]),
            async (session, _, cancellationToken) =>
                Report(await new GatewayReader(session, cancellationToken).ReadObjectsAsync())),
        GatewayRoutesCommand.Create(invocation),
    };

    /// <summary>Creates a table of the given Gateways' listeners, including listeners that ListenerSets add.</summary>
    public static TableSection CreateTable(GatewayView view, IEnumerable<Api.Gateways.Gateway> gateways)
    {
        var gatewaysByKey = gateways.ToDictionary(gateway => gateway.Metadata.Key);
        var rows = gatewaysByKey.Values
            .SelectMany(gateway => CreateRows(
                gateway.Metadata.Key, "", gateway.Spec.Listeners, gateway.Status.Listeners))
            .Concat(
                from set in view.ListenerSets
                let gateway = set.GetParentKey()
                where gateway is not null && gatewaysByKey.ContainsKey(gateway.Value)
                from row in CreateRows(
                    gateway.Value, $"{set.Metadata.Key}/", set.Spec.Listeners, set.Status.Listeners)
                select row)
            .OrderBy(row => row[0].Text, StringComparer.Ordinal).ToList();
        foreach (var row in rows.Where(row => view.LacksProxies && row[^1].Tone == Tone.Good))
            row[^1] = ((Cell)"no proxy is Ready").WithTone(Tone.Bad);
        return new TableSection("listeners", Columns, rows) { IdentityColumnCount = 2 };
    }

    private static CommandOutcome Report(GatewayView view)
    {
        if (view.ErrorsByKind.TryGetValue("Gateway", out var error))
            return CommandOutcome.Failed(error);

        var table = CreateTable(view, view.Gateways) with
        {
            EmptyText = "There are no Gateways of GatewayClass clarion. To create one, see "
                + "https://clarion-lb.dev/guides/gateway/.",
        };
        return CommandOutcome.FromDocument(new Document(table), table.Rows.Any(row => row[^1].Tone == Tone.Bad));
    }

    private static IEnumerable<Cell[]> CreateRows(
        ObjectKey gateway, string prefix, IEnumerable<Listener> listeners, IReadOnlyList<ListenerStatus>? statuses) =>
        from listener in listeners
        let status = statuses?.FirstOrDefault(candidate => candidate.Name == listener.Name)
        select (Cell[])
        [
            (Cell)gateway.ToString() with { Subject = $"Gateway/{gateway}" },
            prefix + listener.Name, listener.Port, listener.Protocol, listener.Hostname ?? "*",
            status?.AttachedRoutes ?? 0, SummarizeConditions(status?.Conditions, "served"),
        ];

    /// <summary>Summarizes status conditions as a cell that shows the first problem, if there is one.</summary>
    /// <param name="conditions">The conditions, or null if the gateway controller has not written a status yet.</param>
    /// <param name="healthyText">The text to show if no condition reports a problem.</param>
    public static Cell SummarizeConditions(IReadOnlyList<Condition>? conditions, string healthyText)
    {
        if (conditions is null)
            return ((Cell)"waiting for the gateway controller").WithTone(Tone.Bad);
        if (GatewayFindings.GetProblemConditions(conditions).FirstOrDefault() is { } problem)
            return ((Cell)$"{problem.Reason}: {RecordedText.Redact(problem.Message)}").WithTone(Tone.Bad);
        return ((Cell)healthyText).WithTone(Tone.Good);
    }
}
