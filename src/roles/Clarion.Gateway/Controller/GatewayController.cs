using System.Diagnostics.Metrics;
using Clarion.Api.Vocabulary;
using Clarion.Gateway.Distribution;
using Clarion.Hosting.Loops;
using Clarion.Hosting.Metrics;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.LeaderElection;
using Microsoft.Extensions.Logging;

namespace Clarion.Gateway.Controller;

/// <summary>
/// The gateway controller: works out what Gateways and routes mean, tells the proxies, and, while it leads, the API
/// server.
/// </summary>
public sealed class GatewayController : IDisposable
{
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly GatewayInformers informers;
    private readonly TranslationLoop translation;
    private readonly HostedLoop[] loops;

    /// <param name="pod">The pod's name, for the Lease.</param>
    /// <param name="space">Clarion's own namespace.</param>
    /// <param name="port">Where proxies ask, 1 to 65535.</param>
    public GatewayController(
        string pod, string space, int port, KubernetesClient client, TimeProvider time, ILoggerFactory loggers)
    {
        this.time = time;
        logger = loggers.CreateLogger("Clarion.Gateway");
        var platform = loggers.CreateLogger("Clarion.Kubernetes");
        informers = new(client, space, time, platform);
        var source = new SnapshotSource();
        var trust = new TrustKeeper(client, space, time, logger);
        translation = new(informers, source, trust, time, logger);
        var elector = new LeaderElector(client, new(new(space, LeaseNames.GatewayController), pod), time, platform);
        var writer = new GatewayWriter(client, elector, informers, translation, time, logger);
        var server = new SnapshotServer(source, port, time, logger);
        loops =
        [
            .. informers.All.Select(informer => new HostedLoop(informer.Resource, informer.RunAsync)
            {
                LastIteration = () => informer.LastIteration,
            }),
            new("translation", translation.RunAsync) { LastIteration = () => translation.LastIteration },
            new("leader election", token => elector.RunAsync(
                lead => Supervisor.RunAsync("writer", writer.RunAsync, time, logger, lead), token))
            {
                LastIteration = () => writer.LastIteration,
            },
            new("proxies", async token =>
            {
                using var authority = await trust.FindAuthorityAsync(token);
                await server.RunAsync(authority, token);
            }),
        ];
        RoleMetrics.AddTo(Meter, [.. informers.All]);
    }

    public Meter Meter { get; } = new("Clarion.Gateway");

    /// <summary>What is missing before it can serve; null when it is ready, whoever leads.</summary>
    public string? NotReady => translation.Current is not null ? null : "waiting for the initial sync of "
        + string.Join(", ", informers.Missing.Select(informer => informer.Resource));

    /// <summary>Which loop is stuck; null when all turn.</summary>
    public string? NotLive => loops.FindStuck(time);

    public Task RunAsync(CancellationToken cancellationToken) => loops.RunAsync(time, logger, cancellationToken);

    public void Dispose() => Meter.Dispose();
}
