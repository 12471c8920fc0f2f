using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>
/// Reports the rules of Cilium, Calico and other network plugins that name the old proxy's namespace or labels. Each
/// plugin has its own selector language, so the check only compares words.
/// </summary>
internal sealed class CniPolicyCheck(MigrationContext context, List<Workload> proxies)
{
    /// <summary>The prefix under which Cilium matches the labels of a namespace.</summary>
    public const string NamespaceLabelPrefix = "io.cilium.k8s.namespace.labels.";

    /// <summary>The labels whose values many unrelated pods share.</summary>
    private static readonly string[] GenericLabels = ["app.kubernetes.io/component", "app.kubernetes.io/managed-by"];

    private string ClarionNamespace => context.GatewayNamespace;

    public void Check(ObjectReport report, JsonObject spec)
    {
        foreach (var field in (string[])["ingress", "egress", "ingressDeny", "egressDeny"])
        {
            var groups = spec.GetArray(field).EnumerateObjects()
                .GroupBy(rule => field is "ingressDeny" or "egressDeny" || rule.GetString("action") == "Deny");
            foreach (var rules in groups.Where(rules => !rules.SelectMany(GetWords).Contains(ClarionNamespace)))
            {
                if (rules.Select(FindProxyName).OfType<string>().FirstOrDefault() is not { } name)
                    continue;
                var denies = rules.Key;
                report.Lose($"spec.{field}",
                    $"A rule {(denies ? "denies" : "allows")} the old proxy ({name}), but does not name Clarion.",
                    $"Add a rule for the namespace {ClarionNamespace}. An egress rule must not list ports.",
                    denies ? LossImpact.AccessControl : LossImpact.StopsWorking);
            }
        }

        var allowsWebPorts = spec.GetArray("egress").EnumerateObjects().Any(rule =>
            GetWords(rule["toEntities"]).Any(entity => entity is "cluster" or "all")
            && GetWords(rule["toPorts"]).Any(port => port is "80" or "443"));
        if (allowsWebPorts && proxies.Count > 0 && !GetWords(spec["egress"]).Contains(ClarionNamespace))
            NetworkPolicyPlanner.ReportWebPorts(context, report, "spec.egress");

        var selected = FindProxyName(spec["endpointSelector"] ?? spec["selector"])
            ?? FindProxyName(spec["namespaceSelector"]);
        if (selected is not null && (spec["egress"] ?? spec["egressDeny"]) is not null)
        {
            report.Lose("spec", $"The egress rules apply to the old proxy ({selected}), but not to Clarion.",
                $"If you need them, copy them for the namespace {ClarionNamespace}.", LossImpact.NotChecked);
        }
    }

    /// <summary>Returns the product, the namespace or the label by which a rule or a selector names a proxy.</summary>
    private string? FindProxyName(JsonNode? node)
    {
        if ((node as JsonObject).GetArray("fromEntities").EnumerateStrings().Contains("ingress"))
            return ProxyNames.Cilium;
        var words = GetWords(node).ToHashSet();

        // Almost every egress policy has a rule for DNS, which can share its namespace with the proxy.
        if (words.Contains("kube-dns") || words.Contains("53"))
            words.Remove(Workload.SystemNamespace);
        var namespaces = proxies.ConvertAll(proxy => proxy.Item.Namespace);
        var namespaceLabels = context.Find(NetworkPolicyPlanner.Namespaces)
            .Where(item => namespaces.Contains(item.Name)).SelectMany(item => item.Labels);
        var labels = proxies.SelectMany(proxy => proxy.PodMetadata.GetObject("labels") ?? []).Concat(namespaceLabels)
            .Where(label => !GenericLabels.Contains(label.Key) && words.IsSupersetOf([label.Key, $"{label.Value}"]))
            .Select(label => $"{label.Key}={label.Value}");
        return labels.Concat(namespaces.Where(words.Contains)).FirstOrDefault()
            ?? ProxyNames.Find(string.Join(' ', GetWords(node)));
    }

    private static IEnumerable<string> GetWords(JsonNode? node) => node switch
    {
        JsonObject mapping => mapping.SelectMany(field => GetWords(field.Key).Concat(GetWords(field.Value))),
        JsonArray list => list.SelectMany(GetWords),
        _ => $"{node}".Replace(NamespaceLabelPrefix, "", StringComparison.Ordinal)
            .Split(" \n:'\"=!&|,(){}".ToCharArray(), StringSplitOptions.RemoveEmptyEntries),
    };
}
