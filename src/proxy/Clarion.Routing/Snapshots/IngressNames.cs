using Clarion.Api.Meta;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// Names the parts of a snapshot that come from Ingresses. The names contain characters that Kubernetes names cannot,
/// so they never equal the name of a route or Gateway.
/// </summary>
public static class IngressNames
{
    /// <summary>The Secret in the proxies' namespace with their CAs and the self-signed certificate.</summary>
    public const string AuthoritySecret = "clarion-gateway-authority";

    /// <summary>The kind of an Ingress in route identifiers and in failure reports.</summary>
    public const string Kind = "Ingress";

    /// <summary>The key of the policy that redirects to HTTPS, which all hosts share.</summary>
    internal const string HttpsRedirectPolicy = "(Ingress)/https-redirect";

    /// <summary>The key of the policy that exempts a rule from its host's redirect to HTTPS.</summary>
    internal const string CleartextPolicy = "(Ingress)/no-https-redirect";

    /// <summary>The key of the policy for the rules and hosts that fail closed.</summary>
    internal const string DenyAllPolicy = "(Ingress)/deny-all";

    /// <summary>The key of the policy that responds with 404 after the access controls and redirects.</summary>
    internal const string NotFoundPolicy = "(Ingress)/not-found";

    /// <summary>Returns the route of an Ingress's rules, whose text also starts the keys of its policies.</summary>
    public static RouteId GetName(ObjectKey ingress) => RouteId.ForIngress(ingress.Namespace, ingress.Name);

    /// <summary>Returns the key of a Secret's certificate, which is NAMESPACE/NAME (Ingress).</summary>
    public static string GetCertificateKey(ObjectKey secret) => QualifiedName.AddKind(secret.ToString(), Kind);
}
