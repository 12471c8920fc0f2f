using System.Text.Json.Nodes;
using Clarion.Migration.Sources.Ingresses;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>
/// Reports the network and mesh policies that select or name the old proxy's pods, because Clarion's pods differ.
/// </summary>
internal sealed class PodPolicySource : IMigrationSource
{
    private const string Fix = "Recreate the restriction in a TrafficPolicy for Clarion's Gateway or IngressClass.";

    /// <summary>The fields in which Kubernetes, Cilium and Calico list client addresses.</summary>
    private static readonly string[] AddressFields = ["ipBlock", "fromCIDR", "\"nets\"", "\"notNets\""];

    private static readonly SourceResource[] NetworkPolicies =
    [
        NetworkPolicyPlanner.Policies,
        PodIsolation.CiliumPolicies,
        Create("crd.projectcalico.org", "NetworkPolicy", "networkpolicies", "v1"),
    ];

    private static readonly SourceResource[] ClusterPolicies =
    [
        PodIsolation.CiliumClusterPolicies,
        Create("crd.projectcalico.org", "GlobalNetworkPolicy", "globalnetworkpolicies", "v1"),
        Create("policy.networking.k8s.io", "AdminNetworkPolicy", "adminnetworkpolicies", "v1alpha1"),
        Create("crd.antrea.io", "ClusterNetworkPolicy", "clusternetworkpolicies", "v1beta1"),
    ];

    private static readonly SourceResource[] MeshPolicies =
    [
        Create("security.istio.io", "AuthorizationPolicy", "authorizationpolicies", "v1", "v1beta1"),
        Create("security.istio.io", "RequestAuthentication", "requestauthentications", "v1", "v1beta1"),
        Create("networking.istio.io", "EnvoyFilter", "envoyfilters", "v1alpha3"),
        Create("extensions.istio.io", "WasmPlugin", "wasmplugins", "v1alpha1"),
    ];

    private static readonly SourceResource[] Policies = [.. NetworkPolicies, .. ClusterPolicies, .. MeshPolicies];

    public IReadOnlyList<SourceResource> Resources { get; } = [.. Policies, NetworkPolicyPlanner.Namespaces];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var proxies = Workload.FindProxies(context);
        proxies.AddRange(NginxReleases.FindAll(context).Select(release => release.ChartPod).OfType<Workload>());
        var planner = new NetworkPolicyPlanner(context, proxies);
        var cniCheck = new CniPolicyCheck(context, proxies);
        var mayHaveProxy = !context.Input.IsCluster || proxies.Count > 0
            || context.Input.Objects.Any(item => item.Kind is "Ingress" or "Gateway");
        foreach (var resource in Policies)
        {
            foreach (var policy in FindPolicies(context, resource))
            {
                var report = context.GetReport(policy);
                if (mayHaveProxy && policy.Namespace != context.GatewayNamespace)
                    CheckPolicy(report, resource);
                yield return report;
            }
        }

        void CheckPolicy(ObjectReport report, SourceResource resource)
        {
            foreach (var spec in NetworkPolicyRules.GetSpecs(report.Input))
            {
                if (resource == NetworkPolicyPlanner.Policies)
                    planner.Check(report);
                else if (!MeshPolicies.Contains(resource))
                    cniCheck.Check(report, spec);
                CheckSelectedPods(context, report, resource, spec, proxies);
            }
        }
    }

    /// <summary>Includes the group that Calico's policies have in files. A cluster stores them in the CRDs.</summary>
    private static IEnumerable<InputObject> FindPolicies(MigrationContext context, SourceResource resource) =>
        resource.Group == "crd.projectcalico.org"
            ? context.Find(resource).Concat(context.Find(resource with { Group = "projectcalico.org" }))
            : context.Find(resource);

    private static void CheckSelectedPods(
        MigrationContext context,
        ObjectReport report,
        SourceResource resource,
        JsonObject spec,
        List<Workload> proxies)
    {
        var isMesh = MeshPolicies.Contains(resource);
        var rules = $"{spec["ingress"]}{spec["ingressDeny"]}";

        // The policy of ingress-nginx's chart lists only ports.
        var admitsAllClients = resource == NetworkPolicyPlanner.Policies
            && spec.GetArray("ingress").EnumerateObjects().All(rule => rule.GetArray("from") is not { Count: > 0 });
        if (admitsAllClients || (!isMesh && rules.Length == 0))
            return;
        var selectsProxy = SelectsProxy(context, report.Input, spec, proxies);
        var listsClients = AddressFields.Any(field => rules.Contains(field, StringComparison.Ordinal));

        // Files may lack the proxy's workload, so any list of client addresses could be meant for it.
        var maySelectProxy = isMesh || ClusterPolicies.Contains(resource) || (listsClients && !context.Input.IsCluster);
        if (selectsProxy && (listsClients || resource.Group == "security.istio.io"))
        {
            report.Lose("spec", "The policy restricts access at the old proxy's pods, and does not apply to Clarion's.",
                Fix, LossImpact.AccessControl);
        }
        else if (selectsProxy || (maySelectProxy && report.Lost.Count == 0))
        {
            report.MarkUnchecked("The policy may apply to the old proxy's pods, but not to Clarion's.",
                "If it restricts the clients of a site, recreate the restriction in a TrafficPolicy.");
        }

        report.AppliesToProxy |= report.MayLoseAccessControl && (selectsProxy || isMesh);
    }

    /// <summary>Returns whether a policy selects a proxy. Selector expressions are assumed to match.</summary>
    private static bool SelectsProxy(
        MigrationContext context, InputObject policy, JsonObject spec, List<Workload> proxies)
    {
        var selector = spec["podSelector"] ?? spec["endpointSelector"] ?? spec["selector"] ?? spec["workloadSelector"];
        var labels = (selector as JsonObject).GetObject("matchLabels") ?? (selector as JsonObject).GetObject("labels");
        var namesProxy = ProxyNames.Find($"{selector}") is not null
            || $"{selector}".Contains("/gateway-name", StringComparison.Ordinal);
        if (namesProxy || proxies.Exists(proxy => proxy.MayBeSelectedBy(policy, labels)))
            return true;
        return labels is not { Count: > 0 } && (ProxyNames.Find(policy.Namespace) is not null
            || context.Input.Objects.Any(item => item.Kind == "Gateway" && item.Namespace == policy.Namespace));
    }

    private static SourceResource Create(string group, string kind, string plural, params string[] versions) =>
        new SourceResource(group, kind, plural, versions);
}
