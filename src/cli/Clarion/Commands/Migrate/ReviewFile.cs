using Clarion.Migration;

namespace Clarion.Commands.Migrate;

/// <summary>Reads and formats reviewed entries. Each line has an ID, followed by any text for the reader.</summary>
internal static class ReviewFile
{
    /// <summary>Returns the IDs in a file, or an error message. An empty path means that there is no file.</summary>
    public static async Task<(HashSet<string> Ids, string? Error)> ReadAsync(
        string path, Terminal terminal, CancellationToken cancellationToken)
    {
        if (path.Length == 0)
            return ([], null);
        var (text, error) = await TextFile.ReadAsync(path, terminal, cancellationToken);
        if (text is null)
            return ([], error);
        var ids = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (index, line) in text.Split('\n', StringSplitOptions.TrimEntries).Index())
        {
            if (line is "" or ['#', ..])
                continue;
            var id = line.Split(' ', '\t')[0];
            if (!ReviewIds.IsValid(id))
            {
                return ([], $"{path}:{index + 1}: {UserText.Quote(id)} is not the ID of an entry. Copy a line from the "
                    + "output of --list-open, or start a comment with #.");
            }

            ids.Add(id);
        }

        return (ids, null);
    }

    /// <summary>Formats the open entries. A site that is down is a comment, so copying accepts no outage.</summary>
    public static string FormatOpenEntries(MigrationPlan plan)
    {
        var losses =
            from report in plan.Objects
            from loss in report.Lost
            where loss is { Impact: >= LossImpact.NotChecked, Cause: null }
            orderby loss.Impact descending
            let id = report.GetId(loss)
            select FormatLine(loss.IsDown ? $"# {id}" : id, report.Input.Title, loss.Diagnostic);
        var gaps = plan.Gaps.Where(gap => gap.Id is not null)
            .Select(gap => FormatLine(gap.Id!, gap.Subject, gap.Diagnostic));
        return string.Concat(losses.Union(gaps));
    }

    private static string FormatLine(string id, string subject, Diagnostic diagnostic) =>
        TextWidth.Sanitize($"{id} {subject} {DiagnosticText.FormatProblem(diagnostic, DiagnosticPrefix.Field)}") + "\n";
}
