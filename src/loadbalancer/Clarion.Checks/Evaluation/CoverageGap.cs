namespace Clarion.Checks.Evaluation;

/// <summary>A property of an IP, port or node that a step could not test.</summary>
/// <param name="Aspect">What was not tested, as the subject of a sentence, such as <c>The path MTU</c>.</param>
/// <param name="Subject">The IP, port or node.</param>
/// <param name="Cause">Why it was not tested, as a lowercase clause.</param>
public sealed record CoverageGap(string Aspect, string Subject, string Cause)
{
    /// <summary>The maximum number of subjects that a sentence lists. More subjects are only counted.</summary>
    private const int MaxListedSubjects = 5;

    /// <summary>Returns one sentence for each aspect and cause.</summary>
    public static IEnumerable<string> Summarize(IEnumerable<CoverageGap> gaps) =>
        from gap in gaps.Distinct()
        group gap.Subject by (gap.Aspect, gap.Cause) into subjects
        select $"{subjects.Key.Aspect} was not tested for {FormatSubjects([.. subjects])}, because "
            + $"{subjects.Key.Cause}.";

    private static string FormatSubjects(List<string> subjects)
    {
        var listed = string.Join(", ", subjects.Take(MaxListedSubjects));
        return subjects.Count > MaxListedSubjects ? $"{listed} and {subjects.Count - MaxListedSubjects} more" : listed;
    }
}
