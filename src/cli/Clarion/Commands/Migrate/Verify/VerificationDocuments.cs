using Clarion.Migration.Verification;

namespace Clarion.Commands.Migrate.Verify;

/// <summary>Creates the plan and the report of <c>clarion migrate verify</c>.</summary>
internal static class VerificationDocuments
{
    /// <summary>The maximum number of subjects that the text lists for one gap.</summary>
    private const int MaxListedSubjects = 10;

    /// <summary>The maximum length of a response's value in the text.</summary>
    private const int MaxValueLength = 200;

    private static readonly (DifferenceKind Kind, string Key, string Title)[] Kinds =
    [
        (DifferenceKind.Exposed, "exposed", "Refused by the old proxy, served by Clarion"),
        (DifferenceKind.Broken, "broken", "Stops working"),
        (DifferenceKind.Other, "other", "Other differences"),
        (DifferenceKind.Note, "note", "Notes"),
    ];

    public static FactsSection CreateSummary(RequestPlan plan, ProxyAddress? old, ProxyAddress? clarion, int rate)
    {
        var count = plan.Requests.Count;
        var attempts = $"{count} to each proxy. A request that differs is sent {RequestComparison.MaxAttempts} times.";
        return new FactsSection("plan",
        [
            new Fact("Old proxy", "old", old?.ToString() ?? new Cell("unknown, set --old", null)),
            new Fact("Clarion", "new", clarion?.ToString() ?? new Cell("unknown, set --new", null)),
            new Fact("Requests", "requests", new Cell(attempts, count)),
            new Fact("Rate", "rate", new Cell($"{rate} per second, for at least {2 * count / rate} s", rate)),
        ]);
    }

    /// <summary>Creates the plan that the user confirms.</summary>
    public static Document CreatePlan(RequestPlan plan, FactsSection summary) => new(
        CreateTable(
            "hosts", ["host", "requests"],
            plan.Requests.CountBy(request => request.Host).Select(host => new Cell[] { host.Key, host.Value })),
        summary,
        CreateText(null,
        [
            "The requests reach your applications, where even a GET can have side effects or trigger a ban.",
            "Use --dry-run to list them, and --exclude-host or --exclude-path to skip some.",
        ]));

    /// <summary>Creates the output of a dry run.</summary>
    public static Document CreateRequestList(RequestPlan plan, FactsSection summary) => new(
    [
        CreateTable(
            "requests", ["object", "request"],
            plan.Requests.OrderBy(request => request.Host, StringComparer.Ordinal)
                .Select(request => new Cell[] { request.Object, request.ToString() })),
        summary,
        .. CreateGapSections(plan.Gaps),
        CreateText(null, ["No requests were sent."]),
    ]);

    public static Document CreateReport(VerificationReport report, ProxyAddress old, ProxyAddress clarion)
    {
        var rows = report.Differences.Select(entry => new Cell[]
        {
            Kinds.Single(kind => kind.Kind == entry.Difference.Kind).Key, entry.Difference.Cause, entry.Request.Object,
            entry.Request.ToString(), entry.Difference.OldValue, entry.Difference.NewValue,
            entry.Request.FormatCurlCommand(old), entry.Request.FormatCurlCommand(clarion),
        });
        var table = CreateTable(
            "differences", ["kind", "cause", "object", "request", "old", "new", "oldCommand", "newCommand"], rows);
        var counts = new FactsSection("counts",
        [
            new Fact("Planned", "planned", report.PlannedCount),
            new Fact("Compared", "compared", report.ComparedCount),
            .. Kinds.Select(kind => new Fact(kind.Title, kind.Key, report.CountRequests(kind.Kind))),
        ]);
        return new Document(
        [
            table with { IsMachineReadableOnly = true },
            .. Kinds.Select(kind => CreateText(kind.Title, DescribeDifferences(report, kind.Kind, old, clarion))),
            .. CreateGapSections(report.Gaps),
            counts with { IsMachineReadableOnly = true },
            CreateText(null, [Summarize(report)]),
        ]);
    }

    private static string Summarize(VerificationReport report)
    {
        List<string> sentences = [$"Compared {report.ComparedCount} of {report.PlannedCount} requests."];
        sentences.AddRange(
            from kind in Kinds
            let count = report.CountRequests(kind.Kind)
            where count > 0
            select $"{kind.Title}: {count}.");
        if (report.IsInconclusive)
            sentences.Add("The comparison is incomplete.");
        else if (report.Differences.Count == 0)
            sentences.Add("Their responses match.");
        else if (report.Differences.All(entry => entry.Difference.Kind == DifferenceKind.Note))
            sentences.Add("Apart from the notes, the responses match.");
        return string.Join(' ', sentences);
    }

    /// <summary>Describes each cause with one example for each object.</summary>
    private static IEnumerable<string> DescribeDifferences(
        VerificationReport report, DifferenceKind kind, ProxyAddress old, ProxyAddress clarion)
    {
        var entries = report.Differences.Where(entry => entry.Difference.Kind == kind);
        foreach (var cause in entries.GroupBy(entry => entry.Difference.Cause))
        {
            yield return cause.Key;
            foreach (var group in cause.GroupBy(entry => entry.Request.Object, (_, items) => items.ToList()))
            {
                var (request, difference) = group[0];
                var others = group.Count > 1 ? $" and {group.Count - 1} more" : "";
                yield return $"- {request.Object}: {request}{others} "
                    + $"(old: {FormatValue(difference.OldValue)}; Clarion: {FormatValue(difference.NewValue)})";
            }

            yield return $"Old:     {cause.First().Request.FormatCurlCommand(old)}";
            yield return $"Clarion: {cause.First().Request.FormatCurlCommand(clarion)}";
        }
    }

    private static string FormatValue(string value) => value.Length switch
    {
        0 => "none",
        > MaxValueLength => $"{value[..MaxValueLength]}...",
        _ => value,
    };

    private static Section[] CreateGapSections(IReadOnlyList<UncoveredPart> gaps)
    {
        var table = CreateTable(
            "notCovered", ["subject", "detail", "inconclusive"],
            gaps.Select(gap => new Cell[] { gap.Subject, gap.Detail, gap.IsInconclusive }));
        return
        [
            table with { IsMachineReadableOnly = true },
            CreateText("Inconclusive", DescribeGaps(gaps.Where(gap => gap.IsInconclusive))),
            CreateText("Not covered", DescribeGaps(gaps.Where(gap => !gap.IsInconclusive))),
        ];
    }

    private static IEnumerable<string> DescribeGaps(IEnumerable<UncoveredPart> gaps)
    {
        foreach (var group in gaps.GroupBy(gap => gap.Detail, gap => gap.Subject))
        {
            yield return group.Key;
            var subjects = group.OfType<string>().ToList();
            foreach (var subject in subjects.Take(MaxListedSubjects))
                yield return $"- {FormatValue(subject)}";
            if (subjects.Count > MaxListedSubjects)
                yield return $"- and {subjects.Count - MaxListedSubjects} more, which -o json lists";
        }
    }

    private static TableSection CreateTable(string key, string[] columns, IEnumerable<Cell[]> rows) =>
        new(key, [.. columns.Select(column => new Column(column.ToUpperInvariant(), column))], [.. rows]);

    private static TextSection CreateText(string? title, IEnumerable<string> lines) =>
        new("", [.. lines.Select(line => (Cell)line)]) { Title = title, IsHumanReadableOnly = true };
}
