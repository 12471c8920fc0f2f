using System.Text.Json.Nodes;
using Clarion.Model.Legacy.Migration;
using Clarion.Primitives.Selectors;
using Clarion.Schemas;
using static Clarion.Migration.Sources.Proxies.NetworkPolicyRules;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>
/// Finds the rules of NetworkPolicies that allow the old proxy but not Clarion. Policies are additive, so the output
/// has a second policy for the same pods, and the user's policy stays as it is.
/// </summary>
internal sealed class NetworkPolicyPlanner(MigrationContext context, List<Workload> proxies)
{
    private const string EgressWarning = "The proxies' target ports vary, so the egress rule has no ports, and the "
        + "pods can reach the sites of every class and Gateway.";

    private static readonly long[] WebPorts = [80, 443, 8000, 8080, 8443, 10080, 10443];

    private readonly ILookup<string, InputObject> namespaces = context.Find(Namespaces).ToLookup(item => item.Name);
    private readonly ILookup<string, InputObject> policies = context.Find(Policies).ToLookup(item => item.Namespace);

    public static SourceResource Policies { get; } = new("networking.k8s.io", "NetworkPolicy", "networkpolicies", "v1");

    public static SourceResource Namespaces { get; } = new("", "Namespace", "namespaces", "v1");

    private string ClarionNamespace => context.GatewayNamespace;

    public void Check(ObjectReport report)
    {
        // A policy for the old proxy's own pods blocks nothing after the migration.
        var selector = report.Input.Spec.GetObject("podSelector") ?? [];
        var spec = new JsonObject { ["podSelector"] = selector.DeepClone() };
        if (selector.GetObject("matchLabels") is { Count: > 0 }
            && proxies.Exists(proxy => Selects(report.Input, spec, proxy)))
            return;
        var types = new List<string>();
        foreach (var direction in (Direction[])[Inbound, Outbound])
        {
            if (CheckRules(report, direction) is not { Count: > 0 } rules)
                continue;
            types.Add(direction.Type);
            spec[direction.Rules] = rules;
        }

        if (types.Count == 0 || !report.Lost.Exists(loss => loss.Impact == LossImpact.StopsWorking))
            return;
        spec["policyTypes"] = MigrationContext.ToArray(types);
        var metadata = new JsonObject { ["name"] = $"{report.Input.Name}-clarion-proxies" };
        metadata.SetCopy("namespace", report.Input.Namespace);
        var json = report.Input.Json.CopyFields("apiVersion", "kind");
        json["metadata"] = metadata;
        json["spec"] = spec;
        report.Output.Add(new MigratedObject(json, types.Contains(Outbound.Type) ? [EgressWarning] : []));
    }

    /// <summary>Reports an egress rule that allows the ports of the old proxy's pods at any destination.</summary>
    public static void ReportWebPorts(MigrationContext context, ObjectReport report, string field) => report.Lose(
        field, "The egress rule allows HTTP or HTTPS by port, but Clarion's pods use other ports.",
        $"If the pods are clients of your sites, as a tunnel is, also allow the namespace {context.GatewayNamespace}.",
        LossImpact.NotChecked);

    /// <summary>Reports the rules of one direction, and returns their counterparts for Clarion.</summary>
    private JsonArray CheckRules(ObjectReport report, Direction direction)
    {
        var policy = report.Input;
        var counterparts = new JsonArray();
        foreach (var (index, rule) in direction.GetRules(policy).Index())
        {
            if (direction == Outbound && !AllowsWebPort(rule))
                continue;
            var peers = direction.GetPeers(rule);
            var oldPeer = peers.Find(peer => SelectsOldProxy(policy, peer));

            // A tenant's pod that imitates a proxy must not open another pod to Clarion.
            var isPlanned = oldPeer is not null && (!context.Input.IsCluster || proxies.Exists(proxy =>
                peers.Exists(peer => Selects(policy, peer, proxy)) && proxy.IsTrusted(context, "ingresses/status")));
            if (isPlanned)
                counterparts.Add((JsonNode)CreateRule(direction, rule));
            if (IsClarionAllowed(policy, direction, rule))
                continue;
            var field = $"spec.{direction.Rules}[{index}]";
            if (oldPeer is not null)
            {
                report.Lose(field,
                    $"The rule allows traffic {direction.Peers} the old proxy ({oldPeer.ToJsonString()}), but not "
                        + $"{direction.Peers} Clarion.",
                    isPlanned ? GetPlannedFix(direction) : $"Also allow the namespace {ClarionNamespace}.",
                    LossImpact.StopsWorking);
            }
            else if (peers.Find(DependsOnUnknownLabels) is { } peer)
            {
                report.Lose(field, $"The labels of the old proxy's namespace may match {peer.ToJsonString()}.",
                    "Add the Namespace to the input, or run the command on the cluster.", LossImpact.NotChecked);
            }
            else if (direction == Outbound && proxies.Count > 0 && AllowsAllPodsByPort(rule, peers))
            {
                ReportWebPorts(context, report, field);
            }
        }

        return counterparts;
    }

    private static bool AllowsAllPodsByPort(JsonObject rule, List<JsonObject> peers)
    {
        var hasUnlimitedBlock = peers.Select(peer => peer.GetObject("ipBlock"))
            .Any(block => block.GetString("cidr") is "0.0.0.0/0" or "::/0" && block?["except"] is null);
        return rule.GetArray("ports") is { Count: > 0 } && (peers.Count == 0 || hasUnlimitedBlock);
    }

    private static string GetPlannedFix(Direction direction) => direction == Inbound
        ? "Apply the additional NetworkPolicy in the output."
        : $"Apply the additional NetworkPolicy in the output. {EgressWarning}";

    private JsonObject CreateRule(Direction direction, JsonObject oldRule)
    {
        var peer = new JsonObject();
        peer.GetOrAddObject("namespaceSelector").GetOrAddObject("matchLabels")[NameLabel] = ClarionNamespace;
        peer.GetOrAddObject("podSelector")["matchLabels"] = CreateClarionLabels();
        var rule = new JsonObject { [direction.Peers] = new JsonArray(peer) };
        if (direction == Inbound)
            rule.SetCopy("ports", oldRule["ports"]);
        return rule;
    }

    /// <summary>Excludes the egress rules for other servers in the proxy's namespace, such as DNS.</summary>
    private static bool AllowsWebPort(JsonObject rule) =>
        rule.GetArray("ports") is not { Count: > 0 } ports || ports.EnumerateObjects().Any(IsWebPort);

    private static bool IsWebPort(JsonObject port)
    {
        if (port.GetString("protocol") is not (null or "TCP"))
            return false;
        if (port.GetInt64("port") is not { } first)
            return port.GetString("port") is null or "http" or "https" or "web" or "websecure";
        return WebPorts.Any(number => number >= first && number <= (port.GetInt64("endPort") ?? first));
    }

    /// <summary>Returns whether any policy for the same pods gives Clarion the access of a rule.</summary>
    private bool IsClarionAllowed(InputObject policy, Direction direction, JsonObject oldRule)
    {
        var rules = policies[policy.Namespace]
            .Where(other => ReadSelector(other.Spec.GetObject("podSelector")).Requirements.IsEmpty
                || JsonNode.DeepEquals(other.Spec["podSelector"], policy.Spec["podSelector"]))
            .SelectMany(direction.GetRules);
        return rules.Any(rule => AllowsPods(direction.GetPeers(rule)) && AllowsPorts(rule.GetArray("ports")));

        bool AllowsPods(List<JsonObject> peers) =>
            peers.Count == 0 || peers.Exists(peer => Selects(policy, peer, ClarionNamespace, CreateClarionLabels()));

        bool AllowsPorts(JsonArray? ports) =>
            ports is not { Count: > 0 } || (direction == Inbound && JsonNode.DeepEquals(ports, oldRule["ports"]));
    }

    /// <summary>Returns whether a peer selects an old proxy. Files may lack its pods, so its name suffices.</summary>
    private bool SelectsOldProxy(InputObject policy, JsonObject peer)
    {
        var requiredLabels = peer.SelectMany(selector => ReadSelector(selector.Value as JsonObject).Requirements)
            .Where(requirement => requirement.Operator == SelectorOperator.In);
        return proxies.Exists(proxy => Selects(policy, peer, proxy))
            || (!context.Input.IsCluster && ProxyNames.Find(string.Join(' ', requiredLabels)) is not null);
    }

    private bool DependsOnUnknownLabels(JsonObject peer) =>
        ReadSelector(peer.GetObject("namespaceSelector")).Requirements.Any(entry => entry.Key != NameLabel)
        && proxies.Exists(proxy => !namespaces.Contains(proxy.Item.Namespace)
            && Matches(peer.GetObject("podSelector"), proxy.PodMetadata.GetObject("labels")));

    private bool Selects(InputObject policy, JsonObject peer, Workload proxy) =>
        Selects(policy, peer, proxy.Item.Namespace, proxy.PodMetadata.GetObject("labels"));

    private bool Selects(InputObject policy, JsonObject peer, string ns, JsonObject? podLabels) =>
        SelectsPeer(policy, peer, new LabeledPod(ns, podLabels, namespaces[ns].FirstOrDefault()?.Labels));
}
