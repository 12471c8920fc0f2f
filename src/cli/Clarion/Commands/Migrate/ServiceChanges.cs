using Clarion.Api.MetalLb;
using Clarion.Commands.Planning;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Migration;
using Clarion.Model.Services;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Migrate;

/// <summary>Compares the current IPs and announcing nodes of Services with those after the migration.</summary>
/// <param name="dryRun">The dry run of the cluster with the new IPs.</param>
internal sealed class ServiceChanges(
    IEnumerable<IServiceStatus> layer2Statuses, IEnumerable<IServiceStatus> bgpStatuses, DryRun dryRun)
{
    private readonly ILookup<ServiceName, string> layer2Nodes = GetNodes(layer2Statuses);
    private readonly ILookup<ServiceName, string> bgpNodes = GetNodes(bgpStatuses);

    /// <summary>Adds the changes to a Service's report, unless the report already shows a lost IP.</summary>
    /// <param name="service">The Service with its current status.</param>
    public void AddTo(ObjectReport report, ServiceView service, AllocationOutcome outcome)
    {
        if (report.Lost.Exists(loss => loss.Impact == LossImpact.FixedIP))
            return;

        var before = service.Request.AssignedAddresses;
        var after = Enumerable.Range(0, outcome.Addresses.Count).Select(index => outcome.Addresses[index]).ToArray();
        if (before.Except(after).ToList() is { Count: > 0 } lost)
        {
            ReportLostAddresses(report, lost, outcome);
            return;
        }

        if (after.Length > before.Length)
            report.Notes.Add($"The Service would get {string.Join(" and ", after.Except(before))}.");
        else if (outcome.GetFailure() is { } failure)
            report.Notes.Add($"The Service's request would not be satisfied. {DiagnosticText.Format(failure)}");
        if (!before.IsEmpty)
            CompareAnnouncements(report, service);
    }

    private static void ReportLostAddresses(ObjectReport report, List<IpAddress> lost, AllocationOutcome outcome)
    {
        var reason = LossReasons.Catalog[outcome.LastLoss?.Reason ?? LossReason.Replaced];
        var remaining = outcome.Addresses.Count > 0 ? $"{outcome.Addresses}" : "no IP";
        var detail = $"The Service would lose {string.Join(" and ", lost)} and have {remaining}. {reason.Sentence}";
        var diagnostic = new Diagnostic(reason, detail)
        {
            Field = "status.loadBalancer.ingress",
            Fix = reason.Code == nameof(LossReason.Replaced) ? "Make the Service request its current IP." : null,
            Effect = DiagnosticEffect.Down,
        };
        report.Add(new LostSetting(diagnostic, LossImpact.FixedIP));
    }

    private void CompareAnnouncements(ObjectReport report, ServiceView service)
    {
        if (!dryRun.Planner.Placements.TryGetValue(service.Name, out var placement))
            return;
        if (placement.IsAnnounced)
        {
            CompareNodes(report, "layer 2", layer2Nodes, service.Name, placement.Owner is { } node ? [node.Value] : []);
            CompareNodes(report, "BGP", bgpNodes, service.Name, dryRun.GetAdvertisingNodes(service.Name));
            return;
        }

        var reason = PlacementReasons.Catalog[placement.Reason];
        var diagnostic = new Diagnostic(reason, $"No node would announce the Service. {reason.Sentence}");
        if (MayBeAnnounced(service.Name, placement.Reason))
            report.Add(new LostSetting(diagnostic with { Effect = DiagnosticEffect.Down }, LossImpact.Announcement));
        else if (placement.Reason != PlacementReason.NoEndpoints)
            report.Notes.Add(DiagnosticText.Format(diagnostic));
    }

    /// <summary>
    /// Returns whether a Service may be announced now. Other load balancers and older versions of MetalLB write no
    /// status objects, but they also need endpoints. A pool without an advertisement may be routed statically.
    /// </summary>
    private bool MayBeAnnounced(ServiceName name, PlacementReason reason) => layer2Nodes.Count + bgpNodes.Count > 0
        ? layer2Nodes.Contains(name) || bgpNodes.Contains(name)
        : reason is not (PlacementReason.NoEndpoints or PlacementReason.NoMatchingAdvertisement);

    private static void CompareNodes(
        ObjectReport report,
        string protocol,
        ILookup<ServiceName, string> currentNodes,
        ServiceName name,
        string[] plannedNodes)
    {
        var before = FormatNodes(currentNodes[name]);
        var after = FormatNodes(plannedNodes);
        if (currentNodes.Count == 0 || before == after)
            return;
        if (plannedNodes.Length > 0)
        {
            report.Notes.Add($"The {protocol} announcement would change from {before} to {after}.");
            return;
        }

        var diagnostic = new Diagnostic(
            PlacementReasons.Catalog[PlacementReason.NoMatchingAdvertisement],
            $"The {protocol} announcement from {before} would stop")
        {
            Fix = $"Run \"clarion explain {name}\" to see which advertisements and nodes apply.",
            Effect = DiagnosticEffect.Degraded,
        };
        report.Add(new LostSetting(diagnostic, LossImpact.Announcement));
    }

    private static string FormatNodes(IEnumerable<string> nodes) =>
        string.Join(", ", nodes.Distinct().Order(StringComparer.Ordinal).DefaultIfEmpty("no node"));

    private static ILookup<ServiceName, string> GetNodes(IEnumerable<IServiceStatus> statuses) => statuses
        .Select(status => status.Announced).OfType<AnnouncedService>().Where(entry => entry.Node is not null)
        .ToLookup(
            entry => new ServiceName(entry.ServiceNamespace ?? "", entry.ServiceName ?? ""), entry => entry.Node!);
}
