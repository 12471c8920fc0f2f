using Clarion.Translation.Reasons;

namespace Clarion.Translation.Validation;

/// <summary>
/// Creates the diagnostics for the values in a rule, match or filter. A check does not know where its value is, so the
/// caller completes the sentence.
/// </summary>
internal static class RuleDiagnostics
{
    /// <param name="predicate">The sentence without its subject and period, such as <c>has filter ...</c>.</param>
    public static Diagnostic Create(string predicate, string fix) =>
        RoutingReason.UnsupportedValue.ToDiagnostic(predicate, fix);

    /// <inheritdoc cref="Create"/>
    public static Diagnostic CreateIgnored(string predicate, string fix) =>
        RoutingReason.SettingIgnored.ToDiagnostic(predicate, fix);

    /// <summary>Completes a diagnostic about a rule of a route.</summary>
    public static Diagnostic InRule(this Diagnostic diagnostic, int index) =>
        diagnostic.Complete($"rules[{index}]").AtField(RoutingDiagnostics.GetRuleField(index));

    /// <param name="start">The words that precede the predicate.</param>
    public static Diagnostic Complete(this Diagnostic diagnostic, string start) =>
        diagnostic with { Detail = $"{start} {diagnostic.Detail}." };
}
