namespace Clarion.Primitives;

/// <summary>The diagnostics that have one cause, for output that shows the cause once.</summary>
/// <param name="Summary">
/// The only member, or a diagnostic about the kind whose detail names the cause and some affected objects.
/// </param>
/// <param name="Subjects">The distinct affected objects.</param>
public sealed record DiagnosticGroup(Diagnostic Summary, IReadOnlyList<ObjectId> Subjects)
{
    /// <summary>Groups of at most this many objects are not summarized.</summary>
    private const int MaxExamples = 3;

    /// <summary>The number of nodes that a summary names. It is higher, because each node needs the fix.</summary>
    private const int MaxNodes = 20;

    private const string NodeKind = "Node";

    /// <summary>The subject, or the number and the kind of the subjects, such as <c>500 Services</c>.</summary>
    public string Label => Subjects is [var only] ? only.ToString() : FormatCount(Subjects);

    /// <summary>
    /// Groups diagnostics that are equal except for the affected object, in the order of their first member. A
    /// diagnostic that has a <see cref="Diagnostic.Cause"/> is compared by that cause instead of its detail.
    /// </summary>
    public static List<DiagnosticGroup> Create(IEnumerable<Diagnostic> diagnostics)
    {
        var entries = diagnostics.Select(diagnostic => (Diagnostic: diagnostic, Key: GetKey(diagnostic))).ToList();
        var summaries = entries.GroupBy(entry => entry.Key, entry => entry.Diagnostic)
            .Where(members => members.DistinctBy(member => member.Subject).Count() > MaxExamples)
            .ToDictionary(members => members.Key, members => Summarize(members.Key, [.. members]));
        var shown = new HashSet<Diagnostic>();
        var groups = new List<DiagnosticGroup>();
        foreach (var (diagnostic, key) in entries)
        {
            if (!summaries.TryGetValue(key, out var summary))
                groups.Add(new DiagnosticGroup(diagnostic, [diagnostic.Subject]));
            else if (shown.Add(key))
                groups.Add(summary);
        }

        return groups;
    }

    private static Diagnostic GetKey(Diagnostic diagnostic) =>
        new(diagnostic.Reason, diagnostic.Cause ?? diagnostic.Detail)
        {
            Severity = diagnostic.Severity,
            Subject = new ObjectId(diagnostic.Subject.Kind, ""),
            Field = diagnostic.Field,
            Fix = diagnostic.Fix,
        };

    private static DiagnosticGroup Summarize(Diagnostic key, List<Diagnostic> members)
    {
        var subjects = members.Select(member => member.Subject).Distinct().ToList();
        var nodes = members.Select(member => member.Related).Where(related => related.Kind == NodeKind)
            .Except(subjects).OrderBy(node => node.Name, StringComparer.Ordinal).ToList();
        var location = nodes.Count switch
        {
            0 => "",
            1 => $" On node {nodes[0].Name}.",
            _ => $" On nodes {FormatNames(nodes)}.",
        };
        var cause = key.Reason.FormatMessage(key.Detail, capitalize: false);
        var summary = key with
        {
            Detail = $"{cause}{location} Affects {FormatNames(subjects)}.",
            Effect = members.Max(member => member.Effect),
        };
        return new DiagnosticGroup(summary, subjects);
    }

    private static string FormatCount(IReadOnlyList<ObjectId> subjects) => subjects[0].Kind switch
    {
        [.., 's'] kind => $"{subjects.Count} {kind}es",
        [.. var stem, not 'a' and var last, 'y'] => $"{subjects.Count} {stem}{last}ies",
        var kind => $"{subjects.Count} {kind}s",
    };

    private static string FormatNames(List<ObjectId> objects)
    {
        var limit = objects[0].Kind == NodeKind ? MaxNodes : MaxExamples;
        var names = string.Join(", ", objects.Take(limit).Select(item => new ObjectId("", item.Namespace, item.Name)));
        return objects.Count > limit ? $"{names} and {objects.Count - limit} more" : names;
    }
}
