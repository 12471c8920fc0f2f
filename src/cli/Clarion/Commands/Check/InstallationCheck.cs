using Clarion.Checks.Evaluation;
using Clarion.Inspection.Findings;

namespace Clarion.Commands.Check;

/// <summary>
/// Checks the components and the nodes. It reports the same installation problems as <c>clarion status</c>.
/// </summary>
internal static class InstallationCheck
{
    public static CheckedSubject Run(ClusterView cluster)
    {
        if (cluster.Snapshot.IsProxyOnly)
        {
            const string Message = "Only Clarion's proxy is installed, so the load balancer was not checked.";
            return CheckedSubject.ForNodes(new CheckResult([], CheckOutcome.Passed, Message));
        }

        var steps = CheckComponents(cluster);
        var hasNoNodesToCheck = cluster.Speakers.Count == 0 && NodeFindings.IsAllocationOnly(cluster);
        var result = hasNoNodesToCheck && steps.Exists(step => step.Status == StepStatus.Passed)
            ? new CheckResult(steps, CheckOutcome.Passed, "Clarion only allocates IPs, so it needs no speakers.")
            : NodeEvaluator.Evaluate(cluster.Health, steps);
        return CheckedSubject.ForNodes(result) with { Findings = cluster.Health.ClusterFindings };
    }

    private static List<StepResult> CheckComponents(ClusterView cluster)
    {
        const CheckStep Step = CheckStep.Components;
        var findings = InstallationFindings.Find(cluster).Select(finding => cluster.Snapshot.WithNamespace(finding));
        var steps = FindingGroups.Merge(findings, _ => null)
            .Select(finding => new StepResult(Step, finding.IsError ? StepStatus.Failed : StepStatus.Notice, finding))
            .ToList();
        if (steps.Exists(step => step.Status == StepStatus.Failed))
            return steps;
        if (!cluster.Snapshot.IsComplete)
            return [new StepResult(Step, StepStatus.Inconclusive, "Some resources cannot be read."), .. steps];

        var message = NodeFindings.IsAllocationOnly(cluster)
            ? "A controller is Ready."
            : "A controller is Ready, and a node can announce IPs.";
        return [new StepResult(Step, StepStatus.Passed, message), .. steps];
    }
}
