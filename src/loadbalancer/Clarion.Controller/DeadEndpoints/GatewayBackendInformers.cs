using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>Watches the Gateway proxies, and the objects that name the backends of Clarion's Gateways.</summary>
internal sealed class GatewayBackendInformers
{
    private readonly TimeProvider time;
    private readonly Informer<GatewayClass> classes;
    private readonly Informer<Gateway> gateways;
    private readonly Informer<ListenerSet> listenerSets;
    private readonly Informer<HttpRoute> httpRoutes;
    private readonly Informer<GrpcRoute> grpcRoutes;
    private readonly Informer<StreamRoute>[] streamRoutes;
    private readonly Informer<TrafficPolicy> policies;
    private readonly Informer<IngressClass> ingressClasses;
    private readonly Informer<Ingress> ingresses;

    public GatewayBackendInformers(KubernetesClient client, string proxyNamespace, TimeProvider time, ILogger logger)
    {
        Informer<T> CreateOptionalInformer<T>(ObjectKind<T> kind)
            where T : class, IObject => new(client, kind, InformerScope.All, time, logger) { IsOptional = true };

        this.time = time;
        Proxies = new Informer<Pod>(
            client, Kinds.Pod, new InformerScope(proxyNamespace, Labels.GatewayProxyPodSelector), time, logger);
        classes = CreateOptionalInformer(Kinds.GatewayClass);
        gateways = CreateOptionalInformer(Kinds.Gateway);
        listenerSets = CreateOptionalInformer(Kinds.ListenerSet);
        ingressClasses = CreateOptionalInformer(Kinds.IngressClass);
        ingresses = CreateOptionalInformer(Kinds.Ingress);
        httpRoutes = CreateOptionalInformer(Kinds.HttpRoute);
        grpcRoutes = CreateOptionalInformer(Kinds.GrpcRoute);
        policies = CreateOptionalInformer(Kinds.TrafficPolicy);
        streamRoutes =
        [
            CreateOptionalInformer(Kinds.TlsRoute), CreateOptionalInformer(Kinds.TcpRoute),
            CreateOptionalInformer(Kinds.UdpRoute),
        ];
    }

    /// <summary>Gets whether the backends of Ingresses are included.</summary>
    public bool WatchesIngresses { get; init; }

    /// <summary>Gets the informer for the proxy pods, which the caller must run.</summary>
    public Informer<Pod> Proxies { get; }

    /// <summary>
    /// Watches the Gateways and routes until canceled. The watches start when the first proxy pod exists, so that a
    /// cluster without Clarion's Gateway components does not poll for CRDs or cache another implementation's objects.
    /// </summary>
    public async Task WatchBackendsAsync(CancellationToken cancellationToken)
    {
        using (var signal = new LoopSignal(time))
        using (Proxies.Subscribe(signal.Set))
        {
            while (Proxies.Store.Count == 0)
                await signal.WaitAsync(null, cancellationToken);
        }

        IInformer[] informers = [classes, gateways, listenerSets, httpRoutes, grpcRoutes, policies, .. streamRoutes];
        if (WatchesIngresses)
            informers = [.. informers, ingressClasses, ingresses];
        await Supervisor.RunTogetherAsync(cancellationToken, [.. informers.Select(GetRunMethod)]);

        static Func<CancellationToken, Task> GetRunMethod(IInformer informer) => informer.RunAsync;
    }

    /// <summary>Returns the Services to which the routes and listeners of Clarion's Gateways send traffic.</summary>
    public HashSet<ObjectKey> GetBackendServices() =>
    [
        .. GatewayBackends.Find(
            httpRoutes.Store.Objects, grpcRoutes.Store.Objects,
            streamRoutes.SelectMany(informer => informer.Store.Objects)),
        .. GatewayBackends.Find(policies.Store.Objects),
        .. IngressBackends.Find(ingressClasses.Store.Objects, ingresses.Store.Objects),
        .. ListenerBackends.Find(classes.Store.Objects, gateways.Store.Objects, listenerSets.Store.Objects),
    ];
}
