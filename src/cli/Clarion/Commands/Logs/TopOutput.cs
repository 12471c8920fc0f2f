using Clarion.Inspection.Logs;

namespace Clarion.Commands.Logs;

/// <summary>Shows the most frequent values of a field. While following, it updates the table at intervals.</summary>
internal sealed class TopOutput(Terminal terminal, TimeProvider time, LogsQuery query, TopField field) : IRequestOutput
{
    private const int TableRows = 20;

    /// <summary>The number of rows in JSON and YAML, and with <c>--verbose</c>.</summary>
    private const int MaxRows = 100;

    private readonly TopCounter counter = new(field);
    private readonly WatchScreen screen = new(terminal, query.Format);
    private IReadOnlyList<Cell> screenNotes = [];
    private Instant? nextUpdate;
    private long? shownTotal;

    private bool RedrawsScreen => query is { Follows: true, Format: OutputFormat.Table } && terminal.IsTerminal;

    public void Add(LoggedRequest request) => counter.Add(request);

    public void Flush()
    {
        if (Instant.Now(time) < nextUpdate)
            return;
        nextUpdate = Instant.Now(time) + QueryCommand.PollInterval;
        Update();
    }

    public bool ShowNotes(IReadOnlyList<Cell> notes)
    {
        if (!RedrawsScreen)
            return false;
        screenNotes = notes;
        Update();
        return true;
    }

    /// <summary>Redraws a terminal's screen, or appends the whole table to other output if it has changed.</summary>
    private void Update()
    {
        if (RedrawsScreen)
            screen.Show(CreateDocument());
        else if (counter.Total != shownTotal)
            Append();
    }

    private void Append()
    {
        if (shownTotal is not null && query.Format != OutputFormat.Json)
            terminal.Output.Write(query.Format == OutputFormat.Yaml ? "---\n" : "\n");
        terminal.Output.Write(DocumentWriter.Write(CreateDocument(), query.Format, terminal));
        shownTotal = counter.Total;
    }

    private Document CreateDocument()
    {
        var isShort = query is { Format: OutputFormat.Table, IsVerbose: false };
        var table = counter.CreateTable(isShort ? TableRows : MaxRows, time.GetUtcNow());
        var values = counter.MaxError == 0 ? $"{counter.Count}" : $"more than {TopCounter.MaxValues}";
        var summary = $"Requests: {counter.Total}. Distinct values: {values}.";
        if (counter.MaxError > 0)
            summary += $" Each count can be up to {counter.MaxError} too low.";
        Cell[] lines = counter.Total == 0 ? [] : [summary];
        Fact[] totals = [new("Requests", "requests", counter.Total), new("Error", "maxError", counter.MaxError)];
        return new Document(
            table,
            new FactsSection("totals", totals) { IsMachineReadableOnly = true },
            new TextSection("summary", [.. lines, .. screenNotes]) { IsHumanReadableOnly = true });
    }
}
