using Clarion.Commands.Gateways;
using Clarion.Inspection.Findings;

namespace Clarion.Commands.Explain;

/// <summary>
/// Builds the <c>clarion explain</c> report for a Gateway: its address, proxies, listeners, routes and recommended
/// actions.
/// </summary>
internal static class GatewayReport
{
    /// <summary>The number of routes that fit on a screen. JSON and YAML output contain all routes.</summary>
    private const int MaxListedRoutes = 20;

    public static CommandOutcome Create(ClusterView cluster, GatewayView view, Api.Gateways.Gateway gateway)
    {
        if (!view.Gateways.Contains(gateway))
            return ReportUnmanaged(view, gateway);
        var id = gateway.Metadata.Key.ToObjectId("Gateway");
        var service = view.FindService(cluster, id);
        Diagnostic[] findings =
        [
            .. GatewayFindings.CheckPods(view),
            .. UnmanagedServiceFindings.FindForOwner(cluster, view, id),
            .. service is null ? [] : ServiceFindings.Find(service),
            .. GatewayFindings.FindForGateway(view, gateway),
            .. TrafficPolicyFindings.FindForTarget(view, "Gateway", gateway.Metadata.Key),
        ];
        var hasProblem = findings.Any(finding => finding.IsError);
        return ExplainCommand.CreateOutcome(
            [CreateSummary(cluster, gateway, service)],
            RouteReport.GetAdvice(cluster, view, findings, ProxyFailures.None),
            [
                GatewayCommand.CreateTable(view, [gateway]) with { Title = "Listeners" },
                CreateRoutesTable(view, gateway),
                EffectivePolicyTable.Create(view.Served),
            ],
            [
                cluster.CreateNotCheckedSection([.. cluster.Health.Unchecked, .. view.ReadErrors]),
                ClusterView.CreateUntestedPathSection(hasProblem),
            ],
            hasProblem);
    }

    private static FactsSection CreateSummary(
        ClusterView cluster, Api.Gateways.Gateway gateway, ServiceView? service) => new FactsSection("gateway",
    [
        new Fact("Address", "addresses", Cell.FromList(
            (gateway.Status.Addresses ?? []).Select(entry => entry.Value).OfType<string>())),
        new Fact("State", "state", GatewayCommand.SummarizeConditions(gateway.Status.Conditions, "programmed")),
        new Fact("Service", "service", service?.Name.ToString()),
        new Fact("Health", "health", service is null ? Cell.None : HealthCells.Create(service.Health.State)),
        new Fact("Proxies", "proxies", service is null ? Cell.None : TrafficSections.CreateEndpointsCell(service)),
        new Fact("Created", "created", Cell.FromAge(gateway.Metadata.CreationTimestamp, cluster.Snapshot.Timestamp)),
    ])
    {
        Title = $"Gateway {gateway.Metadata.Key}",
    };

    /// <summary>
    /// Creates the table of routes that refer to the Gateway or one of its ListenerSets. Routes with problems come
    /// first.
    /// </summary>
    private static TableSection CreateRoutesTable(GatewayView view, Api.Gateways.Gateway gateway) => new(
        "routes",
        [new Column("ROUTE", "route"), new Column("HOSTNAMES", "hostnames"), new Column("STATE", "state")],
        [
            .. from entry in view.Routes
               from parent in entry.Route.ParentRefs
               where ReferenceEquals(view.FindParent(entry.Route, parent), gateway)
               let state = GatewayCommand.SummarizeConditions(
                   view.FindParentStatus(entry.Kind, entry.Route, parent)?.Conditions, "accepted")
               orderby state.Tone == Tone.Good, entry.Route.Metadata.Key
               select new Cell[] { $"{entry.Kind}/{entry.Route.Metadata.Key}", Cell.FromList(entry.Route.Hostnames),
                   state },
        ])
    {
        Title = "Routes",
        EmptyText = "No route refers to this Gateway in its parentRefs.",
        Limit = (MaxListedRoutes, "use -o json to list all"),
    };

    private static CommandOutcome ReportUnmanaged(GatewayView view, Api.Gateways.Gateway gateway)
    {
        if (!view.IsListed("GatewayClass"))
            return CommandOutcome.Failed(view.ErrorsByKind["GatewayClass"]);
        var className = gateway.Spec.GatewayClassName;
        var gatewayClass = view.GatewayClasses.FirstOrDefault(entry => entry.Metadata.Name == className);
        var (reason, remedy) = gatewayClass is not null
            ? ($"GatewayClass \"{className}\" belongs to another controller, {gatewayClass.Spec.ControllerName}.",
                "To serve the Gateway with Clarion, set spec.gatewayClassName to clarion.")
            : ($"GatewayClass \"{className}\" does not exist.",
                FindingReasons.Catalog[FindingReason.ClassNotFound].Remedy);
        return CommandOutcome.FromDocument(
            new Document(
                new FactsSection("gateway", [new Fact("Not managed because", "reason", reason)])
                {
                    Title = $"Gateway {gateway.Metadata.Key}",
                },
                new TextSection("whatToDo", [remedy]) { Title = "What to do" }),
            hasProblem: gatewayClass is null);
    }
}
