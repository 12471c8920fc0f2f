using System.Runtime.CompilerServices;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Primitives.Selectors;

namespace Clarion.Translation.Inputs;

/// <summary>
/// Loads the input of a translation for the gateway controller, <c>clarion validate</c> and <c>clarion migrate</c>.
/// Certificates are parsed when they are looked up.
/// </summary>
/// <param name="componentNamespace">The namespace of the proxies.</param>
public sealed class InputLoader(IObjectSource source, CertificateParser parser, string componentNamespace)
{
    // The content of the Secrets that annotations name is parsed once for as long as the source keeps it.
    private readonly ConditionalWeakTable<string, CaBundle> annotationBundles = [];
    private readonly ConditionalWeakTable<ObjectContent, TlsSecret> annotationCertificates = [];

    /// <summary>The certificates that replace those of invalid Secrets. They can outlive the loader.</summary>
    public LastValidCertificates LastValid { get; init; } = new();

    /// <summary>Returns the input of one translation. It has the default options and no proxy ports.</summary>
    public GatewayObjects Load() => GatewayObjects.Empty with
    {
        Ingress = LoadIngresses(),
        Classes = source.List(Kinds.GatewayClass),
        Gateways = source.List(Kinds.Gateway),
        ListenerSets = source.List(Kinds.ListenerSet),
        HttpRoutes = source.List(Kinds.HttpRoute),
        GrpcRoutes = source.List(Kinds.GrpcRoute),
        TlsRoutes = source.List(Kinds.TlsRoute),
        TcpRoutes = source.List(Kinds.TcpRoute),
        UdpRoutes = source.List(Kinds.UdpRoute),
        BackendTlsPolicies = source.List(Kinds.BackendTlsPolicy),
        TrafficPolicies = source.List(Kinds.TrafficPolicy),
        ReferenceGrants = source.List(Kinds.ReferenceGrant),
        Nodes = source.List(Kinds.Node),
        ForeignPolicies = ForeignPolicyKind.All.Select(kind => (Kind: kind, Policies: source.List(kind.Resource)))
            .ToList().SelectMany(entry => entry.Policies, (entry, policy) => (entry.Kind, policy)),
        FindSecretContent = source.FindSecretContent,
        FindConfigMapContent = source.FindConfigMapContent,
        GetNamespaceLabels = name => source.Find(Kinds.Namespace, new ObjectKey("", name)) is { } ns
            ? LabelSet.From(ns.Metadata.Labels)
            : null,
        FindService = key => source.Find(Kinds.Service, key),
        GetEndpointSlices = source.GetEndpointSlices,

        // Gateway API accepts only Secrets of the TLS type.
        FindTlsSecret = key =>
            source.Find(Kinds.Secret, key) is { Type: Secret.Tls } secret ? Parse(key, secret) : null,
        GetTlsSecretSize = key => source.Find(Kinds.Secret, key) is { } secret
            ? Math.Max(CertificateParser.GetSize(secret), LastValid.GetSize(key))
            : 0,
        FindCaBundleText = FindCaBundle,
        FindCaCertificates = key => FindCaBundle(key) is { } text
            ? parser.ParseCaBundle(key.Namespace.Length > 0 ? "ca.crt" : "spec.trustBundle", text)
            : null,
    };

    /// <summary>Forgets the certificates of the Secrets that are no longer known to exist.</summary>
    /// <param name="isUsedByIngress">Returns whether a Secret is still read even if it has another type.</param>
    public void RemoveUnused(Func<ObjectKey, bool> isUsedByIngress) =>
        LastValid.RemoveAll(key => source.Find(Kinds.Secret, key) is null && !isUsedByIngress(key));

    private TlsSecret Parse(ObjectKey key, Secret secret) =>
        LastValid.Update(key, secret.Metadata.Uid, parser.Parse(secret));

    private string? FindCaBundle(ObjectKey key) => key.Namespace.Length > 0
        ? source.Find(Kinds.CaConfigMap, key)?.Data?.Certificates
        : source.Find(Kinds.ClusterTrustBundle, key)?.Spec?.TrustBundle;

    private IngressObjects LoadIngresses() =>
        new(source.List(Kinds.IngressClass), source.List(Kinds.Ingress), componentNamespace)
        {
            FindTlsSecret = FindTlsSecretOfAnyType,
            ParseCaBundle = text => annotationBundles.GetValue(text, pem => parser.ParseCaBundle("ca.crt", pem)),
            ParseCertificate = secret => annotationCertificates.GetValue(secret, parser.Parse),
        };

    private TlsSecret? FindTlsSecretOfAnyType(ObjectKey key)
    {
        if (source.Find(Kinds.Secret, key) is { } secret)
            return Parse(key, secret);
        var content = source.FindOpaqueTlsSecret(key);
        if (content.Entries is not null)
            return LastValid.Update(key, content.Uid, parser.Parse(content));
        if (content != ObjectContent.NotFound)
            return new TlsSecret(null) { IsPending = content == ObjectContent.Pending, Error = content.Error };
        LastValid.Remove(key);
        return null;
    }
}
