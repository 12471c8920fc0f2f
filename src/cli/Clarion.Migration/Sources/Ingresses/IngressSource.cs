using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Schemas;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Reports what the gateway controller would do with each Ingress if Clarion served its class.</summary>
internal sealed class IngressSource : IMigrationSource
{
    private const string Group = "networking.k8s.io";

    /// <summary>The annotations that Clarion reads, apart from those of other ingress controllers.</summary>
    private static readonly string[] OwnAnnotations =
    [
        IngressClassSelector.LegacyAnnotation, Annotations.Acknowledge, Annotations.AcknowledgeUnsupported,
        Annotations.SignIn,
    ];

    public IReadOnlyList<SourceResource> Resources { get; } =
    [
        new SourceResource(Group, "Ingress", "ingresses", "v1"),
        new SourceResource(Group, "IngressClass", "ingressclasses", "v1"),
        new SourceResource(Kinds.ReferenceGrant.Group, "ReferenceGrant", "referencegrants", "v1", "v1beta1"),
        .. NginxManifests.Resources,
    ];

    public IEnumerable<SourceResource> GetReferences(MigrationContext context)
    {
        var manifests = new NginxManifests(context);
        var secrets = manifests.Installations.Select(entry => entry.Arguments.FindKey("default-ssl-certificate"))
            .OfType<ObjectKey>()
            .Concat(CreateReports(context).Select(Read).SelectMany(candidate => candidate?.Secrets ?? []));
        var policies = IngressSimulation.ReadAll(context, Kinds.IngressClass).Select(entry => entry.Spec.Parameters)
            .Where(parameters => parameters?.Kind == ClassPolicy.Resource.Kind)
            .Select(parameters => new ObjectKey(parameters!.Namespace ?? "", parameters.Name ?? ""));
        return manifests.References.Concat(secrets.Select(IngressSimulation.SecretResource.WithKey))
            .Concat(policies.Select(ClassPolicy.Resource.WithKey));
    }

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var reports = CreateReports(context);
        var simulation = new IngressSimulation(context);
        var manifests = new NginxManifests(context);
        var plans = new ClassPlanner(context, simulation).Plan(
            manifests.Installations, [.. reports.Select(Read).OfType<IngressCandidate>()]);
        var sites = plans.SelectMany(plan => plan.Ingresses).ToList();
        var verdicts = plans.SelectMany(plan => Simulate(plan, plans, simulation))
            .ToLookup(entry => entry.Site, entry => entry.Verdict);
        var causes = new OutageCauses(sites, verdicts, context.Input.Reviewed);
        foreach (var plan in plans)
        {
            foreach (var candidate in plan.Ingresses)
            {
                foreach (var verdict in verdicts[candidate.Report])
                    candidate.Report.Add(causes.Attribute(candidate.Report, verdict));
                CheckAnnotations(candidate, plan);
                CheckSecrets(candidate, simulation, context.Input.IsCluster);
                plan.Installation?.CheckSnippets(candidate.Report);
            }

            // A reviewed entry no longer keeps the class from serving.
            var ingressReports = plan.Ingresses.Select(candidate => candidate.Report);
            foreach (var report in plan.Reports.Concat(plan.PodPolicies).Concat(ingressReports))
                report.ApplyReviews(context.Input.Reviewed);
            plan.Complete(context);
        }

        NginxRequestSettings.CheckLoginServers(sites);
        var controllers = plans.Where(plan => plan.Installation is not null).SelectMany(plan => plan.Reports);
        var otherClasses = plans.Where(plan => plan.Installation is null).SelectMany(plan => plan.Reports);
        return [.. controllers, .. manifests.Ignored, .. reports, .. otherClasses];
    }

    private static List<ObjectReport> CreateReports(MigrationContext context) =>
    [
        .. context.Input.Objects.Where(item => item is { Kind: "Ingress", Group: Group or "extensions" })
            .Select(item => new ObjectReport(item)),
    ];

    private static IngressCandidate? Read(ObjectReport report)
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
            return new IngressCandidate(report, ingress, settings);
        }

        return null;
    }

    private static bool HasEmptyItem(JsonNode? node) => node switch
    {
        JsonArray list => list.Any(item => item is null || HasEmptyItem(item)),
        JsonObject mapping => mapping.Any(entry => HasEmptyItem(entry.Value)),
        _ => false,
    };

    /// <summary>Translates the Ingresses of a plan, reports its controller, and returns the sites' verdicts.</summary>
    private static List<(ObjectReport Site, LostSetting Verdict)> Simulate(
        ClassPlan plan, List<ClassPlan> plans, IngressSimulation simulation)
    {
        var verdicts = new List<(ObjectReport, LostSetting)>();
        var outages = new List<Outage>();

        // Files can have several versions of an Ingress, for example in overlays. Each round has one of them.
        var rounds = plan.Ingresses.GroupBy(candidate => candidate.Key).SelectMany(versions => versions.Index())
            .GroupBy(version => version.Index, version => version.Item);
        foreach (var round in rounds)
        {
            var result = simulation.Translate([.. round], plan, plans);
            if (plan.ListAuthServices(round, result.Ingresses, plans, simulation.HasMultiTenancy))
                result = simulation.Translate([.. round], plan, plans);
            var probe = new SiteProbe(result, plan);
            var review = new NginxAnnotationReview(round.Select(site => (site.Ingress, site.Settings)));
            foreach (var site in round)
            {
                var served = result.Ingresses.Served[site.Key];
                var judge = new SiteJudge(site, plan, probe, simulation);
                var losses = judge.JudgeProblems(FindProblems(site, served, plan));
                if (plan.IsNginx)
                {
                    losses.AddRange(NginxPathDifferences.Find(served, site.Settings));
                    losses.AddRange(review.FindDifferences(site).Select(judge.JudgeDifference));
                }

                losses.AddRange(SatisfyReview.FindLosses(site, plan, probe));
                verdicts.AddRange(losses.Select(loss => (site.Report, loss)));
                outages.AddRange(judge.Outages);
            }
        }

        plan.ConfigJudge?.Report(outages);
        return verdicts;
    }

    /// <summary>Returns the problems of the translation. Those that change nothing become notes instead.</summary>
    private static List<LostSetting> FindProblems(IngressCandidate candidate, IngressResult served, ClassPlan plan)
    {
        var report = candidate.Report;
        var problems = new List<LostSetting>();
        var annotations = candidate.Ingress.Metadata.Annotations;
        var settings =
            NginxAnnotations.Read(candidate.Key, annotations, plan.HasNginxBehavior, plan.IgnoresPassthrough);
        foreach (var problem in settings.Problems)
        {
            var diagnostic = AddValue(problem);
            if (problem.FailsClosed)
            {
                var detail = $"{diagnostic.Message} Clarion would reject all requests.";
                problems.Add(
                    new LostSetting(diagnostic with { Detail = detail, Effect = DiagnosticEffect.FailsClosed }));
            }
            else if (plan.IsNginx && IsIgnoredByNginx(problem, plan))
            {
                report.Notes.Add($"{problem.Diagnostic.Message} ingress-nginx ignores it too, so you can remove it.");
            }
            else if (IsImpliedByTls(problem, candidate.Ingress))
            {
                report.Notes.Add($"{diagnostic.Message} spec.tls already requires HTTPS, so you can remove it.");
            }
            else
            {
                problems.Add(new LostSetting(diagnostic, NginxAnnotationReview.GetImpact(problem)));
            }
        }

        foreach (var problem in served.Problems.Except(served.AnnotationProblems))
        {
            var impact = problem.Code switch
            {
                nameof(RoutingReason.ProtectedPathHidden) => LossImpact.AccessControl,
                _ when problem.Effect == DiagnosticEffect.NotChecked => LossImpact.NotChecked,
                // Another namespace can serve the host without the protection.
                nameof(RoutingReason.HostNotAssigned) when !served.Protection.IsOpen => LossImpact.AccessControl,
                _ => LossImpact.Setting,
            };
            problems.Add(new LostSetting(NeedsPermission(problem) ? DescribeDecision(problem, plan) : problem, impact));
        }

        return problems;
    }

    /// <summary>Quotes the value of an annotation that no parser reads. The parsers quote what they reject.</summary>
    private static Diagnostic AddValue(AnnotationProblem problem)
    {
        var info = NginxAnnotationCatalog.Find(
            problem.Annotation.Replace(NginxAnnotations.Prefix, "", StringComparison.Ordinal));
        var diagnostic = problem.Diagnostic;
        return info?.Support == AnnotationSupport.Supported
            ? diagnostic
            : diagnostic with
            {
                Detail = SettingValues.Append(diagnostic.Message, problem.Annotation, problem.Value, info is not null),
            };
    }

    private static bool NeedsPermission(Diagnostic problem) => problem
        is { Code: nameof(RoutingReason.RefNotPermitted), Related.Kind: "IngressClass" }
        or { Code: nameof(RoutingReason.InvalidKind) };

    /// <summary>Leaves a permission to the operator, because any tenant can write an Ingress that needs it.</summary>
    private static Diagnostic DescribeDecision(Diagnostic problem, ClassPlan plan)
    {
        var place = problem.Related is { Kind: "IngressClass" } && plan.Existing is null
            ? $" IngressClass {plan.Name} needs the annotation, not the Helm value."
            : "";
        return problem with { Fix = $"{problem.Fix}{place} The output leaves this decision to you." };
    }

    private static bool IsIgnoredByNginx(AnnotationProblem problem, ClassPlan plan)
    {
        if (problem.Annotation.StartsWith(NginxAnnotations.Prefix, StringComparison.Ordinal))
        {
            var name = problem.Annotation[NginxAnnotations.Prefix.Length..];
            return NginxAnnotationCatalog.Find(name) is null || (problem.Kind == AnnotationProblemKind.NoEffect
                && name is not ("server-snippet" or "configuration-snippet"));
        }

        // The class nginx may belong to F5 NGINX, which does not ignore its own annotations.
        var product = IngressAnnotationPrefixes.FindUnsupportedProduct(problem.Annotation);
        return plan.Installation is not null || product != IngressAnnotationPrefixes.F5Product;
    }

    /// <summary>Returns whether an annotation only makes Traefik use HTTPS for hosts that all have TLS.</summary>
    private static bool IsImpliedByTls(AnnotationProblem problem, Ingress ingress)
    {
        var selectsHttps = problem is { Annotation: "traefik.ingress.kubernetes.io/router.tls", Value: "true" }
            or { Annotation: "traefik.ingress.kubernetes.io/router.entrypoints", Value: "websecure" };
        return selectsHttps && ingress.Spec.Rules.Count > 0
            && ingress.Spec.Rules.All(rule => ingress.Spec.Tls.Any(entry => (entry.Hosts ?? []).Contains(rule.Host)));
    }

    private static void CheckAnnotations(IngressCandidate candidate, ClassPlan plan)
    {
        foreach (var (name, value) in candidate.Report.Input.Annotations)
        {
            if (IngressAnnotationPrefixes.IsKnown(name) || OwnAnnotations.Contains(name)
                || ToolAnnotations.IsHarmless(name))
                continue;
            if (plan.Installation is not null)
            {
                var advice = NginxAnnotations.ResemblesAccessControl(name, $"{value}")
                    ? " It resembles an access control, so check that the tool that reads it also works with Clarion."
                    : "";
                candidate.Report.Notes.Add($"Neither ingress-nginx nor Clarion reads the annotation {name}.{advice}");
                continue;
            }

            var detail = $"Clarion ignores the unknown annotation {name}.";
            candidate.Report.Lose($"metadata.annotations[{name}]",
                SettingValues.Append(detail, name, $"{value}", isKnown: false),
                "Check that the tool that reads it does not restrict access.", LossImpact.NotChecked);
        }
    }

    private static void CheckSecrets(IngressCandidate candidate, IngressSimulation simulation, bool isCluster)
    {
        const string Detail = "The certificates and password hashes in the referenced Secrets were not checked.";
        if (candidate.Secrets.All(simulation.IsSecretChecked))
            return;
        if (isCluster)
            candidate.Report.LoseUnprotective("", Detail, "Grant the permission to list those Secrets.");
        else
            candidate.Report.Notes.Add($"{Detail} Run the command on the cluster to check them.");
    }
}
