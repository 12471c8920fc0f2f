using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Inputs;

/// <summary>The Ingresses and IngressClasses of all controllers, in any order.</summary>
/// <param name="ComponentNamespace">The namespace of the proxies, which contains the Service of each class.</param>
public sealed record IngressObjects(
    IEnumerable<IngressClass> Classes, IEnumerable<Ingress> Ingresses, string ComponentNamespace)
{
    public static IngressObjects Empty { get; } = new([], [], "");

    /// <summary>
    /// Parses a TLS Secret, which can have any type as in ingress-nginx. Null selects
    /// <see cref="GatewayObjects.FindTlsSecret"/>.
    /// </summary>
    public Func<ObjectKey, TlsSecret?>? FindTlsSecret { get; init; }

    /// <summary>
    /// Returns the CA certificates in PEM text, or null if it is invalid. The default assumes that the text is valid.
    /// </summary>
    public Func<string, string?> ParseCaBundle { get; init; } = text => text;

    /// <summary>
    /// Returns the certificate in the keys <c>tls.crt</c> and <c>tls.key</c> of a Secret of any type, or null if it is
    /// invalid. The default assumes that it is valid.
    /// </summary>
    public Func<ObjectContent, TlsCertificate?> ParseCertificate { get; init; } = _ => new TlsCertificate("", "");
}
