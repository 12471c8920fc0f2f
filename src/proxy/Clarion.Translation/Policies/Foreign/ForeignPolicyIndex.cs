using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Primitives.Selectors;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Policies.Foreign;

/// <summary>One target of another product's policy.</summary>
/// <param name="AccessControls">The paths of the policy's fields that can restrict access.</param>
internal sealed record ForeignAttachment(
    ForeignPolicyKind Kind, ObjectKey Policy, IReadOnlyList<string> AccessControls, ForeignPolicyTarget Target)
{
    public bool ControlsAccess => Kind.AlwaysControlsAccess || AccessControls.Count > 0;

    /// <summary>The entry with which an annotation acknowledges the policy.</summary>
    public string Acknowledgment { get; } = $"{Kind.Resource.Kind}/{Policy.Name}";
}

/// <summary>Finds the policies of other products that target an object. A policy affects only its namespace.</summary>
internal sealed class ForeignPolicyIndex
{
    /// <summary>
    /// The limit for the label selectors for one kind in one namespace. Each of them is evaluated for every object.
    /// </summary>
    public const int MaxSelectors = 256;

    private readonly ILookup<(string Kind, ObjectKey Key), ForeignAttachment> byName;
    private readonly Dictionary<(string Kind, string Namespace), List<(ForeignAttachment, Selector)>> bySelector;

    public ForeignPolicyIndex(IEnumerable<(ForeignPolicyKind Kind, ForeignPolicy Policy)> policies)
    {
        var attachments = (
            from entry in policies
            orderby entry.Policy.Metadata.Key, entry.Kind.Resource.Kind
            let controls = entry.Kind.FindAccessControls(entry.Policy.Spec).ToList()
            from target in entry.Policy.Spec.Targets
            where target is { Group: null or "" or Kinds.GatewayGroup, Kind: not null }
            select new ForeignAttachment(entry.Kind, entry.Policy.Metadata.Key, controls, target)).ToList();
        byName = attachments.Where(entry => entry.Target.Name is not null)
            .ToLookup(entry => (entry.Target.Kind!, new ObjectKey(entry.Policy.Namespace, entry.Target.Name!)));
        bySelector = attachments.Where(entry => entry.Target.Name is null)
            .GroupBy(entry => (entry.Target.Kind!, entry.Policy.Namespace))
            .ToDictionary(
                group => group.Key,
                group => group.Take(MaxSelectors + 1).Select(entry => (entry, ParseSelector(entry.Target))).ToList());
    }

    /// <summary>Returns whether <see cref="Find"/> can miss policies because of <see cref="MaxSelectors"/>.</summary>
    public bool HasTooManySelectors(string kind, string ns) =>
        bySelector.GetValueOrDefault((kind, ns))?.Count > MaxSelectors;

    /// <summary>Returns the attachments to an object and its sections, in a stable order.</summary>
    public List<ForeignAttachment> Find(string kind, ObjectMeta metadata)
    {
        var found = byName[(kind, metadata.Key)].ToList();
        if (!bySelector.TryGetValue((kind, metadata.Key.Namespace), out var selectors))
            return found;
        var labels = LabelSet.From(metadata.Labels);
        foreach (var (attachment, selector) in selectors)
        {
            if (selector.Matches(labels))
                found.Add(attachment);
        }

        return found;
    }

    /// <summary>Fails closed: an invalid selector matches every object.</summary>
    private static Selector ParseSelector(ForeignPolicyTarget target)
    {
        var labels = new LabelSelector
        {
            MatchLabels = target.MatchLabels?.ToDictionary(entry => entry.Key, entry => entry.Value ?? ""),
            MatchExpressions = target.MatchExpressions,
        };
        return LabelSelectorParser.ParseOrNull(labels) ?? new Selector([]);
    }
}
