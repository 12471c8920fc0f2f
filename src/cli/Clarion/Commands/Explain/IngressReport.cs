using Clarion.Api.Gateways;
using Clarion.Api.Networking;
using Clarion.Commands.Gateways;
using Clarion.Inspection.Findings;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Commands.Explain;

/// <summary>Builds the <c>clarion explain</c> report for an Ingress.</summary>
internal static class IngressReport
{
    public static async Task<CommandOutcome> CreateAsync(
        ClusterSession session, DryRun dryRun, GatewayView view, Ingress ingress, CancellationToken cancellationToken)
    {
        var key = ingress.Metadata.Key;
        if (!view.Translation.Ingresses.Served.TryGetValue(key, out var result))
            return ReportUnserved(dryRun, view, ingress);

        var classResult = view.Translation.Ingresses.Classes[result.ClassName];
        var service = IngressClassReport.FindService(dryRun, classResult);
        var failures = await ProxyFailures.QueryAsync(
            session, view.Pods, [$"{IngressNames.Kind}/{IngressNames.GetName(key)}"], cancellationToken);
        view = view.WithFailures(failures);
        Diagnostic[] findings =
            [.. IngressClassReport.GetFindings(dryRun, view, classResult), .. GetFindings(view, result)];
        var policy = new EffectivePolicyTable(view);
        foreach (var rule in view.IngressRules[key])
            policy.Add(rule);
        var hasProblem = findings.Any(finding => finding.IsError);
        return CommandOutcome.FromDocument(
            new Document(
                CreateSummary(dryRun, view, result, service),
                HealthCells.CreateTable(service?.Health.Addresses ?? []),
                CreateHostsTable(view, result),
                CreateRulesTable(view, ingress),
                RouteReport.CreateBackendsTable(view, $"{IngressNames.Kind}/{key}"),
                policy.BuildProtection(),
                policy.Build(),
                CreateAnnotationsTable(ingress, result),
                RouteReport.CreateFailuresTable(failures, dryRun.Snapshot.Timestamp),
                IngressClassReport.CreateEventsTable(dryRun, view, ingress.Metadata),
                new TextSection("whatToDo", [.. RouteReport.GetAdvice(dryRun, view, findings, failures)])
                {
                    Title = "What to do",
                },
                dryRun.CreateNotCheckedSection([.. dryRun.Health.Unchecked, .. view.ReadErrors])),
            hasProblem);
    }

    /// <summary>Returns the findings of an Ingress and of the policies that target it.</summary>
    public static IEnumerable<Diagnostic> GetFindings(GatewayView view, IngressResult result) =>
        IngressFindings.FindForIngress(view, result)
            .Concat(TrafficPolicyFindings.FindForTarget(view, IngressNames.Kind, result.Ingress.Metadata.Key));

    /// <summary>Creates a table with one row for each Ingress.</summary>
    public static TableSection CreateTable(GatewayView view, IEnumerable<IngressResult> results) => new(
        "ingresses",
        [
            new Column("INGRESS", "ingress"), new Column("CLASS", "class"), new Column("HOSTS", "hosts"),
            new Column("STATE", "state"),
        ],
        [
            .. from result in results
               let state = Summarize(view, result)
               orderby state.Tone == Tone.Good
               select new Cell[]
               {
                   ObjectCells.CreateLink($"{IngressNames.Kind}/{result.Ingress.Metadata.Key}"), result.ClassName,
                   Cell.FromList(result.Ingress.Spec.Rules.Select(rule => rule.Host ?? "*").Distinct()), state,
               },
        ])
    {
        Title = "Ingresses",
    };

    /// <summary>Explains why Clarion does not serve an Ingress.</summary>
    /// <returns>A warning if another controller can be expected to serve the Ingress, or else an error.</returns>
    public static Diagnostic DescribeUnserved(GatewayView view, Ingress ingress)
    {
        var selector = new IngressClassSelector(view.AllIngresses.Classes);
        var name = selector.GetRequestedName(ingress);
        var fix = MissingClassFindings.DescribeHowToServe(view, selector, name);
        if (name is null)
            return Create("The Ingress names no class, and the cluster has no default IngressClass.");
        if (selector.Find(name) is not null)
            return Create("The gateway controller runs without --ingress.");
        return view.AllIngresses.Classes.FirstOrDefault(item => item.Metadata.Name == name) is { } other
            ? Create(
                $"IngressClass \"{name}\" belongs to another controller, {other.Spec.Controller}.",
                DiagnosticSeverity.Warning)
            : Create($"IngressClass \"{name}\" does not exist.");

        Diagnostic Create(string detail, DiagnosticSeverity severity = DiagnosticSeverity.Error) =>
            new(FindingReasons.Catalog[FindingReason.IngressNotServed], detail) { Severity = severity, Fix = fix };
    }

    private static Cell Summarize(GatewayView view, IngressResult result)
    {
        if (view.FailsClosed(result.Ingress.Metadata.Key))
            return ((Cell)"fails closed").WithTone(Tone.Bad);
        if (result.IsRejected)
            return ((Cell)"not served: HostNotAssigned").WithTone(Tone.Bad);
        var codes = IngressFindings.FindUnacknowledged(view, result).Select(finding => finding.Code).ToList();
        return codes.Count > 0
            ? ((Cell)$"has problems: {string.Join(", ", codes.Distinct())}").WithTone(Tone.Bad)
            : ((Cell)"served").WithTone(Tone.Good);
    }

    private static CommandOutcome ReportUnserved(DryRun dryRun, GatewayView view, Ingress ingress)
    {
        var cause = DescribeUnserved(view, ingress);
        if (!cause.IsError)
            cause = MissingClassFindings.FindForIngresses(dryRun, view, [ingress]).FirstOrDefault() ?? cause;
        return CommandOutcome.FromDocument(
            new Document(
                new FactsSection("ingress", [new Fact("Not served because", "reason", cause.Message)])
                {
                    Title = $"Ingress {ingress.Metadata.Key}",
                },
                new TextSection("whatToDo", [cause.Fix]) { Title = "What to do" },
                dryRun.CreateNotCheckedSection(view.ReadErrors)),
            cause.IsError);
    }

    private static FactsSection CreateSummary(
        DryRun dryRun, GatewayView view, IngressResult result, ServiceView? service)
    {
        var ingress = result.Ingress;
        var published = Cell.FromList(
            (ingress.Status.LoadBalancer.Ingress ?? []).Select(entry => entry.Ip).OfType<string>());
        if (!result.WritesStatus)
            published = published with { Text = $"{published.Text} (left to ingress-nginx)" };
        var classCell = (Cell)result.ClassName with { Subject = $"IngressClass/{result.ClassName}" };
        var requestedClass = new IngressClassSelector(view.AllIngresses.Classes).GetRequestedName(ingress);
        if (requestedClass != result.ClassName)
            classCell = classCell with { Text = $"{requestedClass} (served by {result.ClassName})" };
        return new FactsSection("ingress",
        [
            new Fact("Class", "class", classCell),
            new Fact("State", "state", Summarize(view, result)),
            .. IngressClassReport.GetAddressFacts(view.Translation.Ingresses.Classes[result.ClassName], service),
            new Fact("Address in status", "statusAddresses", published),
            new Fact("Created", "created", Cell.FromAge(ingress.Metadata.CreationTimestamp, dryRun.Snapshot.Timestamp)),
        ])
        {
            Title = $"Ingress {ingress.Metadata.Key}",
        };
    }

    private static TableSection CreateHostsTable(GatewayView view, IngressResult result) => new(
        "hosts",
        [new Column("HOST", "host"), new Column("TLS", "tls"), new Column("NAMESPACES", "namespaces")],
        [
            .. view.IngressRules[result.Ingress.Metadata.Key].DistinctBy(rule => rule.Host)
                .Select(rule => new Cell[] { rule.Host, Cell.FromList(DescribeTls(view, rule)), ListNamespaces(rule) }),
        ])
    {
        Title = "Hosts",
    };

    /// <summary>A canary has no rule, so only its backend shows its namespace.</summary>
    private static Cell ListNamespaces(ServedRule served) => Cell.FromList(
        served.Listener.Rules.Append(served.Rule).Select(rule => rule.Route)
            .Concat(served.Listener.Streams?.Select(rule => rule.Route) ?? [])
            .Concat(served.Listener.Rules.SelectMany(rule => rule.Backends, (_, backend) => backend.Name))
            .OfType<string>().Select(name => name.Split('/')[0]).Distinct().Order(StringComparer.Ordinal));

    private static IEnumerable<string> DescribeTls(GatewayView view, ServedRule rule)
    {
        if (rule.Listener.IsPassthrough)
            yield return "passthrough";
        else if (rule.Listener.Certificates is null)
            yield return "no certificate";
        foreach (var name in rule.Listener.Certificates ?? [])
        {
            var source = name == rule.Port.Gateway ? "default certificate" : $"Secret {name.Split(' ')[0]}";
            yield return view.Translation.Snapshot.Certificates.GetValueOrDefault(name)?.Validity is var (_, notAfter)
                ? $"{source} (valid until {notAfter.UtcDateTime:yyyy-MM-dd})"
                : $"{source} (not checked)";
        }

        if (rule.Listener.ClientValidation is not null)
            yield return "client certificates";
    }

    private static TableSection CreateRulesTable(GatewayView view, Ingress ingress) => new(
        "rules",
        [
            new Column("HOST", "host"), new Column("PATH", "path"), new Column("MATCH", "match"),
            new Column("BACKENDS", "backends"),
        ],
        [
            .. view.IngressRules[ingress.Metadata.Key].Select(rule => new Cell[]
            {
                rule.Host, rule.Path, DescribeMatch(rule.Rule), DescribeBackends(view, rule),
            }),
        ])
    {
        Title = "Rules",
        IdentityColumnCount = 3,
        EmptyText = view.Translation.Ingresses.Served[ingress.Metadata.Key].IsRejected
            ? "No rule is served, because the hosts are not assigned to the namespace."
            : "No rule belongs to the Ingress. A canary only adds its backends to the rules of its main Ingress.",
    };

    private static string DescribeMatch(HttpRule rule)
    {
        var match = rule.Matches[0];
        var type = match.Path?.Type switch
        {
            "PathPrefix" => "Prefix",
            MatchTypes.StringPrefix => "string prefix",
            MatchTypes.RegexPrefix => "regular expression",
            var other => other ?? "",
        };
        return match.Headers is [var header, ..] ? $"{type}, canary {DescribeCondition(header)}" : type;
    }

    private static string DescribeCondition(HttpValueMatch header)
    {
        if (header.Type != "RegularExpression")
            return $"header {header.Name} = {header.Value}";

        // The expression for a cookie contains \QNAME\E=VALUE, followed by a group.
        return header.Name == "Cookie" && header.Value.Split([@"\Q", @"\E="], StringSplitOptions.None)
            is [_, var name, var rest]
            ? $"cookie {name} = {rest.Split('(')[0]}"
            : $"header {header.Name} matches {header.Value}";
    }

    private static Cell DescribeBackends(GatewayView view, ServedRule served)
    {
        if (served.FailsClosed(view.Translation.Snapshot))
            return Cell.FromList([]) with { Text = "none (500)", Tone = Tone.Bad };
        if (served.Rule.Backends.Count == 0)
            return Cell.FromList([]) with { Text = "none (redirect)" };
        return Cell.FromList(served.Rule.Backends.Select(Describe));

        string Describe(WeightedBackend backend) => served.Rule.Backends.Count == 1
            ? backend.Name ?? "invalid"
            : $"{backend.Name ?? "invalid"} ({backend.Weight})";
    }

    /// <summary>Lists annotations without their values, because a snippet can contain credentials.</summary>
    private static TableSection CreateAnnotationsTable(Ingress ingress, IngressResult result) => new(
        "ineffectiveAnnotations",
        [new Column("ANNOTATION", "annotation"), new Column("CAUSE", "cause"), new Column("EFFECT", "effect")],
        [
            .. NginxAnnotations.Read(ingress.Metadata.Key, ingress.Metadata.Annotations).Problems.Select(
                problem => new Cell[] { problem.Annotation, problem.Kind.ToString(), DescribeEffect(problem, result) }),
        ])
    {
        Title = "Annotations that are not in effect",
    };

    private static Cell DescribeEffect(AnnotationProblem problem, IngressResult result) => problem switch
    {
        { FailsClosed: true } => ((Cell)"fails closed").WithTone(Tone.Bad),
        { IsAcknowledged: true } => "ignored (acknowledged)",
        _ when result.AnnotationProblems.Any(reported => reported.IsError && reported.Field == problem.Diagnostic.Field)
            => ((Cell)"affects routing").WithTone(Tone.Bad),
        _ => ((Cell)"ignored").WithTone(Tone.Warning),
    };
}
