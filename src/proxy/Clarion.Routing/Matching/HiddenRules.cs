using System.Runtime.CompilerServices;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// The rules that lost a request to the selected rule, and whose access controls the request must pass too (see
/// <see cref="HiddenRuleSearch"/>). Values are equal if they refer to the same rules.
/// </summary>
public sealed class HiddenRules : IEquatable<HiddenRules>
{
    private readonly List<(HttpRule Rule, EffectivePolicy Controls)> entries;

    internal HiddenRules(List<(HttpRule Rule, EffectivePolicy Controls)> entries) => this.entries = entries;

    public IEnumerable<HttpRule> Rules => entries.Select(entry => entry.Rule);

    public Protection Protection => field ??= Protection.Combine(entries.Select(entry => entry.Controls.Protection));

    /// <summary>Adds the access controls to the policies of the selected rule.</summary>
    /// <param name="hidden">The rules, or null if there are none.</param>
    public static EffectivePolicy AddTo(EffectivePolicy policy, HiddenRules? hidden) =>
        hidden?.entries.Aggregate(policy, (result, entry) => result.AddControls(entry.Controls.Policies)) ?? policy;

    public bool Equals(HiddenRules? other) =>
        other is not null && Rules.SequenceEqual(other.Rules, ReferenceEqualityComparer.Instance);

    public override bool Equals(object? obj) => Equals(obj as HiddenRules);

    public override int GetHashCode() =>
        entries.Aggregate(0, (hash, entry) => hash ^ RuntimeHelpers.GetHashCode(entry.Rule));
}
