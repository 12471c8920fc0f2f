using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Events;
using Clarion.Model.Services;
using Clarion.Placement.Bgp;
using Clarion.Speaker.Observers;
using Clarion.Speaker.Reporting;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Reports to the API server which Services this node advertises to which peers. It writes a ServiceBGPStatus for each
/// Service and records an Event when advertising starts.
/// </summary>
/// <remarks>
/// As in MetalLB, the status shows the planned routes, not the session state. Query the speaker for the session state.
/// A single loop owns the reporter.
/// </remarks>
internal sealed class BgpStatusReporter(
    ClusterInformers informers,
    EventRecorder events,
    ServiceStatusReconciler<ServiceBgpStatus> statusReconciler,
    NodeName node,
    TimeProvider time) : IDisposable
{
    private readonly LoopSignal signal = new(time);
    private readonly HashSet<ServiceName> advertised = [];
    private NodeRoutes? routes;
    private NodeRoutes? reportedRoutes;

    public Instant LastIteration => signal.LastIteration;

    /// <summary>Sets the routes to report. Any thread may call this method.</summary>
    public void SetRoutes(NodeRoutes current)
    {
        Volatile.Write(ref routes, current);
        signal.Set();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var changes = informers.BgpStatuses.Subscribe(signal.Set);
        await signal.WaitWithHeartbeatAsync(WaitForSyncAsync(cancellationToken), cancellationToken);
        foreach (var service in reportedRoutes?.Services.Keys ?? [])
            statusReconciler.Enqueue(service);
        while (true)
        {
            while (changes.TryTake(out var change))
                statusReconciler.OnStatusChanged(change);
            if (Volatile.Read(ref routes) is { } current && !ReferenceEquals(current, reportedRoutes))
                EnqueueChangedServices(current);
            var hasWritten = reportedRoutes is not null && await signal.WaitWithHeartbeatAsync(
                statusReconciler.ReconcileBatchAsync(UpdateReport, cancellationToken), cancellationToken);
            if (!hasWritten)
                await signal.WaitAsync(statusReconciler.NextDeadline, cancellationToken);
        }
    }

    public void Dispose() => signal.Dispose();

    private async Task<bool> WaitForSyncAsync(CancellationToken cancellationToken)
    {
        await informers.BgpStatuses.WaitForSyncAsync(cancellationToken);
        return true;
    }

    private void EnqueueChangedServices(NodeRoutes current)
    {
        var previous = reportedRoutes ?? NodeRoutes.None;
        reportedRoutes = current;
        foreach (var service in current.Services.GetChangedKeys(previous.Services))
            statusReconciler.Enqueue(service);
    }

    /// <summary>Runs when the status of a Service is due, so that Events are coalesced like the writes.</summary>
    private DesiredAnnouncement UpdateReport(ServiceName service)
    {
        if (!reportedRoutes!.Services.TryGetValue(service, out var peers))
        {
            advertised.Remove(service);
            return DesiredAnnouncement.None;
        }

        if (advertised.Add(service) && !WasAdvertised(service))
            RecordNodeAssignedEvent(service);
        return new DesiredAnnouncement(true, peers);
    }

    private void RecordNodeAssignedEvent(ServiceName name)
    {
        if (informers.Services.Store.TryGet(new Api.Meta.ObjectKey(name.Namespace, name.Name), out var service))
            events.Record(ObjectReference.Create(Kinds.Service, service), EventSeverity.Normal,
                SpeakerEventReasons.NodeAssigned, $"announcing from node \"{node}\" with protocol \"bgp\"");
    }

    /// <summary>
    /// Returns whether a status for the Service already exists, so that a restarted speaker does not repeat the Event.
    /// </summary>
    private bool WasAdvertised(ServiceName service) =>
        informers.BgpStatuses.Store.Find(ClusterInformers.ServiceIndex, service.ToString()).Any();
}
