using Clarion.Api.Reports;
using Clarion.Commands.Bgp;
using Clarion.Commands.Decisions;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;
using Clarion.Model.Services;

namespace Clarion.Commands.Explain;

/// <summary>
/// Builds the <c>clarion explain</c> report for a Service: its address, announcement, traffic path and recommended
/// actions.
/// </summary>
internal static class ServiceReport
{
    public static CommandOutcome Create(ClusterView cluster, ServiceView service, ServiceContext context)
    {
        var speakers = FilterResponses(service, context);
        var sessions = BgpSections.FilterSessions(cluster, service, context.Sessions);
        Diagnostic[] findings =
        [
            .. ServiceFindings.Find(service),
            .. InstallationFindings.Find(cluster).Where(finding => IsRelevant(service, finding)),
            .. TrafficSections.GetNotices(service, context.KubeProxy),
        ];
        var omittedRoutes = ReportedRoute.DescribeOmissions(cluster.Health.Nodes.Values);
        var reports = cluster.Health.Nodes.Values.Select(node => node.Report).OfType<SpeakerReport>().ToList();
        var notes = context.Notes.Concat(DeadNodeAvoidance.GetNotes(service.Object, reports));
        var hasProblem = findings.Any(finding => finding.IsError);
        return ExplainCommand.CreateOutcome(
            PathSections.Create($"Service {service.Name}", TrafficPath.ForService(cluster, service)),
            GetAdvice(cluster, null, findings),
            [
                CreateSummary(cluster, service),
                HealthCells.CreateTable(service.Health.Addresses),
                DecisionSections.CreateAnnouncementSection(service, speakers),
                DecisionSections.CreateNodesTable(cluster, service),
                DecisionSections.CreateL2AdvertisementsTable(cluster, service),
                BgpSections.CreateNodesTable(cluster, service, sessions),
                BgpSections.CreateRoutesTable(cluster, service),
                BgpSections.CreateMultipathHint(service),
                BgpSections.CreateAdvertisementsTable(cluster, service),
                SpeakerTable.CreateAnnouncementsTable(speakers),
                SpeakerTable.CreateDecisionsTable(speakers, cluster.Snapshot.Timestamp),
                TrafficSections.CreateSummary(service, context.KubeProxy, reports),
                .. FlowSections.Create(cluster, service),
                TrafficSections.CreateEventsTable(cluster, context),
            ],
            [
                new TextSection("notes", [.. notes.Select(note => (Cell)note)]) { Title = "Notes" },
                cluster.CreateNotCheckedSection(
                [
                    .. cluster.DescribeMissingController(), .. cluster.Health.Unchecked, .. omittedRoutes,
                    .. context.ReadErrors,
                ]),
                ClusterView.CreateUntestedPathSection(hasProblem),
            ],
            hasProblem);
    }

    /// <summary>Returns one line for each cause of the findings, or a line that there is none.</summary>
    /// <param name="view">The view, or null for a Service.</param>
    public static IEnumerable<Cell> GetAdvice(ClusterView cluster, GatewayView? view, Diagnostic[] findings)
    {
        if (findings.Length > 0)
        {
            return Finding.FindCauses(cluster, view, findings).Select(
                cause => ((Cell)FindingCells.FormatAdvice(cause)).WithTone(cause.IsError ? Tone.Bad : Tone.Warning));
        }

        return cluster.Health.Unchecked.IsEmpty
            ? [((Cell)"Clarion observed no problems.").WithTone(Tone.Good)]
            : ["No problems found, but some checks could not be run."];
    }

    /// <summary>Filters the speakers' responses to this Service and its addresses.</summary>
    private static Layer2QueryResult FilterResponses(ServiceView service, ServiceContext context)
    {
        var addresses = service.Request.AssignedAddresses.Select(address => address.ToString()).ToHashSet();
        return new Layer2QueryResult([.. context.Speakers.Responses.Select(view => view with
        {
            Addresses = [.. view.Addresses.Where(address => addresses.Contains(address.Address))],
            Decisions = [.. view.Decisions.Where(decision => decision.Service == service.Name.ToString())],
        })]);
    }

    /// <summary>
    /// Returns whether an installation problem affects the Service. A speaker that is down is relevant only if the
    /// Service is not announced.
    /// </summary>
    private static bool IsRelevant(ServiceView service, Diagnostic finding) => finding.IsError
        && (service.Announcers.Count == 0
            || finding.Reason != FindingReasons.Catalog[FindingReason.SpeakerNotReady]);

    private static FactsSection CreateSummary(ClusterView cluster, ServiceView service)
    {
        var request = service.Request;
        var facts = new List<Fact>
        {
            new Fact(
                "Address", "addresses", Cell.FromList(request.AssignedAddresses.Select(address => address.ToString()))),
            new Fact("From pool", "pool", request.RecordedPool?.Value),
            new Fact("Since", "since", Cell.FromAge(service.AllocatedSince, cluster.Snapshot.Timestamp)),
            new Fact("Requests", "requests", Cell.FromList(DescribeRequest(request))),
            new Fact("Created", "created",
                Cell.FromAge(service.Object.Metadata.CreationTimestamp, cluster.Snapshot.Timestamp)),
        };
        facts.AddRange(IngressClassReport.GetOwnerFacts([service]));
        var result = new Cell("The controller has not processed the Service yet.", null) { Tone = Tone.Warning };
        if (service.Allocation is { } condition)
        {
            var failure = service.AllocationFailure;
            var text = failure?.Message ?? condition.Message ?? $"{condition.Reason}";
            result = new Cell(text, condition.Reason) { Tone = failure is null ? Tone.Good : Tone.Bad };
        }

        facts.Add(new Fact("Result", "allocation", result));
        return new FactsSection("service", facts) { Title = "Allocation" };
    }

    private static IEnumerable<string> DescribeRequest(ServiceRequest request)
    {
        var familyNote = "";
        if (request is { FamilyPolicy: FamilyPolicy.PreferDualStack, Families: [var onlyFamily] })
            familyNote = $", but it has no {(onlyFamily == IpFamily.IPv4 ? IpFamily.IPv6 : IpFamily.IPv4)} ClusterIP";
        yield return $"{string.Join(" and ", request.Families)} ({request.FamilyPolicy}{familyNote})";
        if (!request.RequestedAddresses.IsEmpty)
            yield return $"address {string.Join(" and ", request.RequestedAddresses)}";
        if (request.ForeignRequest is { Error: null } foreign)
            yield return $"address {string.Join(" and ", foreign.Addresses)} ({foreign.Annotation})";
        if (request.RequestedPool is { } pool)
            yield return $"pool \"{pool}\"";
        if (request.SharingKey is not null)
            yield return SharingRules.DescribeKey(request);
        yield return $"ports {string.Join(" ", request.Ports)}";
    }
}
