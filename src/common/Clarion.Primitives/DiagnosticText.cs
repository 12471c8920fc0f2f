namespace Clarion.Primitives;

/// <summary>Formats diagnostics for a terminal, a log, a condition or an Event.</summary>
public static class DiagnosticText
{
    /// <summary>
    /// The number of characters after which further diagnostics are omitted. A condition's message is limited to 32
    /// KiB, and a diagnostic with names of the maximum length needs up to 1 KiB.
    /// </summary>
    private const int MaxLength = 16 * 1024;

    /// <summary>Returns the detail of a diagnostic, followed by its fix.</summary>
    public static string Format(Diagnostic diagnostic, DiagnosticPrefix prefix = DiagnosticPrefix.None) =>
        Format([diagnostic], prefix);

    /// <summary>
    /// Returns the details and the fixes in one line, or an empty string for an empty list. Duplicates appear once, and
    /// so does a fix that several diagnostics share, after their details. If the text gets too long, it ends with the
    /// number of omitted diagnostics.
    /// </summary>
    public static string Format(IEnumerable<Diagnostic> diagnostics, DiagnosticPrefix prefix = DiagnosticPrefix.None)
    {
        var entries = diagnostics.Select(item => (Problem: FormatProblem(item, prefix), item.Fix)).Distinct().ToList();
        var shownCount = 0;
        for (var length = 0; shownCount < entries.Count && length < MaxLength; shownCount++)
            length += entries[shownCount].Problem.Length + 1 + entries[shownCount].Fix.Length;

        var sentences = entries.Take(shownCount)
            .GroupBy(entry => entry.Fix, entry => entry.Problem)
            .SelectMany(problems => problems.Append(problems.Key))
            .Where(sentence => sentence.Length > 0);
        if (shownCount < entries.Count)
            sentences = sentences.Append($"Errors that are not shown: {entries.Count - shownCount}.");
        return string.Join(' ', sentences);
    }

    /// <summary>Returns the detail and the fix as the continuation of a line, so without capitalization.</summary>
    public static string FormatContinuation(Diagnostic diagnostic) =>
        $"{diagnostic.Reason.FormatMessage(diagnostic.Detail, capitalize: false)} {diagnostic.Fix}".TrimEnd();

    /// <summary>Returns the detail of a diagnostic as a sentence, for output that shows the fix separately.</summary>
    public static string FormatProblem(Diagnostic diagnostic, DiagnosticPrefix prefix)
    {
        var location = prefix switch
        {
            DiagnosticPrefix.Field => diagnostic.Field,
            DiagnosticPrefix.SubjectAndField => $"{diagnostic.Subject} {diagnostic.Field}".Trim(),
            _ => "",
        };
        if (location.Length == 0)
            return diagnostic.Message;
        return $"{location}: {diagnostic.Reason.FormatMessage(diagnostic.Detail, capitalize: false)}";
    }
}

/// <summary>The location that precedes the detail of a diagnostic. Omit what the context already shows.</summary>
public enum DiagnosticPrefix
{
    None,

    /// <summary>The field, as in <c>spec.addresses[0]: the range is reversed.</c></summary>
    Field,

    /// <summary>The object and the field, as in <c>IPAddressPool/first spec.addresses[0]: ...</c></summary>
    SubjectAndField,
}
