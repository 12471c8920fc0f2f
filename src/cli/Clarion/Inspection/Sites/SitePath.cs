using Clarion.Api.Gateways;
using Clarion.Api.Networking;
using Clarion.Inspection.Findings;
using Clarion.Routing.Patterns;
using Clarion.Translation.Reasons;
using Clarion.Translation.Views;

namespace Clarion.Inspection.Sites;

/// <summary>Builds the path of a site, and assigns the findings of the objects on that path to its steps.</summary>
internal sealed class SitePath(ClusterView cluster, GatewayView view, Site site)
{
    private readonly List<ObjectId> owners = [.. site.Rules.Select(rule => rule.Owner).Distinct()];
    private readonly IReadOnlyList<ServedRule> rules = site.MainRules;
    private readonly CertificateSummary? certificate = site.Certificate;

    /// <summary>Returns the step at which a finding about requests has occurred, or null for other findings.</summary>
    public static PathStage? GetRequestStage(Diagnostic finding) => finding.Code switch
    {
        nameof(FindingReason.NameLeadsElsewhere) => PathStage.Dns,
        nameof(FindingReason.CertificateRejected) => PathStage.Certificate,
        nameof(FindingReason.RedirectLoop) => PathStage.Rule,
        nameof(FindingReason.AuthFailing) or nameof(FindingReason.OpenLogin) or nameof(FindingReason.SignInLoop)
            or nameof(FindingReason.SignInCookieRejected) or nameof(FindingReason.SignInFailing) =>
            PathStage.Protection,
        nameof(FindingReason.RequestsFailing) or nameof(FindingReason.EndpointRedirectLoop)
            or nameof(FindingReason.BackendUsesTls) or nameof(FindingReason.BackendOnLocalhost) => PathStage.Pods,
        _ => null,
    };

    public TrafficPath Create()
    {
        var routeFindings = FindInRoutes().Select(cluster.Snapshot.WithNamespace).ToList();
        if (site.Rules.Count == 0)
            return CreateWithoutRules(routeFindings);

        var services = owners.Select(owner => view.FindService(cluster, owner)).OfType<ServiceView>().ToList();
        var findings = FindInOwners().Concat(routeFindings).Concat(BackendFindings.Find(view, site.Host, rules))
            .Where(AffectsSite)
            .Select(finding => (Stage: GetStage(finding), Finding: finding))
            .Concat(
                from finding in services.SelectMany(ServiceFindings.Find)
                let isAboutAddress = ServicePath.GetStage(finding) == PathStage.Address
                select (Stage: isAboutAddress ? PathStage.Address : PathStage.Nodes, Finding: finding))
            .ToLookup(entry => entry.Stage, entry => cluster.Snapshot.WithNamespace(entry.Finding));
        TrafficStep[] steps =
        [
            CreateAddressStep(services, findings[PathStage.Address]),
            CreateNodesStep(services, findings[PathStage.Nodes]),
            CreateCertificateStep([.. findings[PathStage.Certificate]]),
            TrafficStep.Create(PathStage.Rule, StepState.Ok, rules.Select(DescribeRule), findings[PathStage.Rule]),
            CreateProtectionStep(findings[PathStage.Protection]),
            CreatePodsStep([.. findings[PathStage.Pods]]),
        ];
        var isDown = view.Failures.IsSiteDown(site.Routes.Select(route => route.Id).Concat(owners));
        return new TrafficPath(site.Host, isDown ? [.. steps.Select(MarkIfRequestsFail)] : steps, services);
    }

    private static TrafficStep MarkIfRequestsFail(TrafficStep step) =>
        step.Findings.Any(finding => GetRequestStage(finding) is not null)
            ? step with { State = StepState.Down }
            : step;

    private static string DescribeRule(ServedRule rule)
    {
        var target = rule.Action switch
        {
            RuleAction.Redirect => rule.RedirectsSomePaths ? "no backend" : "a redirect",
            RuleAction.Respond => rule.FixedStatus is { } status ? $"a fixed {status} response" : "a fixed response",
            _ => string.Join(", ", rule.Backends.Select(share => share.Name?.Text ?? "an invalid backend")
                .DefaultIfEmpty("no backend")),
        };
        var exception = rule.RedirectsSomePaths ? ", or a redirect for some paths" : "";
        return $"{rule.Match ?? "TLS"} to {target}{exception} ({rule.Route})";
    }

    private TrafficPath CreateWithoutRules(List<Diagnostic> findings)
    {
        var controller = site.FindController(new ServingControllers(cluster, view, site.Routes));
        if (view.Served.View is null && controller != ServedBy.None)
        {
            // The proxies keep serving their last configuration while no gateway controller runs.
            var isDown = controller == ServedBy.Clarion && view.LacksProxies;
            var nodes = new TrafficStep(
                PathStage.Nodes, isDown ? StepState.Down : StepState.Unverified, [DescribeProxies() ?? "not checked"],
                [.. GatewayFindings.CheckPods(view)]);
            var rule = TrafficStep.Create(PathStage.Rule, StepState.Unverified, ["not checked"], findings);
            return new TrafficPath(site.Host, [nodes, rule], []);
        }

        var isUnserved = controller == ServedBy.Clarion
            || (controller == ServedBy.None && findings.Exists(finding => finding.IsError));
        var step = TrafficStep.Create(
            PathStage.Rule, isUnserved ? StepState.Down : StepState.Unverified,
            site.Routes.Select(route => $"no rule of {route.Id} applies"), findings);
        return new TrafficPath(site.Host, [step], []);
    }

    private PathStage GetStage(Diagnostic finding) => finding.Code switch
    {
        _ when GetRequestStage(finding) is { } stage => stage,
        nameof(RoutingReason.AddressNotAssigned) or nameof(RoutingReason.AddressNotUsable)
            or nameof(FindingReason.ServiceClassMismatch) => PathStage.Address,
        nameof(FindingReason.GatewayPodsNotReady) or nameof(RoutingReason.NoProxyReady)
            or nameof(RoutingReason.ProxyStale) or nameof(RoutingReason.WriteRejected) => PathStage.Nodes,
        nameof(RoutingReason.InvalidCertificateRef) or nameof(RoutingReason.CertificateExpired)
            or nameof(RoutingReason.CertificateNotYetValid) or nameof(RoutingReason.CertificateExpiring) =>
            PathStage.Certificate,
        nameof(FindingReason.BackendUnavailable) when IsUsed(finding.Related, view.Served.GetAuthBackends(rules)) =>
            PathStage.Protection,
        nameof(RoutingReason.BackendNotFound) when finding.Effect == DiagnosticEffect.Ignored => PathStage.Rule,
        nameof(FindingReason.BackendUnavailable) or nameof(RoutingReason.BackendNotFound) => PathStage.Pods,
        nameof(RoutingReason.TargetNotFound) when finding.Effect == DiagnosticEffect.Degraded => PathStage.Protection,
        nameof(FindingReason.LoginSkipOff) or nameof(FindingReason.SlowLogin) => PathStage.Protection,
        nameof(FindingReason.SlowBackend) or nameof(FindingReason.SlowClients)
            or nameof(FindingReason.RequestsRecovered) => PathStage.Pods,
        _ when finding.Effect == DiagnosticEffect.FailsClosed => PathStage.Protection,
        _ when finding.Subject.Kind == "TrafficPolicy" && HasClosedRule => PathStage.Protection,
        _ => PathStage.Rule,
    };

    private bool HasClosedRule => rules.Any(rule => rule.Action == RuleAction.FailClosed);

    private bool HasUnresolvedAuthServer(ServedRule rule) =>
        (rule.AuthBackends ?? []).Any(view.Failures.UnresolvedBackends.ContainsKey);

    private static bool IsUsed(ObjectId service, IEnumerable<(BackendId Name, ServedBackend Backend)> backends) =>
        backends.Any(entry => entry.Name.Service == service);

    /// <summary>An object can have several hosts, and a finding can concern the backend or Secret of another.</summary>
    private bool AffectsSite(Diagnostic finding)
    {
        var isAboutBackend = finding.Code is nameof(FindingReason.BackendUnavailable)
            or nameof(FindingReason.RequestsFailing);
        if (isAboutBackend && !finding.Related.IsEmpty)
            return IsUsed(finding.Related, view.Served.GetBackends(rules).Concat(view.Served.GetAuthBackends(rules)));
        if (finding is { Code: nameof(RoutingReason.BackendNotFound), Effect: not DiagnosticEffect.Ignored })
            return rules.Any(rule => rule.Backends.Any(share => share.Name is null)) || HasClosedRule;
        if (finding.Code == nameof(FindingReason.AuthServerUnresolved))
            return rules.Any(HasUnresolvedAuthServer);
        if (finding.Code == nameof(FindingReason.SignInFailing))
            return view.Served.HasSignIn(site.Rules);
        if (GetStage(finding) != PathStage.Certificate)
            return true;
        if (certificate?.Covers(site.Host) != true)
            return site.Routes.Any(route => route.Object is not Ingress ingress || RequestsTls(ingress));

        // The site's certificate covers it, so only the validity period or an invalid edit can be at fault.
        return finding is not { Code: nameof(RoutingReason.InvalidCertificateRef), Effect: not DiagnosticEffect.None }
            && certificate.Secret == $"{finding.Related.Namespace}/{finding.Related.Name}";
    }

    private bool RequestsTls(Ingress ingress) => ingress.Spec.Tls.Any(
        entry => entry.Hosts is not { Count: > 0 } hosts || hosts.Any(host => HostnameMatcher.Covers(host, site.Host)));

    private IEnumerable<Diagnostic> FindInOwners() =>
    [
        .. GatewayFindings.CheckPods(view),
        .. CertificateFindings.CheckChain(certificate),
        .. owners.SelectMany(owner => UnmanagedServiceFindings.FindForOwner(cluster, view, owner)),
        .. from gateway in view.Gateways
           let id = gateway.Metadata.Key.ToObjectId("Gateway")
           where owners.Contains(id)
           let listeners = site.Rules.Where(rule => rule.Owner == id).Select(rule => rule.Listener)
           from finding in ParentFindings.FindForListeners(view, gateway, listeners)
               .Concat(TrafficFindings.CheckRequests(view, "Gateway", gateway.Metadata))
           select finding,
        .. from ingressClass in view.IngressSelector.Managed
           where owners.Contains(new ObjectId("IngressClass", ingressClass.Metadata.Name))
           from finding in IngressFindings.FindForClass(view, ingressClass)
           where GetStage(finding) != PathStage.Certificate || certificate is null or { IsDefault: true }
           select finding,
        .. TrafficPolicyFindings.FindDenials(view, site.Rules),
        .. TrafficPolicyFindings.FindMisdirected(
            view, [.. site.Routes.Select(route => route.Id), .. owners], rules.All(rule => rule.RequiresIdentity)),
        .. GatewayFindings.FindForBackends(view, view.Served.GetBackends(rules).Select(entry => entry.Name)),
    ];

    private IEnumerable<Diagnostic> FindInRoutes() =>
        from route in site.Routes
        from finding in FindInRoute(route.Id, route.Object)
            .Concat(TrafficPolicyFindings.FindForTarget(view, route.Id.Kind, route.Object.Metadata.Key))
        select IsAboutUnusedIngress(finding) ? finding with { Severity = DiagnosticSeverity.Warning } : finding;

    /// <summary>Returns whether a finding is about an unused Ingress of a site that other objects serve.</summary>
    private bool IsAboutUnusedIngress(Diagnostic finding) => finding.Code == nameof(RoutingReason.PathNotServed)
        && finding.Subject != site.NamedRoute && site.Rules.Count > 0
        && !view.Served.RulesByRoute.Contains(finding.Subject);

    private IEnumerable<Diagnostic> FindInRoute(ObjectId id, Api.Meta.IObject item)
    {
        if (item is Ingress ingress)
        {
            return view.FindClass(ingress) is null
                ? [MissingClassFindings.DescribeUnserved(cluster, view, ingress)]
                : IngressFindings.FindForIngress(view, ingress);
        }

        var route = (IRoute)item;
        var findings = GatewayFindings.FindForRoute(view, id.Kind, route);
        if (site.Rules.Count > 0)
            return findings;

        var parents = route.ParentRefs.Select(parent => view.FindParent(route, parent)).OfType<Gateway>();
        return findings.Concat(parents.SelectMany(gateway => MissingClassFindings.FindForGateway(view, gateway)))
            .Concat(route.ParentRefs.SelectMany(parent => ParentFindings.Find(view, id.Kind, route, parent)));
    }

    private TrafficStep CreateAddressStep(List<ServiceView> services, IEnumerable<Diagnostic> findings)
    {
        if (services.Count > 0)
            return ServicePath.CreateAddressStep(services, findings);

        // The Service belongs to another load balancer, has only a cluster IP, or does not exist.
        var addresses = owners.SelectMany(view.GetAddresses).ToList();
        return TrafficStep.Create(
            PathStage.Address, addresses.Count > 0 ? StepState.Ok : StepState.Down, addresses, findings);
    }

    private TrafficStep CreateNodesStep(List<ServiceView> services, IEnumerable<Diagnostic> findings)
    {
        var state = services.Count > 0 ? ServicePath.GetState(services) : StepState.Unverified;
        var lines = services.Count > 0 ? ServicePath.DescribeNodes(services) : ["not announced by Clarion"];
        if (DescribeProxies() is { } proxies)
            lines = lines.Append(proxies);
        return TrafficStep.Create(PathStage.Nodes, view.LacksProxies ? StepState.Down : state, lines, findings);
    }

    private string? DescribeProxies() =>
        view.Pods?.Where(pod => pod.Component == "gateway-proxy").ToList() is { } proxies
            ? $"{proxies.Count(pod => pod.IsReady)} of {proxies.Count} proxies ready"
            : null;

    /// <summary>Returns whether a finding is about an invalid Secret whose last valid certificate is served.</summary>
    private bool IsAboutKeptCertificate(Diagnostic finding) =>
        finding is { Code: nameof(RoutingReason.InvalidCertificateRef), Effect: DiagnosticEffect.None }
        && certificate?.Secret == $"{finding.Related.Namespace}/{finding.Related.Name}";

    private TrafficStep CreateCertificateStep(List<Diagnostic> findings)
    {
        // Browsers reject the site, even if its cleartext port still works.
        var isRejected = findings.Exists(finding => finding.IsError && finding.Effect >= DiagnosticEffect.Rejected);
        var state = isRejected ? StepState.Down : StepState.Ok;
        string line;
        if (certificate is { IsSelfSigned: true })
        {
            line = "self-signed default certificate";
        }
        else if (certificate is not null)
        {
            var source = $"{(certificate.IsDefault ? "default certificate in " : "")}Secret {certificate.Secret}";
            if (findings.Exists(IsAboutKeptCertificate))
                source = $"earlier certificate of Secret {certificate.Secret}";
            var names = certificate.Covers(site.Host) ? "" : $", only for {Cell.FormatList(certificate.Names)}";
            line = $"{source}, valid until {certificate.NotAfter.UtcDateTime:yyyy-MM-dd}{names}";

            // A private root cannot be distinguished from an unknown intermediate.
            if (certificate is { UnsentIssuer: { } issuer, LacksIntermediate: false })
                line += $", for clients that trust \"{issuer}\"";
        }
        else if (rules.Any(rule => rule.Protocol == ServedProtocol.Tls))
        {
            line = "not checked (TLS passthrough)";
        }
        else
        {
            line = isRejected ? "none" : "none (HTTP only)";
        }

        return TrafficStep.Create(PathStage.Certificate, state, [line], findings);
    }

    private TrafficStep CreateProtectionStep(IEnumerable<Diagnostic> findings)
    {
        var blockedCount = rules.Count(rule => rule.Action == RuleAction.FailClosed || HasUnresolvedAuthServer(rule)
            || view.Served.GetAuthBackends([rule]).Any(entry => IsEmpty(entry.Backend)));
        var texts = rules.Select(rule => LoginText.Describe(site, rule)).ToList();
        var lines = texts.Distinct().Count() == 1
            ? texts
            : rules.Zip(texts, (rule, text) => $"{rule.Match ?? "TLS"}: {text}");
        return TrafficStep.Create(PathStage.Protection, GetState(blockedCount), lines, findings);
    }

    private TrafficStep CreatePodsStep(List<Diagnostic> findings)
    {
        var backends = view.Served.GetBackends(rules).ToList();
        var unservedCount = rules.Count(rule => rule.Action == RuleAction.Forward
            && view.Served.GetBackends([rule]).All(entry => IsEmpty(entry.Backend)));
        var state = GetState(unservedCount);

        // A backend without endpoints has no error if its workload was scaled to zero.
        if (!findings.Exists(finding => finding.IsError) && backends.Exists(entry => IsEmpty(entry.Backend)))
            state = state == StepState.Down ? StepState.Idle : StepState.Ok;
        return TrafficStep.Create(
            PathStage.Pods, state,
            backends.Select(entry => entry.Backend.ExternalHost is { } host
                ? $"{host} (not checked)"
                : $"{entry.Backend.ReadyEndpoints} ready for {entry.Name}"),
            findings);
    }

    private static bool IsEmpty(ServedBackend backend) => backend is { ReadyEndpoints: 0, ExternalHost: null };

    private StepState GetState(int brokenRuleCount)
    {
        if (brokenRuleCount == 0)
            return StepState.Ok;
        return brokenRuleCount == rules.Count ? StepState.Down : StepState.Degraded;
    }
}
