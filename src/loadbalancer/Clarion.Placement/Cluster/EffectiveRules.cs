using Clarion.Model.Advertisements;
using Clarion.Model.Pools;
using Clarion.Model.Services;

namespace Clarion.Placement.Cluster;

/// <summary>
/// The effective advertisements of one protocol: the configured ones, plus deleted or invalid ones that still apply to
/// some Services.
/// </summary>
/// <param name="Configured">The advertisements in the configuration, sorted by name.</param>
public sealed record EffectiveRules<TRule>(ImmutableArray<TRule> Configured)
    where TRule : AdvertisementRule
{
    public static readonly EffectiveRules<TRule> None = new([]);

    /// <summary>
    /// The Services that no longer have a configured advertisement, each with its previous advertisements. The previous
    /// advertisements remain in effect during the grace period.
    /// </summary>
    public ImmutableDictionary<ServiceName, ImmutableArray<TRule>> Orphans { get; internal init; } =
        ImmutableDictionary<ServiceName, ImmutableArray<TRule>>.Empty;

    /// <summary>
    /// The Services that were already announced when an advertisement became frozen (invalid, with no known valid
    /// version). Frozen advertisements apply only to these Services.
    /// </summary>
    public ImmutableHashSet<ServiceName> HeldServices { get; internal init; } = [];

    internal bool HasFrozenRules => Configured.Any(rule => rule.IsFrozen);

    /// <summary>
    /// Returns the advertisements that apply to a Service. Valid advertisements take precedence, followed by frozen
    /// ones and finally by those kept for an orphan.
    /// </summary>
    /// <param name="pool">The pool of the Service's addresses, or null if there is none.</param>
    internal ImmutableArray<TRule> GetRules(ServiceFacts service, OwningPool? pool)
    {
        var rules = pool is not { } owningPool ? [] : Configured.RemoveAll(
            rule => !rule.SelectsPool(owningPool.Name, owningPool.Labels) || !rule.SelectsService(service.Labels));
        var validRules = rules.RemoveAll(rule => rule.IsFrozen);
        if (!validRules.IsEmpty)
            return validRules;
        if (!rules.IsEmpty && HeldServices.Contains(service.Name))
            return rules;
        return Orphans.GetValueOrDefault(service.Name, []);
    }

    /// <summary>
    /// Returns a copy with new configured advertisements and without the removed Services. Returns this instance if
    /// nothing changed.
    /// </summary>
    internal EffectiveRules<TRule> Update(
        ImmutableArray<TRule> configured, IReadOnlyCollection<ServiceName> removedServices) =>
        configured == Configured && removedServices.Count == 0 ? this : this with
        {
            Configured = configured, Orphans = Orphans.RemoveRange(removedServices),
            HeldServices = HeldServices.Except(removedServices),
        };
}
