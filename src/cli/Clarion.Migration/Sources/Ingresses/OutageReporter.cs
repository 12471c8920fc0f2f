using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Reports the results of a <see cref="SiteProbe"/> on the entries that have the cause and the fix.</summary>
internal static class OutageReporter
{
    /// <summary>The annotations without which a response, or its cookie, is from or for another URL.</summary>
    private static readonly string[] UrlAnnotations =
    [
        "permanent-redirect", "temporal-redirect", "rewrite-target", "app-root", "auth-signin", "upstream-vhost",
        "proxy-redirect-from", "proxy-redirect-to", "proxy-cookie-domain", "proxy-cookie-path",
    ];

    /// <summary>Marks the problems and differences of an Ingress that change the responses to some requests.</summary>
    public static void PromoteChanges(IngressCandidate site, SiteProbe probe, IngressSimulation simulation)
    {
        site.Report.Promote(
            problem => UrlAnnotations.Any(name => IsAt(problem, name) && site.GetAnnotation(name).Length > 0),
            isDown: false);
        site.Report.Promote(
            problem => problem is { Code: nameof(RoutingReason.SettingIgnored), Effect: DiagnosticEffect.Degraded },
            isDown: probe.HasClosedPath(site));

        // A default certificate hides that Clarion cannot load a Secret, which the old proxy may accept.
        site.Report.Promote(
            problem => problem is { Code: nameof(RoutingReason.InvalidCertificateRef), Related.Kind: "Secret" }
                && simulation.HasUnusableCertificate(new ObjectKey(problem.Related.Namespace, problem.Related.Name)),
            isDown: false);
    }

    /// <summary>Reports the requests that fail. The problems of the Ingress must already be in its report.</summary>
    public static void Report(IngressCandidate site, ClassPlan plan, SiteProbe probe, IngressSimulation simulation)
    {
        foreach (var outage in probe.FindOutages(site))
        {
            var isDown = outage.Kind <= OutageKind.OtherRoute;
            var isExplained = site.Report.Promote(
                problem => Explains(problem, outage.Kind, site) && !simulation.IsAbsentBackend(problem), isDown);

            // The old proxy has no backend either, or the Ingress that gets the request has its own entry.
            if (isExplained || outage.Kind is OutageKind.OtherRoute or OutageKind.InvalidBackend)
                continue;

            // Unlike ingress-nginx, an unknown controller may have had no default certificate.
            var isCertain = outage.Kind != OutageKind.NoCertificate || plan.Installation is not null;
            var owner = plan.Ingresses.Find(
                other => other.Key != site.Key && IngressNames.GetName(other.Key) == outage.Route);
            var (detail, fix) = Describe(outage.Kind);
            var problem = RoutingReason.Invalid.ToDiagnostic($"Requests such as {outage.Url} {detail}.", fix) with
            {
                Field = outage.Kind == OutageKind.NoCertificate ? "spec.tls" : "spec.rules",
                Related = owner?.Key.ToObjectId(IngressNames.Kind) ?? default,
            };
            site.Report.Lose(problem);
            if (!isCertain)
                continue;
            site.Report.Promote(added => added.Detail == problem.Detail, isDown);
            var field = $"{plan.Installation?.Path}.{outage.ConfigKey}";
            if (plan.Reports is [.., var config] && config.Promote(key => key.Field == field, isDown: false))
                site.Report.Fold(site.Report.Lost[^1], config, config.Lost.Find(key => key.Diagnostic.Field == field)!);
        }
    }

    /// <summary>Attributes the outages that another Ingress causes to the entry of that Ingress.</summary>
    public static void FoldEffects(IReadOnlyList<IngressCandidate> sites)
    {
        var reports = sites.ToLookup(site => site.Key.ToObjectId(IngressNames.Kind), site => site.Report);
        foreach (var report in sites.Select(site => site.Report))
        {
            foreach (var effect in report.Lost.FindAll(loss => loss.IsDown))
            {
                var (origin, cause) = (report, effect);
                HashSet<ObjectReport> visited = [report];
                while (reports[cause.Diagnostic.Related].FirstOrDefault(visited.Add) is { } next
                    && next.Lost.Concat(next.Reviewed).FirstOrDefault(loss => loss.IsDown) is { } loss)
                {
                    origin = next;
                    cause = loss;
                }

                if (origin != report && cause.Cause != report.Input)
                    report.Fold(effect, origin, cause);
            }
        }
    }

    private static bool IsAt(Diagnostic problem, string annotation) =>
        problem.Field == RoutingDiagnostics.GetAnnotationField(NginxAnnotations.Prefix + annotation);

    private static bool Explains(Diagnostic problem, OutageKind kind, IngressCandidate site)
    {
        var failsClosed = problem.Effect == DiagnosticEffect.FailsClosed;
        var isBackend = problem.Field.EndsWith("backend", StringComparison.OrdinalIgnoreCase);
        var isRejected = problem.Effect == DiagnosticEffect.Rejected || IsAt(problem, "server-alias");

        // The old proxy also serves a duplicate only once.
        var isDuplicate = problem.Code is nameof(RoutingReason.PathNotServed) or nameof(RoutingReason.HostNotServed);
        return kind switch
        {
            OutageKind.Rejected => failsClosed || (problem.Effect == DiagnosticEffect.Rejected && !isDuplicate),
            OutageKind.NotFound => isRejected,
            OutageKind.NoCertificate => problem.Code == nameof(RoutingReason.InvalidCertificateRef),
            OutageKind.InvalidBackend => isBackend,
            OutageKind.WrongProtocol => IsAt(problem, "backend-protocol"),
            OutageKind.OtherRoute when site.Settings.Canary is not null && (failsClosed || isBackend) => true,
            OutageKind.OtherRoute => isRejected && !isDuplicate,
            _ => false,
        };
    }

    private static (string Detail, string Fix) Describe(OutageKind kind) => kind switch
    {
        OutageKind.NoCertificate => (
            "would fail, because the host has no certificate",
            $"Set {IngressClassAnnotations.DefaultCertificate} on the class to a Secret or to self-signed."),
        OutageKind.Login => ("would require the login", "Move the path to an Ingress and a class without a login."),
        OutageKind.AddedRedirect => (
            "would be redirected to HTTPS, which loops behind a proxy that terminates TLS",
            $"Set {NginxAnnotations.Prefix}ssl-redirect and force-ssl-redirect to false on the Ingress."),
        OutageKind.LostRedirect => (
            "would no longer be redirected to HTTPS", $"Set {NginxAnnotations.Prefix}force-ssl-redirect to true."),
        _ => (
            kind == OutageKind.NotFound ? "would not be served" : "would be rejected",
            "Resolve the other problems of the Ingresses for that host."),
    };
}
