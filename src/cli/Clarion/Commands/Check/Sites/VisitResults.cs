using Clarion.Checks.Evaluation;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Check.Sites;

/// <summary>Combines the verdicts of all visits to one site.</summary>
internal sealed class VisitResults(IEnumerable<VisitVerdict> verdicts)
{
    private readonly List<(string Line, List<Diagnostic> Findings)> visits =
    [
        .. from verdict in verdicts
           let findings = verdict.Problems.Select(problem => VisitText.CreateFinding(verdict.Visit, problem))
           select (VisitText.Describe(verdict.Visit), findings.ToList()),
    ];

    /// <summary>One result for each visit.</summary>
    public IEnumerable<StepResult> Steps =>
        from visit in visits
        let worst = visit.Findings.MaxBy(finding => (finding.IsError, finding.Effect))
        let status = GetStatus(worst)
        select status == StepStatus.Inconclusive
            ? new StepResult(CheckStep.Request, status, worst)
            : new StepResult(CheckStep.Request, status, $"{visit.Line}.");

    /// <summary>The findings of all visits, the worst first, with one for each reason and object.</summary>
    private IEnumerable<Diagnostic> Findings => visits.SelectMany(visit => visit.Findings)
        .OrderBy(finding => finding.Severity).DistinctBy(finding => (finding.Code, finding.Subject));

    /// <summary>Returns the errors and notices that the configuration or the check of an IP does not explain.</summary>
    public IEnumerable<Diagnostic> FindUnexplained(TrafficPath path, bool hasFailedAddress) =>
        Findings.Where(finding =>
            finding.Effect != DiagnosticEffect.Unverified && !IsExplained(finding, path, hasFailedAddress));

    /// <summary>Returns a copy of a path with what the probes and the visits have shown.</summary>
    public TrafficPath AddTo(TrafficPath path, bool hasFailedAddress)
    {
        var steps = path.Steps.Select(step => step.Stage == PathStage.Nodes && hasFailedAddress
            ? TrafficStep.Create(step.Stage, StepState.Degraded > step.State ? StepState.Degraded : step.State,
                step.Lines.Prepend("the check of an IP failed"), step.Findings)
            : step);
        if (visits.Count == 0)
            return path with { Steps = [.. steps] };

        var isDown = visits.TrueForAll(visit => visit.Findings.Exists(item => item.Effect == DiagnosticEffect.Down));
        var findings = Findings.Where(finding => !IsExplained(finding, path, hasFailedAddress))
            .ToLookup(SitePath.GetRequestStage);
        var lines = visits.OrderBy(visit => visit.Findings.Count == 0).Select(visit => visit.Line);
        var requests = Findings.Where(finding => finding.Effect != DiagnosticEffect.None);
        return path with
        {
            Steps =
            [
                .. steps.Select(step => AddFindings(step, [.. findings[step.Stage]], isDown)),
                AddFindings(TrafficStep.Create(PathStage.Request, StepState.Ok, lines, []), [.. requests], isDown),
            ],
        };
    }

    private static TrafficStep AddFindings(TrafficStep step, List<Diagnostic> findings, bool isDown)
    {
        var breaksHere = isDown && findings.Exists(finding => finding.Effect == DiagnosticEffect.Down);
        return TrafficStep.Create(
            step.Stage, breaksHere ? StepState.Down : step.State, step.Lines, [.. step.Findings, .. findings]);
    }

    /// <summary>A failed request is only a symptom if the path already has a fault that can cause it.</summary>
    private static bool IsExplained(Diagnostic finding, TrafficPath path, bool hasFailedAddress) => finding.Code switch
    {
        nameof(FindingReason.RequestsFailing) or nameof(FindingReason.AuthFailing) =>
            hasFailedAddress || path.State >= StepState.Degraded,
        nameof(FindingReason.SignInFailing) => path.Findings.Any(other => other.Code == finding.Code),
        nameof(FindingReason.CertificateRejected) =>
            path.Steps.Any(step => step is { Stage: PathStage.Certificate, State: >= StepState.Degraded }),
        _ => false,
    };

    private static StepStatus GetStatus(Diagnostic? finding) => finding switch
    {
        null => StepStatus.Passed,
        { IsError: true } => StepStatus.Failed,
        { Effect: DiagnosticEffect.Unverified } => StepStatus.Inconclusive,
        _ => StepStatus.Notice,
    };
}
