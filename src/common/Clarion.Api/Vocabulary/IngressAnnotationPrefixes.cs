namespace Clarion.Api.Vocabulary;

/// <summary>
/// Lists the annotation prefixes of other ingress controllers. Any annotation with one of them may restrict access.
/// </summary>
public static class IngressAnnotationPrefixes
{
    /// <summary>The prefix of ingress-nginx, whose annotations Clarion implements.</summary>
    public const string Nginx = "nginx.ingress.kubernetes.io/";

    /// <summary>The name of F5's controller, which uses the same IngressClass name as ingress-nginx.</summary>
    public const string F5Product = "F5 NGINX";

    private static readonly ImmutableArray<(string Prefix, string Product)> Unsupported =
    [
        ("ingress.kubernetes.io/", "an earlier or another ingress controller"),
        ("traefik.ingress.kubernetes.io/", "Traefik"),
        ("haproxy.org/", "HAProxy"),
        ("haproxy.com/", "HAProxy"),
        ("haproxy-ingress.github.io/", "HAProxy Ingress"),
        ("haproxy.router.openshift.io/", "the OpenShift router"),
        ("ingress.appscode.com/", "Voyager"),
        ("ingress.pomerium.io/", "Pomerium"),
        ("konghq.com/", "Kong"),
        ("plugins.konghq.com", "Kong"),
        ("configuration.konghq.com", "Kong"),
        ("k8s.apisix.apache.org/", "APISIX"),
        ("projectcontour.io/", "Contour"),
        ("contour.heptio.com/", "Contour"),
        ("zalando.org/skipper-", "Skipper"),
        ("alb.ingress.kubernetes.io/", "the AWS Load Balancer Controller"),
        ("custom.nginx.org/", F5Product),
        ("nginx.org/", F5Product),
        ("nsm.nginx.com/", F5Product),
        ("nginx.com/", F5Product),
        ("appprotect.f5.com/", F5Product),
        ("appprotectdos.f5.com/", F5Product),
    ];

    /// <summary>Returns whether an annotation belongs to ingress-nginx or another known controller.</summary>
    public static bool IsKnown(string annotation) =>
        annotation.StartsWith(Nginx, StringComparison.Ordinal) || FindUnsupportedProduct(annotation) is not null;

    /// <summary>Returns the controller that reads an annotation, or null if it is ingress-nginx or unknown.</summary>
    public static string? FindUnsupportedProduct(string annotation) =>
        Unsupported.FirstOrDefault(entry => annotation.StartsWith(entry.Prefix, StringComparison.Ordinal)).Product;
}
