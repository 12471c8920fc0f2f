using Clarion.Kubernetes.Yaml;
using Clarion.Migration;

namespace Clarion.Commands.Migrate;

/// <summary>Prints the text report of <c>clarion migrate</c>: each cause once, with the most urgent first.</summary>
/// <param name="files">The files that were written, or null if the manifest went to standard output.</param>
internal sealed class MigrationPrinter(MigrationPlan plan, MigrationFiles? files, TextWriter writer)
{
    /// <summary>The number of objects that are named for one cause. The JSON report has all of them.</summary>
    private const int MaxNames = 5;

    public void Print(IEnumerable<string> steps)
    {
        PrintSection("Access controls that would be lost", DescribeLosses(LossImpact.AccessControl));
        PrintSection(
            "IPs and announcements that would be lost", DescribeLosses(LossImpact.FixedIP, LossImpact.Announcement));
        PrintSection("Invalid settings", DescribeLosses(LossImpact.Invalid));
        PrintSection("Stops working", DescribeLosses(LossImpact.StopsWorking));
        PrintSection("Not checked", DescribeLosses(LossImpact.NotChecked).Concat(Describe(plan.Gaps)));
        PrintSection("Differences in behavior", DescribeLosses(LossImpact.Setting));
        PrintSection("Notes", Describe(MigrationCause.GroupNotes(plan.Objects)).Concat(Describe(plan.Remarks)));
        PrintSection("Tuning that needs no action", DescribeLosses(LossImpact.Tuning));
        PrintSection("Reviewed IDs that match no entry and can be deleted", plan.OutdatedReviews);
        var skipped = plan.SkippedKinds.OrderByDescending(kind => kind.Value).Select(FormatCount);
        PrintSection("Skipped", [FormatNames([.. skipped])]);
        var generated = plan.Objects.SelectMany(item => item.Output).CountBy(output => $"{output.Json["kind"]}");
        PrintSection("Generated objects", [string.Join(", ", generated.Select(FormatCount))]);
        if (files is null && plan.HelmValues.Count > 0)
            PrintSection("Helm values", YamlText.Write(plan.HelmValues).TrimEnd('\n').Split('\n'));
        PrintSection("Next steps", steps.Select((step, index) => $"{index + 1}. {step}"));
        writer.Write($"{FormatOutcomes()}.\n{string.Join(' ', GetConclusions())}\n");
    }

    private void PrintSection(string title, IEnumerable<string> lines)
    {
        var body = string.Concat(
            lines.Where(line => line.Length > 0).Select(line => $"  {TextWidth.Sanitize(line)}\n"));
        if (body.Length > 0)
            writer.Write($"{title}\n{body}\n");
    }

    private IEnumerable<string> DescribeLosses(params IReadOnlyList<LossImpact> impacts) =>
        Describe(MigrationCause.GroupLosses(plan.Objects, impacts).Select(AddEffects));

    private MigrationCause AddEffects(MigrationCause cause)
    {
        var sites = plan.Objects.Where(item => item.Lost.Exists(
            loss => loss.Cause is not null && cause.Ids.Contains(loss.Cause.Id)))
            .Select(item => item.Input.Title).ToList();
        return sites.Count == 0 ? cause : cause with { Text = $"{cause.Text} This also stops {FormatNames(sites)}." };
    }

    /// <summary>Lists the causes under the objects that they affect, starting with the largest group.</summary>
    private static IEnumerable<string> Describe(IEnumerable<MigrationCause> causes) => causes
        .OrderByDescending(cause => cause.Objects.Count)
        .GroupBy(cause => string.Join('\n', cause.Objects.Select(FormatName)))
        .SelectMany(same => same.Select(cause => $"- {cause.Text}").Prepend(FormatObjects(same.First().Objects)));

    private static IEnumerable<string> Describe(IEnumerable<InputGap> gaps) => gaps
        .GroupBy(gap => DiagnosticText.Format(gap.Diagnostic), gap => gap.Subject)
        .Select(subjects => $"{FormatNames([.. subjects.Distinct()])}: {subjects.Key}");

    /// <summary>Names the objects of a cause, or counts them by kind if examples could hide a kind.</summary>
    private static string FormatObjects(IReadOnlyList<InputObject> objects)
    {
        if (objects is [var single])
            return FormatName(single);
        var kinds = objects.CountBy(item => item.Title.Split('/')[0]).OrderByDescending(kind => kind.Value).ToList();
        if (objects.Count > MaxNames && kinds.Count > 1)
            return $"{objects.Count} objects (see -o yaml): {string.Join(", ", kinds.Select(FormatCount))}";
        var titles = objects.CountBy(item => item.Title).ToDictionary();
        return FormatNames([.. objects.Select(item => IsUnique(item) ? item.Title : FormatName(item))]);

        bool IsUnique(InputObject item) => item.Name.Length > 0 && titles[item.Title] == 1;
    }

    private static string FormatCount(KeyValuePair<string, int> kind) => $"{kind.Key} ({kind.Value})";

    private static string FormatName(InputObject item) =>
        item.Origin is { } origin ? $"{item.Title} ({origin})" : item.Title;

    private static string FormatNames(List<string> names)
    {
        var listed = string.Join(", ", names.Take(MaxNames));
        return names.Count > MaxNames ? $"{listed} and {names.Count - MaxNames} more (see -o yaml)" : listed;
    }

    private string FormatOutcomes()
    {
        (int Count, string Label)[] counts =
        [
            (plan.Count(MigrationOutcome.Unchanged), "unchanged"),
            (plan.Count(MigrationOutcome.Converted), "converted"),
            (plan.Count(MigrationOutcome.Unsupported), "unsupported"),
            (plan.Count(MigrationOutcome.NotChecked), "not checked"),
            (plan.Skipped.Count, "skipped"),
        ];
        var parts = counts.Where(entry => entry.Count > 0).Select(entry => $"{entry.Count} {entry.Label}");
        return string.Join(", ", parts.DefaultIfEmpty("No objects"));
    }

    /// <summary>Returns the last sentences. They rule out a loss only if nothing remains to be checked.</summary>
    private IEnumerable<string> GetConclusions()
    {
        (LossImpact Impact, string Consequence)[] consequences =
        [
            (LossImpact.AccessControl, "would lose an access control"),
            (LossImpact.FixedIP, "would lose an IP"),
            (LossImpact.Announcement, "would lose an announcement"),
            (LossImpact.Invalid, "would have invalid settings"),
            (LossImpact.StopsWorking, "would cause an outage"),
        ];
        foreach (var (impact, consequence) in consequences)
        {
            var count = plan.Objects.Count(item => item.Lost.Exists(setting => setting.Impact == impact));
            if (count > 0)
                yield return $"{Cell.FormatCount(count, "object")} {consequence}.";
        }

        if (plan.LeftBehindCount > 0)
            yield return $"{Cell.FormatCount(plan.LeftBehindCount, "site")} will be left behind and not respond.";
        if (plan.ReviewedCount > 0)
            yield return $"Reviewed entries, which are not shown: {plan.ReviewedCount}.";
        if (plan.IsIncomplete)
            yield return "The result is incomplete: what was not checked could include an access control or an IP.";
        else if (plan.GetExitCode() == ExitCode.Success && plan.ReviewedCount == 0)
            yield return "No loss of an access control, an IP or an announcement was found.";
    }
}
