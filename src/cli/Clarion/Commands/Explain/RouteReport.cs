using System.Globalization;
using Clarion.Api.Gateways;
using Clarion.Commands.Gateways;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;
using Clarion.Routing.Patterns;
using Clarion.Translation.Views;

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
        ClusterView cluster,
        GatewayView view,
        string kind,
        IRoute route,
        CancellationToken cancellationToken)
    {
        var failures = await QueryFailuresAsync(session, view, kind, route, cancellationToken);
        view = view with { Failures = failures };
        var id = route.Metadata.Key.ToObjectId(kind);
        Diagnostic[] findings =
        [
            .. GatewayFindings.CheckPods(view),
            .. GetManagedParents(view, route)
                .SelectMany(gateway => UnmanagedServiceFindings.FindForOwner(cluster, view, gateway)),
            .. route.ParentRefs.SelectMany(parent => ParentFindings.Find(view, kind, route, parent))
                .Distinct(),
            .. GatewayFindings.FindForRoute(view, kind, route),
            .. TrafficPolicyFindings.FindForTarget(view, kind, route.Metadata.Key),
        ];
        return ExplainCommand.CreateOutcome(
            [
                new TableSection(
                    "parents",
                    ParentColumns,
                    [.. route.ParentRefs.Select(parent => CreateDetailedParentRow(view, kind, route, parent))])
                {
                    Title = $"{kind} {route.Metadata.Key}",
                    IdentityColumnCount = 2,
                    EmptyText = "The route has no parentRefs, so it is not attached to any Gateway.",
                },
                CreateSitesTable(cluster, view, id),
                .. LoginTable.Create(view, view.Served.RulesByRoute[id]),
            ],
            GetAdvice(cluster, view, findings, failures),
            [
                CreateSharedHostsTable(view, id),
                CreateBackendsTable(view, id),
                EffectivePolicyTable.CreateProtection(view.Served.RulesByRoute[id]),
                EffectivePolicyTable.Create(view.Served),
                CreateFailuresTable(failures, cluster.Snapshot.Timestamp),
            ],
            [cluster.CreateNotCheckedSection(view.ReadErrors)],
            findings.Any(finding => finding.IsError));
    }

    /// <summary>Creates a table of all routes, with one row for each (route, parent) pair.</summary>
    public static TableSection CreateTable(GatewayView view) => new(
        "routes",
        [new Column("ROUTE", "route"), new Column("HOSTNAMES", "hostnames"), .. ParentColumns],
        [
            .. from entry in view.Routes
               from parent in entry.Route.ParentRefs
               select (Cell[])
               [
                   ObjectCells.CreateLink(entry.Route.Metadata.Key.ToObjectId(entry.Kind)),
                   Cell.FromList(entry.Route.Hostnames),
                   .. AddTrafficState(
                       view, entry.Kind, entry.Route, CreateParentRow(view, entry.Kind, entry.Route, parent)),
               ],
        ]);

    /// <summary>Creates the table of the sites of a route or an Ingress.</summary>
    public static TableSection CreateSitesTable(ClusterView cluster, GatewayView view, ObjectId id) =>
        PathSections.CreateSitesTable(cluster, view, Site.FindAll(view, id));

    /// <summary>Creates the table of the hosts of a route or an Ingress that other namespaces also serve.</summary>
    public static TableSection CreateSharedHostsTable(GatewayView view, ObjectId id) => new(
        "sharedHosts",
        [new Column("HOST", "host"), new Column("NAMESPACES", "namespaces")],
        [
            .. from host in view.Served.RulesByRoute[id].SelectMany(rule => rule.Hosts).Distinct()
               let namespaces = FindNamespaces(view, id, host)
               where namespaces.Exists(ns => ns != id.Namespace)
               select new Cell[] { host, Cell.FromList(namespaces) },
        ])
    {
        Title = "Hosts that other namespaces serve",
    };

    /// <summary>
    /// Returns the namespaces that get requests for a host. Without multi-tenancy, the wider rules of a Gateway also
    /// do. A canary has no rule, so only its backend shows its namespace.
    /// </summary>
    private static List<string> FindNamespaces(GatewayView view, ObjectId id, string host)
    {
        var owners = view.Served.RulesByRoute[id].Select(rule => rule.Owner).ToHashSet();
        var isIngress = id.Kind == "Ingress";
        var includesWider = !isIngress && view.Served.View!.DomainCount is null;
        var rules = view.Served.Rules.Where(rule => owners.Contains(rule.Owner) && rule.Hosts.Any(Serves)).ToList();
        var services = view.Served.GetBackends(isIngress ? rules : []).Select(entry => entry.Name.Service);
        return
        [
            .. rules.Select(rule => rule.Route).Concat(services)
                .Select(item => item.Namespace).Distinct().Order(StringComparer.Ordinal),
        ];

        bool Serves(string other) => other == host
            || (includesWider && (other == ServedRule.AnyHost || HostnameMatcher.Covers(other, host)));
    }

    /// <summary>
    /// Queries the failures of a route. They include those of its Gateways, whose authorization servers are queried
    /// before a route is selected.
    /// </summary>
    private static Task<ProxyFailures> QueryFailuresAsync(
        ClusterSession session, GatewayView view, string kind, IRoute route, CancellationToken cancellationToken)
    {
        var gateways = GetManagedParents(view, route).ToList();
        if (gateways.Count == 0)
            return Task.FromResult(ProxyFailures.None);

        ObjectId[] objects = kind is "HTTPRoute" or "GRPCRoute" ? [.. gateways] : [];
        return ProxyFailures.QueryAsync(
            session, view, [route.Metadata.Key.ToObjectId(kind), .. objects], cancellationToken);
    }

    private static IEnumerable<ObjectId> GetManagedParents(GatewayView view, IRoute route) =>
        route.ParentRefs.Select(parent => view.FindParent(route, parent)).OfType<Api.Gateways.Gateway>()
            .Where(view.Gateways.Contains).Select(gateway => gateway.Metadata.Key.ToObjectId("Gateway")).Distinct();

    /// <summary>Returns the advice. It never reports "no problems" for a route with recent failures.</summary>
    public static IEnumerable<Cell> GetAdvice(
        ClusterView cluster, GatewayView view, Diagnostic[] findings, ProxyFailures failures)
    {
        var advice = GetProblemAdvice(cluster, view, findings, failures);
        if (failures.UnskippedLogins.MinBy(login => login.AgeSeconds) is { } unskipped
            && !findings.Any(finding => finding.Code == nameof(FindingReason.LoginSkipOff)))
        {
            // Behind a tunnel, this is the intended behavior.
            advice = advice.Append(
                $"Clients in a skipped range had to log in, most recently because {unskipped.Detail} (affected "
                + $"requests: {failures.UnskippedLogins.Sum(login => login.Count)}). If they use a reverse proxy, add "
                + "it to clientIP.trustedProxies in the TrafficPolicy of the Gateway or IngressClass.");
        }

        // A refusal is usually intended, so this is a note rather than a problem.
        if (failures.RefusedUsers.MinBy(refusal => refusal.AgeSeconds) is { } refused)
        {
            advice = advice.Append(
                $"An allow list refused users (affected requests: {failures.RefusedUsers.Sum(entry => entry.Count)}). "
                + $"The latest: {refused.Detail}");
        }

        if (failures.DroppedHeaders.MinBy(dropped => dropped.AgeSeconds) is not { } latest)
            return advice;
        // Any client can send such a header, so this is a note rather than a problem.
        return advice.Append(
            $"The proxies dropped headers with underscores or other punctuation, most recently \"{latest.Detail}\" "
            + $"(affected requests: {failures.DroppedHeaders.Sum(dropped => dropped.Count)}). If the backend needs "
            + "them, set headers.allowUnderscores in the TrafficPolicy of the Gateway or IngressClass, or add "
            + "\"underscores_in_headers on;\" to the server-snippet of an Ingress.");
    }

    private static IEnumerable<Cell> GetProblemAdvice(
        ClusterView cluster, GatewayView view, Diagnostic[] findings, ProxyFailures failures)
    {
        if (findings.Length == 0 && failures.Failures.Count == 0 && view.ReadErrors.Count > 0)
            return ["No problems found, but some checks could not be run."];
        var hasRecovered = Array.Exists(findings, finding => finding.Code == nameof(FindingReason.RequestsRecovered));
        if (failures.Failures is not [var newest, ..] || hasRecovered)
            return ServiceReport.GetAdvice(cluster, view, findings);
        Cell failureAdvice = $"Traffic failed in the last hour, most recently with the cause {newest.Cause}. "
            + "See \"Failure causes\" in https://clarion-lb.dev/reference/errors/.";
        var findingAdvice = findings.Length > 0 ? ServiceReport.GetAdvice(cluster, view, findings) : [];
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
        else if (TrafficFindings.CheckRequests(view, kind, route.Metadata).Any(finding => finding.IsError))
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
        else if (gateway is not null && view.Gateways.Contains(gateway))
            state = GatewayCommand.SummarizeConditions(null, "");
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
    public static TableSection CreateBackendsTable(GatewayView view, ObjectId route) => new(
        "backends",
        [new Column("BACKEND", "backend"), new Column("READY PODS", "readyPods") { IsNumber = true }],
        [.. view.Served.GetBackends(view.Served.RulesByRoute[route]).Select(CreateBackendRow)])
    {
        Title = "Backends",
    };

    /// <summary>Creates a backend's row. A DNS name has no count, because only the proxies resolve it.</summary>
    private static Cell[] CreateBackendRow((BackendId Name, ServedBackend Backend) entry)
    {
        if (entry.Backend.ExternalHost is { } host)
            return [$"{entry.Name} ({host})", (string?)null];

        var count = entry.Backend.ReadyEndpoints;
        return [entry.Name.Text, ((Cell)count).WithTone(count == 0 ? Tone.Bad : Tone.Good)];
    }
}
