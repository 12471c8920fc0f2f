namespace Clarion.Migration.Sources;

/// <summary>Lists the resources that are known not to affect a migration.</summary>
internal static class HarmlessResources
{
    /// <summary>The API groups, with their subgroups, that neither configure a proxy nor expose a Service.</summary>
    private static readonly string[] Groups =
    [
        "apps", "batch", "autoscaling", "policy", "admissionregistration.k8s.io", "apiextensions.k8s.io",
        "apiregistration.k8s.io", "autoscaling.k8s.io", "certificates.k8s.io", "coordination.k8s.io",
        "discovery.k8s.io", "events.k8s.io", "flowcontrol.apiserver.k8s.io", "node.k8s.io",
        "rbac.authorization.k8s.io", "resource.k8s.io", "scheduling.k8s.io", "storage.k8s.io", "externaldns.k8s.io",
        "cert-manager.io", "external-secrets.io", "bitnami.com", "secrets.hashicorp.com", "monitoring.coreos.com",
        "source.toolkit.fluxcd.io", "notification.toolkit.fluxcd.io", "image.toolkit.fluxcd.io", "longhorn.io",
        "velero.io", "upgrade.cattle.io", "nfd.k8s-sigs.io", "clarion-lb.dev", "internal.apiserver.k8s.io",
        "storagemigration.k8s.io", "metrics.k8s.io", "wgpolicyk8s.io", "aquasecurity.github.io", "openebs.io",
    ];

    /// <summary>The groups of tools that create or change other objects. A cluster already has the results.</summary>
    private static readonly string[] GeneratorGroups =
    [
        "fluxcd.io", "fluxcd.controlplane.io", "argoproj.io", "cattle.io", "k0sproject.io", "kyverno.io", "cnpg.io",
        "rook.io", "ceph.io", "volsync.backube", "grafana.integreatly.org", "victoriametrics.com", "operator.tigera.io",
    ];

    /// <summary>The harmless resources of the other groups, and those that sources only look up.</summary>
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
        ["crd.projectcalico.org"] =
        [
            "BlockAffinity", "ClusterInformation", "FelixConfiguration", "IPAMBlock", "IPAMConfig", "IPAMHandle",
            "IPPool", "KubeControllersConfiguration", "Tier",
        ],
        ["argoproj.io"] = ["AppProject"],
        ["grafana.integreatly.org"] = ["GrafanaDashboard", "GrafanaDatasource", "GrafanaFolder"],
    };

    public static bool ContainsGroup(string group, bool isCluster) => Groups.Concat(isCluster ? GeneratorGroups : [])
        .Any(parent => $".{group}".EndsWith($".{parent}", StringComparison.Ordinal));

    public static bool ContainsKind(string group, string kind) => Kinds.GetValueOrDefault(group, []).Contains(kind);
}
