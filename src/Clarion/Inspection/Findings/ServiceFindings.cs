using Clarion.Health;
using Clarion.Health.Addresses;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Combines a Service's health verdict with the explanation of its allocation.</summary>
internal static class ServiceFindings
{
    /// <summary>Returns the findings about a Service, root cause first.</summary>
    public static IEnumerable<Finding> Find(DryRun dryRun, ServiceView service)
    {
        if (CheckAllocation(dryRun, service) is { } allocationFinding)
            yield return allocationFinding;
        foreach (var finding in service.Health.Findings)
        {
            if (!IsMissingAddress(finding) || !ExplainsMissingAddress(service))
                yield return Finding.FromHealth(finding);
        }
    }

    /// <summary>Returns whether a health finding reports only that a Service has no IP.</summary>
    public static bool IsMissingAddress(HealthFinding finding) =>
        finding.Reason.Code == nameof(PlacementReason.NoAddress);

    /// <summary>
    /// Returns whether <see cref="CheckAllocation"/> explains why a Service has no IP. Unlike the verdict, it can do so
    /// while the controller is not running.
    /// </summary>
    public static bool ExplainsMissingAddress(ServiceView service) => service.IsPending || !service.IsStatusCurrent;

    /// <summary>Returns the problem with a Service's allocation, or null if its status has the expected IPs.</summary>
    public static Finding? CheckAllocation(DryRun dryRun, ServiceView service)
    {
        var subject = $"Service/{service.Name}";
        // A status that another controller has written does not show what Clarion's controller has allocated.
        var hasOtherWriter = service.Health.Findings.Any(
            finding => finding.Reason.Code == nameof(AddressHealthReason.OtherStatusWriter));
        if (service.Outcome is not { } outcome || (hasOtherWriter && !service.IsStatusCurrent))
            return null;
        if (FindAddressConflict(dryRun, service, outcome) is { } conflict)
            return Finding.Create(FindingLevel.Problem, FindingReason.AddressHeldTwice, subject, conflict);
        if (service.IsPending)
        {
            var reason = AllocationReasons.Catalog[outcome.Reason];
            var finding = Finding.Create(FindingLevel.Problem, subject, reason, outcome.Detail);
            return finding with { MessageIncludesRemedy = outcome.HasSpecificFix };
        }

        if (service.IsStatusCurrent)
            return null;
        var statusAddresses = service.HasAddress ? string.Join(", ", service.Request.AssignedAddresses) : "no address";
        return Finding.Create(FindingLevel.Problem, FindingReason.StatusOutdated, subject,
            $"The Service's status shows {statusAddresses}, but should show {outcome.Addresses} from pool "
                + $"\"{outcome.Pool}\"");
    }

    /// <summary>
    /// Describes an address that is in the Service's status but allocated to another Service, or returns null if there
    /// is none.
    /// </summary>
    private static string? FindAddressConflict(DryRun dryRun, ServiceView service, in AllocationOutcome outcome)
    {
        var allocated = outcome.Addresses;
        if (service.Request.AssignedAddresses.All(allocated.Contains))
            return null;
        return (
            from address in service.Request.AssignedAddresses
            where !allocated.Contains(address)
            from other in dryRun.Services
            where other.Name != service.Name && other.Request.AssignedAddresses.Contains(address)
                && other.Outcome?.Addresses.Contains(address) == true
            select $"{address} is already allocated to the older Service {other.Name}").FirstOrDefault();
    }
}
