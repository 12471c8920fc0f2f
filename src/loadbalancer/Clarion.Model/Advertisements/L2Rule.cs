using Clarion.Primitives.Selectors;

namespace Clarion.Model.Advertisements;

/// <summary>A validated L2Advertisement.</summary>
public sealed record L2Rule(string Name) : AdvertisementRule(Name)
{
    /// <summary>Gets the names of the interfaces to announce on. Empty selects all usable interfaces.</summary>
    public ImmutableArray<string> Interfaces { get; init; } = [];

    /// <summary>
    /// Gets the weighted node preferences. A node's score is the total weight of the preferences that match the node.
    /// </summary>
    public ImmutableArray<NodePreference> Preferences { get; init; } = [];

    /// <summary>
    /// Returns the sorted union of the interfaces that the rules specify for a node. An empty result means all usable
    /// interfaces.
    /// </summary>
    public static ImmutableArray<string> GetInterfaces(ImmutableArray<L2Rule> rules, LabelSet nodeLabels)
    {
        var names = ImmutableSortedSet.CreateBuilder<string>(StringComparer.Ordinal);
        foreach (var rule in rules.Where(rule => rule.SelectsNode(nodeLabels)))
        {
            if (rule.Interfaces.IsEmpty)
                return [];
            names.UnionWith(rule.Interfaces);
        }

        return [.. names];
    }
}

/// <summary>An entry of <c>spec.preferredNodeSelectors</c>.</summary>
/// <param name="Weight">The weight, from 1 to 100.</param>
public sealed record NodePreference(int Weight, Selector NodeSelector);
