using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Inspection.Sites;
using Clarion.Routing.Patterns;

namespace Clarion.Commands.Dashboard;

/// <summary>Filters and sorts the rows of a table as a <see cref="PageQuery"/> requests.</summary>
internal static partial class RowSelector
{
    /// <summary>The width to which numbers within text are padded, so that n2 precedes n10.</summary>
    private const int NumberWidth = 12;

    public static List<Cell[]> Select(TableSection table, PageQuery query)
    {
        var host = SiteArgument.Parse(query.Filter)?.Host.Trim('[', ']');
        var rows = table.Rows.Where(
            row => MatchesText(row, query.Filter, host) && MatchesNamespace(table, row, query.Namespace));
        var column = table.Columns.ToList().FindIndex(item => GetSortName(table, item) == query.Sort.TrimStart('-'));

        // By default, rows with errors come first, so that the row limit does not hide them.
        if (column < 0)
            return [.. rows.OrderByDescending(row => !table.KeepsOrder && row.Any(cell => cell.Tone == Tone.Bad))];
        var order = query.Sort.StartsWith('-') ? -1 : 1;
        return
        [
            .. rows.OrderBy(row => row[column].Text == Cell.None.Text)
                .ThenBy(row => order * GetNumber(row[column]))
                .ThenBy(
                    row => GetSortText(row[column]),
                    Comparer<string>.Create((first, second) => order * string.CompareOrdinal(first, second))),
        ];
    }

    /// <summary>Returns the <see cref="PageQuery.Sort"/> value for the ascending order of a column.</summary>
    public static string GetSortName(TableSection table, Column column) => $"{table.Key}.{column.Key}";

    /// <summary>Returns the namespaces of a row. It has none if its object concerns the whole cluster.</summary>
    public static IEnumerable<string> GetNamespaces(TableSection table, Cell[] row)
    {
        if (FindCell(table, row, "namespace") is { } cell)
            return cell.Value is JsonArray list ? list.Select(item => $"{item}") : [cell.Text];
        var name = row.Select(item => item.Subject).FirstOrDefault(subject => subject is not null);
        if (name?.Split('/') is [not "IngressClass" and var serviceNamespace, _])
            return [serviceNamespace];
        return (name ?? FindCell(table, row, "object")?.Text)?.Split('/') is [_, var ns, _] ? [ns] : [];
    }

    private static Cell? FindCell(TableSection table, Cell[] row, string key) =>
        table.Columns.Zip(row).FirstOrDefault(entry => entry.First.Key == key).Second;

    /// <param name="host">The hostname or IP if the filter is one or is a URL, and otherwise null.</param>
    private static bool MatchesText(Cell[] row, string filter, string? host) => row.SelectMany(GetTexts).Any(
        text => text.Contains(filter, StringComparison.OrdinalIgnoreCase)
            || (host is not null && ListsHost(text, host)));

    private static bool ListsHost(string text, string host) =>
        text.Split(", ", StringSplitOptions.RemoveEmptyEntries).Any(name => HostnameMatcher.Covers(name, host));

    private static IEnumerable<string> GetTexts(Cell cell) => [cell.Text, cell.Subject ?? "", .. cell.Keywords ?? []];

    private static bool MatchesNamespace(TableSection table, Cell[] row, string ns) =>
        ns.Length == 0 || GetNamespaces(table, row).DefaultIfEmpty(ns).Contains(ns);

    /// <summary>Returns a cell's number or timestamp, or 0 for text. An age grows as its timestamp falls.</summary>
    private static double GetNumber(Cell cell) => cell.Value?.GetValueKind() switch
    {
        JsonValueKind.Number => double.Parse(cell.Value.ToJsonString(), CultureInfo.InvariantCulture),
        JsonValueKind.String when $"{cell.Value}" is [.., 'Z'] text
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var timestamp) =>
            cell.IsVolatile ? -timestamp.ToUnixTimeSeconds() : timestamp.ToUnixTimeSeconds(),
        _ => 0,
    };

    private static string GetSortText(Cell cell) =>
        NumberPattern.Replace(cell.Text.ToUpperInvariant(), number => number.Value.PadLeft(NumberWidth, '0'));

    [GeneratedRegex("[0-9]+")]
    private static partial Regex NumberPattern { get; }
}
