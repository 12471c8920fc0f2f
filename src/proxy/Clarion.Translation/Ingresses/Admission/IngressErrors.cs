using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>Completes the diagnostics of Ingresses.</summary>
internal static class IngressErrors
{
    /// <summary>Marks an error because of which an Ingress fails closed.</summary>
    public static Diagnostic AddDenial(Diagnostic error) =>
        AddConsequence(error.AsFailingClosed(), "the requests of the Ingress are rejected");

    /// <summary>Adds to the fix what happens until it is applied.</summary>
    /// <param name="consequence">A clause without a period.</param>
    public static Diagnostic AddConsequence(Diagnostic error, string consequence) =>
        error with { Fix = $"{error.Fix} Until then, {consequence}." };

    /// <summary>Marks a problem that a further Ingress would resolve.</summary>
    public static Diagnostic NeedsOtherIngress(this Diagnostic diagnostic) =>
        diagnostic with { Related = new ObjectId(IngressNames.Kind, "") };
}
