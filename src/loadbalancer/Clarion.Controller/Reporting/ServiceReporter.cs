using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Controller.Conditions;
using Clarion.Controller.StatusUpdates;
using Clarion.Health.Layer2;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Kubernetes.Events;
using Clarion.Model.Services;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Reporting;

/// <summary>
/// Records Events on Services, with the same Event reasons as MetalLB. Changes are detected by comparing with the
/// Service's previous status, so a restart does not repeat Events.
/// </summary>
internal sealed class ServiceReporter(EventRecorder events, ILogger logger)
{
    /// <summary>Records the Events and the log message for a completed status write.</summary>
    public void Report(ServiceStatusWrite write)
    {
        var previous = DesiredServiceStatus.GetIngressAddresses(write.Service).ToList();
        var current = write.Desired.Ingress ?? previous;
        if (previous.Except(current).ToList() is { Count: > 0 } releasedAddresses)
            RecordEvent(write.Service, EventSeverity.Normal, "ClearAssignment",
                DescribeLostAddresses(releasedAddresses, write.Outcome.LastLoss));
        if (current.Except(previous).ToList() is { Count: > 0 } assignedAddresses)
        {
            RecordEvent(write.Service, EventSeverity.Normal, "IPAllocated",
                $"Assigned IP {FormatAddresses(assignedAddresses)} from pool \"{write.Outcome.Pool}\"");
            WarnAboutDeprecatedAnnotations(write.Service);
        }

        if (write.Desired.Condition is { Status: "False" } condition && IsNewFailure(write, condition))
            RecordEvent(write.Service, EventSeverity.Warning, GetFailureEventReason(write.Outcome), condition.Message!);
        WarnAboutForeignRequest(write);
        var previousHealth = HealthConditions.Read(write.Service);
        if (current.Count > 0 && current.SequenceEqual(previous) && !write.Outcome.IsUnmanaged)
            RecordHealthChange(write.Service, previousHealth, write.Desired.Health);
        var previousConflict = DesiredServiceStatus.FindCondition(write.Service, ConditionTypes.StatusConflict);
        if (write.Desired.Conflict?.Message is { } conflict && conflict != previousConflict?.Message)
        {
            RecordEvent(write.Service, EventSeverity.Warning, "StatusConflict", conflict);
            Log.CompetingControllerDetected(logger, write.Outcome.Service, conflict);
        }

        var allocation = write.Desired with
        {
            Health = previousHealth,
            Conflict = previousConflict,
            InService = DesiredServiceStatus.FindCondition(write.Service, ConditionTypes.AddressInService),
        };
        if (!allocation.Matches(write.Service))
            Log.AllocationChanged(logger, write.Outcome.Service, DesiredServiceStatus.Describe(write.Outcome));
    }

    /// <summary>
    /// Records a Warning when a Service gets a new problem, and a Normal Event when it recovers. Unknown is no problem
    /// of the Service, so it has no Event.
    /// </summary>
    private void RecordHealthChange(Service service, HealthConditions previous, HealthConditions current)
    {
        if (current.Announced is { } announced)
        {
            if (previous.Announced?.Reason == announced.Reason)
                return;
            RecordEvent(service, EventSeverity.Warning, "notAnnounced", announced.Message!);

            // Existing alerts match on MetalLB's Event. No speaker records it if no node has a listed interface.
            if (announced.Reason == nameof(Layer2HealthReason.InterfaceUnusable))
                RecordEvent(service, EventSeverity.Warning, SpeakerEventReasons.AnnounceFailed, announced.Message!);
        }
        else if (current.Healthy is { Status: "False" } healthy)
        {
            if (previous.IsDown && !current.IsDown)
                RecordEvent(service, EventSeverity.Normal, "recovering", healthy.Message!);
            else if (previous.Healthy?.Reason != healthy.Reason || previous.IsDown != current.IsDown)
                RecordEvent(service, EventSeverity.Warning, "unhealthy", healthy.Message!);
        }
        else if (current.Healthy is null && previous.Healthy is { Status: "False" })
        {
            RecordEvent(service, EventSeverity.Normal, "recovered", "All IPs of the Service are announced again.");
        }
    }

    /// <summary>
    /// Describes removed addresses. The message has no reason if the allocator never assigned the address, which
    /// happens when another client wrote it to the status.
    /// </summary>
    private static string DescribeLostAddresses(List<string> releasedAddresses, AddressLoss? loss)
    {
        var message = $"Released IP {FormatAddresses(releasedAddresses)}";
        if (loss is var (address, reason) && releasedAddresses.Contains(address.ToString()))
            return $"{message}. {LossReasons.Catalog[reason].Sentence}";
        return message;
    }

    /// <summary>
    /// Returns whether a failure warrants a new Event. For automatic assignment, only the reason is compared, because
    /// the message lists all pools and changes whenever an unrelated pool is added or removed.
    /// </summary>
    private static bool IsNewFailure(ServiceStatusWrite write, Condition condition)
    {
        var previous = DesiredServiceStatus.FindAllocatedCondition(write.Service);
        var listsAllPools = write.Outcome.Reason is AllocationReason.PoolExhausted or AllocationReason.NoMatchingPool
            && ServiceParser.FindRequestedPool(write.Service) is null;
        return previous?.Reason != condition.Reason || (!listsAllPools && previous?.Message != condition.Message);
    }

    /// <summary>Maps an outcome to MetalLB's Event reason, which existing alerts and scripts match on.</summary>
    private static string GetFailureEventReason(in AllocationOutcome outcome) => outcome.Reason switch
    {
        AllocationReason.NoClusterIPs => "noclusterIPsIPFamily",
        AllocationReason.DualStackUnavailable => "not enough clusterips",
        AllocationReason.InvalidRequest when outcome.Addresses.Count > 0 => "LoadBalancerFailed",
        _ => "AllocationFailed",
    };

    private void WarnAboutForeignRequest(ServiceStatusWrite write)
    {
        if (write.Outcome is not { Reason: AllocationReason.Allocated, ForeignRequestMismatch: { } mismatch })
            return;
        if (DesiredServiceStatus.FindAllocatedCondition(write.Service)?.Message != write.Desired.Condition?.Message)
        {
            RecordEvent(
                write.Service, EventSeverity.Warning, "ForeignRequestNotApplied", DiagnosticText.Format(mismatch));
        }
    }

    private void WarnAboutDeprecatedAnnotations(Service service)
    {
        var deprecated = (service.Metadata.Annotations?.Keys ?? [])
            .Where(name => name.StartsWith(Annotations.DeprecatedPrefix, StringComparison.Ordinal)).ToList();
        if (deprecated.Count > 0)
        {
            RecordEvent(service, EventSeverity.Warning, "deprecatedAnnotation",
                $"Prefix {Annotations.DeprecatedPrefix} is deprecated in {string.Join(", ", deprecated)}. "
                + $"Use {Annotations.MetalLbPrefix} instead.");
        }
    }

    private void RecordEvent(Service service, EventSeverity severity, string reason, string message) =>
        events.Record(ObjectReference.Create(Kinds.Service, service), severity, reason, message);

    private static string FormatAddresses(IEnumerable<string> addresses) =>
        $"[{string.Join(" ", addresses.Select(address => $"\"{address}\""))}]";
}
