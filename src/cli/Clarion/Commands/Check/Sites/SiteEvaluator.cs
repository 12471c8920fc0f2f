using Clarion.Checks.Evaluation;
using Clarion.Inspection.Sites;

namespace Clarion.Commands.Check.Sites;

/// <summary>Derives the result for a site from its configuration and from the results of its visits.</summary>
internal static class SiteEvaluator
{
    /// <param name="visits">One result for each visit.</param>
    public static CheckResult Evaluate(TrafficPath path, IEnumerable<StepResult> visits) =>
        Conclude([EvaluatePath(path), .. visits]);

    public static CheckResult Conclude(List<StepResult> steps)
    {
        var hasResponded = steps.Exists(step => step.Step == CheckStep.Request);
        if (Has(StepStatus.Failed))
            return new CheckResult(steps, CheckOutcome.Failed, "The site does not work as configured.");
        if (Has(StepStatus.Inconclusive) || (Has(StepStatus.Skipped) && !hasResponded))
            return new CheckResult(steps, CheckOutcome.Inconclusive, "It is not verified that the site works.");
        return hasResponded
            ? new CheckResult(steps, CheckOutcome.Passed, "The site responds to requests from this machine.")
            : new CheckResult(steps, CheckOutcome.Passed, "The configuration is usable, but no request was sent.");

        bool Has(StepStatus status) => steps.Exists(step => step.Status == status);
    }

    private static StepResult EvaluatePath(TrafficPath path)
    {
        // The requests go to the site's IPs, and a name can resolve to a router with NAT or to a CDN.
        var worst = path.Steps.Where(step => step.Stage != PathStage.Dns).MaxBy(step => step.State)!;
        var message = $"The step {worst.Label} is {worst.State.ToString().ToLowerInvariant()}: {worst.Lines[0]}.";
        return worst.State switch
        {
            StepState.Ok => new StepResult(CheckStep.Site, StepStatus.Passed, "The configuration has no problem."),
            >= StepState.Degraded => new StepResult(CheckStep.Site, StepStatus.Failed, message),
            // The checks of the IPs decide about a path through Clarion's load balancer.
            StepState.Unverified when path.Services.Count == 0 =>
                new StepResult(CheckStep.Site, StepStatus.Skipped, message),
            _ => new StepResult(CheckStep.Site, StepStatus.Notice, message),
        };
    }
}
