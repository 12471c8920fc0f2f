using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Inspection.Findings;
using Clarion.Translation.Views;

namespace Clarion.Commands.Explain;

/// <summary>Builds the <c>clarion explain</c> report for an IngressClass.</summary>
internal static class IngressClassReport
{
    /// <summary>The number of rows that fit on a screen. JSON and YAML output contain all rows.</summary>
    private const int MaxListedRows = 20;

    public static CommandOutcome Create(ClusterView cluster, GatewayView view, IngressClass ingressClass)
    {
        if (!view.IsIngressEnabled || !view.IngressSelector.Managed.Contains(ingressClass))
            return ReportUnserved(ingressClass);

        var name = ingressClass.Metadata.Name;
        var service = view.FindService(cluster, new ObjectId("IngressClass", name));
        var ingresses = view.Ingresses.Where(ingress => view.FindClass(ingress) == ingressClass).ToList();
        Diagnostic[] findings =
        [
            .. GetFindings(cluster, view, ingressClass),
            .. IngressFindings.FindForPorts(view, ingressClass),
            .. ingresses.SelectMany(ingress => IngressFindings.FindForIngress(view, ingress))
                .OrderBy(finding => finding.Severity).Take(MaxListedRows),
        ];
        var hasProblem = findings.Any(finding => finding.IsError);
        var facts = GetAddressFacts(cluster, view, ingressClass);
        return ExplainCommand.CreateOutcome(
            [
                new FactsSection("ingressClass", facts) { Title = $"IngressClass {name}" },
                .. CreatePortTable(view, [.. view.Served.RulesByRoute[new ObjectId("IngressClass", name)]]),
            ],
            RouteReport.GetAdvice(cluster, view, findings, ProxyFailures.None),
            [
                HealthCells.CreateTable(service?.Health.Addresses ?? []),
                IngressReport.CreateTable(view, ingresses) with
                {
                    EmptyText = "No Ingress uses this class.",
                    Limit = (MaxListedRows, "use -o json to list all"),
                },
                CreateEventsTable(cluster, view, ingressClass.Metadata),
            ],
            [
                cluster.CreateNotCheckedSection([.. cluster.Health.Unchecked, .. view.ReadErrors]),
                ClusterView.CreateUntestedPathSection(hasProblem),
            ],
            hasProblem);
    }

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
    public static IEnumerable<Diagnostic> GetFindings(ClusterView cluster, GatewayView view, IngressClass ingressClass)
    {
        var id = new ObjectId("IngressClass", ingressClass.Metadata.Name);
        return
        [
            .. GatewayFindings.CheckPods(view),
            .. view.FindService(cluster, id) is { } service
                ? ServiceFindings.Find(service)
                : UnmanagedServiceFindings.FindForOwner(cluster, view, id),
            .. IngressFindings.FindForClass(view, ingressClass),
            .. TrafficPolicyFindings.FindForTarget(view, id.Kind, ingressClass.Metadata.Key),
        ];
    }

    public static Fact[] GetAddressFacts(ClusterView cluster, GatewayView view, IngressClass ingressClass)
    {
        var id = new ObjectId("IngressClass", ingressClass.Metadata.Name);
        var service = view.FindService(cluster, id);
        var addresses = view.Served.Find(id)?.Addresses
            ?? service?.Request.AssignedAddresses.Select(address => address.ToString());
        return
        [
            new Fact("Address", "addresses", Cell.FromList(addresses ?? [])),
            new Fact("Service", "service", (Cell)service?.Name.ToString() with { Subject = service?.Name.ToString() }),
            new Fact("Proxies", "proxies", service is null ? Cell.None : TrafficSections.CreateEndpointsCell(service)),
        ];
    }

    /// <summary>Creates the table of the gateway controller's Events for an Ingress or IngressClass.</summary>
    public static TableSection CreateEventsTable(ClusterView cluster, GatewayView view, ObjectMeta metadata) => new(
        "events",
        [new Column("AGE", "lastSeen"), new Column("REASON", "reason"), new Column("MESSAGE", "message")],
        [
            .. view.FindEvents(metadata).Select(item => new Cell[]
            {
                Cell.FromAge(item.LastTimestamp, cluster.Snapshot.Timestamp),
                ((Cell)item.Reason).WithTone(Tone.Warning), RecordedText.Redact(item.Message),
            }),
        ])
    {
        Title = "Events",
        IdentityColumnCount = 3,
        Limit = (MaxListedRows, "use -o json to list all"),
    };

    private static IEnumerable<Section> CreatePortTable(GatewayView view, List<ServedRule> rules)
    {
        Column[] columns = [new("PORT", "port"), new("BACKEND", "backend"), new("READY", "readyEndpoints")];
        var rows =
            from rule in rules
            let backend = view.Served.GetBackends([rule]).FirstOrDefault().Backend
            select new Cell[]
            {
                rule.Listener, rule.Backends[0].Name?.Text, backend?.ExternalHost ?? $"{backend?.ReadyEndpoints ?? 0}",
            };
        return rules.Count == 0 ? [] : [new TableSection("ports", columns, [.. rows]) { Title = "TCP and UDP ports" }];
    }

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
