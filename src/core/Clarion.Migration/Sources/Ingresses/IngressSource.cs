using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Model.Ingresses;
using Clarion.Routing.Snapshots;
using Clarion.Schemas;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Reports what the gateway controller would do with each Ingress if Clarion served its class.</summary>
internal sealed class IngressSource : IMigrationSource
{
    private const string Group = "networking.k8s.io";

    /// <summary>The usual classes of controllers that publish sites through a VPN, a tunnel or a cloud.</summary>
    private static readonly string[] HostedClasses =
        ["tailscale", "cloudflare-tunnel", "ngrok", "alb", "gce", "gce-internal", "azure-application-gateway"];

    public IReadOnlyList<SourceResource> Resources { get; } =
    [
        new SourceResource(Group, "Ingress", "ingresses", "v1") { IsCritical = true },
        new SourceResource(Group, "IngressClass", "ingressclasses", "v1"),
        new SourceResource(Kinds.HostOwnership.Group, "HostOwnership", "hostownerships", "v1alpha1"),
        new SourceResource(Kinds.ReferenceGrant.Group, "ReferenceGrant", "referencegrants", "v1", "v1beta1"),
    ];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var reports = context.Input.Objects.Where(item => item is { Kind: "Ingress", Group: Group or "extensions" })
            .Select(item => new ObjectReport(item)).ToList();
        var classes = IngressSimulation.ReadAll(context, Kinds.IngressClass)
            .DistinctBy(entry => entry.Metadata.Name).ToList();
        var selector = new IngressClassSelector(classes);
        var simulation = new IngressSimulation(context);
        var hasNginxSettings = NginxInstallation.FindAll(context).Any();
        var candidates = reports.Select(Read).OfType<Candidate>();
        foreach (var sameClass in candidates.GroupBy(candidate => selector.GetRequestedName(candidate.Ingress)))
        {
            var name = sameClass.Key;
            var controller = classes.Find(entry => entry.Metadata.Name == name)?.Spec.Controller;
            var isNginx = (controller ?? name)?.Contains("nginx", StringComparison.Ordinal) == true;

            // Files can have several versions of an Ingress, for example in overlays. Each round has one of them.
            var rounds = sameClass.GroupBy(candidate => candidate.Key).SelectMany(versions => versions.Index())
                .GroupBy(version => version.Index, version => version.Item);
            foreach (var round in rounds)
                Translate(simulation, [.. round], name, isNginx);
            foreach (var candidate in sameClass)
            {
                CheckClass(candidate, name, isServed: selector.Find(name) is not null);
                CheckCertificates(candidate);
                if (isNginx && !hasNginxSettings)
                    candidate.Report.InputNotes.Add(NginxConfigSource.MissingNote);
            }
        }

        return reports;
    }

    private static Candidate? Read(ObjectReport report)
    {
        var item = report.Input;
        var (ingress, invalidField) = IngressSimulation.Read(item.Json, Kinds.Ingress);
        if (item.Json.GetString("apiVersion") is var version && version != Kinds.Ingress.ApiVersion)
        {
            report.Lose("apiVersion", $"Kubernetes has not served Ingresses in {version} since version 1.22.",
                "Convert the file with \"kubectl convert\", and check it again.", LossImpact.Invalid);
        }
        else if (ingress is null || ingress.Metadata.Unreadable is not null)
        {
            report.Lose(invalidField ?? ingress?.Metadata.Unreadable ?? "", "A value has the wrong type.",
                "Correct the value. Annotations must be strings.", LossImpact.Invalid);
        }
        else if (item.Name.Length == 0 || HasEmptyItem(item.Spec))
        {
            report.Lose("", "The Ingress has no name or an empty list item.", "Correct it.", LossImpact.Invalid);
        }
        else
        {
            var settings = NginxAnnotations.Read(ingress.Metadata.Key, ingress.Metadata.Annotations);
            return new Candidate(report, ingress, settings);
        }

        return null;
    }

    private static bool HasEmptyItem(JsonNode? node) => node switch
    {
        JsonArray list => list.Any(item => item is null || HasEmptyItem(item)),
        JsonObject mapping => mapping.Any(entry => HasEmptyItem(entry.Value)),
        _ => false,
    };

    private static void Translate(
        IngressSimulation simulation, List<Candidate> candidates, string? className, bool isNginx)
    {
        var ingresses = candidates.ConvertAll(candidate => candidate.Ingress);
        var result = simulation.Translate(ingresses, className, isPermissive: true);
        var withDefaults = simulation.Translate(ingresses, className, isPermissive: false);
        ListSharedHosts(candidates, result.Ingresses, className);
        if (isNginx)
            NginxPathDifferences.Report(candidates.Select(entry => (entry.Report, entry.Ingress, entry.Settings)));
        var denied = FindDeniedRoutes(result.Snapshot);
        var servedHosts = result.Snapshot.Ports.SelectMany(port => port.AllListeners)
            .SelectMany(listener => listener.Rules, (listener, rule) => (rule.Route, listener.Hostname)).ToHashSet();
        var review = new NginxAnnotationReview(candidates.Select(entry => (entry.Ingress, entry.Settings)));
        foreach (var candidate in candidates)
        {
            var served = result.Ingresses.Served[candidate.Key];
            var route = IngressNames.GetName(candidate.Key);
            var losesHost = candidate.Ingress.Spec.Rules.Any(
                rule => !servedHosts.Contains((route, rule.Host?.ToLowerInvariant() ?? "")));
            ReportProblems(candidate, served, denied.Contains(route), losesHost, isNginx);
            if (isNginx)
                review.Report(candidate.Ingress, candidate.Settings, candidate.Report);

            // Helm values resolve these problems. The message or CheckCertificates names the value.
            var requirements = withDefaults.Ingresses.Served[candidate.Key].Problems.Except(served.Problems);
            foreach (var problem in requirements)
            {
                // An Ingress that is not known to own the host serves the auth-url, and may have taken over its path.
                if (problem is { Code: nameof(RoutingReason.RefNotPermitted), Related.Kind: IngressNames.Kind })
                    candidate.Report.Lose(problem, LossImpact.AccessControl);
                else
                    candidate.Report.Notes.Add($"With default values: {DiagnosticText.Format(problem)}");
            }
        }
    }

    private static void ListSharedHosts(List<Candidate> candidates, IngressResults results, string? className)
    {
        var usersByHost = candidates
            .SelectMany(candidate => candidate.Ingress.Spec.Rules, (candidate, rule) => (rule.Host, User: candidate))
            .ToLookup(entry => entry.Host?.ToLowerInvariant() ?? "", entry => entry.User);
        foreach (var host in results.Owners.Values.Select(owner => owner.Spec))
        {
            var users = usersByHost[host.Host].Distinct().ToList();
            var others = users.Select(user => user.Key.Namespace).Except([host.Owner]).Order(StringComparer.Ordinal)
                .Select(ns => host.Guests.Contains(ns) ? $"{ns} adds paths" : $"{ns} would be rejected").ToList();
            if (others.Count == 0)
                continue;
            var name = host.Host.Length > 0 ? host.Host : "Rules without a host";
            var line = $"{name} (class {className ?? "not set"}): namespace {host.Owner} is the owner, "
                + $"{string.Join(", ", others)}.";
            users.ForEach(user => user.Report.SharedHosts.Add(line));
        }
    }

    /// <summary>Returns the route names of the rules that fail closed.</summary>
    private static HashSet<string> FindDeniedRoutes(RoutingSnapshot snapshot) =>
    [
        .. from port in snapshot.Ports
           from listener in port.AllListeners
           from rule in listener.Rules
           where (rule.Policies ?? []).Any(name => snapshot.Policies.GetValueOrDefault(name)?.DeniesAll == true)
           select rule.Route,
    ];

    private static void ReportProblems(
        Candidate candidate, IngressResult served, bool failsClosed, bool losesHost, bool isNginx)
    {
        const string Rejection = "Clarion would reject all requests.";
        var report = candidate.Report;
        foreach (var problem in candidate.Settings.Problems)
        {
            var diagnostic = problem.Diagnostic;
            if (problem.FailsClosed)
            {
                report.Lose(
                    diagnostic with
                    {
                        Detail = $"{diagnostic.Message} {Rejection}",
                        Effect = DiagnosticEffect.FailsClosed,
                    },
                    LossImpact.AccessControl);
            }
            else if (isNginx && IsIgnoredByNginx(problem))
            {
                report.Notes.Add($"{diagnostic.Message} ingress-nginx ignores it too, so you can remove it.");
            }
            else if (IsImpliedByTls(problem, candidate.Ingress))
            {
                report.Notes.Add($"{diagnostic.Message} spec.tls already requires HTTPS, so you can remove it.");
            }
            else
            {
                report.Lose(diagnostic, NginxAnnotationReview.GetImpact(problem));
            }
        }

        foreach (var problem in served.Problems.Except(served.AnnotationProblems))
            report.Lose(problem, GetImpact(problem, served.ControlsAccess, losesHost));
        if (isNginx)
            NginxRequestSettings.CheckIngress(candidate.Ingress, candidate.Settings, report);
        if (failsClosed && !report.LosesAccessControl)
            report.Lose("", Rejection, "Resolve the other problems of the Ingress.", LossImpact.AccessControl);
    }

    /// <summary>An Ingress that loses a host no longer protects its paths, and another Ingress serves them.</summary>
    private static LossImpact GetImpact(Diagnostic problem, bool controlsAccess, bool losesHost) => problem.Code switch
    {
        nameof(RoutingReason.HostNotOwned) => controlsAccess ? LossImpact.AccessControl : LossImpact.Invalid,
        nameof(RoutingReason.IngressConflict) when controlsAccess && losesHost => LossImpact.AccessControl,
        _ => LossImpact.Setting,
    };

    private static bool IsIgnoredByNginx(AnnotationProblem problem)
    {
        if (problem.Annotation.StartsWith(NginxAnnotations.Prefix, StringComparison.Ordinal))
        {
            return problem.Kind == AnnotationProblemKind.NoEffect
                || NginxAnnotationCatalog.Find(problem.Annotation[NginxAnnotations.Prefix.Length..]) is null;
        }

        // The class nginx may belong to F5 NGINX, which does not ignore its own annotations.
        var product = IngressAnnotationPrefixes.FindUnsupportedProduct(problem.Annotation);
        return product != IngressAnnotationPrefixes.F5Product;
    }

    /// <summary>Returns whether an annotation only makes Traefik use HTTPS for hosts that all have TLS.</summary>
    private static bool IsImpliedByTls(AnnotationProblem problem, Ingress ingress)
    {
        var selectsHttps = problem is { Annotation: "traefik.ingress.kubernetes.io/router.tls", Value: "true" }
            or { Annotation: "traefik.ingress.kubernetes.io/router.entrypoints", Value: "websecure" };
        return selectsHttps && ingress.Spec.Rules.Count > 0
            && ingress.Spec.Rules.All(rule => ingress.Spec.Tls.Any(entry => (entry.Hosts ?? []).Contains(rule.Host)));
    }

    private static void CheckClass(Candidate candidate, string? name, bool isServed)
    {
        var report = candidate.Report;
        if (isServed)
            return;
        if (HostedClasses.Contains(name))
        {
            report.Lose("spec.ingressClassName",
                $"The controller of class \"{name}\" publishes the site on its own network, which Clarion cannot do.",
                "Keep that controller for this Ingress.");
            return;
        }

        report.Notes.Add(name switch
        {
            null => "Set the Helm values ingress.enabled=true and ingress.defaultClass=true.",
            IngressSimulation.DefaultClass => "Set the Helm value ingress.enabled=true.",
            IngressClassSelector.NginxClassName =>
                "Set the Helm values ingress.enabled=true and ingress.nginx.enabled=true.",
            _ => $"Delete the IngressClass \"{name}\", and set the Helm values ingress.enabled=true and "
                + $"ingress.className={name}. Create further classes with the controller {ControllerNames.Ingress}, "
                + "because sites that share a class also share an IP.",
        });
    }

    private static void CheckCertificates(Candidate candidate)
    {
        var tls = candidate.Ingress.Spec.Tls;
        if (candidate.Settings.IsPassthrough)
            return;
        if (tls.Any(entry => string.IsNullOrEmpty(entry.SecretName)))
            candidate.Report.Notes.Add("A TLS entry has no Secret. Set the Helm value ingress.defaultCertificate.");
        if (tls.Count == 0 && candidate.Settings.Redirects.ForcesSsl)
        {
            candidate.Report.Notes.Add("The Ingress redirects to HTTPS but has no certificate. Set the Helm value "
                + "ingress.defaultCertificate. If another proxy terminates TLS, list it in clientIP.trustedProxies.");
        }
    }

    private sealed record Candidate(ObjectReport Report, Ingress Ingress, NginxSettings Settings)
    {
        public ObjectKey Key => Ingress.Metadata.Key;
    }
}
