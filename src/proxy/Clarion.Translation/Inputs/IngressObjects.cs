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
    /// The source of the Services and Secrets that Ingresses reference, or null to use the enclosing objects. A
    /// separate source lets the controller recognize the changes that belong in <see cref="IngressChanges"/>.
    /// </summary>
    public GatewayObjects? References { get; init; }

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

/// <summary>The changes that affect only Ingresses. A change to an IngressClass needs a full translation.</summary>
public sealed class IngressChanges
{
    /// <summary>The new version of each changed Ingress, or null if the Ingress was deleted.</summary>
    public Dictionary<ObjectKey, Ingress?> Ingresses { get; } = [];

    /// <summary>
    /// The changed Services that were read only from <see cref="IngressObjects.References"/>, such as new Services. A
    /// change to a Service that was resolved as a backend needs a full translation.
    /// </summary>
    public HashSet<ObjectKey> Services { get; } = [];

    /// <summary>The TLS Secrets that were created, changed or deleted.</summary>
    public HashSet<ObjectKey> Secrets { get; } = [];
}
