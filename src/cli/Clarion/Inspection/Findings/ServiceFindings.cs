using Clarion.Health.Addresses;

namespace Clarion.Inspection.Findings;

/// <summary>Combines a Service's health verdict with the changes that the controller would make to its IPs.</summary>
internal static class ServiceFindings
{
    /// <summary>Returns the findings about a Service, root cause first.</summary>
    public static IEnumerable<Diagnostic> Find(ServiceView service)
    {
        // The IPs of a dual-stack Service often have the same finding.
        var findings = service.Health.Findings.Select(finding => finding.Diagnostic).Distinct();
        return CheckAssignedAddresses(service) is { } finding ? findings.Prepend(finding) : findings;
    }

    /// <summary>
    /// Returns a finding if a Service has other IPs than it requests or than the allocator would assign. This is a
    /// prediction and not part of the verdict, because the current IPs may work.
    /// </summary>
    public static Diagnostic? CheckAssignedAddresses(ServiceView service)
    {
        if (!service.HasAddress || service.Outcome is not { } outcome)
            return null;
        var isDifferenceExplained = service.Health.Findings.Any(finding => finding.Code
            is nameof(AddressHealthReason.StatusWriterConflict) or nameof(AddressHealthReason.DuplicateAllocation));
        if (isDifferenceExplained && !service.IsStatusCurrent)
            return null;

        if (service.IsPending)
            return outcome.GetFailure();

        if (service.IsStatusCurrent)
            return null;
        var outdated = Finding.Create(DiagnosticSeverity.Error, FindingReason.StatusOutdated, service.Name.ToObjectId(),
            $"The Service's status shows {string.Join(", ", service.Request.AssignedAddresses)}, but should show "
                + $"{outcome.Addresses} from pool \"{outcome.Pool}\"");
        return outdated with { Cause = $"The status does not show the IPs from pool \"{outcome.Pool}\"" };
    }
}
