namespace Clarion.Commands.Validate;

/// <summary>Collects the objects that <c>clarion validate</c> did not check, by kind.</summary>
internal sealed class NotCheckedList
{
    /// <summary>The number of names per kind in the human-readable output. JSON and YAML have all names.</summary>
    private const int MaxNamesShown = 5;

    private readonly SortedDictionary<string, SortedSet<string>> namesByKind = new(StringComparer.Ordinal);

    public void Add(string kind, string name)
    {
        namesByKind.TryAdd(kind, new SortedSet<string>(StringComparer.Ordinal));
        namesByKind[kind].Add(name);
    }

    public Section ToText() => new TextSection("notCheckedLines", [.. namesByKind.Select(FormatLine)])
    {
        Title = "Not checked",
        IsHumanReadableOnly = true,
    };

    public Section ToData() => new TableSection(
        "notChecked",
        [new Column("KIND", "kind"), new Column("NAMES", "names")],
        [.. namesByKind.Select(entry => new[] { entry.Key, Cell.FromList(entry.Value) })])
    {
        IsMachineReadableOnly = true,
    };

    private static Cell FormatLine(KeyValuePair<string, SortedSet<string>> entry)
    {
        var line = $"{entry.Key}: {string.Join(", ", entry.Value.Take(MaxNamesShown))}";
        return entry.Value.Count > MaxNamesShown ? $"{line} and {entry.Value.Count - MaxNamesShown} more" : line;
    }
}
