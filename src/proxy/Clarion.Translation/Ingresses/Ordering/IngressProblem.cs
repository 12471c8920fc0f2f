using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>A problem that an Ingress has on one of its hosts.</summary>
internal sealed record IngressProblem(IngressState Ingress, Diagnostic Diagnostic)
{
    public IngressProblem(IngressState ingress, RoutingReason reason, string detail, string fix)
        : this(ingress, reason.ToDiagnostic(detail, fix))
    {
    }
}
