using Clarion.Api.Networking;
using Clarion.Commands.Gateways;
using Clarion.Inspection.Findings;
using Clarion.Translation.Views;

namespace Clarion.Commands.Explain;

/// <summary>Builds the <c>clarion explain</c> report for an Ingress.</summary>
internal static class IngressReport
{
    public static async Task<CommandOutcome> CreateAsync(
        ClusterSession session, ClusterView cluster, GatewayView view, Ingress ingress,
        CancellationToken cancellationToken)
    {
        if (view.FindClass(ingress) is not { } ingressClass)
            return ReportUnserved(cluster, view, ingress);

        var id = ingress.Metadata.Key.ToObjectId("Ingress");
        var failures = await ProxyFailures.QueryAsync(session, view, [id], cancellationToken);
        view = view with { Failures = failures };
        Diagnostic[] findings =
            [.. IngressClassReport.GetFindings(cluster, view, ingressClass), .. GetFindings(view, ingress)];
        var rules = view.Served.RulesByRoute[id].OrderByDescending(rule => rule.Protocol == ServedProtocol.Https)
            .ToList();
        var service = view.FindService(cluster, new ObjectId("IngressClass", ingressClass.Metadata.Name));
        return ExplainCommand.CreateOutcome(
            [
                CreateSummary(cluster, view, ingress, ingressClass), RouteReport.CreateSitesTable(cluster, view, id),
                .. LoginTable.Create(view, rules),
            ],
            RouteReport.GetAdvice(cluster, view, findings, failures),
            [
                HealthCells.CreateTable(service?.Health.Addresses ?? []),
                RouteReport.CreateSharedHostsTable(view, id),
                CreateRulesTable(view, rules),
                RouteReport.CreateBackendsTable(view, id),
                EffectivePolicyTable.CreateProtection(rules),
                EffectivePolicyTable.Create(view.Served),
                RouteReport.CreateFailuresTable(failures, cluster.Snapshot.Timestamp),
                IngressClassReport.CreateEventsTable(cluster, view, ingress.Metadata),
            ],
            [cluster.CreateNotCheckedSection([.. cluster.Health.Unchecked, .. view.ReadErrors])],
            findings.Any(finding => finding.IsError));
    }

    /// <summary>Returns the findings of an Ingress and of the policies that target it.</summary>
    public static IEnumerable<Diagnostic> GetFindings(GatewayView view, Ingress ingress) =>
        IngressFindings.FindForIngress(view, ingress)
            .Concat(TrafficPolicyFindings.FindForTarget(view, "Ingress", ingress.Metadata.Key));

    /// <summary>Creates a table with one row for each Ingress.</summary>
    public static TableSection CreateTable(GatewayView view, IEnumerable<Ingress> ingresses) => new(
        "ingresses",
        [
            new Column("INGRESS", "ingress"), new Column("CLASS", "class"), new Column("HOSTS", "hosts"),
            new Column("STATE", "state"),
        ],
        [
            .. from ingress in ingresses
               let state = Summarize(view, ingress)
               orderby state.Tone == Tone.Good
               select new Cell[]
               {
                   ObjectCells.CreateLink(ingress.Metadata.Key.ToObjectId("Ingress")),
                   view.FindClass(ingress)?.Metadata.Name,
                   Cell.FromList(ingress.Spec.Rules.Select(rule => rule.Host ?? "*").Distinct()), state,
               },
        ])
    {
        Title = "Ingresses",
    };

    private static Cell Summarize(GatewayView view, Ingress ingress)
    {
        var id = ingress.Metadata.Key.ToObjectId("Ingress");
        if (view.Served.Find(id) is null)
            return ((Cell)"not checked").WithTone(Tone.Warning);
        if (view.FailsClosed(id))
            return ((Cell)"fails closed").WithTone(Tone.Bad);

        var codes = IngressFindings.FindUnacknowledged(view, ingress).Select(finding => finding.Code).ToList();
        return codes.Count > 0
            ? ((Cell)$"has problems: {string.Join(", ", codes.Distinct())}").WithTone(Tone.Bad)
            : ((Cell)"served").WithTone(Tone.Good);
    }

    private static CommandOutcome ReportUnserved(ClusterView cluster, GatewayView view, Ingress ingress)
    {
        var cause = MissingClassFindings.DescribeUnserved(cluster, view, ingress);
        return CommandOutcome.FromDocument(
            new Document(
                new FactsSection("ingress", [new Fact("Not served because", "reason", cause.Message)])
                {
                    Title = $"Ingress {ingress.Metadata.Key}",
                },
                new TextSection("whatToDo", [cause.Fix]) { Title = "What to do" },
                cluster.CreateNotCheckedSection(view.ReadErrors)),
            cause.IsError);
    }

    private static FactsSection CreateSummary(
        ClusterView cluster, GatewayView view, Ingress ingress, IngressClass ingressClass)
    {
        var className = ingressClass.Metadata.Name;
        var published = Cell.FromList(
            (ingress.Status.LoadBalancer.Ingress ?? []).Select(entry => entry.Ip).OfType<string>());
        if (view.Served.Find(ingress.Metadata.Key.ToObjectId("Ingress")) is { LeavesStatus: true })
            published = published with { Text = $"{published.Text} (left to ingress-nginx)" };
        var classCell = (Cell)className with { Subject = $"IngressClass/{className}" };
        var requestedClass = view.IngressSelector.GetRequestedName(ingress);
        if (requestedClass != className)
            classCell = classCell with { Text = $"{requestedClass} (served by {className})" };
        return new FactsSection("ingress",
        [
            new Fact("State", "state", Summarize(view, ingress)),
            new Fact("Class", "class", classCell),
            .. IngressClassReport.GetAddressFacts(cluster, view, ingressClass),
            new Fact("Address in status", "statusAddresses", published),
        ])
        {
            Title = $"Ingress {ingress.Metadata.Key}",
        };
    }

    private static TableSection CreateRulesTable(GatewayView view, List<ServedRule> rules) => new(
        "rules",
        [new Column("HOST", "host"), new Column("MATCH", "match"), new Column("BACKENDS", "backends")],
        [
            .. rules.Select(rule => new Cell[] { rule.Hosts[0], rule.Match, GatewayRoutesCommand.FormatBackends(rule) })
                .DistinctBy(row => (row[0].Text, row[1].Text, row[2].Text)),
        ])
    {
        Title = "Rules",
        IdentityColumnCount = 2,
        EmptyText = view.Served.View is null
            ? null
            : "No rule of the Ingress is served. A canary only adds its backends to the rules of its main Ingress.",
    };
}
