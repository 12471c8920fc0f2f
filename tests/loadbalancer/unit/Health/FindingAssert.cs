using Clarion.Health;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Health;

internal static class FindingAssert
{
    /// <summary>
    /// Asserts the state of an IP and the reason of the finding that determines it. Unrelated notices are ignored.
    /// </summary>
    /// <returns>The finding that determines the state.</returns>
    public static HealthFinding HasCause(AddressHealth verdict, HealthState state, string reason)
    {
        Assert.Equal((state, reason), (verdict.State, verdict.Findings.FirstOrDefault()?.Code));
        return verdict.Findings[0];
    }

    /// <summary>Asserts that an IP has no finding other than notices.</summary>
    public static void IsAnnounced(AddressHealth verdict)
    {
        Assert.DoesNotContain(verdict.Findings, finding => finding.Effect >= DiagnosticEffect.Unknown);
        Assert.Equal(HealthState.Announced, verdict.State);
    }

    /// <summary>Returns the detail of a finding, followed by its fix.</summary>
    public static string Format(this HealthFinding finding) => DiagnosticText.Format(finding.Diagnostic);

    public static string Join(this IEnumerable<NodeName> nodes) => string.Join(',', nodes);
}
