using System.Text.Json.Nodes;
using Clarion.Commands.Summaries;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Dashboard;

/// <summary>Formats what the rows and pages of sites and Services have in common.</summary>
internal static class PathCells
{
    /// <summary>Creates the cell with the verdict. In ascending order, the worst comes first.</summary>
    public static Cell CreateHealth(TrafficPath path) =>
        new(path.Summary, JsonValue.Create(-(int)path.State)) { Tone = path.Tone };

    /// <summary>Counts the worst verdict and all bad ones, such as <c>1 of 12 down, 3 degraded</c>.</summary>
    public static Cell Count(IReadOnlyList<TrafficPath> paths)
    {
        if (paths.OrderByDescending(path => path.State).GroupBy(path => path.Verdict).ToList()
            is not [var worst, .. var others])
            return "none";
        var share = others.Count == 0 ? $"{paths.Count}" : $"{worst.Count()} of {paths.Count}";
        var parts = others.Where(group => group.First().Tone == Tone.Bad)
            .Select(group => $"{group.Count()} {group.Key}").Prepend($"{share} {worst.Key}");
        return ((Cell)string.Join(", ", parts).ToLowerInvariant()).WithTone(worst.First().Tone);
    }

    public static TableSection CreateFindings(IReadOnlyList<Diagnostic> findings) =>
        WarningsCommand.CreateTable(findings) with { Title = "Findings" };

    /// <summary>Creates a page with a path, its findings and further sections.</summary>
    public static PageContent CreateContent(TrafficPath path, DateTimeOffset now, params Section[] sections) =>
        new(path.Tone, path.Name, path.Summary, new Document([CreateFindings(path.Findings), .. sections]), now)
        {
            Path = path,
        };
}
