using System.Collections.Concurrent;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Controller.Allocation;
using Clarion.Health;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Inputs.Flows;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Conditions;

/// <summary>
/// Evaluates the health of the IPs that a changed object or report affects. Only the leader runs it, so the
/// conditions have a single writer and are set even if no speaker is running.
/// </summary>
/// <param name="onChanged">Called when <see cref="TakeUpdate"/> has a result. It must not block.</param>
internal sealed class HealthMonitor(
    ControllerInformers informers,
    ConfigurationMonitor configurations,
    ControllerOptions options,
    TimeProvider time,
    Action onChanged,
    ILogger logger)
{
    /// <summary>
    /// The pause after an evaluation, as a multiple of its duration. It limits the evaluation of a large, busy cluster
    /// to a sixth of one core.
    /// </summary>
    private const int PauseFactor = 5;

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<HealthUpdate> updates = [];

    /// <summary>
    /// The Services that were last evaluated with new IPs. Their verdicts can change with time alone.
    /// </summary>
    private readonly Dictionary<ServiceName, ManagedService> newServices = [];

    private HashSet<ServiceName> changedServices = [];
    private HealthTracker? tracker;
    private ClusterHealth? health;
    private ImmutableDictionary<ServiceName, HealthConditions>? conditions;

    /// <summary>Gets the latest verdict, or null before the first. Any thread may read it.</summary>
    public ClusterHealth? Health => Volatile.Read(ref health);

    /// <summary>Returns the next change of the verdicts or conditions, or null. Any thread may call it.</summary>
    public HealthUpdate? TakeUpdate() => updates.TryDequeue(out var update) ? update : null;

    /// <summary>Runs until canceled. It restarts itself, so that a failing rule cannot interrupt allocation.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Supervisor.RunAsync("health", RunLoopAsync, time, logger, cancellationToken);

    private async Task RunLoopAsync(CancellationToken cancellationToken)
    {
        // A filter returns true if a change can affect every verdict. Otherwise, it records the affected Services.
        using var changes = new ChangeDetector(() => { });
        changes.Watch(informers.Services, change => MarkChanged(change.Before) | MarkChanged(change.After));
        changes.Watch(informers.EndpointSlices, change => MarkChanged(change.Before) || MarkChanged(change.After));
        changes.Watch(informers.Nodes, IsRelevant);
        changes.Watch(informers.SpeakerPods);
        changes.Watch(informers.ControllerPods);
        changes.Watch(informers.SpeakerReports, change => !TryUpdateReport(change.After));
        await informers.EndpointSlices.WaitForSyncAsync(cancellationToken);
        await informers.SpeakerPods.WaitForSyncAsync(cancellationToken);

        var debouncer = new HealthDebouncer(options.HealthGracePeriod, conditions ?? ReadConditions());
        changedServices.UnionWith(debouncer.Conditions.Keys);
        Configuration? evaluatedConfiguration = null;
        string? evaluatedError = null;
        while (true)
        {
            var start = Instant.Now(time);
            var affectsAll = changes.ConsumeChanges();
            MarkAgedServices();
            var error = GetReportsError();
            var configuration = configurations.Current;
            affectsAll |= !ReferenceEquals(configuration, evaluatedConfiguration) || error != evaluatedError;
            if (affectsAll && configuration is not null)
                ReplaceTracker(configuration, error);
            evaluatedConfiguration = configuration;
            evaluatedError = error;
            if (tracker is not null && (affectsAll || changedServices.Count > 0))
                Volatile.Write(ref health, tracker.Evaluate(changedServices));
            if (health is not null)
                PublishConditions(debouncer, health, start);

            var pause = (Instant.Now(time) - start) * PauseFactor;
            await Task.Delay(pause > MinPause ? pause : MinPause, time, cancellationToken);
        }
    }

    private void PublishConditions(HealthDebouncer debouncer, ClusterHealth verdicts, Instant now)
    {
        var changed = debouncer.Update(verdicts, changedServices, now);
        var evaluated = changedServices;
        changedServices = [];
        if (conditions is not null && changed.Count == 0 && evaluated.Count == 0)
            return;
        conditions = debouncer.Conditions;
        updates.Enqueue(new HealthUpdate(conditions, changed, verdicts, evaluated));
        onChanged();
    }

    private void ReplaceTracker(Configuration configuration, string? reportsError)
    {
        changedServices.UnionWith(health?.Services.Keys ?? []);
        // The pools decide whether these Services are left to Cilium, so some may have no verdict yet.
        changedServices.UnionWith(informers.Services.Store.Objects.Where(CiliumAddresses.AreInStatus).Select(GetName));
        var flowServices = informers.Services.Store.Objects.Where(FlowServices.IsOptedIn).ToList();
        var input = HealthInputReader.Read(
            configuration,
            options.LoadBalancerClass,
            flowServices,
            flowServices.Select(GetName).SelectMany(informers.GetSlices),
            [.. informers.Nodes.Store.Objects],
            [.. informers.SpeakerPods.Store.Objects],
            reportsError is null ? [.. informers.SpeakerReports.Store.Objects] : []);
        input = input with
        {
            ReportsError = reportsError,
            DeadEndpointRemovers = HealthInputReader.SelectDeadEndpointRemovers(informers.ControllerPods.Store.Objects),
        };
        tracker = new HealthTracker(input, name => ReadService(name, configuration));
    }

    private ManagedService? ReadService(ServiceName name, Configuration configuration)
    {
        if (FindService(name) is not { } resource)
            return null;
        var service = HealthInputReader
            .ReadService(resource, configuration, options.LoadBalancerClass, informers.GetSlices)?.At(time.GetUtcNow());
        if (service is { HasNewAddresses: true })
            newServices[name] = service;
        return service;
    }

    private void MarkAgedServices()
    {
        var now = time.GetUtcNow();
        foreach (var (name, service) in newServices)
        {
            if (service.At(now).HasNewAddresses)
                continue;
            newServices.Remove(name);
            changedServices.Add(name);
        }
    }

    private Service? FindService(ServiceName name) =>
        informers.Services.Store.TryGet(new ObjectKey(name.Namespace, name.Name), out var service) ? service : null;

    /// <summary>
    /// Returns why the reports are unavailable, or null. During an outage of the API server, the cached reports are as
    /// recent as the other objects and remain in use.
    /// </summary>
    private string? GetReportsError()
    {
        var reports = informers.SpeakerReports;
        if (reports.Error is { Reason: ApiErrorReason.Forbidden or ApiErrorReason.KindNotServed } error)
            return error.Message;
        return reports.IsSynced ? null : "the initial sync is in progress";
    }

    /// <summary>Reads the conditions that the previous leader wrote, so that they stay in place.</summary>
    private ImmutableDictionary<ServiceName, HealthConditions> ReadConditions() => (
        from service in informers.Services.Store.Objects
        let existing = HealthConditions.Read(service)
        where existing != HealthConditions.None
        select KeyValuePair.Create(GetName(service), existing)).ToImmutableDictionary();

    private static ServiceName GetName(Service service) => new(service.Metadata.Key.Namespace, service.Metadata.Name);

    /// <returns>Whether the Service has stable flows, which are planned for all Services together.</returns>
    private bool MarkChanged(Service? service)
    {
        if (service is not { Spec.Type: "LoadBalancer" })
            return false;
        changedServices.Add(GetName(service));
        return FlowServices.IsOptedIn(service);
    }

    /// <summary>Ignores the slices of a Service without a verdict, whose own change is still to come.</summary>
    private bool MarkChanged(EndpointSlice? slice) => slice is not null
        && FactsReader.GetServiceName(slice) is { } name
        && health?.Services.ContainsKey(name) == true
        && MarkChanged(FindService(name));

    private bool TryUpdateReport(SpeakerReport? report) =>
        report is not null && tracker?.TryUpdateReport(report, changedServices) == true;

    /// <summary>Ignores the periodic status updates of the kubelets, and labels that no selector uses.</summary>
    private bool IsRelevant(ObjectChange<Node> change)
    {
        if (change is not { Before: { } before, After: { } after } || configurations.Current is not { } current)
            return true;
        var eligibility = new EligibilityOptions(DrainsOnCordon: true);
        var oldFacts = FactsReader.Read(before, eligibility);
        var newFacts = FactsReader.Read(after, eligibility);
        return (oldFacts with { Labels = newFacts.Labels }) != newFacts
            || current.L2Rules.Any(rule => rule.SelectsNode(oldFacts.Labels) != rule.SelectsNode(newFacts.Labels))
            || current.BgpRules.Any(rule => rule.SelectsNode(oldFacts.Labels) != rule.SelectsNode(newFacts.Labels))
            || current.Peers.Any(peer => peer.SelectsNode(oldFacts.Labels) != peer.SelectsNode(newFacts.Labels))
            || !(before.Status.Addresses ?? []).SequenceEqual(after.Status.Addresses ?? []);
    }
}

/// <summary>The conditions of all unhealthy Services, and the Services that differ from the previous update.</summary>
/// <param name="Evaluated">The Services whose verdicts may differ from the previous update.</param>
internal sealed record HealthUpdate(
    ImmutableDictionary<ServiceName, HealthConditions> Conditions,
    IReadOnlyCollection<ServiceName> Changed,
    ClusterHealth Verdicts,
    IReadOnlyCollection<ServiceName> Evaluated);
