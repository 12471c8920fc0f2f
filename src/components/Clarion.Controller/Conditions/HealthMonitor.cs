using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Controller.Allocation;
using Clarion.Health;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Conditions;

/// <summary>
/// Evaluates the health of every IP whenever a relevant object or a report changes. Only the leader runs it, so the
/// conditions have a single writer and are set even if no speaker is running.
/// </summary>
/// <param name="onChanged">Called when <see cref="Conditions"/> is replaced. It must not block.</param>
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

    private ClusterHealth? health;
    private ImmutableDictionary<ServiceName, HealthConditions>? conditions;

    /// <summary>Gets the latest verdict, or null before the first. Any thread may read it.</summary>
    public ClusterHealth? Health => Volatile.Read(ref health);

    /// <summary>Gets the conditions of the unhealthy Services, or null before the first verdict.</summary>
    public ImmutableDictionary<ServiceName, HealthConditions>? Conditions => Volatile.Read(ref conditions);

    /// <summary>Runs until canceled. It restarts itself, so that a failing rule cannot interrupt allocation.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        Supervisor.RunAsync("health", RunLoopAsync, time, logger, cancellationToken);

    private async Task RunLoopAsync(CancellationToken cancellationToken)
    {
        using var changes = new ChangeDetector(() => { });
        changes.Watch(informers.Services, change => IsLoadBalancer(change.Before) || IsLoadBalancer(change.After));
        changes.Watch(informers.EndpointSlices, change => IsRelevant(change.Before) || IsRelevant(change.After));
        changes.Watch(informers.Nodes, IsRelevant);
        changes.Watch(informers.SpeakerPods);
        changes.Watch(informers.ControllerPods);
        changes.Watch(informers.SpeakerReports);
        await informers.EndpointSlices.WaitForSyncAsync(cancellationToken);
        await informers.SpeakerPods.WaitForSyncAsync(cancellationToken);

        var debouncer = new HealthDebouncer(options.HealthGracePeriod);
        Configuration? evaluatedConfiguration = null;
        string? evaluatedError = null;
        while (true)
        {
            var start = Instant.Now(time);
            var error = GetReportsError();
            var configuration = configurations.Current;
            var hasChanged = changes.ConsumeChanges() || !ReferenceEquals(configuration, evaluatedConfiguration)
                || error != evaluatedError;
            if (hasChanged && configuration is not null)
                Volatile.Write(ref health, Evaluate(configuration, error));
            evaluatedConfiguration = configuration;
            evaluatedError = error;
            if (health is not null && (hasChanged || debouncer.NextDeadline <= start))
            {
                Volatile.Write(ref conditions, debouncer.Update(health, conditions ?? ReadConditions(), start));
                onChanged();
            }

            var pause = (Instant.Now(time) - start) * PauseFactor;
            await Task.Delay(pause > MinPause ? pause : MinPause, time, cancellationToken);
        }
    }

    private ClusterHealth Evaluate(Configuration configuration, string? reportsError)
    {
        var input = HealthInputReader.Read(
            configuration,
            options.LoadBalancerClass,
            informers.Services.Store.Objects,
            informers.EndpointSlices.Store.Objects,
            [.. informers.Nodes.Store.Objects],
            [.. informers.SpeakerPods.Store.Objects],
            reportsError is null ? [.. informers.SpeakerReports.Store.Objects] : []);
        return HealthEvaluator.Evaluate(input with
        {
            ReportsError = reportsError,
            DeadEndpointRemovers = HealthInputReader.SelectDeadEndpointRemovers(informers.ControllerPods.Store.Objects),
        });
    }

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
        select KeyValuePair.Create(new ServiceName(service.Metadata.Key.Namespace, service.Metadata.Name), existing))
        .ToImmutableDictionary();

    private static bool IsLoadBalancer(Service? service) => service?.Spec.Type == "LoadBalancer";

    private bool IsRelevant(EndpointSlice? slice) => slice is not null
        && FactsReader.GetServiceName(slice) is { } name
        && informers.Services.Store.TryGet(new ObjectKey(name.Namespace, name.Name), out var service)
        && IsLoadBalancer(service);

    /// <summary>Ignores the periodic status updates of the kubelets.</summary>
    private static bool IsRelevant(ObjectChange<Node> change)
    {
        if (change is not { Before: { } before, After: { } after })
            return true;
        var eligibility = new EligibilityOptions(DrainsOnCordon: true);
        return FactsReader.Read(before, eligibility) != FactsReader.Read(after, eligibility)
            || !(before.Status.Addresses ?? []).SequenceEqual(after.Status.Addresses ?? []);
    }
}
