using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Api.Meta;
using Clarion.Schemas;
using static Clarion.Migration.Sources.Proxies.NetworkPolicyRules;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>Finds the NetworkPolicies and Cilium policies that keep Clarion's proxies from a port of a pod.</summary>
/// <remarks>
/// A pod that a policy isolates admits what any of its policies allows, unless a Cilium policy denies it. Rules for
/// particular addresses are not evaluated, because network plugins differ in whether they apply to pods.
/// </remarks>
public sealed class PodIsolation
{
    /// <summary>The label under which Cilium matches the name of a pod's namespace.</summary>
    private const string CiliumNamespaceLabel = "io.kubernetes.pod.namespace";

    private static readonly SourceResource Pods = new("", "Pod", "pods", "v1");

    /// <summary>The prefixes with which a key in one of Cilium's selectors can name its source.</summary>
    private static readonly string[] CiliumSources = ["", "k8s:", "any:"];

    private readonly InputObject pod;
    private readonly int port;
    private readonly LabeledPod target;
    private readonly LabeledPod proxy;

    private PodIsolation(InputObject pod, int port, LabeledPod target, LabeledPod proxy)
    {
        this.pod = pod;
        this.port = port;
        this.target = target;
        this.proxy = proxy;
    }

    internal static SourceResource CiliumPolicies { get; } =
        new("cilium.io", "CiliumNetworkPolicy", "ciliumnetworkpolicies", "v2");

    internal static SourceResource CiliumClusterPolicies { get; } =
        new("cilium.io", "CiliumClusterwideNetworkPolicy", "ciliumclusterwidenetworkpolicies", "v2");

    /// <summary>Returns what <see cref="FindBlockingPolicies"/> needs.</summary>
    public static IEnumerable<SourceResource> GetResources(ObjectKey pod, string proxyNamespace) =>
    [
        Pods.WithKey(pod),
        NetworkPolicyPlanner.Namespaces with { Name = pod.Namespace },
        NetworkPolicyPlanner.Namespaces with { Name = proxyNamespace },
        NetworkPolicyPlanner.Policies with { Namespace = pod.Namespace },
        CiliumPolicies with { Namespace = pod.Namespace },
        CiliumClusterPolicies,
    ];

    /// <summary>Returns the policies at fault, or none if the proxies are admitted or the pod is unknown.</summary>
    /// <param name="objects">The objects of <see cref="GetResources"/>.</param>
    /// <param name="port">The pod's TCP port.</param>
    public static IReadOnlyList<InputObject> FindBlockingPolicies(
        IReadOnlyList<InputObject> objects, int port, string proxyNamespace, JsonObject proxyLabels)
    {
        // Policies do not apply to a pod in the host's network.
        if (Find(Pods).FirstOrDefault() is not { } pod || pod.Spec.GetBoolean("hostNetwork") == true)
            return [];
        var isolation = new PodIsolation(
            pod, port, Identify(pod.Namespace, pod.Labels), Identify(proxyNamespace, proxyLabels));
        var verdicts = Find(NetworkPolicyPlanner.Policies).Select(policy => (policy, isolation.Judge(policy)))
            .Concat(
                from policy in Find(CiliumPolicies).Concat(Find(CiliumClusterPolicies))
                from spec in GetSpecs(policy)
                select (policy, isolation.JudgeCilium(policy, spec)))
            .ToLookup(entry => entry.Item2, entry => entry.policy);
        if (verdicts.Contains(PolicyEffect.Denies))
            return [.. verdicts[PolicyEffect.Denies].Distinct()];
        return verdicts.Contains(PolicyEffect.Admits) ? [] : [.. verdicts[PolicyEffect.Isolates].Distinct()];

        IEnumerable<InputObject> Find(SourceResource resource) => objects.Where(item => item.Kind == resource.Kind);

        LabeledPod Identify(string ns, JsonObject labels) =>
            new(ns, labels, Find(NetworkPolicyPlanner.Namespaces).FirstOrDefault(item => item.Name == ns)?.Labels);
    }

    /// <summary>Returns the labels of a pod under every key by which Cilium's selectors can name them.</summary>
    private static JsonObject GetCiliumLabels(LabeledPod identity)
    {
        var labels = new JsonObject();
        foreach (var source in CiliumSources)
        {
            foreach (var (key, value) in identity.Labels ?? [])
                labels[source + key] = $"{value}";
            foreach (var (key, value) in identity.GetNamespaceLabels())
                labels[source + CniPolicyCheck.NamespaceLabelPrefix + key] = $"{value}";
            labels[source + CiliumNamespaceLabel] = identity.Namespace;
        }

        return labels;
    }

    private PolicyEffect Judge(InputObject policy)
    {
        if (!Inbound.IsIn(policy) || !Matches(policy.Spec.GetObject("podSelector"), target.Labels))
            return PolicyEffect.None;
        return Inbound.GetRules(policy).Any(Admits) ? PolicyEffect.Admits : PolicyEffect.Isolates;

        bool Admits(JsonObject rule) => IncludesPort(rule.GetArray("ports"))
            && Inbound.GetPeers(rule) is var peers
            && (peers.Count == 0 || peers.Exists(peer => SelectsPeer(policy, peer, proxy) || IsAnyAddress(peer)));

        static bool IsAnyAddress(JsonObject peer) =>
            peer.GetObject("ipBlock") is { } block && block.GetArray("except") is not { Count: > 0 }
            && block.GetString("cidr") is "0.0.0.0/0" or "::/0";
    }

    private PolicyEffect JudgeCilium(InputObject policy, JsonObject spec)
    {
        if (spec.GetObject("endpointSelector") is not { } selector || !Matches(selector, GetCiliumLabels(target)))
            return PolicyEffect.None;
        var allowing = spec.GetArray("ingress").EnumerateObjects().ToList();
        var denying = spec.GetArray("ingressDeny").EnumerateObjects().ToList();
        if (denying.Exists(rule => AppliesToProxy(policy, rule)))
            return PolicyEffect.Denies;
        if (allowing.Exists(rule => AppliesToProxy(policy, rule)))
            return PolicyEffect.Admits;
        var isolates = spec.GetObject("enableDefaultDeny").GetBoolean("ingress") ?? allowing.Count + denying.Count > 0;
        return isolates ? PolicyEffect.Isolates : PolicyEffect.None;
    }

    private bool AppliesToProxy(InputObject policy, JsonObject rule)
    {
        var ports = rule.GetArray("toPorts").EnumerateObjects().ToList();
        if (ports.Count > 0 && !ports.Exists(entry => IncludesPort(entry.GetArray("ports"))))
            return false;

        // A rule with only ports applies to all peers, and an empty rule applies to none.
        if (!rule.Any(field => field.Key.StartsWith("from", StringComparison.Ordinal)))
            return ports.Count > 0;
        return rule.GetArray("fromEntities").EnumerateStrings().Any(entity => entity is "all" or "cluster")
            || rule.GetArray("fromEndpoints").EnumerateObjects().Any(selector => SelectsProxy(policy, selector));
    }

    /// <summary>A selector of a namespaced policy stays in that namespace unless it names namespaces.</summary>
    private bool SelectsProxy(InputObject policy, JsonObject selector)
    {
        var namesNamespaces = ReadSelector(selector).Requirements.Any(requirement =>
            requirement.Key.Contains(CiliumNamespaceLabel, StringComparison.Ordinal)
            || requirement.Key.Contains(CniPolicyCheck.NamespaceLabelPrefix, StringComparison.Ordinal));
        return (namesNamespaces || policy.Namespace.Length == 0 || policy.Namespace == proxy.Namespace)
            && Matches(selector, GetCiliumLabels(proxy));
    }

    private bool IncludesPort(JsonArray? ports) => ports is not { Count: > 0 } || ports.EnumerateObjects().Any(IsPort);

    /// <summary>Cilium writes numbers as strings, and uses 0 for all ports.</summary>
    private bool IsPort(JsonObject entry)
    {
        if (entry.GetString("protocol") is not (null or "" or "TCP" or "ANY"))
            return false;
        var text = $"{entry["port"] ?? 0}";
        if (int.TryParse(text, CultureInfo.InvariantCulture, out var first))
            return first == 0 || (port >= first && port <= Math.Max(first, entry.GetInt64("endPort") ?? 0));
        return pod.Spec.GetArray("containers").EnumerateObjects()
            .SelectMany(container => container.GetArray("ports").EnumerateObjects())
            .Any(declared => declared.GetString("name") == text && declared.GetInt64("containerPort") == port);
    }

    /// <summary>The effect of one policy on the proxies' connections to the pod.</summary>
    private enum PolicyEffect
    {
        None,

        /// <summary>The policy blocks the connections unless another one admits them.</summary>
        Isolates,
        Admits,
        Denies,
    }
}
