namespace Clarion.Api.Vocabulary;

/// <summary>The annotations that configure an IngressClass.</summary>
public static class IngressClassAnnotations
{
    /// <summary>The Kubernetes annotation that marks the class of Ingresses that name none.</summary>
    public const string IsDefault = "ingressclass.kubernetes.io/is-default-class";

    /// <summary>The prefix of Clarion's annotations.</summary>
    public const string Prefix = "ingress.clarion-lb.dev/";

    /// <summary>The comma-separated names of other classes whose Ingresses the class also serves.</summary>
    public const string ServeClasses = Prefix + "serve-classes";

    /// <summary>If <c>true</c>, all Ingresses of the class behave like those of class <c>nginx</c>.</summary>
    public const string NginxCompatible = Prefix + "nginx-compatible";

    /// <summary>
    /// The comma-separated NAMESPACE/NAME of the Services of another proxy through which the class can serve. The first
    /// one provides the address of the Ingresses.
    /// </summary>
    public const string ExistingServices = Prefix + "existing-services";

    /// <summary>If <c>true</c>, the class also serves the Ingresses of class <c>nginx</c>.</summary>
    public const string ServeNginxClass = Prefix + "serve-nginx-class";

    /// <summary>If <c>false</c>, the status of those Ingresses is left to ingress-nginx.</summary>
    public const string WriteNginxStatus = Prefix + "write-nginx-status";

    /// <summary>The comma-separated IPs or hostnames that replace the class's IPs in the Ingresses' status.</summary>
    public const string StatusAddress = Prefix + "status-address";

    /// <summary>The NAMESPACE/NAME of the TLS Secret for hosts that have none, or <see cref="SelfSigned"/>.</summary>
    public const string DefaultCertificate = Prefix + "default-certificate";

    /// <summary>The value that selects the certificate that the gateway controller generates.</summary>
    public const string SelfSigned = "self-signed";

    /// <summary>If <c>false</c>, <c>spec.tls</c> causes no redirect unless <c>ssl-redirect</c> is true.</summary>
    public const string SslRedirect = Prefix + "ssl-redirect";

    /// <summary>If <c>true</c>, Ingresses redirect to HTTPS unless their <c>force-ssl-redirect</c> is false.</summary>
    public const string ForceSslRedirect = Prefix + "force-ssl-redirect";

    /// <summary>
    /// The comma-separated NAMESPACE/NAME of the Services that any Ingress can use in <c>auth-url</c>, even in another
    /// class, behind a wildcard host or in the namespace of another tenant. Any policy can use them as its identity
    /// provider or key set.
    /// </summary>
    public const string AuthServices = Prefix + "auth-services";

    /// <summary>If <c>false</c>, the annotation <c>ssl-passthrough</c> of the Ingresses is ignored.</summary>
    public const string SslPassthrough = Prefix + "ssl-passthrough";

    /// <summary>The further TCP and UDP ports with their Services, separated by commas or line breaks.</summary>
    public const string Ports = Prefix + "ports";

    /// <summary>The comma-separated <see cref="Ports"/> to which the default policy's allow list applies.</summary>
    public const string AllowListPorts = Prefix + "allow-list-ports";

    /// <summary>The comma-separated IPs that the class's Service requests.</summary>
    public const string LoadBalancerIPs = Prefix + "load-balancer-ips";

    /// <summary>The <c>externalTrafficPolicy</c> of the class's Service.</summary>
    public const string ExternalTrafficPolicy = Prefix + "external-traffic-policy";

    /// <summary>The annotations of the class's Service, as a JSON object.</summary>
    public const string ServiceAnnotations = Prefix + "service-annotations";
}
