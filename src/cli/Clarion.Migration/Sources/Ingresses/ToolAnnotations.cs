namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Lists the annotations of well-known tools that do not affect how a proxy handles requests.</summary>
internal static class ToolAnnotations
{
    /// <summary>The domains of the annotations' prefixes. Each entry includes its subdomains.</summary>
    private static readonly string[] Domains =
    [
        // Certificates and DNS
        "cert-manager.io", "certmanager.k8s.io", "external-dns.alpha.kubernetes.io", "external-dns.kubernetes.io",

        // Deployment
        "helm.sh", "argoproj.io", "fluxcd.io", "flux.weave.works", "kubectl.kubernetes.io", "app.kubernetes.io",
        "config.kubernetes.io", "config.k8s.io", "k14s.io", "pulumi.com", "werf.io", "spinnaker.io",
        "objectset.rio.cattle.io", "field.cattle.io", "policies.kyverno.io", "reloader.stakater.com",

        // Dashboards and monitoring
        "gethomepage.dev", "hajimari.io", "forecastle.stakater.com", "monitor.stakater.com", "flame.pawelmalak",
        "homer.rajsingh.info", "glance", "gatus.io", "gatus.home-operations.com", "prometheus.io", "backstage.io",
    ];

    private static readonly string[] Names =
        ["kubernetes.io/tls-acme", "kubernetes.io/description", "kubernetes.io/change-cause", "description"];

    public static bool IsHarmless(string name) => Names.Contains(name)
        || (name.Split('/') is [var prefix, _]
            && Domains.Any(domain => $".{prefix}".EndsWith($".{domain}", StringComparison.Ordinal)));
}
