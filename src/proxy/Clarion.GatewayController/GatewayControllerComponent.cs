using System.Diagnostics.Metrics;
using Clarion.Api.Vocabulary;
using Clarion.Distribution.Server;
using Clarion.GatewayController.Certificates;
using Clarion.Hosting.Loops;
using Clarion.Hosting.Metrics;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Kubernetes.LeaderElection;
using Clarion.Translation.Inputs;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController;

/// <summary>
/// Runs the gateway controller. Every replica translates Gateways and routes and streams the result to the proxies. The
/// leader also writes Services, EndpointSlices and statuses to the API server.
/// </summary>
public sealed class GatewayControllerComponent : IDisposable
{
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly GatewayInformers informers;
    private readonly ProxyCredentialProvisioner credentials;
    private readonly TranslationLoop translation;
    private readonly SnapshotServer server;
    private readonly HostedLoop[] loops;

    /// <param name="podName">The pod's name, which is its identity in the leader election Lease.</param>
    /// <param name="clarionNamespace">The namespace of the gateway controllers and the proxies.</param>
    /// <param name="port">The TCP port on which proxies connect, from 1 to 65535.</param>
    /// <param name="servesIngress">Whether to serve Ingresses in addition to Gateways.</param>
    public GatewayControllerComponent(
        string podName, string clarionNamespace, int port, KubernetesClient client, TimeProvider time,
        ILoggerFactory loggerFactory, bool servesIngress = false)
    {
        this.time = time;
        logger = loggerFactory.CreateLogger("Clarion.Gateway");
        var kubernetesLogger = loggerFactory.CreateLogger("Clarion.Kubernetes");
        informers = new GatewayInformers(client, clarionNamespace, time, kubernetesLogger, servesIngress);
        var source = new SnapshotSource();
        credentials = new ProxyCredentialProvisioner(client, clarionNamespace, time, logger);
        translation = new TranslationLoop(informers, source, credentials, time, logger);
        ServedViewHandler = new ServedViewEndpoint(translation, credentials, servesIngress).HandleAsync;
        var elector = new LeaderElector(
            client,
            new LeaderElectionOptions(new Api.Meta.ObjectKey(clarionNamespace, LeaseNames.GatewayController), podName),
            time, kubernetesLogger);
        var registry = new ProxyRegistry(time, logger);
        var monitor = new ProxyMonitor(informers, clarionNamespace, source, registry, time, logger);
        var writer = new GatewayWriter(client, elector, informers, translation, monitor, time, logger);
        server = new SnapshotServer(source, registry, port, time, logger);
        loops =
        [
            .. informers.All.Select(informer => new HostedLoop(informer.Resource, informer.RunAsync)
            {
                LastIteration = () => informer.LastIteration,
            }),
            new HostedLoop("named Secrets", informers.NamedSecrets.RunAsync),
            new HostedLoop("Opaque TLS Secrets", informers.OpaqueTlsSecrets.RunAsync),
            new HostedLoop("named ConfigMaps", informers.NamedConfigMaps.RunAsync),
            new HostedLoop("translation", translation.RunAsync) { LastIteration = () => translation.LastIteration },
            new HostedLoop("leader election", token => elector.RunAsync(
                leadershipToken => Supervisor.RunAsync("writer", writer.RunAsync, time, logger, leadershipToken),
                token))
            {
                LastIteration = () => writer.LastIteration,
            },
            new HostedLoop("credentials", credentials.RunAsync),
            new HostedLoop("proxies", token => server.RunAsync(credentials.Server, token)),
        ];
        InformerMetrics.AddTo(Meter, [.. informers.All]);
        ProcessMetrics.AddTo(Meter);
        monitor.AddMetrics(Meter);
        CertificateMetrics.AddTo(Meter, () => translation.LeaderResult?.Parts);
    }

    /// <summary>The trust that the operator has declared.</summary>
    public TrustOptions Trust
    {
        get => translation.Trust;
        init => translation.Trust = value;
    }

    /// <summary>
    /// The <c>loadBalancerClass</c> of the Services of Gateways and IngressClasses, or null for none. A TrafficPolicy
    /// overrides it.
    /// </summary>
    public string? DefaultLoadBalancerClass
    {
        get => translation.DefaultLoadBalancerClass;
        init => translation.DefaultLoadBalancerClass = value;
    }

    /// <summary>The handler for the CLI's requests for what is served. It authenticates each request.</summary>
    public RequestDelegate ServedViewHandler { get; }

    public Meter Meter { get; } = new("Clarion.Gateway");

    /// <summary>
    /// The reason why the controller is not ready, or null if it is ready. Readiness does not depend on leadership.
    /// </summary>
    public string? NotReadyReason => translation.Current is not null
        ? server.ListenError
        : credentials.NotReadyReason
            ?? "waiting for the initial sync of "
            + string.Join(", ", informers.Unsynced.Select(informer => informer.Resource)
                .DefaultIfEmpty("the Secrets and ConfigMaps that policies reference"));

    /// <summary>
    /// A description of a stuck loop for the liveness probe, or null if all loops are making progress.
    /// </summary>
    public string? NotLiveReason => loops.FindStuck(time);

    public Task RunAsync(CancellationToken cancellationToken) => loops.RunAsync(time, logger, cancellationToken);

    public void Dispose() => Meter.Dispose();
}
