using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Controller.Conditions;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;

namespace Clarion.Controller.StatusUpdates;

/// <summary>Describes the desired annotations, ingress addresses and conditions of a Service.</summary>
/// <param name="Pool">The value of the pool annotation, or null to remove it.</param>
/// <param name="Ingress">
/// The addresses for <c>status.loadBalancer.ingress</c>, or null to leave the field unchanged.
/// </param>
/// <param name="Condition">
/// The AddressAllocated condition without <c>lastTransitionTime</c>, or null to remove it.
/// </param>
internal sealed record DesiredServiceStatus(string? Pool, IReadOnlyList<string>? Ingress, Condition? Condition)
{
    /// <summary>Gets the conditions that show the health of the Service.</summary>
    public HealthConditions Health { get; init; } = HealthConditions.None;

    /// <summary>Gets the StatusConflict condition, or null to remove it.</summary>
    public Condition? Conflict { get; init; }

    /// <summary>Gets the AddressInService condition, or null to remove it.</summary>
    public Condition? InService { get; init; }

    /// <summary>Gets the value of the address record annotation, or null to remove it.</summary>
    public string? Record { get; init; }

    /// <summary>Gets whether the controller maintains the address record, as it does for a LoadBalancer.</summary>
    public bool ManagesRecord => Condition is not null;

    /// <summary>
    /// Creates the desired status for an outcome. If Clarion does not manage the Service's IPs, the pool annotation
    /// and the conditions are removed. The address record remains, and the ingress is left to Cilium or the API server.
    /// </summary>
    public static DesiredServiceStatus FromOutcome(in AllocationOutcome outcome)
    {
        if (outcome.IsUnmanaged)
            return new DesiredServiceStatus(null, null, null);
        var addresses = outcome.Addresses;
        string[] ingress = [.. Enumerable.Range(0, addresses.Count).Select(index => addresses[index].ToString())];
        return new DesiredServiceStatus(
            addresses.Count == 0 ? null : outcome.Pool?.Value,
            outcome.KeepsIngress ? null : ingress,
            new Condition()
            {
                Type = ConditionTypes.AddressAllocated,
                Status = outcome.Reason == AllocationReason.Allocated ? "True" : "False",
                Reason = AllocationReasons.Catalog[outcome.Reason].Code,
                Message = Describe(outcome),
            })
        {
            Record = outcome.Record.Format(outcome.Service),
        };
    }

    /// <summary>
    /// Returns the condition message for an outcome: the assigned addresses, or the cause of the failure and its fix.
    /// </summary>
    public static string Describe(in AllocationOutcome outcome)
    {
        if (outcome.GetFailure() is not { } failure)
        {
            var note = outcome.ForeignRequestMismatch is { } mismatch ? $" {DiagnosticText.Format(mismatch)}" : "";
            return $"Assigned {outcome.Addresses} from pool \"{outcome.Pool}\".{note}";
        }

        var retainedNote = outcome.Addresses.Count == 0 ? "" : $" The Service keeps {outcome.Addresses} for now.";
        return $"{DiagnosticText.FormatProblem(failure, DiagnosticPrefix.Field)}{retainedNote} {failure.Fix}";
    }

    /// <summary>Returns whether the Service already has this status.</summary>
    public bool Matches(Service service) =>
        service.Metadata.Annotations?.GetValueOrDefault(Annotations.IpAllocatedFromPool) == Pool
        && (!ManagesRecord || service.Metadata.Annotations?.GetValueOrDefault(Annotations.AddressRecord) == Record)
        && (Ingress is null || Ingress.SequenceEqual(GetIngressAddresses(service)))
        && AreEquivalent(FindAllocatedCondition(service), Condition)
        && AreEquivalent(FindCondition(service, ConditionTypes.StatusConflict), Conflict)
        && AreEquivalent(FindCondition(service, ConditionTypes.AddressInService), InService)
        && HealthConditions.Read(service) == Health;

    /// <summary>Returns the Service's AddressAllocated condition, or null.</summary>
    public static Condition? FindAllocatedCondition(Service service) =>
        FindCondition(service, ConditionTypes.AddressAllocated);

    public static IEnumerable<string> GetIngressAddresses(Service service) =>
        (service.Status.LoadBalancer.Ingress ?? []).Select(ingress => ingress.Ip ?? ingress.Hostname ?? "");

    public static Condition? FindCondition(Service service, string type) =>
        service.Status.Conditions?.FirstOrDefault(condition => condition.Type == type);

    private static bool AreEquivalent(Condition? left, Condition? right) =>
        (left?.Status, left?.Reason, left?.Message) == (right?.Status, right?.Reason, right?.Message);
}
