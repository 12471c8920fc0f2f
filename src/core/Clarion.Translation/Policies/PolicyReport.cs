using Clarion.Api.Gateways;

namespace Clarion.Translation.Policies;

/// <summary>The result of translating a TrafficPolicy.</summary>
/// <param name="Status">The desired status, which has one ancestor for each target.</param>
public sealed record PolicyReport(PolicyStatus Status)
{
    /// <summary>The effects on the targets that exist, for <c>PolicyExplainer</c>.</summary>
    internal IReadOnlyList<PolicyBinding> Bindings { get; init; } = [];
}
