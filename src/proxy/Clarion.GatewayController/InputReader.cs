using Clarion.Api.Certificates;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.GatewayController.Ingresses;
using Clarion.Primitives.Selectors;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Inputs;

namespace Clarion.GatewayController;

/// <summary>
/// Provides the informers' objects to the translation, and records which of them it uses. An instance is owned by one
/// loop.
/// </summary>
internal sealed class InputReader(GatewayInformers informers)
{
    /// <summary>
    /// The number of lookups that incremental translations may add. Only a full translation forgets the references of
    /// deleted routes.
    /// </summary>
    internal const int MaxAddedLookups = 10_000;

    private readonly ParseCache<Secret, TlsCertificate> certificates =
        new(CertificateReader.Read, CertificateReader.GetSize, CertificateReader.HasSameContent);

    private readonly ParseCache<string, string> caBundles =
        new(CertificateReader.ReadCaCertificates, text => text.Length, (first, second) => first == second);

    /// <summary>The number of lookups of the last full translation, or null until another translation starts.</summary>
    private int? baseLookupCount;

    public IngressInputs Ingress { get; } = new(informers);

    public TrackedInput<Namespace> Namespaces { get; } = new(informers.Namespaces, HasSameLabels);

    public TrackedInput<Service> Services { get; } = new(informers.Services, IsEquivalent);

    public TrackedInput<Secret> TlsSecrets { get; } = new(informers.TlsSecrets, CertificateReader.HasSameContent);

    public TrackedInput<CaConfigMap> CaConfigMaps { get; } =
        new(informers.CaConfigMaps, (first, second) => first.Data?.Certificates == second.Data?.Certificates);

    public TrackedInput<ClusterTrustBundle> TrustBundles { get; } =
        new(informers.TrustBundles, (first, second) => first.Spec?.TrustBundle == second.Spec?.TrustBundle);

    /// <summary>Whether certificates are waiting to be parsed, or too many lookups have accumulated.</summary>
    public bool NeedsFullTranslation => Ingress.OpaqueSecrets.NeedsFullTranslation
        || certificates.HasDeferred || caBundles.HasDeferred || LookupCount - baseLookupCount > MaxAddedLookups;

    /// <summary>The lookups that routes can add.</summary>
    private int LookupCount => Services.LookupCount + Namespaces.LookupCount + Ingress.LookupCount;

    /// <summary>
    /// Returns the input of one translation. No object changes during the translation, and certificates are parsed on
    /// demand. The result has no proxy ports.
    /// </summary>
    public GatewayObjects Read(bool isFullTranslation)
    {
        if (isFullTranslation)
            BeginFullTranslation();
        else
            baseLookupCount ??= LookupCount;

        var slices = informers.EndpointSlices.Store;
        return new GatewayObjects()
        {
            Ingress = Ingress.Read(isFullTranslation),
            Classes = informers.Classes.Store.Objects,
            Gateways = informers.Gateways.Store.Objects,
            ListenerSets = informers.ListenerSets.Store.Objects,
            HttpRoutes = informers.HttpRoutes.Store.Objects,
            GrpcRoutes = informers.GrpcRoutes.Store.Objects,
            TlsRoutes = informers.TlsRoutes.Store.Objects,
            TcpRoutes = informers.TcpRoutes.Store.Objects,
            UdpRoutes = informers.UdpRoutes.Store.Objects,
            BackendTlsPolicies = informers.BackendTlsPolicies.Store.Objects,
            TrafficPolicies = informers.TrafficPolicies.Store.Objects,
            ForeignPolicies = informers.ForeignPolicies.GetPolicies(),
            FindSecretContent = informers.NamedSecrets.Find,
            FindConfigMapContent = informers.NamedConfigMaps.Find,
            ReferenceGrants = informers.ReferenceGrants.Store.Objects,
            GetNamespaceLabels = name =>
                Namespaces.Find(new ObjectKey("", name)) is { } ns ? LabelSet.From(ns.Metadata.Labels) : null,
            FindService = Services.Find,
            GetEndpointSlices = key => slices.Find(GatewayInformers.ServiceIndex, key.ToString()),
            FindCertificate = key => TlsSecrets.Find(key) is { } secret ? certificates.Get(key, secret) : null,
            TlsSecretExists = key => TlsSecrets.Find(key) is not null,
            IsTlsSecretPending = certificates.IsDeferred,
            GetTlsSecretSize = key => TlsSecrets.Find(key) is { } secret ? CertificateReader.GetSize(secret) : 0,
            FindCaCertificates = key => FindCaBundle(key) is { } text ? caBundles.Get(key, text) : null,
            IsCaBundlePending = caBundles.IsDeferred,
            FindCaBundleText = FindCaBundle,
            FindProxyPort = (_, _) => null,
        };
    }

    /// <inheritdoc cref="TrackedInput{T}.ConsumeDeletions"/>
    public bool ConsumeDeletions()
    {
        var hasDeletion = Namespaces.ConsumeDeletions();
        hasDeletion |= Ingress.ConsumeDeletions();
        hasDeletion |= Services.ConsumeDeletions();
        hasDeletion |= TlsSecrets.ConsumeDeletions();
        hasDeletion |= CaConfigMaps.ConsumeDeletions();
        hasDeletion |= TrustBundles.ConsumeDeletions();
        return hasDeletion;
    }

    private static bool HasSameLabels(Namespace first, Namespace second) =>
        HasSameItems(first.Metadata.Labels, second.Metadata.Labels);

    /// <summary>Compares the fields that the translation reads from a backend or a Service of the proxies.</summary>
    public static bool IsEquivalent(Service first, Service second) =>
        first.Spec.Type == second.Spec.Type
        && first.Spec.LoadBalancerClass == second.Spec.LoadBalancerClass
        && first.Spec.ExternalName == second.Spec.ExternalName
        && first.Spec.ExternalTrafficPolicy == second.Spec.ExternalTrafficPolicy
        && ExistingService.FindClassName(first) == ExistingService.FindClassName(second)
        && HasSameItems(ExistingService.GetSourceRanges(first), ExistingService.GetSourceRanges(second))
        && first.Spec.Selector?.GetValueOrDefault(ExistingService.Label)
            == second.Spec.Selector?.GetValueOrDefault(ExistingService.Label)
        && HasSameItems(first.Spec.ExternalIPs, second.Spec.ExternalIPs)
        && HasSameItems(first.Spec.Ports, second.Spec.Ports)
        && HasSameItems(first.Spec.ClusterIPs, second.Spec.ClusterIPs)
        && HasSameItems(first.Status.LoadBalancer.Ingress, second.Status.LoadBalancer.Ingress)
        && HasSameItems(first.Metadata.OwnerReferences, second.Metadata.OwnerReferences);

    private static bool HasSameItems<T>(IEnumerable<T>? first, IEnumerable<T>? second) =>
        (first ?? []).SequenceEqual(second ?? []);

    private void BeginFullTranslation()
    {
        Namespaces.Reset();
        Services.Reset();
        TlsSecrets.Reset();
        CaConfigMaps.Reset();
        TrustBundles.Reset();
        certificates.BeginTranslation();
        caBundles.BeginTranslation();
        baseLookupCount = null;
    }

    private string? FindCaBundle(ObjectKey key) => key.Namespace.Length > 0
        ? CaConfigMaps.Find(key)?.Data?.Certificates
        : TrustBundles.Find(key)?.Spec?.TrustBundle;
}
