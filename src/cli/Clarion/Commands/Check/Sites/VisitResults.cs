using Clarion.Checks.Evaluation;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Check.Sites;

/// <summary>Combines the evaluations of all visits to one site.</summary>
internal sealed class VisitResults(IEnumerable<VisitEvaluator> evaluators)
{
    private readonly List<(string Line, List<Diagnostic> Findings)> visits =
        [.. evaluators.Select(evaluator => (evaluator.Describe(), evaluator.Evaluate()))];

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

    /// <summary>
    /// If every visit has succeeded, the failed requests of other clients no longer prove a fault, because the site may
    /// have been repaired. They can also concern other paths or pods, so they make the check inconclusive.
    /// </summary>
    public (TrafficPath Path, IEnumerable<StepResult> Doubts) ReassessEarlierFailures(TrafficPath path)
    {
        var steps = path.Steps.Where(step => step.Findings.Any(finding => finding.IsError)).ToList();
        var errors = steps.SelectMany(step => step.Findings).Where(finding => finding.IsError).ToList();
        if (visits.Count == 0 || Steps.Any(step => step.Status is StepStatus.Failed or StepStatus.Inconclusive)
            || errors.Exists(finding => SitePath.GetRequestStage(finding) is null))
            return (path, []);
        var reassessed = path.Steps.Select(step => steps.Contains(step)
            ? TrafficStep.Create(step.Stage, StepState.Unverified, step.Lines, step.Findings.Except(errors))
            : step);
        var doubts = errors.Select(finding => new StepResult(CheckStep.Request, StepStatus.Inconclusive, finding with
        {
            Severity = DiagnosticSeverity.Warning,
            Fix = "The requests of this check succeeded. If you have repaired the site, check it again in a minute. "
                + finding.Fix,
        }));
        return (path with { Steps = [.. reassessed] }, doubts);
    }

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
