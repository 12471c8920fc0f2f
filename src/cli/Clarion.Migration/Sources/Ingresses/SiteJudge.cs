using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Decides from the results of a <see cref="SiteProbe"/> which problems of an Ingress stop its site.</summary>
internal sealed class SiteJudge(IngressCandidate site, ClassPlan plan, SiteProbe probe, IngressSimulation simulation)
{
    /// <summary>The annotations without which a response, or its cookie, is from or for another URL.</summary>
    private static readonly string[] UrlAnnotations =
    [
        "permanent-redirect", "temporal-redirect", "rewrite-target", "app-root", "auth-signin", "upstream-vhost",
        "proxy-redirect-from", "proxy-redirect-to", "proxy-cookie-domain", "proxy-cookie-path",
    ];

    /// <summary>The requests that would not get the response of the old proxy.</summary>
    public List<Outage> Outages { get; } = [.. probe.FindOutages(site)];

    /// <summary>Returns a verdict for each problem, and one for each outage that no other verdict explains.</summary>
    /// <param name="problems">The problems of the translation, each with the impact that it has on its own.</param>
    public List<LostSetting> JudgeProblems(IEnumerable<LostSetting> problems)
    {
        var verdicts = problems.Select(problem => Judge(problem, Outages)).ToList();
        foreach (var (index, outage) in Outages.Index())
        {
            // The old proxy has no backend either, or the Ingress that gets the request has its own entry.
            if (outage.Kind is OutageKind.OtherRoute or OutageKind.InvalidBackend)
                continue;
            if (!verdicts.Exists(verdict => verdict.IsDown && Explains(verdict.Diagnostic, outage)))
                verdicts.Add(JudgeOutage(outage, Outages.Skip(index + 1)));
        }

        return verdicts;
    }

    /// <summary>Judges a setting that Clarion applies differently from ingress-nginx. It explains no outage.</summary>
    public LostSetting JudgeDifference(LostSetting difference) => Judge(difference, outages: []);

    private LostSetting Judge(LostSetting problem, IEnumerable<Outage> outages)
    {
        var diagnostic = problem.Diagnostic;
        if (problem.Impact != LossImpact.Setting)
            return problem;
        if (outages.Any(outage => Explains(diagnostic, outage)))
            return LostSetting.CreateOutage(diagnostic);
        if (diagnostic is { Code: nameof(RoutingReason.SettingIgnored), Effect: DiagnosticEffect.Degraded })
            return new LostSetting(diagnostic, LossImpact.StopsWorking) { IsDown = probe.HasClosedPath(site) };
        if (ChangesUrl(diagnostic) || IsUnusableCertificate(diagnostic))
            return new LostSetting(diagnostic, LossImpact.StopsWorking);
        return problem;
    }

    /// <param name="later">The site's remaining outages, for which the verdict can stand as well.</param>
    private LostSetting JudgeOutage(Outage outage, IEnumerable<Outage> later)
    {
        var owner = plan.Ingresses.Find(
            other => other.Key != site.Key && IngressNames.GetName(other.Key) == outage.Route);
        var (detail, fix) = Describe(outage.Kind);
        var problem = RoutingReason.Invalid.ToDiagnostic($"Requests such as {outage.Url} {detail}.", fix) with
        {
            Field = outage.Kind == OutageKind.NoCertificate ? "spec.tls" : "spec.rules",
            Related = owner?.Key.ToObjectId(IngressNames.Kind) ?? default,
        };
        if (later.Any(other => Explains(problem, other)))
            return LostSetting.CreateOutage(problem);

        // Unlike ingress-nginx, an unknown controller may have had no default certificate.
        if (outage.Kind == OutageKind.NoCertificate && plan.Installation is null)
            return new LostSetting(problem, LossImpact.Setting);
        return new LostSetting(problem, LossImpact.StopsWorking)
        {
            IsDown = outage.Kind <= OutageKind.OtherRoute,
            Cause = plan.ConfigJudge?.FindCause(outage),
        };
    }

    private bool Explains(Diagnostic problem, Outage outage)
    {
        if (simulation.IsAbsentBackend(problem))
            return false;
        var failsClosed = problem.Effect == DiagnosticEffect.FailsClosed;
        var isBackend = problem.Field.EndsWith("backend", StringComparison.OrdinalIgnoreCase);
        var isRejected = problem.Effect == DiagnosticEffect.Rejected || IsAt(problem, "server-alias");

        // The old proxy also serves a duplicate only once.
        var isDuplicate = problem.Code is nameof(RoutingReason.PathNotServed) or nameof(RoutingReason.HostNotServed);
        return outage.Kind switch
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

    private bool ChangesUrl(Diagnostic problem) =>
        UrlAnnotations.Any(name => IsAt(problem, name) && site.GetAnnotation(name).Length > 0);

    /// <summary>A default certificate hides that Clarion rejects a Secret, which the old proxy may accept.</summary>
    private bool IsUnusableCertificate(Diagnostic problem) =>
        problem is { Code: nameof(RoutingReason.InvalidCertificateRef), Related.Kind: "Secret" }
        && simulation.HasUnusableCertificate(new ObjectKey(problem.Related.Namespace, problem.Related.Name));

    private static bool IsAt(Diagnostic problem, string annotation) =>
        problem.Field == RoutingDiagnostics.GetAnnotationField(NginxAnnotations.Prefix + annotation);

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
