using System.Collections.Concurrent;
using System.Threading.Channels;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Controller.Conditions;
using Clarion.Controller.Reporting;
using Clarion.Health;
using Clarion.Hosting.Loops;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Kubernetes.Client;
using Clarion.Model.Services;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.StatusUpdates;

/// <summary>
/// Writes allocation outcomes to the status of Services. It sends one PATCH per change, has at most one write in flight
/// per Service, and skips Services that are up to date. The allocation loop owns all state, and <see cref="RunAsync"/>
/// only sends the requests.
/// </summary>
/// <param name="time">The clock for the <c>lastTransitionTime</c> of conditions.</param>
/// <param name="notify">Called when a write has completed and <see cref="ProcessQueue"/> should run.</param>
internal sealed class ServiceWriter(
    LeaderClient client, ServiceReporter reporter, TimeProvider time, Action notify, ILogger logger)
{
    /// <summary>
    /// The limit for concurrent writes. More concurrency only adds latency on an API server with two cores: 360
    /// writes/s were measured with 1 in flight, 1,090/s with 32 and 870/s with 128.
    /// </summary>
    private const int MaxInFlight = 32;

    private readonly Channel<ServiceStatusWrite> pendingWrites = Channel.CreateBounded<ServiceStatusWrite>(MaxInFlight);

    /// <summary>The completed writes. The result is null if leadership was lost before the request was sent.</summary>
    private readonly ConcurrentQueue<(ServiceStatusWrite Write, ApiResult<Service>? Result)> results = [];

    /// <summary>
    /// The version of each Service that the allocator received. Each write is conditional on that version, because the
    /// allocator based its outcome on it.
    /// </summary>
    private readonly Dictionary<ServiceName, TrackedService> services = [];
    private readonly HashSet<ServiceName> servicesWithoutAddress = [];
    private readonly HashSet<ServiceName> inFlight = [];
    private readonly WorkQueue<ServiceName> queue = new(TrackedService.Backoff);
    private ImmutableDictionary<ServiceName, HealthConditions>? health;
    private ClusterHealth? verdicts;

    /// <summary>Gets the time at which the next delayed write is due, or null if there is none.</summary>
    public Instant? NextDeadline => queue.NextDeadline;

    /// <summary>Gets the number of LoadBalancer Services that have no address.</summary>
    public int WaitingCount => servicesWithoutAddress.Count;

    /// <summary>
    /// Sends queued writes until canceled. An exception from a write also ends the task, because the write would
    /// otherwise stay in flight forever.
    /// </summary>
    public Task RunAsync(CancellationToken cancellationToken) => Parallel.ForEachAsync(
        pendingWrites.Reader.ReadAllAsync(cancellationToken),
        new ParallelOptions { MaxDegreeOfParallelism = MaxInFlight, CancellationToken = cancellationToken },
        SendAsync);

    /// <summary>Sets the desired allocation of a Service and queues the Service for an update.</summary>
    public void SetDesired(in AllocationOutcome outcome)
    {
        if (!services.TryGetValue(outcome.Service, out var service))
            return; // The Service was deleted after the allocator processed it.
        if (outcome is { Addresses.Count: 0, IsUnmanaged: false })
            servicesWithoutAddress.Add(outcome.Service);
        else
            servicesWithoutAddress.Remove(outcome.Service);
        service.Outcome = outcome;
        queue.Add(outcome.Service);
    }

    /// <summary>
    /// Sets the conditions of the unhealthy Services. Until the first call, existing conditions are left unchanged.
    /// </summary>
    public void SetHealth(HealthUpdate update, Instant now)
    {
        // Check every Service the first time, because any of them may have a stale condition.
        var affected = health is null ? services.Keys : update.Changed;
        health = update.Conditions;
        foreach (var name in affected)
        {
            services.GetValueOrDefault(name)?.ResetWriteHistory();
            queue.Add(name);
        }

        verdicts = update.Verdicts;
        foreach (var name in update.Evaluated)
        {
            var verdict = verdicts.Services.GetValueOrDefault(name);
            if (services.TryGetValue(name, out var service) && service.NewAddresses.Observe(verdict, now))
                queue.Add(name);
        }
    }

    /// <summary>
    /// Records a new version of a Service and, if the Service is already tracked, queues it for a status check.
    /// </summary>
    public void OnServiceUpdated(ServiceName name, Service service)
    {
        if (services.TryGetValue(name, out var tracked) && tracked.Latest.Metadata.Uid == service.Metadata.Uid)
        {
            tracked.OnServiceUpdated(service);
            queue.Add(name);
            return;
        }

        Remove(name);
        services[name] = new TrackedService(service);
    }

    /// <summary>Stops tracking a Service that was deleted or is no longer managed by this controller.</summary>
    public void Remove(ServiceName service)
    {
        services.Remove(service);
        servicesWithoutAddress.Remove(service);
        queue.Forget(service);
    }

    /// <summary>Processes completed writes and starts the writes that are due.</summary>
    public void ProcessQueue(Instant now)
    {
        while (results.TryDequeue(out var completed))
            CompleteWrite(completed.Write, completed.Result, now);
        queue.AddDue(now);
        while (inFlight.Count < MaxInFlight && queue.TryTake(out var name))
            StartWrite(name, now);
    }

    private void StartWrite(ServiceName name, Instant now)
    {
        // Changes that arrive while a write is in flight are processed after it completes.
        if (inFlight.Contains(name) || !services.TryGetValue(name, out var service)
            || service.Outcome is not { } outcome)
            return;
        var desired = DesiredServiceStatus.FromOutcome(outcome);
        if (outcome.Reason == AllocationReason.AssignedByCilium)
        {
            service.ForgetAddresses();
        }
        else
        {
            desired = desired with
            {
                Health = GetDesiredHealth(name, service.Latest),
                Conflict = service.Conflicts.Update(service.Latest, desired.Ingress, now),
                InService = UpdateNewAddresses(name, service, desired.Ingress, now),
            };
        }

        if (desired.Matches(service.Latest))
        {
            if (Instant.Earliest(service.Conflicts.EndsAt, service.NewAddresses.ConfirmsAt) is { } nextChange)
                queue.AddAt(name, nextChange);
            return;
        }

        if (service.ShouldBackOff(now, out var startedBackoff))
        {
            if (startedBackoff)
                queue.AddAt(name, service.BackoffUntil!.Value);
            return;
        }

        inFlight.Add(name);
        var isQueued = pendingWrites.Writer.TryWrite(new ServiceStatusWrite(service.Latest, outcome, desired));
        Invariant.Check(isQueued, "the channel has capacity for every write in flight");
    }

    private Condition? UpdateNewAddresses(
        ServiceName name, TrackedService service, IReadOnlyList<string>? ingress, Instant now)
    {
        if (service.NewAddresses.ConfirmsAt <= now)
            service.ResetWriteHistory();
        var condition = service.NewAddresses.Update(service.Latest, ingress, now);
        service.NewAddresses.Observe(verdicts?.Services.GetValueOrDefault(name), now);
        return condition;
    }

    private HealthConditions GetDesiredHealth(ServiceName name, Service service) =>
        health is null ? HealthConditions.Read(service) : health.GetValueOrDefault(name, HealthConditions.None);

    private async ValueTask SendAsync(ServiceStatusWrite write, CancellationToken cancellationToken)
    {
        var patch = StatusPatch.Create(write.Service, write.Desired, time.GetUtcNow());
        var response = await client.PatchAsync(Kinds.Service, write.Service.Metadata.Key, patch, cancellationToken);
        results.Enqueue((write, response));
        notify();
    }

    private void CompleteWrite(ServiceStatusWrite write, ApiResult<Service>? result, Instant now)
    {
        var name = write.Outcome.Service;
        inFlight.Remove(name);
        if (!services.TryGetValue(name, out var service))
            return;
        if (service.Latest.Metadata.Uid != write.Service.Metadata.Uid)
        {
            queue.Add(name);
        }
        else if (result is not { } response)
        {
            // This process was not the leader. Retry in case the Lease is renewed, because nothing else would queue the
            // write again.
            queue.Retry(name, now);
        }
        else if (response.TryGet(out var updated, out var error))
        {
            service.OnWriteSucceeded(write, updated, now);
            reporter.Report(write);
            queue.Forget(name);
            queue.Add(name);
        }
        else if (error.Reason is ApiErrorReason.NotFound or ApiErrorReason.Conflict)
        {
            // The write was based on a stale version. Retry now if the watch has already delivered a newer version.
            // Otherwise, the next watch event queues the retry.
            if (service.Latest.Metadata.ResourceVersion != write.Service.Metadata.ResourceVersion)
                queue.Add(name);
        }
        else if (queue.Retry(name, now) == 1)
        {
            Log.ServiceStatusUpdateFailed(logger, name, error.Message);
        }
    }
}

/// <summary>Describes one pending write to a Service's status.</summary>
/// <param name="Service">
/// The version of the Service that the outcome is based on. Its resourceVersion is the precondition of the write.
/// </param>
/// <param name="Outcome">The allocation result.</param>
/// <param name="Desired">The status that represents the outcome.</param>
internal sealed record ServiceStatusWrite(Service Service, AllocationOutcome Outcome, DesiredServiceStatus Desired);
