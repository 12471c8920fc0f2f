using System.Text.Json.Nodes;
using Clarion.Primitives.Selectors;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>The facts by which a network policy selects a pod.</summary>
/// <param name="NamespaceLabels">The labels of the namespace, or null if they are unknown.</param>
internal sealed record LabeledPod(string Namespace, JsonObject? Labels, JsonObject? NamespaceLabels)
{
    /// <summary>Returns the labels of the namespace, including the one that Kubernetes always sets.</summary>
    public JsonObject GetNamespaceLabels()
    {
        var labels = NamespaceLabels?.DeepClone().AsObject() ?? [];
        labels[NetworkPolicyRules.NameLabel] = Namespace;
        return labels;
    }
}

/// <summary>Reads the rules and evaluates the selectors of network policies.</summary>
internal static class NetworkPolicyRules
{
    public const string NameLabel = "kubernetes.io/metadata.name";

    public static Direction Inbound { get; } = new("Ingress", "ingress", "from");

    public static Direction Outbound { get; } = new("Egress", "egress", "to");

    public static JsonObject CreateClarionLabels() => new() { ["app"] = "metallb", ["component"] = "gateway-proxy" };

    /// <summary>Cilium also accepts a list of specs.</summary>
    public static IEnumerable<JsonObject> GetSpecs(InputObject policy) =>
        policy.Json.GetArray("specs").EnumerateObjects().Append(policy.Spec);

    /// <summary>Returns whether a peer in a rule of a NetworkPolicy selects a pod.</summary>
    public static bool SelectsPeer(InputObject policy, JsonObject peer, LabeledPod pod)
    {
        if (peer["ipBlock"] is not null || !Matches(peer.GetObject("podSelector"), pod.Labels))
            return false;
        return peer.GetObject("namespaceSelector") is { } selector
            ? Matches(selector, pod.GetNamespaceLabels())
            : policy.Namespace == pod.Namespace;
    }

    public static bool Matches(JsonObject? selector, JsonObject? labels) => ReadSelector(selector)
        .Matches(LabelSet.From(labels?.Select(label => KeyValuePair.Create(label.Key, $"{label.Value}"))));

    public static Selector ReadSelector(JsonObject? selector)
    {
        var labels = (selector.GetObject("matchLabels") ?? [])
            .Select(label => new Requirement(label.Key, SelectorOperator.In, [$"{label.Value}"]));
        var expressions = selector.GetArray("matchExpressions").EnumerateObjects().Select(entry => new Requirement(
            $"{entry["key"]}",
            Enum.TryParse<SelectorOperator>(entry.GetString("operator"), out var parsed) ? parsed : SelectorOperator.In,
            [.. entry.GetArray("values").EnumerateStrings()]));
        return new Selector([.. labels, .. expressions]);
    }

    /// <summary>The policy type and the field names of one direction of traffic.</summary>
    internal sealed record Direction(string Type, string Rules, string Peers)
    {
        /// <summary>Returns whether a NetworkPolicy has this direction. One without types is assumed to.</summary>
        public bool IsIn(InputObject policy) =>
            policy.Spec.GetArray("policyTypes") is not { Count: > 0 } types || types.EnumerateStrings().Contains(Type);

        /// <summary>Returns the rules that are in effect.</summary>
        public IEnumerable<JsonObject> GetRules(InputObject policy) =>
            IsIn(policy) ? policy.Spec.GetArray(Rules).EnumerateObjects() : [];

        public List<JsonObject> GetPeers(JsonObject rule) => [.. rule.GetArray(Peers).EnumerateObjects()];
    }
}
