using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Clarion.Speaker.Observing;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Reporting;

/// <summary>
/// Keeps this node's objects of one kind as they should be, and removes those of others for Services that this node
/// alone announces. Writes only differences, a few at a time, and tries again what failed. One loop owns it.
/// </summary>
/// <param name="informer">Has the index <see cref="ClusterInformers.ByService"/>.</param>
internal sealed class ServiceStatusKeeper<TStatus>(
    KubernetesClient client,
    StatusKind<TStatus> kind,
    Informer<TStatus> informer,
    Informer<Node> nodes,
    SpeakerOptions options,
    TimeProvider time,
    ILogger logger)
    where TStatus : class, IServiceStatus
{
    /// <summary>Services written at the same time: enough for a takeover, little for the API server.</summary>
    private const int ConcurrencyMax = 8;

    /// <summary>
    /// Another node's object for a Service that this node announces is left this long for that node to remove: two
    /// speakers with different views for a moment must not delete each other's.
    /// </summary>
    private static readonly TimeSpan ForeignPatience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan RefusedDelay = TimeSpan.FromMinutes(1);

    private readonly WorkQueue<ServiceName> queue = new(new(TimeSpan.FromMilliseconds(250), TimeSpan.FromSeconds(15)));
    private readonly StatusOverlay<TStatus> overlay = new();
    private long failureCount;

    /// <summary>When there is something to write again.</summary>
    public Instant? NextDeadline => queue.NextDeadline;

    /// <summary>Writes that failed, those that were tried again among them; from any thread.</summary>
    public long FailureCount => Volatile.Read(ref failureCount);

    /// <summary>Notes that there is something else to say about a Service.</summary>
    public void Add(ServiceName service) => queue.Add(service);

    public void See(in ObjectChange<TStatus> change)
    {
        overlay.Seen(change.Key, isGone: change.After is null);
        if ((change.After ?? change.Before) is { } status && FactsReader.ServiceOf(status) is { } service)
            queue.Add(service);
    }

    /// <summary>Writes what differs of the next few Services; false when there are none.</summary>
    /// <param name="wantedOf">What is to be told of a Service.</param>
    public async Task<bool> WriteSomeAsync(
        Func<ServiceName, WantedStatus> wantedOf, CancellationToken cancellationToken)
    {
        if (!informer.IsSynced)
            return false;
        var begin = Instant.Now(time);
        queue.AddDue(begin);
        var batch = new List<ServiceName>(ConcurrencyMax);
        while (batch.Count < ConcurrencyMax && queue.TryTake(out var next))
            batch.Add(next);
        var outcomes = await Task.WhenAll(batch.Select(service =>
            WriteAsync(service, wantedOf(service), begin, cancellationToken)));
        var end = Instant.Now(time);
        for (var i = 0; i < batch.Count; i++)
            Note(batch[i], outcomes[i].Error, outcomes[i].Created, end);
        return batch.Count > 0;
    }

    /// <summary>Decides at once what to write.</summary>
    private Task<(ApiError? Error, TStatus? Created)> WriteAsync(
        ServiceName service, WantedStatus wanted, Instant now, CancellationToken cancellationToken)
    {
        var identity = new StatusIdentity(
            options.Namespace, options.Node.Value, OwnNode(), service, wanted.Names);
        var present = overlay.With(
            informer.Store.Find(ClusterInformers.ByService, service.ToString()), service, now);
        var changes = StatusChanges<TStatus>.Between(present, wanted.IsAnnounced, identity);
        var delete = changes.Delete.ToBuilder();
        foreach (var foreign in kind.IsExclusive ? changes.Foreign : [])
        {
            var due = overlay.ForeignSince(foreign, now) + ForeignPatience;
            if (due <= now)
                delete.Add(foreign);
            else
                queue.AddAt(service, due);
        }

        return (changes with { Delete = delete.ToImmutable() }).WriteAsync(client, kind, identity, cancellationToken);
    }

    /// <summary>What failed comes again later, and holds up nobody until then.</summary>
    private void Note(ServiceName service, ApiError? error, TStatus? created, Instant now)
    {
        if (created is not null)
            overlay.Created(created, now);
        if (error is null)
        {
            queue.Forget(service);
            return;
        }

        Volatile.Write(ref failureCount, failureCount + 1);
        if (queue.Retry(service, now) == 1)
            Log.StatusNotWritten(logger, service, error.Message);
        if (!error.IsTransient)
            queue.AddAt(service, now + RefusedDelay);
    }

    /// <summary>
    /// What makes the garbage collector remove an object with the node. Not with the speaker's pod, as MetalLB has it:
    /// speakers that are all restarted at once find here what each of them announced.
    /// </summary>
    private OwnerReference? OwnNode() =>
        nodes.Store.TryGet(new("", options.Node.Value), out var node) && node.Metadata.Uid is { } uid
            ? new() { ApiVersion = "v1", Kind = "Node", Name = node.Metadata.Name, Uid = uid } : null;
}

/// <summary>What a node is to say of a Service.</summary>
/// <param name="IsAnnounced">Null: not known yet, and what it has said stays.</param>
/// <param name="Names">The interfaces or peers that it is announced to.</param>
internal readonly record struct WantedStatus(bool? IsAnnounced, ImmutableArray<string> Names)
{
    public static readonly WantedStatus None = new(false, []);
}
