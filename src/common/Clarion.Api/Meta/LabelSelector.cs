using Clarion.Api.Schema;

namespace Clarion.Api.Meta;

/// <summary>
/// meta.k8s.io/v1 LabelSelector. All requirements must match. An empty selector matches every object.
/// </summary>
[Atomic]
public sealed record LabelSelector
{
    /// <summary>Labels that the object must have, with their exact values. All labels must match.</summary>
    public IReadOnlyDictionary<string, string>? MatchLabels { get; init; }

    /// <summary>Label selector requirements. All requirements must match.</summary>
    [Atomic]
    public IReadOnlyList<LabelSelectorRequirement>? MatchExpressions { get; init; }
}

/// <summary>One expression of a <see cref="LabelSelector"/>.</summary>
public sealed record LabelSelectorRequirement
{
    /// <summary>The label key that the requirement applies to.</summary>
    [Required]
    public string Key { get; init => field = value ?? ""; } = "";

    /// <summary>The operator: In, NotIn, Exists or DoesNotExist.</summary>
    [Required]
    [OneOf("In", "NotIn", "Exists", "DoesNotExist")]
    public string Operator { get; init => field = value ?? ""; } = "";

    /// <summary>
    /// The label values. In and NotIn require at least one value. For Exists and DoesNotExist, the list must be empty.
    /// </summary>
    [Atomic]
    public IReadOnlyList<string>? Values { get; init; }
}
