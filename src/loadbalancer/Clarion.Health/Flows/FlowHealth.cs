using Clarion.Flows.Planning;

namespace Clarion.Health.Flows;

/// <summary>The part of a Service's verdict that concerns stable flows. The StableFlows condition shows it.</summary>
/// <param name="Plan">The plan, computed from what the speakers report about their nodes.</param>
/// <param name="Cause">The main reason why stable flows are not known to be in effect, or null if they are.</param>
public sealed record FlowHealth(FlowPlan Plan, HealthFinding? Cause)
{
    /// <summary>The catalog entry of the cause, or that of <see cref="FlowReason.Stable"/>.</summary>
    public ReasonText Reason => Cause?.Diagnostic.Reason ?? FlowReasons.Catalog[FlowReason.Stable];

    /// <summary>The cause with its fix, or a sentence that lists the carriers.</summary>
    public string Message => Cause is null ? Plan.Detail : DiagnosticText.Format(Cause.Diagnostic);

    /// <param name="findings">All findings of the Service, root cause first.</param>
    internal static FlowHealth? Create(FlowPlan? plan, IEnumerable<HealthFinding> findings) => plan is null
        ? null
        : new FlowHealth(
            plan, findings.FirstOrDefault(finding => FlowReasons.Catalog.All.Contains(finding.Diagnostic.Reason)));
}
