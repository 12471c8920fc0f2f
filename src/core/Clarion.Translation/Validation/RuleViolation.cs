using Clarion.Translation.Reasons;

namespace Clarion.Translation.Validation;

/// <summary>An unsupported or invalid value in a rule, match or filter.</summary>
/// <param name="Predicate">The error sentence without its subject and period, such as <c>has filter ...</c>.</param>
/// <param name="Remedy">A complete sentence with one fix.</param>
internal sealed record RuleViolation(string Predicate, string Remedy)
{
    /// <param name="subject">The rule or listener that contains the value, such as <c>rules[0]</c>.</param>
    public RoutingError ToError(string subject) =>
        new RoutingError(RoutingReason.UnsupportedValue, $"{subject} {Predicate}.", Remedy);
}
