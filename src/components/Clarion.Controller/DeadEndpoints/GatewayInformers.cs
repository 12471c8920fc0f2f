using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.DeadEndpoints;

/// <summary>Watches the Gateway proxies, and the routes that name the backends of Clarion's Gateways.</summary>
internal sealed class GatewayInformers
{
    private readonly TimeProvider time;
    private readonly Informer<HttpRoute> httpRoutes;
    private readonly Informer<GrpcRoute> grpcRoutes;
    private readonly Informer<StreamRoute>[] streamRoutes;

    public GatewayInformers(KubernetesClient client, string ownNamespace, TimeProvider time, ILogger logger)
    {
        Informer<T> CreateRouteInformer<T>(ObjectKind<T> kind)
            where T : class, IObject => new(client, kind, InformerScope.All, time, logger) { IsOptional = true };

        this.time = time;
        Proxies = new Informer<Pod>(
            client, Kinds.Pod, new InformerScope(ownNamespace, Labels.GatewayProxyPodSelector), time, logger);
        httpRoutes = CreateRouteInformer(Kinds.HttpRoute);
        grpcRoutes = CreateRouteInformer(Kinds.GrpcRoute);
        streamRoutes =
        [
            CreateRouteInformer(Kinds.TlsRoute), CreateRouteInformer(Kinds.TcpRoute),
            CreateRouteInformer(Kinds.UdpRoute),
        ];
    }

    /// <summary>Gets the informer for the proxy pods, which the caller must run.</summary>
    public Informer<Pod> Proxies { get; }

    /// <summary>
    /// Watches the routes until canceled. The watches start when the first proxy pod exists, so that a cluster without
    /// Clarion's Gateway components does not poll for CRDs or cache the routes of another implementation.
    /// </summary>
    public async Task WatchRoutesAsync(CancellationToken cancellationToken)
    {
        using (var signal = new LoopSignal(time))
        using (Proxies.Subscribe(signal.Set))
        {
            while (Proxies.Store.Count == 0)
                await signal.WaitAsync(null, cancellationToken);
        }

        await Supervisor.RunTogetherAsync(
            cancellationToken,
            [httpRoutes.RunAsync, grpcRoutes.RunAsync, .. streamRoutes.Select(GetRunMethod)]);

        static Func<CancellationToken, Task> GetRunMethod(IInformer informer) => informer.RunAsync;
    }

    /// <summary>Returns the Services to which the routes of Clarion's Gateways send traffic.</summary>
    public HashSet<ObjectKey> GetBackendServices() => GatewayBackends.Find(
        httpRoutes.Store.Objects, grpcRoutes.Store.Objects,
        streamRoutes.SelectMany(informer => informer.Store.Objects));
}
