using System.Diagnostics.Metrics;
using Clarion.Api.Vocabulary;
using Clarion.Controller.Allocating;
using Clarion.Controller.Gossip;
using Clarion.Controller.Webhook;
using Clarion.Controller.Writing;
using Clarion.Hosting.Loops;
using Clarion.Hosting.Metrics;
using Clarion.Inputs.Reporting;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Events;
using Clarion.Kubernetes.Informers;
using Clarion.Kubernetes.LeaderElection;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller;

/// <summary>
/// The controller: follows the API, and hands out addresses while it leads. A standby follows too, so that it can take
/// over at once.
/// </summary>
public sealed class ControllerRole : IDisposable
{
    /// <summary>A pod has 30 s to stop by default, and most of it belongs to what comes before.</summary>
    private static readonly TimeSpan LastEvents = TimeSpan.FromSeconds(2);

    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly ControllerInformers informers;
    private readonly ConfigurationWatch configurations;
    private readonly ControllerOptions options;
    private readonly LeaderElector elector;
    private readonly EventRecorder events;
    private readonly LeaderClient writes;
    private readonly HostedLoop[] followers;
    private readonly HostedLoop leading;
    private readonly CacheSync sync;
    private AllocationLoop? term;

    public ControllerRole(
        ControllerOptions options, KubernetesClient client, TimeProvider time, ILoggerFactory loggers)
    {
        (this.options, this.time) = (options, time);
        logger = loggers.CreateLogger("Clarion.Controller");
        var platform = loggers.CreateLogger("Clarion.Kubernetes");
        informers = new(client, options.Namespace, time, platform);
        configurations = new(informers.Configuration, time);
        sync = new(informers.Services, client, time, logger);
        var election = new LeaderElectionOptions(new(options.Namespace, LeaseNames.Controller), options.Pod)
        {
            // With the time-out of a last write (2 s) and a look at it (2 s) a successor leads 14 s after a crash at
            // the latest, which leaves it a second of the promised 15 to list the Services.
            LeaseDuration = TimeSpan.FromSeconds(10),
            RenewDeadline = TimeSpan.FromSeconds(8),
        };
        elector = new(client, election, time, platform);
        events = new(client, new() { Component = "metallb-controller" }, time, platform);
        writes = new(client, elector);
        // What the whole cluster is told comes from one controller.
        var state = new ConfigurationStateWriter(
            client, options.Namespace, options.Pod, node: null,
            () => elector.IsLeader ? configurations.Current : null, time, logger);
        var gossip = new GossipSecretKeeper(informers.GossipSecret, client, options.Namespace, time, logger);
        followers =
        [
            .. informers.All.Select(LoopOf),
            .. WebhookLoops(client),
            new("configuration", configurations.RunAsync) { LastIteration = () => configurations.LastIteration },
            new("configuration state", state.RunAsync),
            new("gossip secret", gossip.RunAsync) { LastIteration = () => gossip.LastIteration },
            new("events", events.RunAsync),
        ];
        leading = new("leader election", token => elector.RunAsync(LeadAsync, token))
        {
            LastIteration = () => Volatile.Read(ref term)?.LastIteration,
        };
        RoleMetrics.AddTo(Meter, [.. informers.All]);
        ControllerMetrics.AddUnannouncedTo(Meter, () => elector.IsLeader ? informers.Services.Store.Objects : []);
        ConfigurationMetrics.AddTo(Meter, () => configurations.Current);
        ControllerMetrics.AddTo(Meter, writes, () => Volatile.Read(ref term)?.Tally);
    }

    public Meter Meter { get; } = new("Clarion.Controller");

    /// <summary>What is missing before this controller can serve; null when it is ready, whoever leads.</summary>
    public string? NotReady
    {
        get
        {
            var missing = informers.Needed.Where(informer => !informer.IsSynced).Select(informer =>
                $"waiting for {informer.Resource}{(informer.Problem is { } problem ? $": {problem}" : "")}").ToList();
            return missing.Count > 0 ? string.Join("; ", missing)
                : configurations.Current is null ? "waiting for the initial sync"
                : sync.Problem is { } unread ? $"waiting for the list of all Services: {unread}" : null;
        }
    }

    /// <summary>Which loop is stuck; null when all turn.</summary>
    public string? NotLive => followers.Append(leading).FindStuck(time);

    /// <summary>Runs until cancelled; then gives the lease back, so that a successor need not wait.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // The Events of the last moment are written and the lease is released before what they need ends.
        using var platform = new CancellationTokenSource();
        var following = followers.RunAsync(time, logger, platform.Token);
        await new[] { leading }.RunAsync(time, logger, cancellationToken);
        await events.DrainAsync(LastEvents, platform.Token);
        await platform.CancelAsync();
        await following;
    }

    public void Dispose()
    {
        Meter.Dispose();
        configurations.Dispose();
    }

    private static HostedLoop LoopOf(IInformer informer) =>
        new(informer.Resource, informer.RunAsync) { LastIteration = () => informer.LastIteration };

    /// <summary>A standby answers too, and readiness waits for none of these.</summary>
    private HostedLoop[] WebhookLoops(KubernetesClient client)
    {
        if (options.WebhookPort is not { } port)
            return [];
        var certificates = new CertificateKeeper(client, options.Namespace, time, logger);
        var server = new WebhookServer(port, certificates, new(informers, client, options, time), logger);
        return
        [
            .. certificates.Informers.Select(LoopOf),
            new("webhook certificate", certificates.RunAsync) { LastIteration = () => certificates.LastIteration },
            new("webhook", server.RunAsync),
        ];
    }

    private async Task LeadAsync(CancellationToken cancellationToken)
    {
        Log.Leading(logger);
        await Supervisor.RunAsync("allocation", RunTermAsync, time, logger, cancellationToken);
        sync.Problem = null;
        Log.NoLongerLeading(logger);
    }

    private async Task RunTermAsync(CancellationToken cancellationToken)
    {
        await sync.ReachAsync(cancellationToken);
        using var loop = new AllocationLoop(informers, configurations, writes, events, options, time, logger);
        Volatile.Write(ref term, loop);
        try
        {
            await loop.RunAsync(cancellationToken);
        }
        finally
        {
            Volatile.Write(ref term, null);
        }
    }
}
