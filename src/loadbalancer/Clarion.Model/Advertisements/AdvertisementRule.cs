using Clarion.Api.Meta;
using Clarion.Model.Pools;
using Clarion.Model.Validation;
using Clarion.Primitives.Selectors;

namespace Clarion.Model.Advertisements;

/// <summary>
/// A validated advertisement. It selects the pools and Services whose addresses are announced, and the nodes that may
/// announce them.
/// </summary>
/// <param name="Name">The name of the advertisement object.</param>
public abstract record AdvertisementRule(string Name)
{
    /// <summary>
    /// Gets the pools selected by name, in addition to those that <see cref="PoolSelectors"/> match. If both are empty,
    /// the rule applies to all pools.
    /// </summary>
    public ImmutableArray<PoolName> Pools { get; init; } = [];

    public ImmutableArray<Selector> PoolSelectors { get; init; } = [];

    /// <summary>
    /// Gets the selectors for the nodes that may announce. A node must match at least one. Empty selects all nodes.
    /// </summary>
    public ImmutableArray<Selector> NodeSelectors { get; init; } = [];

    /// <summary>
    /// Gets the selectors for Services. A Service must match at least one. Empty selects all Services.
    /// </summary>
    public ImmutableArray<Selector> ServiceSelectors { get; init; } = [];

    /// <summary>
    /// Gets whether the object is invalid and has no known valid version. A frozen rule contains only the fields that
    /// could be parsed, and treats invalid fields as unrestricted. The rule keeps existing announcements but never
    /// starts a new one.
    /// </summary>
    public bool IsFrozen { get; init; }

    public bool SelectsPool(PoolName name, LabelSet labels) => (Pools.IsEmpty && PoolSelectors.IsEmpty)
        || Pools.Contains(name) || PoolSelectors.Any(selector => selector.Matches(labels));

    public bool SelectsNode(LabelSet labels) => Selector.MatchesAnyOrEmpty(NodeSelectors, labels);

    public bool SelectsService(LabelSet labels) => Selector.MatchesAnyOrEmpty(ServiceSelectors, labels);
}

/// <summary>The spec fields that L2Advertisement and BGPAdvertisement have in common.</summary>
internal sealed record AdvertisementScope(
    IReadOnlyList<string>? Pools,
    IReadOnlyList<LabelSelector>? PoolSelectors,
    IReadOnlyList<LabelSelector>? NodeSelectors,
    IReadOnlyList<LabelSelector>? ServiceSelectors)
{
    /// <summary>
    /// Validates the fields and returns a copy of the rule with these fields set. A reference to a missing pool is not
    /// an error, because the pool may be created later.
    /// </summary>
    public T ApplyTo<T>(T rule, DiagnosticCollector errors)
        where T : AdvertisementRule
    {
        var pools = errors.RejectDuplicates(Pools ?? [], "spec.ipAddressPools");
        return rule with
        {
            Pools = [.. pools.Select(name => new PoolName(name))],
            PoolSelectors = SelectorParser.ParseAll(PoolSelectors, "spec.ipAddressPoolSelectors", errors),
            NodeSelectors = SelectorParser.ParseAll(NodeSelectors, "spec.nodeSelectors", errors),
            ServiceSelectors = SelectorParser.ParseAll(ServiceSelectors, "spec.serviceSelectors", errors),
        };
    }
}
