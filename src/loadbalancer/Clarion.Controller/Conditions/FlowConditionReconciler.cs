using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Controller.StatusUpdates;
using Clarion.Health;
using Clarion.Health.Flows;
using Clarion.Hosting.Loops;
using Clarion.Inputs.Flows;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;

namespace Clarion.Controller.Conditions;

/// <summary>
/// Maintains the StableFlows condition on each Service that opts in to stable flows. The condition shows the part of
/// the Service's health verdict that concerns stable flows.
/// </summary>
/// <param name="getHealth">Returns the latest verdict, or null before the first.</param>
internal sealed class FlowConditionReconciler(
    ControllerInformers informers,
    Func<ClusterHealth?> getHealth,
    LeaderClient client,
    ControllerOptions options,
    TimeProvider time)
{
    private const string Unknown = "Unknown";

    /// <summary>The delay between passes. It batches changes and grows after failed writes.</summary>
    private static readonly Backoff WriteBackoff = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromMinutes(1));

    /// <summary>
    /// How long a True condition outlasts missing reports. Each speaker restart would otherwise rewrite every Service.
    /// </summary>
    private static readonly TimeSpan UnknownGracePeriod = TimeSpan.FromMinutes(1);

    private readonly Dictionary<ObjectKey, Service> relevantServices = [];
    private Dictionary<ObjectKey, Instant> unknownSince = [];

    /// <summary>Runs until canceled. It is idle until the first Service opts in.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var signal = new LoopSignal(time);
        using var changes = new ChangeDetector(signal.Set);
        changes.Watch(informers.Services, Track);
        while (!changes.ConsumeChanges())
            await signal.WaitAsync(null, cancellationToken);

        ClusterHealth? writtenHealth = null;
        var failures = 0;
        while (true)
        {
            var needsPass = changes.ConsumeChanges() || failures > 0 || unknownSince.Count > 0;
            if (getHealth() is { } health && (needsPass || !ReferenceEquals(health, writtenHealth)))
            {
                failures = await TryWriteConditionsAsync(health, cancellationToken) ? 0 : failures + 1;
                writtenHealth = health;
            }

            await Task.Delay(WriteBackoff.GetDelay(failures), time, cancellationToken);
        }
    }

    private async Task<bool> TryWriteConditionsAsync(ClusterHealth health, CancellationToken cancellationToken)
    {
        var now = Instant.Now(time);
        var previouslyUnknownSince = unknownSince;
        unknownSince = [];
        var allSucceeded = true;
        foreach (var (key, service) in relevantServices)
        {
            var current = FlowNodes.FindCondition(service.Status.Conditions);
            var flows = health.Services.GetValueOrDefault(new ServiceName(key.Namespace, key.Name))?.Flows;
            var desired = flows is null ? null : CreateCondition(flows);
            if (current?.Message == desired?.Message)
                continue;
            if (current?.Status == ConditionTypes.True && desired?.Status == Unknown)
            {
                unknownSince[key] = previouslyUnknownSince.GetValueOrDefault(key, now);
                if (now - unknownSince[key] < UnknownGracePeriod)
                    continue;
            }

            var patch = StatusPatch.CreateForCondition(ConditionTypes.StableFlows, current, desired, time.GetUtcNow());
            var result = await client.PatchAsync(Kinds.Service, key, patch, cancellationToken);
            allSucceeded &= result is { Error: null or { Reason: ApiErrorReason.NotFound } };
        }

        return allSucceeded;
    }

    /// <summary>Updates the set of relevant Services, and returns whether the changed Service is in it.</summary>
    private bool Track(ObjectChange<Service> change)
    {
        relevantServices.Remove(change.Key);
        return IsRelevant(change.After) && relevantServices.TryAdd(change.Key, change.After!);
    }

    /// <summary>
    /// Returns whether the Service opts in or still has the condition, and is not a LoadBalancer of another class.
    /// </summary>
    private bool IsRelevant(Service? service) => service is not null
        && (FlowServices.IsOptedIn(service) || FlowNodes.FindCondition(service.Status.Conditions) is not null)
        && (service.Spec.Type != "LoadBalancer" || ServiceParser.IsManaged(service, options.LoadBalancerClass));

    private static Condition CreateCondition(FlowHealth flows) => new()
    {
        Type = ConditionTypes.StableFlows,
        Status = flows.Cause?.Effect switch
        {
            null => ConditionTypes.True,
            DiagnosticEffect.Unknown => Unknown,
            _ => "False",
        },
        Reason = flows.Reason.Code,
        Message = flows.Message,
    };
}
