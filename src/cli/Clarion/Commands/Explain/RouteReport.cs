using System.Globalization;
using Clarion.Api.Gateways;
using Clarion.Commands.Gateways;
using Clarion.Inspection.Findings;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Commands.Explain;

/// <summary>
/// Builds the <c>clarion explain</c> report for a route: its status on each parent Gateway, its backends, the
/// recent failures of its traffic and recommended actions.
/// </summary>
internal static class RouteReport
{
    private static readonly Column[] ParentColumns =
        [new Column("GATEWAY", "gateway"), new Column("LISTENER", "listener"), new Column("STATE", "state")];

    public static async Task<CommandOutcome> CreateAsync(
        ClusterSession session,
        DryRun dryRun,
        GatewayView view,
        string kind,
        IRoute route,
        CancellationToken cancellationToken)
    {
        var failures = await QueryFailuresAsync(session, view, kind, route, cancellationToken);
        view = view.WithFailures(failures);
        Diagnostic[] findings =
        [
            .. GatewayFindings.CheckPods(view),
            .. GetManagedParents(view, route)
                .SelectMany(gateway => UnmanagedServiceFindings.FindForGateway(dryRun, view, gateway)),
            .. GatewayFindings.FindStaleProxies(view, route),
            .. route.ParentRefs.SelectMany(parent => ParentFindings.Find(view, kind, route, parent))
                .Distinct(),
            .. GatewayFindings.FindForRoute(view, kind, route),
            .. TrafficPolicyFindings.FindForTarget(view, kind, route.Metadata.Key),
        ];
        var policy = EffectivePolicyTable.CreateForRoute(view, kind, route);
        return CommandOutcome.FromDocument(
            new Document(
                new FactsSection("route",
                [
                    new Fact("Hostnames", "hostnames", Cell.FromList(route.Hostnames)),
                    new Fact("Created", "created",
                        Cell.FromAge(route.Metadata.CreationTimestamp, dryRun.Snapshot.Timestamp)),
                ])
                {
                    Title = $"{kind} {route.Metadata.Key}",
                },
                new TableSection(
                    "parents",
                    ParentColumns,
                    [.. route.ParentRefs.Select(parent => CreateDetailedParentRow(view, kind, route, parent))])
                {
                    Title = "Gateways",
                    IdentityColumnCount = 2,
                    EmptyText = "The route has no parentRefs, so it is not attached to any Gateway.",
                },
                CreateSharedHostsTable(view, route),
                CreateBackendsTable(view, $"{kind}/{route.Metadata.Key}"),
                policy.BuildProtection(),
                policy.Build(),
                CreateFailuresTable(failures, dryRun.Snapshot.Timestamp),
                new TextSection("whatToDo", [.. GetAdvice(dryRun, view, findings, failures)]) { Title = "What to do" },
                dryRun.CreateNotCheckedSection(view.ReadErrors)),
            findings.Any(finding => finding.IsError));
    }

    /// <summary>Creates a table of all routes, with one row for each (route, parent) pair.</summary>
    public static TableSection CreateTable(GatewayView view) => new(
        "routes",
        [new Column("ROUTE", "route"), new Column("HOSTNAMES", "hostnames"), .. ParentColumns],
        [
            .. from entry in view.Objects.Routes
               from parent in entry.Route.ParentRefs
               select (Cell[])
               [
                   ObjectCells.CreateLink($"{entry.Kind}/{entry.Route.Metadata.Key}"),
                   Cell.FromList(entry.Route.Hostnames),
                   .. AddTrafficState(
                       view, entry.Kind, entry.Route, CreateParentRow(view, entry.Kind, entry.Route, parent)),
               ],
        ]);

    private static TableSection CreateSharedHostsTable(GatewayView view, IRoute route) => new(
        "sharedHosts",
        [new Column("HOST", "host"), new Column("NAMESPACES", "namespaces")],
        [
            .. HostNamespaces.Find(view.Translation.Snapshot, $"{route.Metadata.Key}")
                .Where(host => host.Any(ns => ns != route.Metadata.Namespace))
                .Select(host => new Cell[] { host.Key, Cell.FromList(host) }),
        ])
    {
        Title = "Hosts that other namespaces serve",
    };

    /// <summary>
    /// Queries the failures of a route. They include those of its Gateways, whose authorization servers are queried
    /// before a route is selected.
    /// </summary>
    private static Task<ProxyFailures> QueryFailuresAsync(
        ClusterSession session, GatewayView view, string kind, IRoute route, CancellationToken cancellationToken)
    {
        var gateways = GetManagedParents(view, route).Select(gateway => $"Gateway/{gateway.Metadata.Key}").ToList();
        if (gateways.Count == 0)
            return Task.FromResult(ProxyFailures.None);
        string[] objects = kind is "HTTPRoute" or "GRPCRoute" ? [.. gateways] : [];
        return ProxyFailures.QueryAsync(
            session, view.Pods, [$"{kind}/{route.Metadata.Key}", .. objects], cancellationToken);
    }

    private static IEnumerable<Api.Gateways.Gateway> GetManagedParents(GatewayView view, IRoute route) =>
        route.ParentRefs.Select(parent => view.FindParent(route, parent)).OfType<Api.Gateways.Gateway>()
            .Where(view.Gateways.Contains).Distinct();

    /// <summary>Returns the advice. It never reports "no problems" for a route with recent failures.</summary>
    public static IEnumerable<Cell> GetAdvice(
        DryRun dryRun, GatewayView view, Diagnostic[] findings, ProxyFailures failures)
    {
        var advice = GetProblemAdvice(dryRun, view, findings, failures);
        if (failures.DroppedHeaders.MinBy(dropped => dropped.AgeSeconds) is not { } latest)
            return advice;
        // Any client can send such a header, so this is a note rather than a problem.
        return advice.Append(
            $"The proxies dropped headers with underscores or other punctuation, most recently \"{latest.Detail}\" "
            + $"(affected requests: {failures.DroppedHeaders.Sum(dropped => dropped.Count)}). If the backend needs "
            + "them, set headers.allowUnderscores in the TrafficPolicy of the Gateway or IngressClass.");
    }

    private static IEnumerable<Cell> GetProblemAdvice(
        DryRun dryRun, GatewayView view, Diagnostic[] findings, ProxyFailures failures)
    {
        if (findings.Length == 0 && failures.Failures.Count == 0 && view.ReadErrors.Count > 0)
            return ["No problems found, but some checks could not be run."];
        if (failures.Failures is not [var newest, ..])
            return ServiceReport.GetAdvice(dryRun, findings);
        Cell failureAdvice = $"Traffic failed in the last hour, most recently with the cause {newest.Cause}. "
            + "See \"Failure causes\" in https://clarion-lb.dev/reference/gateway-api/.";
        var findingAdvice = findings.Length > 0 ? ServiceReport.GetAdvice(dryRun, findings) : [];
        return [.. findingAdvice, failureAdvice.WithTone(Tone.Warning)];
    }

    public static TableSection CreateFailuresTable(ProxyFailures failures, DateTimeOffset now) => new(
        "recentFailures",
        [
            new Column("CAUSE", "cause"), new Column("TOTAL", "total") { IsNumber = true }, new Column("LAST", "last"),
            new Column("ENDPOINT", "endpoint"), new Column("DETAIL", "detail"),
        ],
        [
            .. failures.Failures.Select(failure => new Cell[]
            {
                ((Cell)failure.Cause).WithTone(Tone.Warning), failure.Count,
                Cell.FromAge(now.AddSeconds(-failure.AgeSeconds), now), failure.Endpoint, failure.Detail,
            }),
        ])
    {
        Title = "Recent failures",
        EmptyText = failures.RespondingProxies > 0 ? "The queried proxies report no failures in the last hour." : null,
    };

    /// <summary>Creates a row whose state also shows if the parent passes no traffic to an accepted route.</summary>
    private static Cell[] CreateDetailedParentRow(GatewayView view, string kind, IRoute route, ParentReference parent)
    {
        var row = CreateParentRow(view, kind, route, parent);
        if (row[^1].Tone == Tone.Good && ParentFindings.Find(view, kind, route, parent).FirstOrDefault() is { } block)
            row[^1] = ((Cell)$"accepted, but its Gateway or listener reports {block.Reason.Code}").WithTone(Tone.Bad);
        return AddTrafficState(view, kind, route, row);
    }

    /// <summary>Replaces a good state in a parent's row if the traffic of the route fails.</summary>
    private static Cell[] AddTrafficState(GatewayView view, string kind, IRoute route, Cell[] row)
    {
        if (row[^1].Tone != Tone.Good)
            return row;
        if (view.LacksProxies)
            row[^1] = ((Cell)"accepted, but no proxy is Ready").WithTone(Tone.Bad);
        else if (TrafficFindings.CheckRequests(view, kind, route.Metadata).Any())
            row[^1] = ((Cell)"accepted, but most traffic fails").WithTone(Tone.Bad);
        return row;
    }

    private static Cell[] CreateParentRow(GatewayView view, string kind, IRoute route, ParentReference parent)
    {
        var gateway = view.FindParent(route, parent);
        Cell state;
        if (view.FindParentStatus(kind, route, parent) is { } status)
            state = GatewayCommand.SummarizeConditions(status.Conditions, "accepted");
        else if (gateway is null && parent.Kind is null or "Gateway")
            state = ((Cell)"does not exist").WithTone(Tone.Bad);
        else if (gateway is not null && MissingClassFindings.FindForGateway(view, gateway).Any())
            state = ((Cell)"its GatewayClass does not exist").WithTone(Tone.Bad);
        else
            state = "managed by another controller";

        return
        [
            gateway?.Metadata.Key.ToString() ?? parent.Name,
            string.Join(':', new[] { parent.SectionName, parent.Port?.ToString(CultureInfo.InvariantCulture) }
                .OfType<string>().DefaultIfEmpty("all")),
            state,
        ];
    }

    /// <summary>
    /// Creates the table of resolved backends. Unresolved backends are reported through the route's conditions.
    /// </summary>
    public static TableSection CreateBackendsTable(GatewayView view, string name) => new(
        "backends",
        [new Column("BACKEND", "backend"), new Column("READY PODS", "readyPods") { IsNumber = true }],
        [
            .. from backend in view.Backends[name].SelectMany(rule => rule).Select(weighted => weighted.Name).Distinct()
               where backend is not null
               select CreateBackendRow(backend, view.Translation.Snapshot.Endpoints[backend]),
        ])
    {
        Title = "Backends",
    };

    /// <summary>Creates a backend's row. A DNS name has no count, because only the proxies resolve it.</summary>
    private static Cell[] CreateBackendRow(string backend, IReadOnlyList<string> endpoints)
    {
        if (ExternalEndpoint.Find(endpoints) is { } external)
            return [$"{backend} ({external.Host})", (string?)null];
        return [backend, ((Cell)endpoints.Count).WithTone(endpoints.Count == 0 ? Tone.Bad : Tone.Good)];
    }
}
