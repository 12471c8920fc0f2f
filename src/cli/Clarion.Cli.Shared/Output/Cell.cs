using System.Globalization;
using System.Text.Json.Nodes;

namespace Clarion.Output;

/// <summary>An output value, in both human-readable and machine-readable form.</summary>
/// <param name="Text">The text for table output. Control characters in it are not printed.</param>
/// <param name="Value">The value for JSON and YAML output. It is never modified and is cloned on use.</param>
internal sealed record Cell(string Text, JsonNode? Value)
{
    /// <summary>The number of items in the text of a list. A list of nodes can have thousands.</summary>
    private const int MaxListedItems = 20;

    /// <summary>The cell for a missing value.</summary>
    public static readonly Cell None = new("-", null);

    public Tone Tone { get; init; }

    /// <summary>
    /// Whether the value changes with time alone, such as an age. Such a change does not count as an update.
    /// </summary>
    public bool IsVolatile { get; init; }

    /// <summary>The <c>clarion explain</c> argument for this value. The dashboard renders the cell as a link.</summary>
    public string? Subject { get; init; }

    /// <summary>Further text by which the dashboard's filter finds the cell's row.</summary>
    public IReadOnlyList<string>? Keywords { get; init; }

    /// <summary>A fraction from 0 to 1, which the dashboard renders as a bar.</summary>
    public double? Fraction { get; init; }

    /// <summary>The recent values, oldest first, which the dashboard renders as a chart.</summary>
    public IReadOnlyList<double>? History { get; init; }

    /// <summary>
    /// The two parts of <see cref="Text"/> if it is a diagnostic with a fix. The dashboard shows them on two lines.
    /// </summary>
    public (string Problem, string Fix)? Parts { get; private init; }

    public static implicit operator Cell(string? text) =>
        new Cell(string.IsNullOrEmpty(text) ? None.Text : text, text is null ? null : JsonValue.Create(text));

    public static implicit operator Cell(long number) =>
        new Cell(number.ToString(CultureInfo.InvariantCulture), JsonValue.Create(number));

    public static implicit operator Cell(bool flag) => new Cell(flag ? "yes" : "no", JsonValue.Create(flag));

    /// <summary>Creates a cell whose text is the detail of a diagnostic, followed by its fix.</summary>
    public static Cell FromDiagnostic(Diagnostic diagnostic, DiagnosticPrefix prefix, JsonNode value) =>
        new Cell(DiagnosticText.Format(diagnostic, prefix), value)
        {
            Parts = diagnostic.Fix.Length == 0
                ? null
                : (DiagnosticText.FormatProblem(diagnostic, prefix), diagnostic.Fix),
        };

    /// <summary>Creates a cell that is a comma-separated list in a table and an array in JSON.</summary>
    public static Cell FromList(IEnumerable<string> texts)
    {
        var items = texts.ToArray();
        return new Cell(
            items.Length == 0 ? None.Text : FormatList(items),
            new JsonArray([.. items.Select(text => JsonValue.Create(text))]));
    }

    /// <summary>Creates a cell that is an age in a table and a Kubernetes-style timestamp in JSON.</summary>
    /// <param name="since">The time of the event, or null if it is unknown.</param>
    public static Cell FromAge(DateTimeOffset? since, DateTimeOffset now) => since is not { } timestamp
        ? None
        : new Cell(
            FormatAge(now - timestamp),
            timestamp.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture))
        {
            IsVolatile = true,
        };

    /// <summary>Joins items with commas, and shortens a long list to text such as <c>a, b and 3 more</c>.</summary>
    public static string FormatList(IReadOnlyList<string> items)
    {
        var listed = string.Join(", ", items.Take(MaxListedItems));
        return items.Count > MaxListedItems ? $"{listed} and {items.Count - MaxListedItems} more" : listed;
    }

    /// <summary>Formats a count with a noun, such as <c>1 node</c> or <c>2 nodes</c>.</summary>
    public static string FormatCount(int number, string noun) => $"{number} {noun}{(number == 1 ? "" : "s")}";

    /// <summary>Returns a copy with a different tone.</summary>
    public Cell WithTone(Tone tone) => this with { Tone = tone };

    /// <summary>Returns a key for change detection, which is empty for volatile cells.</summary>
    public string GetChangeKey() => IsVolatile ? "" : $"{Text}\n{Value?.ToJsonString()}";

    /// <summary>
    /// Formats an age as kubectl does, for example 5s or 3h20m. It uses two units where one would be too coarse.
    /// </summary>
    private static string FormatAge(TimeSpan age)
    {
        static string FormatRemainder(int count, char unit) => count == 0 ? "" : $"{count}{unit}";
        return age switch
        {
            { Ticks: < 0 } => "0s",
            { TotalMinutes: < 2 } => $"{(int)age.TotalSeconds}s",
            { TotalMinutes: < 10 } => $"{age.Minutes}m{FormatRemainder(age.Seconds, 's')}",
            { TotalHours: < 3 } => $"{(int)age.TotalMinutes}m",
            { TotalHours: < 8 } => $"{age.Hours}h{FormatRemainder(age.Minutes, 'm')}",
            { TotalHours: < 48 } => $"{(int)age.TotalHours}h",
            { TotalDays: < 8 } => $"{age.Days}d{FormatRemainder(age.Hours, 'h')}",
            _ => $"{age.Days}d",
        };
    }
}

/// <summary>The display style of a value. The numeric value is its terminal SGR code (ECMA-48).</summary>
internal enum Tone
{
    Plain = 0,
    Heading = 1,
    Faint = 2,
    Bad = 31,
    Good = 32,
    Warning = 33,
}
