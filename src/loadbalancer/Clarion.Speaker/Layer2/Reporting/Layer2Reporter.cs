using Clarion.Announcing.Layer2;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Events;
using Clarion.Model.Services;
using Clarion.Speaker.Observers;
using Clarion.Speaker.Reporting;

namespace Clarion.Speaker.Layer2.Reporting;

/// <summary>
/// Publishes what this node announces as Events and ServiceL2Status objects. It reports what is actually announced on
/// the network, not what was planned. One loop owns the state, and other threads only post updates to it.
/// </summary>
internal sealed class Layer2Reporter(
    ClusterInformers informers,
    EventRecorder events,
    ServiceStatusReconciler<ServiceL2Status> statuses,
    StaleStatusCollector staleStatuses,
    SpeakerOptions options,
    TimeProvider time)
    : IDisposable
{
    /// <summary>
    /// How long to wait for the existing ServiceL2Status objects to load. After a timeout (for example, if the CRD is
    /// not installed), every Service is reported as new.
    /// </summary>
    private static readonly TimeSpan StatusSyncTimeout = TimeSpan.FromSeconds(10);

    private readonly LoopSignal signal = new(time);

    /// <summary>The last report for each Service that this node owns and whose outcome is known.</summary>
    private readonly Dictionary<ServiceName, ServiceAnnouncement> reports = [];

    private LocalAnnouncements? ownedServices;
    private SnapshotDictionary<IpAddress, AnnouncementOutcome> outcomes =
        SnapshotDictionary<IpAddress, AnnouncementOutcome>.Empty;

    public Instant LastIteration => signal.LastIteration;

    /// <summary>Sets the Services that this node owns.</summary>
    public void SetOwnedServices(LocalAnnouncements services)
    {
        Volatile.Write(ref ownedServices, services);
        signal.Set();
    }

    /// <summary>Sets the outcomes of all addresses.</summary>
    public void SetOutcomes(SnapshotDictionary<IpAddress, AnnouncementOutcome> latestOutcomes)
    {
        Volatile.Write(ref outcomes, latestOutcomes);
        signal.Set();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var statusSync = Task.WhenAny(
            informers.Layer2Statuses.WaitForSyncAsync(cancellationToken),
            Task.Delay(StatusSyncTimeout, time, cancellationToken));
        await signal.WaitWithHeartbeatAsync(statusSync, cancellationToken);
        using var changes = informers.Layer2Statuses.Subscribe(signal.Set);
        foreach (var service in reports.Keys)
            statuses.Enqueue(service);
        var reportedServices = LocalAnnouncements.None;
        var reportedOutcomes = SnapshotDictionary<IpAddress, AnnouncementOutcome>.Empty;
        while (true)
        {
            while (changes.TryTake(out var change))
                statuses.OnStatusChanged(change);
            var currentServices = Volatile.Read(ref ownedServices);
            var currentOutcomes = Volatile.Read(ref outcomes);
            var hasWritten = false;
            if (currentServices is not null)
            {
                var changed = currentOutcomes.GetChangedKeys(reportedOutcomes).SelectMany(currentServices.GetServices)
                    .Concat(currentServices.Placements.GetChangedKeys(reportedServices.Placements));
                foreach (var service in changed)
                {
                    statuses.Enqueue(service);
                    if (!reportedServices.Placements.ContainsKey(service))
                        staleStatuses.Enqueue(service);
                }

                reportedServices = currentServices;
                reportedOutcomes = currentOutcomes;
                var batch = statuses.ReconcileBatchAsync(
                    service => UpdateReport(service, currentServices, currentOutcomes), cancellationToken);
                hasWritten = await signal.WaitWithHeartbeatAsync(batch, cancellationToken);
            }

            if (!hasWritten)
                await signal.WaitAsync(statuses.NextDeadline, cancellationToken);
        }
    }

    public void Dispose() => signal.Dispose();

    /// <summary>
    /// Updates the report of a Service when its status is due, so that Events are coalesced like the status writes.
    /// </summary>
    private DesiredAnnouncement UpdateReport(
        ServiceName service, LocalAnnouncements services,
        SnapshotDictionary<IpAddress, AnnouncementOutcome> latestOutcomes)
    {
        reports.Remove(service, out var previous);
        if (!services.Placements.TryGetValue(service, out var placement))
            return DesiredAnnouncement.None;
        if ((ServiceAnnouncement.Create(placement, latestOutcomes) ?? previous) is not { } report)
            return new DesiredAnnouncement(IsAnnounced: null, []);

        reports[service] = report;
        RecordChanges(service, report, previous);
        return new DesiredAnnouncement(report.IsAnnounced, report.Interfaces);
    }

    /// <summary>Records Events for the differences between the previous and the current report.</summary>
    private void RecordChanges(ServiceName service, ServiceAnnouncement report, ServiceAnnouncement? previous)
    {
        if (!report.Conflicts.IsEmpty && !report.Conflicts.SequenceEqual(previous?.Conflicts ?? []))
            RecordConflicts(service, report);
        if (report.IsAnnounced == previous?.IsAnnounced)
            return;
        if (!report.IsAnnounced && report.Conflicts.IsEmpty)
        {
            var interfaces = string.Join(
                ", ", report.UnusableInterfaces.Select(unusable => $"{unusable.Name} ({unusable.Verdict})"));
            var problem = report.UnusableInterfaces.IsEmpty
                ? "it has no usable network interface. Check /readyz of its speaker for the cause"
                : $"none of the interfaces listed in the L2Advertisements is usable: {interfaces}. Correct the names, "
                    + "or select other nodes with nodeSelectors";
            RecordEvent(service, EventSeverity.Warning, SpeakerEventReasons.AnnounceFailed,
                $"Node \"{options.Node}\" cannot announce the load balancer IP because {problem}.");
        }
        else if (report.IsAnnounced && !WasAnnounced(service))
        {
            // This message is the same as MetalLB's.
            RecordEvent(service, EventSeverity.Normal, SpeakerEventReasons.NodeAssigned,
                $"announcing from node \"{options.Node}\" with protocol \"layer2\"");
        }
    }

    private void RecordConflicts(ServiceName service, ServiceAnnouncement report)
    {
        var conflicts = string.Join("; ", report.Conflicts.Select(conflict =>
            $"{conflict.Address} on {conflict.Conflict.Interface} is used by {conflict.Conflict.Mac}"));
        var isAnnounced = report.Conflicts.All(entry => entry.Conflict.IsDefended);
        var problem = isAnnounced
            ? "announces an IP that a host outside the cluster also uses, so traffic may reach either host"
            : "does not announce an IP that a host outside the cluster is using";
        var alternative = isAnnounced
            ? "remove the IP from its pool"
            : $"annotate the IPAddressPool with {Annotations.IgnoreConflicts}=true to announce the IP anyway";
        RecordEvent(service, EventSeverity.Warning, SpeakerEventReasons.AddressInUse,
            $"Node \"{options.Node}\" {problem}: {conflicts}. Change that host's address, or {alternative}.");
    }

    private void RecordEvent(ServiceName name, EventSeverity severity, string reason, string message)
    {
        if (informers.Services.Store.TryGet(new Api.Meta.ObjectKey(name.Namespace, name.Name), out var service))
            events.Record(ObjectReference.Create(Kinds.Service, service), severity, reason, message);
    }

    /// <summary>
    /// Returns whether a ServiceL2Status already names this node. A restarted speaker that resumes announcing a Service
    /// must not record a new assignment Event.
    /// </summary>
    private bool WasAnnounced(ServiceName service) =>
        informers.Layer2Statuses.Store.Find(ClusterInformers.ServiceIndex, service.ToString())
            .Any(status => status.Status?.Node == options.Node.Value);
}
