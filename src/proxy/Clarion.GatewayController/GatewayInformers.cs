using Clarion.Api;
using Clarion.Api.Certificates;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.GatewayController.Ingresses;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController;

/// <summary>Holds the informers for all resources that the gateway controller watches.</summary>
internal sealed class GatewayInformers
{
    /// <summary>
    /// The name of the <see cref="EndpointSlices"/> index that is keyed by the Service's NAMESPACE/NAME.
    /// </summary>
    public const string ServiceIndex = "service";

    /// <summary>The limit for one namespace in <see cref="OpaqueTlsSecrets"/>, far below that of the cache.</summary>
    internal const int MaxOpaqueTlsSecrets = 256;

    /// <param name="servesIngress">Whether Ingress is enabled, which makes all Gateway API CRDs optional.</param>
    public GatewayInformers(
        KubernetesClient client, string clarionNamespace, TimeProvider time, ILogger logger, bool servesIngress = false)
    {
        Informer<T> CreateGatewayApiInformer<T>(ObjectKind<T> kind)
            where T : class, IObject =>
            new(client, kind, InformerScope.All, time, logger) { IsOptional = servesIngress };

        Ingress = new IngressInformers(client, servesIngress, time, logger);
        ComponentNamespace = clarionNamespace;
        Classes = CreateGatewayApiInformer(Kinds.GatewayClass);
        Gateways = CreateGatewayApiInformer(Kinds.Gateway);
        HttpRoutes = CreateGatewayApiInformer(Kinds.HttpRoute);
        GrpcRoutes = CreateGatewayApiInformer(Kinds.GrpcRoute);
        TlsRoutes = CreateGatewayApiInformer(Kinds.TlsRoute);
        TcpRoutes = CreateGatewayApiInformer(Kinds.TcpRoute);
        UdpRoutes = CreateGatewayApiInformer(Kinds.UdpRoute);
        ListenerSets = CreateGatewayApiInformer(Kinds.ListenerSet);
        BackendTlsPolicies = CreateGatewayApiInformer(Kinds.BackendTlsPolicy);
        UnsupportedPolicies =
        [
            .. new[] { Kinds.BackendTrafficPolicy, Kinds.TelemetryPolicy }.Select(kind =>
                new Informer<UnsupportedPolicy>(client, kind, InformerScope.All, time, logger) { IsOptional = true }),
        ];
        TrafficPolicies = new Informer<TrafficPolicy>(
            client, Kinds.TrafficPolicy, InformerScope.All, time, logger) { IsOptional = true };
        ForeignPolicies = new ForeignPolicyInformers(client, time, logger);
        OpaqueTlsSecrets = new NamedObjectCache<Secret>(client, Kinds.Secret, GetOpaqueTlsContent, time, logger)
        {
            OnlyPolls = true,
            NamespaceLimit = (
                MaxOpaqueTlsSecrets,
                $"more than {MaxOpaqueTlsSecrets} TLS Secrets of its namespace are missing or Opaque"),
        };
        NamedSecrets = new NamedObjectCache<Secret>(client, Kinds.Secret, ObjectContent.FromSecret, time, logger);
        NamedConfigMaps =
            new NamedObjectCache<ConfigMap>(client, Kinds.ConfigMap, ObjectContent.FromConfigMap, time, logger);
        ReferenceGrants = CreateGatewayApiInformer(Kinds.ReferenceGrant);
        Namespaces = new Informer<Namespace>(client, Kinds.Namespace, InformerScope.All, time, logger);
        Nodes = new Informer<Node>(client, Kinds.Node, InformerScope.All, time, logger);
        Services = new Informer<Service>(client, Kinds.Service, InformerScope.All, time, logger);
        EndpointSlices = new Informer<EndpointSlice>(client, Kinds.EndpointSlice, InformerScope.All, time, logger);
        EndpointSlices.AddIndex(ServiceIndex, slice =>
            slice.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) is { } name
                ? $"{slice.Metadata.Namespace}/{name}" : null);
        Services.AddIndex(IngressExposureReconciler.Index, IngressExposureReconciler.GetIndexValue);
        EndpointSlices.AddIndex(IngressExposureReconciler.Index, IngressExposureReconciler.GetIndexValue);
        TlsSecrets = new Informer<Secret>(
            client, Kinds.Secret, InformerScope.All with { FieldSelector = $"type={Secret.Tls}" }, time, logger);
        CaConfigMaps = new Informer<CaConfigMap>(client, Kinds.CaConfigMap, InformerScope.All, time, logger);
        TrustBundles = new Informer<ClusterTrustBundle>(
            client, Kinds.ClusterTrustBundle, InformerScope.All, time, logger) { IsOptional = true };
        Proxies = new Informer<Pod>(
            client, Kinds.Pod, new InformerScope(clarionNamespace, Labels.GatewayProxyPodSelector), time, logger);
    }

    /// <summary>The namespace of the gateway controllers and the proxies.</summary>
    public string ComponentNamespace { get; }

    public IngressInformers Ingress { get; }

    public Informer<GatewayClass> Classes { get; }

    public Informer<Api.Gateways.Gateway> Gateways { get; }

    public Informer<HttpRoute> HttpRoutes { get; }

    public Informer<GrpcRoute> GrpcRoutes { get; }

    public Informer<StreamRoute> TlsRoutes { get; }

    public Informer<StreamRoute> TcpRoutes { get; }

    public Informer<StreamRoute> UdpRoutes { get; }

    public Informer<ListenerSet> ListenerSets { get; }

    public Informer<BackendTlsPolicy> BackendTlsPolicies { get; }

    /// <summary>The policies that Clarion does not implement. They affect only their own status.</summary>
    public IReadOnlyList<Informer<UnsupportedPolicy>> UnsupportedPolicies { get; }

    public Informer<TrafficPolicy> TrafficPolicies { get; }

    public ForeignPolicyInformers ForeignPolicies { get; }

    /// <summary>The Secrets of any type that the translation looks up by name.</summary>
    public NamedObjectCache<Secret> NamedSecrets { get; }

    /// <summary>The ConfigMaps that the translation looks up by name, with all their keys.</summary>
    public NamedObjectCache<ConfigMap> NamedConfigMaps { get; }

    public Informer<ReferenceGrant> ReferenceGrants { get; }

    public Informer<Namespace> Namespaces { get; }

    /// <summary>The nodes, whose addresses never skip a login.</summary>
    public Informer<Node> Nodes { get; }

    public Informer<Service> Services { get; }

    public Informer<EndpointSlice> EndpointSlices { get; }

    /// <summary>
    /// The Secrets that Ingresses name for TLS and that are not in <see cref="TlsSecrets"/>. They have a separate
    /// cache, so that missing certificates cannot displace or delay the Secrets of access controls.
    /// </summary>
    public NamedObjectCache<Secret> OpaqueTlsSecrets { get; }

    /// <summary>Secrets of type kubernetes.io/tls.</summary>
    public Informer<Secret> TlsSecrets { get; }

    /// <summary>The ConfigMaps, which may contain CA certificates.</summary>
    public Informer<CaConfigMap> CaConfigMaps { get; }

    public Informer<ClusterTrustBundle> TrustBundles { get; }

    /// <summary>The proxy pods.</summary>
    public Informer<Pod> Proxies { get; }

    public IEnumerable<IInformer> All =>
    [
        .. Ingress.All,
        Classes, Gateways, ListenerSets, HttpRoutes, GrpcRoutes, TlsRoutes, TcpRoutes, UdpRoutes, BackendTlsPolicies,
        ReferenceGrants, Namespaces, Nodes, Services, EndpointSlices, TlsSecrets, CaConfigMaps, TrustBundles, Proxies,
        TrafficPolicies, .. UnsupportedPolicies, .. ForeignPolicies.All,
    ];

    /// <summary>
    /// The informers that have not completed their initial sync. A resource whose CRD is not installed counts as empty,
    /// because older Gateway API releases and the standard channel lack some CRDs. GatewayClass and Gateway are
    /// required unless Ingress is enabled. The ClusterRole of an earlier release forbids listing Nodes, which only
    /// keeps clients from skipping logins.
    /// </summary>
    public IEnumerable<IInformer> Unsynced
    {
        get
        {
            var required = All.Except(UnsupportedPolicies).Except(ForeignPolicies.All).Where(informer =>
                !informer.IsSynced
                && !(informer == Nodes && Nodes.Error?.Reason == ApiErrorReason.Forbidden)
                && !(informer.IsCrdMissing && (Ingress.IsEnabled || (informer != Classes && informer != Gateways))))
                .ToList();
            return required.Count > 0 ? required : ForeignPolicies.GetUnsynced();
        }
    }

    /// <summary>Returns the entries of a Secret that <see cref="OpaqueTlsSecrets"/> keeps.</summary>
    internal static ObjectContent GetOpaqueTlsContent(Secret secret)
    {
        // The informer supplies this type. A polled copy would outlive the deletion of the Secret.
        if (secret.Type == Secret.Tls)
            return ObjectContent.NotFound;
        var data = secret.Data?.Where(entry => entry.Key is "tls.crt" or "tls.key").ToDictionary();
        return ObjectContent.FromSecret(secret with { Data = data });
    }

    /// <summary>Subscribes to the changes that can require a write to a generated Service or EndpointSlice.</summary>
    public ChangeDetector WatchExposure(Action notify)
    {
        var changes = new ChangeDetector(notify);
        changes.Watch(Proxies);
        changes.Watch(Classes);
        changes.Watch(Gateways, change => !change.IsStatusOnly);
        changes.Watch(Ingress.Classes);
        changes.Watch(Services, change => change.Before?.IsGenerated() == true || change.After?.IsGenerated() == true);
        changes.Watch(EndpointSlices, change =>
            new[] { change.Before, change.After }.OfType<EndpointSlice>().Any(ProxyEndpointSlices.IsProxySlice));
        return changes;
    }

    /// <summary>Subscribes to the changes that can require a status write.</summary>
    public ChangeDetector WatchStatuses(Action notify)
    {
        var changes = new ChangeDetector(notify);
        changes.Watch(Proxies);
        changes.Watch(Classes);
        changes.Watch(Gateways);
        changes.Watch(ListenerSets);
        changes.Watch(HttpRoutes);
        changes.Watch(GrpcRoutes);
        changes.Watch(TlsRoutes);
        changes.Watch(TcpRoutes);
        changes.Watch(UdpRoutes);
        changes.Watch(BackendTlsPolicies);
        changes.Watch(TrafficPolicies);
        changes.Watch(Ingress.Ingresses);
        foreach (var informer in UnsupportedPolicies)
            changes.Watch(informer);
        return changes;
    }
}
