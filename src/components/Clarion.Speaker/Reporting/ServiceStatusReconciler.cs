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
/// Reconciles this node's status objects of one kind (ServiceL2Status or ServiceBGPStatus). For exclusively owned
/// Services, it also deletes other nodes' stale objects. It writes only differences, in small batches, and retries
/// failures. Only one loop may call this type.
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

    /// <summary>
    /// How long another node has to delete its own object for a Service that this node announces. Two speakers may
    /// briefly disagree about the owner, and the delay keeps them from deleting each other's objects.
    /// </summary>
    private static readonly TimeSpan ForeignStatusGracePeriod = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan PermanentErrorRetryDelay = TimeSpan.FromMinutes(1);

    private readonly WorkQueue<ServiceName> queue = new(
        new Backoff(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(15)));
    private readonly StatusOverlay<TStatus> overlay = new();
    private long failureCount;

    /// <summary>When the next delayed write is due, or null if there is none.</summary>
    public Instant? NextDeadline => queue.NextDeadline;

    /// <summary>The number of failed writes, including those that were retried. Safe to read from any thread.</summary>
    public long FailureCount => Volatile.Read(ref failureCount);

    /// <summary>Queues a Service whose desired status changed.</summary>
    public void Enqueue(ServiceName service) => queue.Add(service);

    public void OnStatusChanged(in ObjectChange<TStatus> change)
    {
        overlay.OnInformerChange(change.Key, isDeleted: change.After is null);
        if ((change.After ?? change.Before) is { } status && FactsReader.GetServiceName(status) is { } service)
            queue.Add(service);
    }

    /// <summary>Reconciles the next batch of queued Services. Returns false if there was nothing to process.</summary>
    /// <param name="getDesiredStatus">Returns the desired status of a Service.</param>
    public async Task<bool> ReconcileBatchAsync(
        Func<ServiceName, DesiredAnnouncement> getDesiredStatus, CancellationToken cancellationToken)
    {
        if (!informer.IsSynced)
            return false;
        var start = Instant.Now(time);
        queue.AddDue(start);
        var batch = new List<ServiceName>(MaxConcurrency);
        while (batch.Count < MaxConcurrency && queue.TryTake(out var next))
            batch.Add(next);
        var outcomes = await Task.WhenAll(batch.Select(service =>
            ReconcileAsync(service, getDesiredStatus(service), start, cancellationToken)));
        var end = Instant.Now(time);
        for (var i = 0; i < batch.Count; i++)
            RecordResult(batch[i], outcomes[i].Error, outcomes[i].Created, end);
        return batch.Count > 0;
    }

    /// <summary>Computes the changes for a Service synchronously and then starts writing them.</summary>
    private Task<(ApiError? Error, TStatus? Created)> ReconcileAsync(
        ServiceName service, DesiredAnnouncement desired, Instant now, CancellationToken cancellationToken)
    {
        var desiredObject = new DesiredStatusObject(
            options.Namespace, options.Node.Value, CreateNodeOwnerReference(), service, desired.Names);
        var existing = overlay.Merge(
            informer.Store.Find(ClusterInformers.ServiceIndex, service.ToString()), service, now);
        var changes = StatusChanges<TStatus>.Compute(existing, desired.IsAnnounced, desiredObject);
        var toDelete = changes.ToDelete.ToBuilder();
        foreach (var foreign in kind.IsExclusive ? changes.Foreign : [])
        {
            var deleteAt = overlay.GetOrRecordFirstSeen(foreign, now) + ForeignStatusGracePeriod;
            if (deleteAt <= now)
                toDelete.Add(foreign);
            else
                queue.AddAt(service, deleteAt);
        }

        return (changes with { ToDelete = toDelete.ToImmutable() }).WriteAsync(
            client, kind, desiredObject, cancellationToken);
    }

    /// <summary>
    /// Records the result of a write. A failed Service is retried later and does not block the others in the meantime.
    /// </summary>
    private void RecordResult(ServiceName service, ApiError? error, TStatus? created, Instant now)
    {
        // If the object is deleted at once, the subscription coalesces both changes and never queues the Service.
        if (created is not null)
            queue.AddAt(service, overlay.OnCreated(created, now));
        if (error is null)
        {
            queue.Forget(service);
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
