using Clarion.Health.Addresses;
using Clarion.Ipam.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Combines a Service's health verdict with the changes that the controller would make to its IPs.</summary>
internal static class ServiceFindings
{
    /// <summary>Returns the findings about a Service, root cause first.</summary>
    public static IEnumerable<Finding> Find(ServiceView service)
    {
        // The IPs of a dual-stack Service often have the same finding.
        var findings = service.Health.Findings.Select(Finding.FromHealth).Distinct();
        return CheckAssignedAddresses(service) is { } finding ? findings.Prepend(finding) : findings;
    }

    /// <summary>
    /// Returns a finding if a Service has other IPs than it requests or than the allocator would assign. This is a
    /// prediction and not part of the verdict, because the current IPs may work.
    /// </summary>
    public static Finding? CheckAssignedAddresses(ServiceView service)
    {
        if (!service.HasAddress || service.Outcome is not { } outcome)
            return null;
        var isDifferenceExplained = service.Health.Findings.Any(finding => finding.Reason.Code
            is nameof(AddressHealthReason.StatusWriterConflict) or nameof(AddressHealthReason.DuplicateAllocation));
        if (isDifferenceExplained && !service.IsStatusCurrent)
            return null;

        var subject = $"Service/{service.Name}";
        if (service.IsPending)
        {
            var reason = AllocationReasons.Catalog[outcome.Reason];
            var finding = Finding.Create(FindingLevel.Problem, subject, reason, outcome.Detail);
            return finding with { MessageIncludesRemedy = outcome.HasSpecificFix };
        }

        if (service.IsStatusCurrent)
            return null;
        return Finding.Create(FindingLevel.Problem, FindingReason.StatusOutdated, subject,
            $"The Service's status shows {string.Join(", ", service.Request.AssignedAddresses)}, but should show "
                + $"{outcome.Addresses} from pool \"{outcome.Pool}\"");
    }
}
