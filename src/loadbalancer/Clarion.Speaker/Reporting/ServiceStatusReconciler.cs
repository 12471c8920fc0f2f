using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Reporting;

/// <summary>
/// Reconciles this node's status objects of one kind (ServiceL2Status or ServiceBGPStatus). It writes only differences,
/// in small batches, and retries failures. A Service that is over its budget waits and is then written in its latest
/// state, so flapping causes a bounded number of writes. Only one loop may call this type.
/// </summary>
/// <param name="informer">
/// The informer for the status objects. It must have the index <see cref="ClusterInformers.ServiceIndex"/>.
/// </param>
internal sealed class ServiceStatusReconciler<TStatus>(
    KubernetesClient client,
    StatusKind<TStatus> kind,
    Informer<TStatus> informer,
    Informer<Node> nodes,
    SpeakerOptions options,
    TimeProvider time,
    ILogger logger)
    where TStatus : class, IServiceStatus
{
    /// <summary>
    /// The number of Services whose status is written concurrently. The limit keeps updates fast after a failover
    /// without overloading the API server.
    /// </summary>
    private const int MaxConcurrency = 8;

    /// <summary>The number of updates of one Service without a delay, which allows three moves and returns.</summary>
    private const int ServiceBurst = 6;

    /// <summary>The number of updates of all Services without a delay, which covers most failovers.</summary>
    private const int NodeBurst = 1000;

    private static readonly TimeSpan ServiceUpdateInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan NodeUpdateInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan SyncPollInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PermanentErrorRetryDelay = TimeSpan.FromMinutes(1);

    private readonly WorkQueue<ServiceName> queue = new(
        new Backoff(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(15)));
    private readonly StatusOverlay<TStatus> overlay = new();
    private readonly WriteBudget nodeBudget = new(NodeBurst, NodeUpdateInterval);
    private readonly Dictionary<ServiceName, WriteBudget> serviceBudgets = [];
    private bool isThrottled;
    private long failureCount;

    /// <summary>When the next delayed write is due, or null if there is none.</summary>
    public Instant? NextDeadline => isThrottled ? nodeBudget.AvailableAt : queue.NextDeadline;

    /// <summary>The number of failed writes, including those that were retried. Safe to read from any thread.</summary>
    public long FailureCount => Volatile.Read(ref failureCount);

    /// <summary>Queues a Service whose desired status changed.</summary>
    public void Enqueue(ServiceName service) => queue.Add(service);

    public void OnStatusChanged(in ObjectChange<TStatus> change)
    {
        if ((change.After ?? change.Before) is not { } status || FactsReader.GetServiceName(status) is not { } service)
            return;
        overlay.OnChanged(service, change.Key, change.After);
        queue.Add(service);
    }

    /// <summary>Reconciles the next batch of queued Services. Returns false if there was nothing to process.</summary>
    /// <param name="getDesiredStatus">Returns the desired status of a Service that is within its budget.</param>
    public async Task<bool> ReconcileBatchAsync(
        Func<ServiceName, DesiredAnnouncement> getDesiredStatus, CancellationToken cancellationToken)
    {
        var now = Instant.Now(time);
        queue.AddDue(now);
        isThrottled = now < nodeBudget.AvailableAt;
        var batch = new List<PendingWrite>();
        while (!isThrottled && batch.Count < MaxConcurrency && queue.TryTake(out var service))
        {
            if (serviceBudgets.TryGetValue(service, out var budget) && now < budget.AvailableAt)
                queue.AddAt(service, budget.AvailableAt);
            else if (StartWrite(service, getDesiredStatus(service), now, cancellationToken) is { } write)
                batch.Add(write);
        }

        foreach (var write in batch)
        {
            var (error, created) = await write.Result;
            if (created is not null)
                overlay.OnCreated(write.Service, created, Instant.Now(time));
            RecordResult(write, error, Instant.Now(time));
        }

        return batch.Count > 0;
    }

    /// <summary>Starts writing the changes of a Service. Returns null if there is nothing to write now.</summary>
    private PendingWrite? StartWrite(
        ServiceName service, DesiredAnnouncement desired, Instant now, CancellationToken cancellationToken)
    {
        if (!informer.IsSynced)
        {
            queue.AddAt(service, now + SyncPollInterval);
            return null;
        }

        var desiredObject = new DesiredStatusObject(
            options.Namespace, options.Node.Value, CreateNodeOwnerReference(), service, desired.Names);
        var existing = overlay.Merge(
            informer.Store.Find(ClusterInformers.ServiceIndex, service.ToString()), service, now);
        var changes = StatusChanges<TStatus>.Compute(existing, desired.IsAnnounced, desiredObject);
        if (changes.IsEmpty)
        {
            ScheduleCleanup(service, now);
            return null;
        }

        nodeBudget.Spend(now);
        return new PendingWrite(service, changes, changes.WriteAsync(client, kind, desiredObject, cancellationToken));
    }

    /// <summary>
    /// Visits a Service again when its budget can be forgotten or its tracked object expires. If an object is deleted
    /// right after its creation, the subscription coalesces both changes and never queues the Service.
    /// </summary>
    private void ScheduleCleanup(ServiceName service, Instant now)
    {
        queue.Forget(service);
        if (serviceBudgets.GetValueOrDefault(service)?.FullAt <= now)
            serviceBudgets.Remove(service);
        if (Instant.Earliest(serviceBudgets.GetValueOrDefault(service)?.FullAt, overlay.GetExpiry(service)) is { } due)
            queue.AddAt(service, due);
    }

    /// <summary>
    /// Records the result of a write. A failed Service is retried later and does not block the others in the meantime.
    /// </summary>
    private void RecordResult(PendingWrite write, ApiError? error, Instant now)
    {
        var service = write.Service;
        if (error is null)
        {
            foreach (var deleted in write.Changes.ToDelete)
                overlay.OnChanged(service, deleted.Metadata.Key, null);
            serviceBudgets.TryAdd(service, new WriteBudget(ServiceBurst, ServiceUpdateInterval));
            serviceBudgets[service].Spend(now);
            ScheduleCleanup(service, now);
            return;
        }

        Volatile.Write(ref failureCount, failureCount + 1);
        if (queue.Retry(service, now) == 1)
            Log.StatusWriteFailed(logger, service, error.Message);
        if (!error.IsTransient)
            queue.AddAt(service, now + PermanentErrorRetryDelay);
    }

    /// <summary>
    /// Returns an owner reference to this Node, so that the garbage collector deletes the status objects together with
    /// the node. MetalLB uses the speaker pod as the owner. Clarion cannot, because the speakers restore the previous
    /// address owners from these objects after they all restart.
    /// </summary>
    private OwnerReference? CreateNodeOwnerReference()
    {
        if (!nodes.Store.TryGet(new ObjectKey("", options.Node.Value), out var node)
            || node.Metadata.Uid is not { } uid)
            return null;
        return new OwnerReference { ApiVersion = "v1", Kind = "Node", Name = node.Metadata.Name, Uid = uid };
    }

    private sealed record PendingWrite(
        ServiceName Service, StatusChanges<TStatus> Changes, Task<(ApiError? Error, TStatus? Created)> Result);
}

/// <summary>The status that this node should report for a Service.</summary>
/// <param name="IsAnnounced">
/// Whether this node announces the Service. Null means unknown, which leaves the existing status unchanged.
/// </param>
/// <param name="Names">The interfaces (layer 2) or peers (BGP) to list in the status.</param>
internal readonly record struct DesiredAnnouncement(bool? IsAnnounced, ImmutableArray<string> Names)
{
    public static readonly DesiredAnnouncement None = new(false, []);
}
