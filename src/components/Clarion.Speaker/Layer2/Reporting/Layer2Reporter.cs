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
    private LocalAnnouncements? ownedServices;
    private ImmutableDictionary<IpAddress, AnnouncementOutcome> outcomes =
        ImmutableDictionary<IpAddress, AnnouncementOutcome>.Empty;

    /// <summary>
    /// The last report for each Service that this node owns, or <c>null</c> if its outcome is not known yet.
    /// </summary>
    private ImmutableDictionary<ServiceName, ServiceAnnouncement?> reports =
        ImmutableDictionary<ServiceName, ServiceAnnouncement?>.Empty;

    public Instant LastIteration => signal.LastIteration;

    /// <summary>Sets the Services that this node owns.</summary>
    public void SetOwnedServices(LocalAnnouncements services)
    {
        Volatile.Write(ref ownedServices, services);
        signal.Set();
    }

    /// <summary>Sets the outcomes of all addresses.</summary>
    public void SetOutcomes(ImmutableArray<AnnouncementOutcome> latestOutcomes)
    {
        Volatile.Write(ref outcomes, latestOutcomes.ToImmutableDictionary(outcome => outcome.Address));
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
        LocalAnnouncements? reportedServices = null;
        ImmutableDictionary<IpAddress, AnnouncementOutcome>? reportedOutcomes = null;
        while (true)
        {
            while (changes.TryTake(out var change))
                statuses.OnStatusChanged(change);
            var currentServices = Volatile.Read(ref ownedServices);
            var currentOutcomes = Volatile.Read(ref outcomes);
            if (currentServices is not null
                && (currentServices != reportedServices || currentOutcomes != reportedOutcomes))
                UpdateReports(currentServices, currentOutcomes);
            reportedServices = currentServices;
            reportedOutcomes = currentOutcomes;
            var hasWritten = false;
            if (currentServices is not null)
            {
                hasWritten = await signal.WaitWithHeartbeatAsync(
                    statuses.ReconcileBatchAsync(GetDesiredStatus, cancellationToken), cancellationToken);
            }

            if (!hasWritten)
                await signal.WaitAsync(statuses.NextDeadline, cancellationToken);
        }
    }

    public void Dispose() => signal.Dispose();

    private DesiredAnnouncement GetDesiredStatus(ServiceName service)
    {
        if (!reports.TryGetValue(service, out var report))
            return DesiredAnnouncement.None;
        return new DesiredAnnouncement(report?.IsAnnounced, report?.Interfaces ?? []);
    }

    private void UpdateReports(
        LocalAnnouncements services, ImmutableDictionary<IpAddress, AnnouncementOutcome> latestOutcomes)
    {
        var previous = reports;
        reports = services.Placements.ToImmutableDictionary(
            entry => entry.Key,
            entry => ServiceAnnouncement.Create(entry.Value, latestOutcomes) ?? previous.GetValueOrDefault(entry.Key));
        foreach (var (service, report) in reports)
        {
            if (report is null || report.Equals(previous.GetValueOrDefault(service)))
                continue;
            RecordChanges(service, report, previous.GetValueOrDefault(service));
            statuses.Enqueue(service);
        }

        foreach (var removed in previous.Keys.Where(service => !reports.ContainsKey(service)))
            statuses.Enqueue(removed);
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
