namespace Clarion.Migration.Sources;

/// <summary>Lists the resources that are known not to affect a migration, even if a proxy can read them.</summary>
internal static class HarmlessResources
{
    /// <summary>The API groups, with their subgroups, that neither configure a proxy nor expose a Service.</summary>
    private static readonly string[] Groups =
    [
        "apps", "batch", "autoscaling", "policy", "k8s.io", "clarion-lb.dev", "cert-manager.io",
        "external-secrets.io", "bitnami.com", "secrets.hashicorp.com", "monitoring.coreos.com",
        "source.toolkit.fluxcd.io", "notification.toolkit.fluxcd.io", "image.toolkit.fluxcd.io", "longhorn.io",
        "velero.io", "upgrade.cattle.io", "nfd.k8s-sigs.io", "openebs.io",
    ];

    /// <summary>The resources in which products record their state, and those that sources only look up.</summary>
    private static readonly Dictionary<string, string[]> Kinds = new(StringComparer.Ordinal)
    {
        [""] =
        [
            "ConfigMap", "Endpoints", "Event", "LimitRange", "Namespace", "Node", "PersistentVolume",
            "PersistentVolumeClaim", "Pod", "ReplicationController", "ResourceQuota", "Secret", "ServiceAccount",
        ],
        ["networking.k8s.io"] = ["IngressClass", "IPAddress", "ServiceCIDR"],
        ["gateway.networking.k8s.io"] = ["GatewayClass", "ReferenceGrant"],
        ["metallb.io"] = ["ServiceL2Status", "ServiceBGPStatus", "ConfigurationState"],
        ["frrk8s.metallb.io"] = ["FRRNodeState", "BGPSessionState"],
        ["cilium.io"] =
            ["CiliumEndpoint", "CiliumEndpointSlice", "CiliumIdentity", "CiliumNode", "CiliumBGPNodeConfig"],
        ["argoproj.io"] = ["AppProject"],
        ["grafana.integreatly.org"] = ["GrafanaDashboard", "GrafanaDatasource", "GrafanaFolder"],
    };

    public static bool ContainsGroup(string group) =>
        !IsInGroup(group, "networking.k8s.io") && Groups.Any(parent => IsInGroup(group, parent));

    public static bool Contains(string group, string kind) =>
        ContainsGroup(group) || Kinds.GetValueOrDefault(group, []).Contains(kind);

    private static bool IsInGroup(string group, string parent) =>
        $".{group}".EndsWith($".{parent}", StringComparison.Ordinal);
}
