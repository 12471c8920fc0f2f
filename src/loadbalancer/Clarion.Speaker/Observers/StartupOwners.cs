using Clarion.Api.MetalLb;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;

namespace Clarion.Speaker.Observers;

/// <summary>
/// Watches the ServiceL2Status objects of all nodes until the first plan, and then discards them. From then on, gossip
/// reports the owners.
/// </summary>
internal sealed class StartupOwners
{
    private readonly TaskCompletionSource taken = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TimeProvider time;
    private Informer<ServiceL2Status>? informer;

    public StartupOwners(Informer<ServiceL2Status> informer, TimeProvider time)
    {
        this.informer = informer;
        this.time = time;
        informer.SetTransform(new ObjectCompactor().Compact);
    }

    /// <summary>The owners from the snapshot file, or null if no snapshot was restored.</summary>
    public SnapshotDictionary<IpAddress, NodeName>? Restored { get; set; }

    /// <summary>Whether the first plan has nothing more to wait for.</summary>
    public bool IsSynced => Restored is not null || informer is null or { IsSynced: true }
        or { Error.Reason: ApiErrorReason.Forbidden or ApiErrorReason.KindNotServed };

    /// <summary>Ends the watch and returns the objects that have arrived. Later calls return no objects.</summary>
    public IEnumerable<ServiceL2Status> TakeStatuses()
    {
        taken.TrySetResult();
        return Interlocked.Exchange(ref informer, null)?.Store.Objects ?? [];
    }

    /// <param name="onSynced">Called when all objects have arrived. It must not block.</param>
    public async Task RunAsync(Action onSynced, CancellationToken cancellationToken)
    {
        await WatchAsync(onSynced, cancellationToken);
        await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
    }

    private async Task WatchAsync(Action onSynced, CancellationToken cancellationToken)
    {
        if (informer is not { } current)
            return;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var watch = current.RunAsync(stop.Token);
        await Task.WhenAny(taken.Task, current.WaitForSyncAsync(stop.Token));
        onSynced();
        await Task.WhenAny(taken.Task, watch);
        await stop.CancelAsync();
        await watch;
    }
}
