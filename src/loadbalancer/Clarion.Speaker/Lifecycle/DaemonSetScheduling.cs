using System.Globalization;
using Clarion.Api.Apps;
using Clarion.Api.Core;
using Clarion.Api.Meta;

namespace Clarion.Speaker.Lifecycle;

/// <summary>Applies the rules by which Kubernetes' DaemonSet controller selects the nodes for new pods.</summary>
internal static class DaemonSetScheduling
{
    /// <summary>The controller adds tolerations with this prefix to each pod, so the template lacks them.</summary>
    private const string BuiltInTaintPrefix = "node.kubernetes.io/";

    /// <summary>Returns whether a DaemonSet creates a new pod on a node after the given pod has been deleted.</summary>
    public static bool ReplacesPod(DaemonSet daemonSet, Pod pod, Node node)
    {
        if (daemonSet.Metadata.DeletionTimestamp is not null || daemonSet.Spec?.Template?.Spec is not { } template)
            return false;

        var terms = template.Affinity?.NodeAffinity?.RequiredDuringSchedulingIgnoredDuringExecution?.NodeSelectorTerms;
        var matchesName = string.IsNullOrEmpty(template.NodeName) || template.NodeName == node.Metadata.Name;
        var matchesSelector = template.NodeSelector?.All(label => GetLabel(node, label.Key) == label.Value) ?? true;
        var matchesAffinity = terms?.Any(term => Matches(term, node)) ?? true;
        return matchesName && matchesSelector && matchesAffinity && ToleratesTaints(template, pod, node);
    }

    private static bool ToleratesTaints(PodScheduling template, Pod pod, Node node)
    {
        var tolerations = (pod.Spec.Tolerations ?? [])
            .Where(toleration => toleration.Key?.StartsWith(BuiltInTaintPrefix, StringComparison.Ordinal) == true)
            .Concat(template.Tolerations ?? [])
            .ToList();
        return (node.Spec.Taints ?? []).All(taint =>
            taint.Effect == "PreferNoSchedule" || tolerations.Exists(toleration => toleration.Tolerates(taint)));
    }

    private static bool Matches(NodeSelectorTerm term, Node node)
    {
        var expressions = term.MatchExpressions ?? [];
        var fields = term.MatchFields ?? [];
        return expressions.Count + fields.Count > 0
            && expressions.All(requirement => Matches(requirement, GetLabel(node, requirement.Key)))
            && fields.All(requirement => Matches(requirement, node.Metadata.Name));
    }

    private static bool Matches(LabelSelectorRequirement requirement, string? value)
    {
        var values = requirement.Values ?? [];
        return requirement.Operator switch
        {
            "In" => values.Contains(value),
            "NotIn" => !values.Contains(value),
            "Exists" => value is not null,
            "DoesNotExist" => value is null,
            "Gt" => values is [var limit] && ParseNumber(value) > ParseNumber(limit),
            "Lt" => values is [var limit] && ParseNumber(value) < ParseNumber(limit),
            _ => false,
        };
    }

    private static string? GetLabel(Node node, string key) => node.Metadata.Labels?.GetValueOrDefault(key);

    private static long? ParseNumber(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}
