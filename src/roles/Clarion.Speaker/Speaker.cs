using System.Diagnostics.Metrics;
using Clarion.Api.Views;
using Clarion.Hosting.Lifecycle;
using Clarion.Hosting.Loops;
using Clarion.Hosting.Metrics;
using Clarion.Inputs;
using Clarion.Inputs.Reporting;
using Clarion.Kubernetes.Client;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Observing;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker;

/// <summary>
/// The speaker role: follows the API, decides with all other speakers alike who announces what, announces this node's
/// part and tells the API. It owns its loops and starts again any that fails.
/// </summary>
public sealed class Speaker : IDisposable
{
    private readonly ClusterInformers informers;
    private readonly IReadOnlyList<IAnnouncementProtocol> protocols;
    private readonly IReadOnlyList<IPlanFollower> followers;
    private readonly IGossip gossip;
    private readonly KubernetesClient client;
    private readonly SpeakerOptions options;
    private readonly TimeProvider time;
    private readonly ILogger logger;
    private readonly ConfigurationView configurations;
    private readonly ShutdownHandover handOver;
    private readonly List<HostedLoop> loops = [];
    private SpeakerLoop? loop;
    private PlacementInput.HealthSeen? health;

    internal Speaker(
        ClusterInformers informers,
        IReadOnlyList<IPlanFollower> followers,
        IGossip gossip,
        KubernetesClient client,
        SpeakerOptions options,
        TimeProvider time,
        ILogger logger)
    {
        (this.informers, this.followers, this.gossip) = (informers, followers, gossip);
        protocols = [.. followers.OfType<IAnnouncementProtocol>()];
        (this.client, this.options, this.time, this.logger) = (client, options, time, logger);
        handOver = new(gossip, options, time, logger);
        configurations = new(informers.Configuration, () => Volatile.Read(ref loop)?.Signal());
        foreach (var informer in informers.All)
        {
            Add(new(informer.Resource, informer.RunAsync)
            {
                LastIteration = () => informer.LastIteration,
            });
        }

        Add(new("plan", PlanAsync) { LastIteration = () => Volatile.Read(ref loop)?.LastIteration });
        loops.AddRange(followers.SelectMany(follower => follower.Loops));
        RoleMetrics.AddTo(Meter, informers.All);
        ConfigurationMetrics.AddTo(Meter, () => Configuration);
        GossipMetrics.AddTo(Meter, gossip);
        foreach (var follower in followers)
            follower.AddMetrics(Meter);
        Meter.CreateObservableGauge(
            "metallb_speaker_announced", () => Announced, null,
            "1 for each address of a Service that this node is to announce.");
    }

    /// <summary>What is in force; null before the first complete view.</summary>
    internal Configuration? Configuration => configurations.IsComplete ? configurations.Current : null;

    /// <summary>What it counts.</summary>
    public Meter Meter { get; } = new("Clarion.Speaker");

    /// <summary>
    /// What the speaker waits for before it is ready, as a sentence; null when it had its first complete view and its
    /// sockets are open; again a sentence while no interface is usable.
    /// Losing contact with the API server later changes nothing.
    /// </summary>
    public string? NotReadyBecause
    {
        get
        {
            foreach (var informer in informers.Needed)
            {
                if (!informer.IsSynced)
                    return $"waiting for the initial sync of {informer.Resource}: "
                        + (informer.Problem ?? "in progress");
            }

            if (gossip.State.MustBeSilent)
                return ProtocolNotReady ?? "waiting for the other speakers to say which addresses they announce";
            if (Volatile.Read(ref loop) is not { HasView: true })
                return "waiting for the first announcement plan";
            return ProtocolNotReady;
        }
    }

    /// <summary>Which loop is stuck, as a sentence; null when all turn.</summary>
    public string? NotLiveBecause => loops.FindStuck(time);

    /// <summary>What operators may ask, by the path; from any thread.</summary>
    public IReadOnlyDictionary<string, Func<SpeakerView>> Views => protocols.ToDictionary(
        protocol => protocol.ViewPath, protocol => (Func<SpeakerView>)(() => protocol.View with
        {
            Node = options.Node.Value,
            Version = options.Version,
            Time = time.GetUtcNow(),
            NotReadyBecause = NotReadyBecause,
            Decisions = Volatile.Read(ref loop)?.Decisions.Last ?? [],
            LatenessMillis = Math.Round(gossip.Statistics.Lateness.Value.TotalMilliseconds, 1),
            Peers = PeerViewBuilder.Build(gossip),
        }));

    private IEnumerable<Measurement<long>> Announced =>
        from protocol in protocols
        from each in protocol.Announced
        select new Measurement<long>(
            1, new("service", each.Service), new("protocol", protocol.Name), new("node", options.Node),
            new("ip", each.Address));

    private string? ProtocolNotReady =>
        protocols.Select(protocol => protocol.NotReadyBecause).FirstOrDefault(reason => reason is not null);

    /// <summary>
    /// Runs until cancelled. It stops answering last of all: until then another node has taken over, or this node's
    /// next speaker has started.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var end = new CancellationTokenSource();
        using var silence = new CancellationTokenSource();
        var answering = loops.Where(hosted => hosted.IsAnswering).RunAsync(time, logger, silence.Token);
        var deciding = loops.Where(hosted => !hosted.IsAnswering).RunAsync(time, logger, end.Token);
        await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var reason = await StopReasons.AskAsync(client, new(options.Namespace, options.Pod), options.Node, time);
        foreach (var protocol in protocols)
            protocol.PrepareStop(reason);
        await handOver.RunAsync(reason, () => Volatile.Read(ref loop)?.Own.Placements.Count ?? 0);
        await end.CancelAsync();
        await deciding;
        await silence.CancelAsync();
        await answering;
    }

    /// <summary>After <see cref="RunAsync(CancellationToken)"/> has ended.</summary>
    public void Dispose()
    {
        Meter.Dispose();
        configurations.Dispose();
        foreach (var follower in followers)
            follower.Dispose();
    }

    /// <summary>Adds a loop of somebody else's, before <see cref="RunAsync(CancellationToken)"/>.</summary>
    /// <param name="name">For logs.</param>
    /// <param name="runAsync">One life of it; ends when cancelled.</param>
    public void Add(string name, Func<CancellationToken, Task> runAsync) => Add(new(name, runAsync));

    /// <summary>Adds a loop, before <see cref="RunAsync(CancellationToken)"/>.</summary>
    internal void Add(HostedLoop hosted) => loops.Add(hosted);

    /// <summary>Says how this node is; from any thread.</summary>
    internal void Tell(PlacementInput.HealthSeen present)
    {
        Volatile.Write(ref health, present);
        Volatile.Read(ref loop)?.Signal();
    }

    /// <summary>
    /// Each life begins without knowledge; what was announced stays so until it has a view again.
    /// </summary>
    private async Task PlanAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            using var life = new SpeakerLoop(informers, configurations, followers, gossip, options, time, logger)
            {
                Health = () => Volatile.Read(ref health),
            };
            Volatile.Write(ref loop, life);
            await life.RunAsync(cancellationToken);
        }
    }
}
