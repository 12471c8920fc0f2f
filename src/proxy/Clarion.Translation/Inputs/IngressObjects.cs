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

    /// <summary>Parses the key <c>ca.crt</c> of a Secret. The default assumes that the text is valid.</summary>
    public Func<string, CaBundle> ParseCaBundle { get; init; } = text => new CaBundle(text);

    /// <summary>
    /// Parses the keys <c>tls.crt</c> and <c>tls.key</c> of a Secret of any type. The default assumes that they are
    /// valid.
    /// </summary>
    public Func<ObjectContent, TlsSecret> ParseCertificate { get; init; } =
        _ => new TlsSecret(new TlsCertificate("", ""));
}
