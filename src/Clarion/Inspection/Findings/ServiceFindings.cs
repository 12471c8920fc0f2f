using Clarion.Api.Vocabulary;
using Clarion.Flows.Planning;
using Clarion.Inputs.Flows;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Model.Refusals;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>What is wrong with Services.</summary>
internal static class ServiceFindings
{
    public static IEnumerable<Finding> Of(DryRun dryRun, ServiceView service)
    {
        var about = $"Service/{service.Name}";
        if (OfAddress(dryRun, service, about) is { } address)
            yield return address;
        if (OfPlacement(dryRun, service, about) is { } placement)
            yield return placement;
        if (OfMissingFamily(dryRun, service, about) is { } family)
            yield return family;
        if (OfWarning(service, about) is { } warning)
            yield return warning;
        foreach (var name in Annotations.UnknownOf(service.Object.Metadata))
        {
            yield return Finding.Of(
                Level.Notice, about, RefusalReasons.Catalogue[RefusalReason.UnknownAnnotation], $"it is '{name}'");
        }
    }

    /// <summary>As its condition says; <c>explain</c> works it out itself, for each node.</summary>
    public static Finding? OfFlows(ServiceView service) =>
        FlowNodes.Find(service.Object.Status.Conditions) is { Message: { } message } said
        && Enum.TryParse<FlowReason>(said.Reason, out var reason) && Enum.IsDefined(reason)
        && reason != FlowReason.Stable
            ? new(Level.Problem, $"Service/{service.Name}", FlowReasons.Catalogue[reason], message)
            {
                MessageHelps = true,
            }
            : null;

    private static Finding? OfAddress(DryRun dryRun, ServiceView service, string about)
    {
        if (service.Outcome is not { } outcome)
            return null;
        if (FindRival(dryRun, service, outcome) is { } rival)
            return Finding.Of(Level.Problem, FindingReason.AddressHeldTwice, about, rival);
        if (service.IsWaiting)
            return Finding.Of(Level.Problem, about, AllocationReasons.Catalogue[outcome.Reason], outcome.Detail);
        if (service.IsWritten)
            return null;
        var shown = service.HasAddress ? string.Join(", ", service.Request.HeldAddresses) : "no address";
        return Finding.Of(Level.Problem, FindingReason.StatusOutdated, about,
            $"it shows {shown}, and {outcome.Addresses} from pool '{outcome.Pool}' is available for it");
    }

    /// <summary>Who prefers both families is served with one, and gets the other from the same pool.</summary>
    private static Finding? OfMissingFamily(DryRun dryRun, ServiceView service, string about)
    {
        if (service.Outcome is not { Reason: AllocationReason.Allocated, Addresses.Count: 1 } outcome
            || service.Request.Families.Length < 2)
            return null;
        var missing = service.Request.Families.First(family => family != outcome.Addresses[0].Family);
        var pool = dryRun.Configuration.Pools.FirstOrDefault(pool => pool.Name == outcome.Pool);
        var obstacle = pool?.Ranges.Any(range => range.Family == missing) == true ? "no free" : "no";
        return Finding.Of(Level.Notice, FindingReason.FamilyMissing, about,
            $"it has no {missing} address because pool '{outcome.Pool}' has {obstacle} {missing} addresses");
    }

    private static Finding? OfWarning(ServiceView service, string about) => service.Request.Warning is { } warning
        ? Finding.Of(Level.Notice, about, RefusalReasons.Catalogue[warning.Reason],
            $"{warning.Field}: {warning.Detail}")
        : null;

    /// <summary>An address that the Service shows, and that the allocator leaves to another one.</summary>
    private static string? FindRival(DryRun dryRun, ServiceView service, in AllocationOutcome outcome)
    {
        var given = outcome.Addresses;
        if (service.Request.HeldAddresses.All(given.Contains))
            return null;
        return (
            from address in service.Request.HeldAddresses
            where !given.Contains(address)
            from other in dryRun.Services
            where other.Name != service.Name && other.Request.HeldAddresses.Contains(address)
                && other.Outcome?.Addresses.Contains(address) == true
            select $"{address} belongs to the older Service {other.Name}").FirstOrDefault();
    }

    private static Finding? OfPlacement(DryRun dryRun, ServiceView service, string about)
    {
        if (service.Placement is not { } placement)
            return null;
        if (!placement.IsAnnounced)
            return Finding.Of(Level.Problem, about, PlacementReasons.Catalogue[placement.Reason], null);
        if (placement.Owner is not { } owner)
            return null;
        if (!dryRun.Snapshot.Layer2Statuses.IsRead || service.Owners.Contains(owner.Value))
            return null;
        return service.Owners.Count == 0
            ? Finding.Of(Level.Problem, FindingReason.AnnouncementMissing, about, $"node {owner} should announce it")
            : Finding.Of(Level.Problem, FindingReason.AnnouncedElsewhere, about,
                $"it is announced from {string.Join(" and ", service.Owners)} instead of {owner}");
    }
}
