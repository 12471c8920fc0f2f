using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Inspection.Findings;
using Clarion.Translation.Exposure;
using Clarion.Translation.Ingresses.Classes;

namespace Clarion.Commands.Explain;

/// <summary>Builds the <c>clarion explain</c> report for an IngressClass.</summary>
internal static class IngressClassReport
{
    /// <summary>The number of rows that fit on a screen. JSON and YAML output contain all rows.</summary>
    private const int MaxListedRows = 20;

    public static CommandOutcome Create(DryRun dryRun, GatewayView view, IngressClass ingressClass)
    {
        var name = ingressClass.Metadata.Name;
        if (!view.Translation.Ingresses.Classes.TryGetValue(name, out var result))
            return ReportUnserved(ingressClass);
        var service = FindService(dryRun, result);
        var ingresses = view.Ingresses.Where(ingress => ingress.ClassName == name).ToList();
        Diagnostic[] findings =
        [
            .. GetFindings(dryRun, view, result),
            .. ingresses.SelectMany(ingress => IngressFindings.FindForIngress(view, ingress))
                .OrderBy(finding => finding.Severity).Take(MaxListedRows),
        ];
        var hasProblem = findings.Any(finding => finding.IsError);
        return CommandOutcome.FromDocument(
            new Document(
                new FactsSection("ingressClass", GetAddressFacts(result, service)) { Title = $"IngressClass {name}" },
                HealthCells.CreateTable(service?.Health.Addresses ?? []),
                IngressReport.CreateTable(view, ingresses) with
                {
                    EmptyText = "No Ingress uses this class.",
                    Limit = (MaxListedRows, "use -o json to list all"),
                },
                CreateEventsTable(dryRun, view, ingressClass.Metadata),
                new TextSection("whatToDo", [.. RouteReport.GetAdvice(dryRun, view, findings, ProxyFailures.None)])
                {
                    Title = "What to do",
                },
                dryRun.CreateNotCheckedSection([.. dryRun.Health.Unchecked, .. view.ReadErrors]),
                DryRun.CreateUntestedPathSection(hasProblem)),
            hasProblem);
    }

    /// <summary>Returns the load balancer Service of a class, or null if Clarion manages none.</summary>
    public static ServiceView? FindService(DryRun dryRun, IngressClassResult result) =>
        dryRun.Services.FirstOrDefault(service => service.Object.Metadata.Key == result.Service.ServingKey
            && (result.Service.IsCutOver || GatewayService.IsOwnedBy(result.Service.StandIn, service.Object.Metadata)));

    /// <summary>Returns the fact that names the IngressClasses which own any of the Services, or nothing.</summary>
    public static IEnumerable<Fact> GetOwnerFacts(IEnumerable<ServiceView> services) => services
        .SelectMany(service => service.Object.Metadata.OwnerReferences ?? [])
        .Where(owner => owner.Kind == Kinds.IngressClass.Kind).Take(1)
        .Select(owner => new Fact(
            "IngressClass", "ingressClass",
            new Cell($"{owner.Name} (run clarion explain ingressclass/{owner.Name} for its Ingresses)", owner.Name)
            {
                Subject = $"IngressClass/{owner.Name}",
            }));

    /// <summary>Returns the findings that affect all Ingresses of a class, root cause first.</summary>
    public static IEnumerable<Diagnostic> GetFindings(DryRun dryRun, GatewayView view, IngressClassResult result) =>
    [
        .. GatewayFindings.CheckPods(view),
        .. FindService(dryRun, result) is { } service
            ? ServiceFindings.Find(service)
            : UnmanagedServiceFindings.FindForClass(dryRun, view, result),
        .. IngressFindings.FindForClass(view, result.Service.Class),
        .. TrafficPolicyFindings.FindForTarget(view, Kinds.IngressClass.Kind, result.Service.Class.Metadata.Key),
    ];

    public static Fact[] GetAddressFacts(IngressClassResult result, ServiceView? service) =>
    [
        new Fact("Address", "addresses", Cell.FromList(result.Addresses)),
        new Fact("Service", "service", (Cell)service?.Name.ToString() with { Subject = service?.Name.ToString() }),
        new Fact("Proxies", "proxies", service is null ? Cell.None : TrafficSections.CreateEndpointsCell(service)),
    ];

    /// <summary>Creates the table of the gateway controller's Events for an Ingress or IngressClass.</summary>
    public static TableSection CreateEventsTable(DryRun dryRun, GatewayView view, ObjectMeta metadata) => new(
        "events",
        [new Column("AGE", "lastSeen"), new Column("REASON", "reason"), new Column("MESSAGE", "message")],
        [
            .. view.FindEvents(metadata).Select(item => new Cell[]
            {
                Cell.FromAge(item.LastTimestamp, dryRun.Snapshot.Timestamp),
                ((Cell)item.Reason).WithTone(Tone.Warning), PolicyRedactor.RedactUrls(item.Message),
            }),
        ])
    {
        Title = "Events",
        IdentityColumnCount = 3,
        Limit = (MaxListedRows, "use -o json to list all"),
    };

    private static CommandOutcome ReportUnserved(IngressClass ingressClass)
    {
        var isClarionClass = ingressClass.Spec.Controller == Api.Vocabulary.ControllerNames.Ingress;
        var disabled = FindingReasons.Catalog[FindingReason.IngressDisabled];
        var reason = isClarionClass
            ? disabled.Sentence
            : $"The class belongs to another controller, {ingressClass.Spec.Controller}.";
        return CommandOutcome.FromDocument(
            new Document(
                new FactsSection("ingressClass", [new Fact("Not served because", "reason", reason)])
                {
                    Title = $"IngressClass {ingressClass.Metadata.Name}",
                },
                new TextSection("whatToDo", isClarionClass ? [disabled.Remedy] : []) { Title = "What to do" }),
            isClarionClass);
    }
}
