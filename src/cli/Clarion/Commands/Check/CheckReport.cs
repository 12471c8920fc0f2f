using System.Text.Json.Nodes;
using Clarion.Checks.Evaluation;
using Clarion.Commands.Summaries;
using Clarion.Health;
using Clarion.Inspection.Findings;

namespace Clarion.Commands.Check;

/// <summary>Collects the results, and builds the output and the exit code of <c>clarion check</c>.</summary>
internal sealed class CheckReport(ClusterView cluster)
{
    /// <summary>The number of subjects that a line of the summary names. More subjects are only counted.</summary>
    private const int MaxNamedSubjects = 3;

    private static readonly Column[] LineColumns =
        [new Column("", "step"), new Column("", "status"), new Column("", "message")];

    private static readonly Column[] ResultColumns =
    [
        new Column("", "service"), new Column("", "ip"), new Column("", "result"), new Column("", "summary"),
        new Column("", "verdict"), new Column("", "steps"), new Column("", "findings"), new Column("", "site"),
    ];

    public List<CheckedSubject> Subjects { get; } = [];

    /// <summary>The findings about the subjects, without those that only the probes show.</summary>
    public List<Diagnostic> Findings { get; } = [];

    /// <summary>The sections that follow the findings, such as the table of sites.</summary>
    public List<Section> Sections { get; } = [];

    /// <summary>A sentence for each part that was not verified, in addition to the skipped steps.</summary>
    public List<string> Gaps { get; } = [];

    public CommandOutcome Create()
    {
        var allFindings = ProbeFindings.Merge(Findings.Distinct(), Subjects);
        var subjects = RemoveContradictedVerdicts(Subjects);
        var outcome = allFindings.Exists(finding => finding.IsError)
            ? CheckOutcome.Failed
            : subjects.Max(subject => subject.Result.Outcome);
        var document = new Document(
        [
            CreateSummary(outcome, subjects, allFindings),
            WarningsCommand.CreateTable(allFindings) with { Limit = WarningsCommand.RowLimit },
            .. Sections,
            .. subjects.Select(subject => CreateLines(cluster.Snapshot, subject)),
            new TableSection("checks", ResultColumns, [.. subjects.Select(CreateRecord)])
            {
                IsMachineReadableOnly = true,
            },
            cluster.CreateNotCheckedSection(
                DescribeInconclusive(subjects).Concat(Gaps).Except(cluster.Snapshot.ReadErrors)),
        ]);
        var exitCode = outcome switch
        {
            CheckOutcome.Passed => ExitCode.Success,
            CheckOutcome.Inconclusive => ExitCode.Inconclusive,
            _ => ExitCode.ProblemFound,
        };
        return new CommandOutcome(document, ErrorMessage: null, exitCode);
    }

    /// <summary>Creates the first lines of the output: the result, and the subjects with each outcome.</summary>
    private static FactsSection CreateSummary(
        CheckOutcome outcome, List<CheckedSubject> subjects, List<Diagnostic> findings)
    {
        var problemCount = findings.Count(finding => finding.IsError);
        var label = GetLabel(outcome);
        if (problemCount > 0)
            label = label with { Text = $"{label.Text}, {Cell.FormatCount(problemCount, "problem")}" };
        else if (subjects is [{ Result: { Outcome: CheckOutcome.Passed, Summary: var summary } }])
            label = label with { Text = $"{label.Text}. {summary}" };

        return new FactsSection("summary",
        [
            new Fact("Result", "result", label),
            .. from subject in subjects
               group subject by subject.Result.Outcome into members
               orderby members.Key descending
               let names = new Cell(FormatTitles([.. members]), members.Count())
               select new Fact(members.Key.ToString(), GetLabel(members.Key).Text, names),
        ]);
    }

    /// <summary>Returns one sentence for each cause of an inconclusive result.</summary>
    private static IEnumerable<string> DescribeInconclusive(IReadOnlyList<CheckedSubject> subjects) =>
        from subject in subjects
        where subject.Result.Outcome == CheckOutcome.Inconclusive
        let step = subject.Result.FindCause()
        let text = step is null ? subject.Result.Summary : $"{step.Message} {step.Problem?.Fix}".TrimEnd()
        group (Subject: subject, Text: text) by step?.Problem?.Code ?? text into members
        let others = members.Count() - 1
        select $"{members.First().Subject.Title}{(others > 0 ? $" and {others} more" : "")}: {members.First().Text}";

    private static string FormatTitles(List<CheckedSubject> subjects)
    {
        var titles = string.Join(", ", subjects.Take(MaxNamedSubjects).Select(subject => subject.Title));
        return subjects.Count > MaxNamedSubjects ? $"{titles} and {subjects.Count - MaxNamedSubjects} more" : titles;
    }

    /// <summary>Removes the verdict Announced from each Service for which a check has failed.</summary>
    private static List<CheckedSubject> RemoveContradictedVerdicts(IReadOnlyList<CheckedSubject> subjects)
    {
        var failedServices = subjects.Where(subject => subject.Result.Outcome == CheckOutcome.Failed)
            .Select(subject => subject.Service).ToHashSet();
        return
        [
            .. from subject in subjects
               let isContradicted = subject.Verdict == HealthState.Announced && failedServices.Contains(subject.Service)
               select isContradicted ? subject with { Verdict = null } : subject,
        ];
    }

    /// <summary>Creates the human-readable block of a subject: its steps, its verdict and its result.</summary>
    private static TableSection CreateLines(ClusterSnapshot snapshot, CheckedSubject subject)
    {
        var rows = new List<Cell[]>();
        var shownFixes = new HashSet<(string Code, string Fix)>();
        foreach (var step in subject.Result.Steps)
        {
            var text = step.Message;
            if (step.Problem is { Fix.Length: > 0 } problem && shownFixes.Add((problem.Code, problem.Fix)))
                text += $" {problem.Fix}";
            rows.Add([GetName(step.Step), GetLabel(step.Status), text]);
        }

        if (subject.Verdict is { } verdict)
        {
            var count = subject.Findings.Count;
            var text = count == 0 ? "No findings." : $"{Cell.FormatCount(count, "finding")}:";
            rows.Add(["Verdict", GetLabel(verdict), text]);
        }

        foreach (var finding in subject.Findings)
        {
            var text = DiagnosticText.Format(snapshot.WithNamespace(finding.Diagnostic), DiagnosticPrefix.Field);
            rows.Add(["Finding", GetLabel(finding.Effect), text]);
        }

        rows.Add(["Result", GetLabel(subject.Result.Outcome), subject.Result.Summary]);
        return new TableSection(subject.Title, LineColumns, rows)
        {
            Title = subject.Title,
            IsHumanReadableOnly = true,
            IsDetail = true,
        };
    }

    private static Cell[] CreateRecord(CheckedSubject subject) =>
    [
        subject.Service?.ToString(),
        subject.Address?.ToString(),
        GetLabel(subject.Result.Outcome),
        subject.Result.Summary,
        subject.Verdict?.ToString(),
        new Cell("", new JsonArray([.. subject.Result.Steps.Select(ToJson)])),
        new Cell("", new JsonArray([.. subject.Findings.Select(ToJson)])),
        subject.Site,
    ];

    private static JsonObject ToJson(StepResult step)
    {
        var problem = step.Problem;
        return new JsonObject
        {
            ["step"] = step.Step <= CheckStep.Client ? (int)step.Step : null,
            ["name"] = step.Step.ToString(),
            ["status"] = GetLabel(step.Status).Text,
            ["code"] = problem?.Code,
            ["message"] = step.Message,
            ["remedy"] = problem?.Fix,
        };
    }

    private static JsonObject ToJson(HealthFinding finding)
    {
        var json = FindingCells.CreateMessage(finding.Diagnostic).Value!.AsObject();
        json.Insert(0, "severity", FindingCells.CreateSeverity(finding.Diagnostic).Value);
        json.Insert(1, "object", FindingCells.CreateSubject(finding.Diagnostic).Value);
        return json;
    }

    private static string GetName(CheckStep step) => step switch
    {
        CheckStep.Service => "1 Service",
        CheckStep.Neighbor => "2 ARP/NDP",
        CheckStep.Layer2Tcp => "3 Layer 2",
        CheckStep.BgpTcp => "4 BGP",
        CheckStep.Client => "5 Client",
        CheckStep.Components => "Components",
        CheckStep.NodePorts => "Ports",
        CheckStep.Site => "Site",
        CheckStep.Request => "Request",
        _ => "Settings",
    };

    private static Cell GetLabel(StepStatus status) => status switch
    {
        StepStatus.Passed => CreateLabel("passed", Tone.Good),
        StepStatus.Failed => CreateLabel("failed", Tone.Bad),
        StepStatus.Inconclusive => CreateLabel("inconclusive", Tone.Warning),
        StepStatus.Notice => CreateLabel("notice", Tone.Warning),
        StepStatus.Overridden => CreateLabel("overridden", Tone.Faint),
        _ => CreateLabel("skipped", Tone.Faint),
    };

    private static Cell GetLabel(CheckOutcome outcome) => GetLabel(outcome switch
    {
        CheckOutcome.Passed => StepStatus.Passed,
        CheckOutcome.Inconclusive => StepStatus.Inconclusive,
        _ => StepStatus.Failed,
    });

    private static Cell GetLabel(HealthState state) => CreateLabel(state.ToString(), state switch
    {
        HealthState.Announced => Tone.Good,
        HealthState.Down => Tone.Bad,
        _ => Tone.Warning,
    });

    private static Cell GetLabel(DiagnosticEffect effect) => CreateLabel(
        effect < DiagnosticEffect.Unverified ? "Notice" : effect.ToString(),
        effect == DiagnosticEffect.Down ? Tone.Bad : Tone.Warning);

    private static Cell CreateLabel(string text, Tone tone) => ((Cell)text).WithTone(tone);
}
