namespace Clarion.Primitives.Selectors;

/// <summary>
/// A validated label selector. It matches if all requirements match, so an empty selector matches everything.
/// </summary>
public sealed record Selector(ImmutableArray<Requirement> Requirements)
{
    public bool Matches(LabelSet labels) => Requirements.All(requirement => requirement.Matches(labels));

    /// <summary>Returns whether at least one of the selectors matches the labels, or the list is empty.</summary>
    public static bool MatchesAnyOrEmpty(ImmutableArray<Selector> selectors, LabelSet labels)
    {
        foreach (var selector in selectors)
        {
            if (selector.Matches(labels))
                return true;
        }

        return selectors.IsEmpty;
    }

    /// <summary>
    /// Returns a canonical form, such as <c>!old,app in (web)</c>, that does not depend on the order of requirements
    /// and values.
    /// </summary>
    public override string ToString() =>
        string.Join(',', Requirements.Select(requirement => requirement.ToString()).Order(StringComparer.Ordinal));
}

/// <summary>One requirement of a label selector.</summary>
public sealed record Requirement(string Key, SelectorOperator Operator, ImmutableArray<string> Values)
{
    /// <summary>
    /// Returns whether the labels satisfy the requirement. As in Kubernetes, NotIn also matches if the label is absent.
    /// </summary>
    public bool Matches(LabelSet labels)
    {
        var value = labels[Key];
        return Operator switch
        {
            SelectorOperator.In => value is not null && Values.Contains(value),
            SelectorOperator.NotIn => value is null || !Values.Contains(value),
            SelectorOperator.Exists => value is not null,
            SelectorOperator.DoesNotExist => value is null,
            _ => false,
        };
    }

    /// <summary>Formats the requirement in kubectl syntax, with sorted values.</summary>
    public override string ToString() => Operator switch
    {
        SelectorOperator.Exists => Key,
        SelectorOperator.DoesNotExist => $"!{Key}",
        SelectorOperator.NotIn => $"{Key} notin ({FormatValues()})",
        _ => $"{Key} in ({FormatValues()})",
    };

    private string FormatValues() => string.Join(',', Values.Order(StringComparer.Ordinal));
}

/// <summary>The operator of a Kubernetes <c>LabelSelectorRequirement</c>.</summary>
public enum SelectorOperator
{
    In,
    NotIn,
    Exists,
    DoesNotExist,
}
