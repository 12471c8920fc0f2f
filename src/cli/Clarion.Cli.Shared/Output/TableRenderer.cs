using System.Text;

namespace Clarion.Output;

/// <summary>Renders a document as aligned text, using the terminal's width and colors.</summary>
internal sealed class TableRenderer(Terminal terminal)
{
    private const string ColumnGap = "   ";

    /// <summary>
    /// The minimum width of a wrapped column. If less space is left, lines overflow the terminal instead of wrapping.
    /// </summary>
    private const int MinWrapWidth = 24;

    private readonly StringBuilder text = new();

    /// <summary>
    /// Returns the rendered text with a trailing newline, or an empty string if no section is visible.
    /// </summary>
    public string Write(Document document)
    {
        foreach (var section in document.Sections.Where(section => !section.IsEmpty && !section.IsMachineReadableOnly))
        {
            if (text.Length > 0)
                text.Append('\n');
            if (section.Title is { } title)
                text.Append(terminal.Colorize(TextWidth.Sanitize(title), Tone.Heading)).Append('\n');
            WriteSection(section, indent: section.Title is null ? "" : "  ");
        }

        return text.ToString();
    }

    private void WriteSection(Section section, string indent)
    {
        switch (section)
        {
            case TableSection { Rows.Count: 0 } empty:
                text.Append(indent).Append(TextWidth.Sanitize(empty.EmptyText ?? "")).Append('\n');
                break;
            case TableSection table:
                WriteTable(table, indent);
                break;
            case FactsSection facts:
                WriteRows([.. facts.Facts.Select(fact => new Cell[] { $"{fact.Label}:", fact.Value })], indent);
                break;
            case TextSection textSection:
                foreach (var line in textSection.Lines)
                    WriteRows([[line]], indent);
                break;
        }
    }

    private void WriteTable(TableSection table, string indent)
    {
        var rows = table.Rows.Take(table.Limit?.Rows ?? int.MaxValue).ToList();
        if (table.Columns[0].Heading.Length > 0)
            rows.Insert(0, [.. table.Columns.Select(column => ((Cell)column.Heading).WithTone(Tone.Heading))]);
        var columns = table.Columns.ToList();
        while (columns.FindLastIndex(column => column.IsOptional) is >= 0 and var omitted && Overflows(rows, indent))
        {
            columns.RemoveAt(omitted);
            rows = rows.ConvertAll(row => row.Where((_, i) => i != omitted).ToArray());
        }

        WriteRows(rows, indent, columns);
        if (table.Limit is { } limit && table.Rows.Count > limit.Rows)
            text.Append(indent).Append($"and {table.Rows.Count - limit.Rows} more: {limit.Hint}").Append('\n');
    }

    private void WriteRows(List<Cell[]> rows, string indent, List<Column>? columns = null)
    {
        var (widths, lastColumnOffset) = Measure(rows, indent);
        var remainingWidth = terminal.Width - lastColumnOffset;
        var wrapWidth = remainingWidth >= MinWrapWidth ? remainingWidth.Value : int.MaxValue;
        foreach (var row in rows)
        {
            var lines = TextWidth.Wrap(TextWidth.Sanitize(row[^1].Text), wrapWidth).ToList();
            var cells = row.SkipLast(1).Append(row[^1] with { Text = lines[0] })
                .Select((cell, i) => Align(cell, widths[i], columns?[i].IsNumber == true));
            text.Append((indent + string.Join(ColumnGap, cells)).TrimEnd(' ')).Append('\n');
            foreach (var continuation in lines.Skip(1))
                text.Append(' ', lastColumnOffset).Append(terminal.Colorize(continuation, row[^1].Tone)).Append('\n');
        }
    }

    private bool Overflows(List<Cell[]> rows, string indent)
    {
        var (widths, lastColumnOffset) = Measure(rows, indent);
        return lastColumnOffset + Math.Min(widths[^1], MinWrapWidth) > terminal.Width;
    }

    private static (int[] Widths, int LastColumnOffset) Measure(List<Cell[]> rows, string indent)
    {
        var widths = rows[0].Select((_, i) => rows.Max(row => TextWidth.Measure(TextWidth.Sanitize(row[i].Text))))
            .ToArray();
        return (widths, indent.Length + widths.SkipLast(1).Sum(width => width + ColumnGap.Length));
    }

    private string Align(Cell cell, int width, bool isNumber)
    {
        var value = TextWidth.Sanitize(cell.Text);
        var padding = new string(' ', width - TextWidth.Measure(value));
        var colored = terminal.Colorize(value, cell.Tone);
        return isNumber ? padding + colored : colored + padding;
    }
}
