using System.Collections.Concurrent;
using System.Threading.Channels;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Controller.Reporting;
using Clarion.Hosting.Loops;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Kubernetes.Client;
using Clarion.Model.Services;
using Clarion.Placement.Reasons;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Writing;

/// <summary>
/// Makes every Service say what the allocator decided: one PATCH per change, one at a time for a Service, none when it
/// says so already. The allocation loop owns it; only the sending is done by <see cref="RunAsync"/>.
/// </summary>
/// <param name="time">The time that conditions show.</param>
/// <param name="notify">Called when <see cref="Pump"/> has a result to take.</param>
internal sealed class ServiceWriter(
    LeaderClient client, ServiceReporter reporter, TimeProvider time, Action notify, ILogger logger)
{
    /// <summary>
    /// Beyond this an API server on two cores answers each write later and all of them no sooner
    /// (1 in flight 360 writes/s, 32 in flight 1,090/s, 128 in flight 870/s).
    /// </summary>
    private const int InFlightMax = 32;

    private readonly Channel<WriteOrder> orders = Channel.CreateBounded<WriteOrder>(InFlightMax);

    /// <summary>What became of them; no answer when leadership ended before one was sent.</summary>
    private readonly ConcurrentQueue<(WriteOrder Order, ApiResult<Service>? Answer)> results = [];

    /// <summary>The Services as the allocator was told of them: a write is guarded by what was decided about.</summary>
    private readonly Dictionary<ServiceName, TrackedService> services = [];
    private readonly HashSet<ServiceName> waiting = [];
    private readonly HashSet<ServiceName> inFlight = [];
    private readonly WorkQueue<ServiceName> queue = new(TrackedService.Backoff);
    private ImmutableDictionary<ServiceName, PlacementReason>? unannounced;

    /// <summary>When a write that was put off is due.</summary>
    public Instant? NextDeadline => queue.NextDeadline;

    /// <summary>How many Services of type LoadBalancer have no address.</summary>
    public int WaitingCount => waiting.Count;

    /// <summary>Sends what is ordered, until cancelled or until one fails: that would be in flight for good.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => Parallel.ForEachAsync(
        orders.Reader.ReadAllAsync(cancellationToken),
        new ParallelOptions { MaxDegreeOfParallelism = InFlightMax, CancellationToken = cancellationToken },
        SendAsync);

    /// <summary>Notes what a Service has from now on.</summary>
    public void Want(in AllocationOutcome outcome)
    {
        if (!services.TryGetValue(outcome.Service, out var service))
            return; // Deleted since it was decided about.
        if (outcome is { Addresses.Count: 0, Reason: not AllocationReason.NotLoadBalancer })
            waiting.Add(outcome.Service);
        else
            waiting.Remove(outcome.Service);
        service.Outcome = outcome;
        queue.Add(outcome.Service);
    }

    /// <summary>Notes which Services nobody announces; null: not known, and what they say about it stays.</summary>
    public void Note(ImmutableDictionary<ServiceName, PlacementReason>? present)
    {
        if (ReferenceEquals(present, unannounced))
            return;
        var before = unannounced;
        unannounced = present;
        // The first time, a Service may say what is no longer so.
        foreach (var name in before is null ? services.Keys : present!.Except(before).Union(before.Except(present!))
            .Select(entry => entry.Key))
        {
            services.GetValueOrDefault(name)?.ForgetWrites();
            queue.Add(name);
        }
    }

    /// <summary>Takes over a Service that changed, and looks whether it says what it should.</summary>
    public void See(ServiceName name, Service service)
    {
        if (services.TryGetValue(name, out var known) && known.Newest.Metadata.Uid == service.Metadata.Uid)
        {
            known.See(service);
            queue.Add(name);
            return;
        }

        Forget(name);
        services[name] = new(service);
    }

    /// <summary>A Service is gone, or no longer ours.</summary>
    public void Forget(ServiceName service)
    {
        services.Remove(service);
        waiting.Remove(service);
        queue.Forget(service);
    }

    /// <summary>Takes results and starts what is due.</summary>
    public void Pump(Instant now)
    {
        while (results.TryDequeue(out var result))
            Finish(result.Order, result.Answer, now);
        queue.AddDue(now);
        while (inFlight.Count < InFlightMax && queue.TryTake(out var name))
            Start(name, now);
    }

    private void Start(ServiceName name, Instant now)
    {
        // What comes while a write is in flight is looked at when that is done.
        if (inFlight.Contains(name) || !services.TryGetValue(name, out var service)
            || service.Outcome is not { } outcome)
            return;
        var wanted = WantedStatus.Of(outcome) with { Announced = AnnouncedOf(name, service.Newest) };
        if (wanted.IsStatusOf(service.Newest))
            return;
        if (service.IsHeldBack(now, out var isNew))
        {
            if (isNew)
                queue.AddAt(name, service.HeldUntil!.Value);
            if (isNew && service.UndoneCount == 1)
                Log.Contested(logger, name);
            return;
        }

        inFlight.Add(name);
        Invariant.Check(
            orders.Writer.TryWrite(new(service.Newest, outcome, wanted)), "there is room for every write in flight");
    }

    private Condition? AnnouncedOf(ServiceName name, Service service) =>
        unannounced is null ? WantedStatus.AnnouncedOf(service)
            : unannounced.TryGetValue(name, out var reason) ? WantedStatus.NotAnnounced(reason) : null;

    private async ValueTask SendAsync(WriteOrder order, CancellationToken cancellationToken)
    {
        var patch = StatusPatch.Of(order.Service, order.Wanted, time.GetUtcNow());
        var answer = await client.PatchAsync(Kinds.Service, order.Service.Metadata.Key, patch, cancellationToken);
        results.Enqueue((order, answer));
        notify();
    }

    private void Finish(WriteOrder order, ApiResult<Service>? result, Instant now)
    {
        var name = order.Outcome.Service;
        inFlight.Remove(name);
        if (!services.TryGetValue(name, out var service))
            return;
        if (service.Newest.Metadata.Uid != order.Service.Metadata.Uid)
        {
            queue.Add(name);
        }
        else if (result is not { } answer)
        {
            // Leadership is renewed later, or this term ends: either way nothing else would bring the write back.
            queue.Retry(name, now);
        }
        else if (answer.TryGet(out var returned, out var error))
        {
            service.Note(order, returned, now);
            reporter.Tell(order);
            queue.Forget(name);
            queue.Add(name);
        }
        else if (error.Reason is ApiErrorReason.NotFound or ApiErrorReason.Conflict)
        {
            // Decided about a state that is past. The watch brings the present one, or has brought it already.
            if (service.Newest.Metadata.ResourceVersion != order.Service.Metadata.ResourceVersion)
                queue.Add(name);
        }
        else if (queue.Retry(name, now) == 1)
        {
            Log.StatusNotWritten(logger, name, error.Message);
        }
    }
}

/// <summary>One write to do.</summary>
/// <param name="Service">The Service as it was decided about; its resourceVersion guards the write.</param>
/// <param name="Outcome">What it has from now on.</param>
/// <param name="Wanted">The same as the Service should say it.</param>
internal sealed record WriteOrder(Service Service, AllocationOutcome Outcome, WantedStatus Wanted);
