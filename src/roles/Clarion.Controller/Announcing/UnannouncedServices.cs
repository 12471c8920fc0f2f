using Clarion.Controller.Allocating;
using Clarion.Controller.Writing;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;

namespace Clarion.Controller.Announcing;

/// <summary>
/// Finds the Services that no node announces. Every speaker plans for the whole cluster; this is the same plan on the
/// same facts, and the leader's alone to tell: one writer, also where no speaker runs.
/// </summary>
/// <param name="changed">Called when <see cref="Current"/> is another one; must not block.</param>
internal sealed class UnannouncedServices(
    ControllerInformers informers,
    ConfigurationWatch configurations,
    ControllerOptions options,
    TimeProvider time,
    Action changed)
{
    private static readonly TimeSpan PublishInterval = TimeSpan.FromSeconds(1);

    private readonly List<PlacementInput> inputs = [];
    private readonly Outbox<ServicePlacement> changes = new();
    private readonly Dictionary<ServiceName, Instant> since = [];
    private readonly Queue<(Instant Since, ServiceName Service)> waiting = [];
    private ImmutableDictionary<ServiceName, PlacementReason> told =
        ImmutableDictionary<ServiceName, PlacementReason>.Empty;

    private ImmutableDictionary<ServiceName, PlacementReason>? current;
    private Configuration? configuration;
    private Instant publishedAt;

    /// <summary>The Services that nobody announces, each with the reason; null while that is not known.</summary>
    public ImmutableDictionary<ServiceName, PlacementReason>? Current => Volatile.Read(ref current);

    private Instant? NextTold => configuration is not null && !ReferenceEquals(told, current)
        ? publishedAt + PublishInterval
        : waiting.TryPeek(out var first) ? TellAt(first.Since) : null;

    /// <summary>Runs until cancelled; plans anew when the speakers are started with another option.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var signal = new LoopSignal(time);
        configurations.Changed += signal.Set;
        try
        {
            await informers.SpeakerPods.WaitForSyncAsync(cancellationToken);
            while (true)
                await FollowAsync(signal, Eligibility, cancellationToken);
        }
        finally
        {
            configurations.Changed -= signal.Set;
        }
    }

    private async Task FollowAsync(
        LoopSignal signal, EligibilityOptions eligibility, CancellationToken cancellationToken)
    {
        var planner = new Planner(options.OrphanGrace);
        using var watch = new PlacementWatch(
            new(informers.Services, informers.EndpointSlices, informers.Nodes, informers.SpeakerPods),
            new(options.LoadBalancerClass, eligibility), time, signal.Set);
        configuration = null;
        inputs.Clear();
        since.Clear();
        waiting.Clear();
        told = ImmutableDictionary<ServiceName, PlacementReason>.Empty;
        while (eligibility == Eligibility)
        {
            var now = Instant.Now(time);
            watch.Drain(inputs);
            if (watch.IsSynced && configurations.Current is { } present)
                Plan(planner, present, now);
            await signal.WaitAsync(Instant.Earlier(planner.NextDeadline, NextTold), cancellationToken);
        }
    }

    private void Plan(Planner planner, Configuration present, Instant now)
    {
        if (!ReferenceEquals(present, configuration))
            inputs.Add(new PlacementInput.ConfigurationSeen(configuration = present));
        planner.Handle(inputs, now, changes);
        inputs.Clear();
        var next = told.ToBuilder();
        foreach (var placement in changes.Items)
            Note(placement, now, next);
        changes.Clear();
        while (waiting.TryPeek(out var first) && TellAt(first.Since) <= now)
        {
            waiting.Dequeue();
            if (since.TryGetValue(first.Service, out var start) && start == first.Since)
                next[first.Service] = planner.Placements[first.Service].Reason;
        }

        told = next.ToImmutable();
        Publish(now);
    }

    /// <summary>Whoever is told looks at all of them, so many changes are told together.</summary>
    private void Publish(Instant now)
    {
        if (ReferenceEquals(told, current) || (current is not null && now < publishedAt + PublishInterval))
            return;
        publishedAt = now;
        Volatile.Write(ref current, told);
        changed();
    }

    private void Note(
        ServicePlacement placement, Instant now, ImmutableDictionary<ServiceName, PlacementReason>.Builder next)
    {
        var name = placement.Service;
        if (placement.IsAnnounced || placement.Reason == PlacementReason.NoAddress)
        {
            since.Remove(name);
            next.Remove(name);
        }
        else if (!since.TryAdd(name, now))
        {
            if (next.ContainsKey(name))
                next[name] = placement.Reason;
        }
        else if (IsTold(name))
        {
            next[name] = placement.Reason;
        }
        else
        {
            waiting.Enqueue((now, name));
        }
    }

    private Instant TellAt(Instant start) => start + options.UnannouncedPatience;

    /// <summary>Whether a controller before this one said so: it stays said.</summary>
    private bool IsTold(ServiceName name) =>
        informers.Services.Store.TryGet(new(name.Namespace, name.Name), out var service)
        && WantedStatus.AnnouncedOf(service) is not null;

    private EligibilityOptions Eligibility => EligibilityOptions.Of(informers.SpeakerPods.Store.Objects);
}
