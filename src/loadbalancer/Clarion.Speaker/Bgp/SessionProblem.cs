using Clarion.Api.Reports;
using Clarion.Health.Bgp;

namespace Clarion.Speaker.Bgp;

/// <summary>A problem that the speaker observes on a BGP session.</summary>
/// <param name="Kind">The kind that the SpeakerReport carries. It is finer than the reason code.</param>
/// <param name="Diagnostic">
/// The problem. Its detail is a lowercase clause without counters, so it changes only when the problem does.
/// </param>
internal sealed record SessionProblem(BgpProblemKind Kind, Diagnostic Diagnostic)
{
    public SessionProblem(BgpProblemKind kind, string? detail, string? fix)
        : this(kind, BgpProblems.Describe(kind.ToString(), detail, fix))
    {
    }

    /// <summary>The address family of the affected routes, or null if the problem affects all routes.</summary>
    public IpFamily? Family { get; init; }

    /// <summary>Returns the lowercase detail, followed by the fix.</summary>
    public override string ToString() => DiagnosticText.FormatContinuation(Diagnostic);
}
