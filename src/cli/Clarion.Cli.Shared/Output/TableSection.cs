using System.Text.Json.Nodes;

namespace Clarion.Output;

/// <summary>A section with rows and columns. In JSON, it is an array of objects.</summary>
/// <param name="Key">The camelCase name of the JSON property.</param>
/// <param name="Columns">The columns. The first <see cref="IdentityColumnCount"/> columns identify a row.</param>
internal sealed record TableSection(string Key, IReadOnlyList<Column> Columns, IReadOnlyList<Cell[]> Rows)
    : Section(Key)
{
    /// <summary>The <see cref="Limit"/> for a table in a report that can have a row for every node.</summary>
    public static readonly (int Rows, string Hint) NodeLimit = (20, "use -o yaml");

    /// <summary>The sentence to show instead of the table if it has no rows.</summary>
    public string? EmptyText { get; init; }

    /// <summary>
    /// The maximum number of rows in human-readable output, and a hint on how to see the rest. JSON and YAML contain
    /// all rows.
    /// </summary>
    public (int Rows, string Hint)? Limit { get; init; }

    /// <summary>Whether the order of the rows has a meaning, so that the dashboard does not move errors up.</summary>
    public bool KeepsOrder { get; init; }

    /// <summary>The number of leading columns that together identify a row.</summary>
    public int IdentityColumnCount { get; init; } = 1;

    public override bool IsEmpty => Rows.Count == 0 && EmptyText is null;

    public override JsonNode ToJson() => new JsonArray([.. Rows.Select(row => new JsonObject(
        Columns.Zip(row, (column, cell) => KeyValuePair.Create(column.Key, cell.Value?.DeepClone()))))]);

    public override Section? GetChangesSince(Section? earlier)
    {
        var previous = earlier as TableSection;
        var changed = GetChangedRows(Rows, previous?.Rows ?? []);
        if (changed.Count == 0)
            return previous is null && EmptyText is not null ? this : null;
        return this with { Rows = changed };
    }

    private List<Cell[]> GetChangedRows(IReadOnlyList<Cell[]> current, IReadOnlyList<Cell[]> previous)
    {
        var previousKeys = previous.Select(GetChangeKey).ToHashSet();
        var identities = current.Select(GetIdentity).ToHashSet();
        var removed = previous.Where(row => !identities.Contains(GetIdentity(row))).Select(CreateRemovedRow);
        return [.. current.Where(row => !previousKeys.Contains(GetChangeKey(row))), .. removed];
    }

    private string GetIdentity(Cell[] row) =>
        string.Join('\n', row.Take(IdentityColumnCount).Select(cell => cell.Text));

    private static string GetChangeKey(Cell[] row) => string.Join('\n', row.Select(cell => cell.GetChangeKey()));

    /// <summary>Creates the placeholder for a removed row, which keeps only the identity columns.</summary>
    private Cell[] CreateRemovedRow(Cell[] row) =>
    [
        .. row.Take(IdentityColumnCount),
        .. row.Skip(IdentityColumnCount)
            .Select((_, index) => new Cell(index == 0 ? "(removed)" : "", null) { Tone = Tone.Faint }),
    ];
}

/// <summary>A column of a table.</summary>
/// <param name="Heading">The heading, in uppercase as in kubectl.</param>
/// <param name="Key">The camelCase name of the JSON property.</param>
internal sealed record Column(string Heading, string Key)
{
    /// <summary>Whether the column is numeric and therefore right-aligned.</summary>
    public bool IsNumber { get; init; }

    /// <summary>Whether the column is omitted from a table that does not fit the terminal.</summary>
    public bool IsOptional { get; init; }
}
