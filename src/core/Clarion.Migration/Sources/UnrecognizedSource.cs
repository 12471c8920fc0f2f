using Clarion.Migration.Sources.Proxies;

namespace Clarion.Migration.Sources;

/// <summary>
/// Reports every object that no earlier source recognized as not checked, unless it is known not to affect traffic.
/// </summary>
internal sealed class UnrecognizedSource : IMigrationSource
{
    /// <summary>The API groups, with their subgroups, that neither configure a proxy nor expose a Service.</summary>
    private static readonly string[] HarmlessGroups =
    [
        "apps", "batch", "autoscaling", "policy", "admissionregistration.k8s.io", "apiextensions.k8s.io",
        "apiregistration.k8s.io", "autoscaling.k8s.io", "certificates.k8s.io", "coordination.k8s.io",
        "discovery.k8s.io", "events.k8s.io", "flowcontrol.apiserver.k8s.io", "node.k8s.io",
        "rbac.authorization.k8s.io", "resource.k8s.io", "scheduling.k8s.io", "storage.k8s.io", "externaldns.k8s.io",
        "cert-manager.io", "external-secrets.io", "bitnami.com", "secrets.hashicorp.com", "monitoring.coreos.com",
        "source.toolkit.fluxcd.io", "notification.toolkit.fluxcd.io", "image.toolkit.fluxcd.io", "longhorn.io",
        "velero.io", "upgrade.cattle.io", "nfd.k8s-sigs.io", "clarion-lb.dev",
    ];

    /// <summary>The harmless resources of the other groups, and those that sources only look up.</summary>
    private static readonly Dictionary<string, string[]> HarmlessKinds = new(StringComparer.Ordinal)
    {
        [""] =
        [
            "ConfigMap", "Endpoints", "Event", "LimitRange", "Namespace", "Node", "PersistentVolume",
            "PersistentVolumeClaim", "Pod", "ReplicationController", "ResourceQuota", "Secret", "ServiceAccount",
        ],
        ["networking.k8s.io"] = ["IngressClass"],
        ["gateway.networking.k8s.io"] = ["GatewayClass", "ReferenceGrant"],
        ["metallb.io"] = ["ServiceL2Status", "ServiceBGPStatus", "ConfigurationState"],
        ["argoproj.io"] = ["AppProject"],
        ["grafana.integreatly.org"] = ["GrafanaDashboard", "GrafanaDatasource", "GrafanaFolder"],
    };

    /// <summary>The routes and policies that no source understands, but that a cluster is searched for.</summary>
    public IReadOnlyList<SourceResource> Resources { get; } =
    [
        Create("networking.istio.io", "VirtualService", "virtualservices", "v1", "v1beta1"),
        Create("projectcontour.io", "HTTPProxy", "httpproxies", "v1"),
        Create("k8s.nginx.org", "VirtualServer", "virtualservers", "v1"),
        Create("apisix.apache.org", "ApisixRoute", "apisixroutes", "v2"),
        Create("getambassador.io", "Mapping", "mappings", "v3alpha1", "v2"),
        Create("configuration.konghq.com", "KongPlugin", "kongplugins", "v1"),
        Create("configuration.konghq.com", "KongClusterPlugin", "kongclusterplugins", "v1"),
        Create("cilium.io", "CiliumClusterwideEnvoyConfig", "ciliumclusterwideenvoyconfigs", "v2"),
        Create("kuadrant.io", "RateLimitPolicy", "ratelimitpolicies", "v1", "v1beta3", "v1beta2"),
        Create("kuadrant.io", "AuthPolicy", "authpolicies", "v1", "v1beta3", "v1beta2"),
        Create("gateway.kgateway.dev", "TrafficPolicy", "trafficpolicies", "v1alpha1"),
    ];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        foreach (var item in context.Input.Objects.Where(item => item.Json.Count > 0))
        {
            if (context.HasReport(item) && !Templates.HasSeveralApplications(item))
                continue;
            if (!context.Input.IsCluster && Templates.IsTemplate(item))
            {
                if (!Templates.OnlyListsInputFiles(context, item))
                    yield return Templates.Report(context.GetReport(item));
            }
            else if (!IsHarmless(context, item))
            {
                var report = context.GetReport(item);
                report.Lose("", "The command does not understand this resource, which could affect traffic.",
                    "Check whether it configures the old proxy or load balancer, or creates a Service or a route.",
                    LossImpact.NotChecked);
                yield return report;
            }
        }
    }

    private static bool IsHarmless(MigrationContext context, InputObject item)
    {
        // On a cluster, the proxy's workload shows which ConfigMaps it reads.
        if (item.Kind == "ConfigMap" && !context.Input.IsCluster && ProxyNames.Find(item) is not null)
            return ProxyNames.Find(item) == ProxyNames.IngressNginx;
        return HarmlessKinds.GetValueOrDefault(item.Group, []).Contains(item.Kind)
            || HarmlessGroups.Any(group => $".{item.Group}".EndsWith($".{group}", StringComparison.Ordinal));
    }

    private static SourceResource Create(string group, string kind, string plural, params string[] versions) =>
        new SourceResource(group, kind, plural, versions);
}
