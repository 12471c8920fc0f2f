using Clarion.Api.Core;
using Clarion.Api.Meta;

namespace Clarion.Api.Apps;

/// <summary>apps/v1 DaemonSet: the fields that determine on which nodes it runs a pod.</summary>
public sealed record DaemonSet : ApiObject
{
    public DaemonSetSpec? Spec { get; init; }
}

/// <summary>apps/v1 DaemonSet <c>spec</c>.</summary>
public sealed record DaemonSetSpec(PodTemplate? Template = null);

/// <summary>apps/v1 DaemonSet <c>spec.template</c>.</summary>
public sealed record PodTemplate(PodScheduling? Spec = null);

/// <summary>The fields of a pod template's <c>spec</c> that restrict its nodes.</summary>
public sealed record PodScheduling(
    string? NodeName = null,
    IReadOnlyDictionary<string, string>? NodeSelector = null,
    PodAffinities? Affinity = null,
    IReadOnlyList<Toleration>? Tolerations = null);

/// <summary>core/v1 Affinity.</summary>
public sealed record PodAffinities(NodeAffinity? NodeAffinity = null);

/// <summary>core/v1 NodeAffinity.</summary>
public sealed record NodeAffinity(RequiredNodeAffinity? RequiredDuringSchedulingIgnoredDuringExecution = null);

/// <summary>core/v1 NodeSelector. A node must match any one of the terms.</summary>
public sealed record RequiredNodeAffinity(IReadOnlyList<NodeSelectorTerm>? NodeSelectorTerms = null);

/// <summary>core/v1 NodeSelectorTerm. A node must match all requirements, and an empty term matches no node.</summary>
/// <param name="MatchExpressions">Requirements on labels. The operators include Gt and Lt.</param>
/// <param name="MatchFields">Requirements on <c>metadata.name</c>, which is the only supported field.</param>
public sealed record NodeSelectorTerm(
    IReadOnlyList<LabelSelectorRequirement>? MatchExpressions = null,
    IReadOnlyList<LabelSelectorRequirement>? MatchFields = null);
