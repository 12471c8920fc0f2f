using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Model.Ingresses;
using Clarion.Translation.Reasons;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Allows the references that ingress-nginx follows, and for which Clarion needs consent.</summary>
internal static class ClassPermissions
{
    public const string ExternalNamesValue = "gateway.allowExternalNames";

    /// <summary>Adds what the Ingresses need to the class and to the Helm values.</summary>
    public static void Grant(IngressSimulation simulation, ClassPlan plan, List<IngressCandidate> candidates)
    {
        var ingresses = candidates.ConvertAll(candidate => candidate.Ingress);
        var ingressClass = plan.CreateFinalClass();
        var withNames = simulation.Translate(ingresses, ingressClass, allowsExternalNames: true).Ingresses.Served;
        var withoutNames = simulation.Translate(ingresses, ingressClass, allowsExternalNames: false).Ingresses.Served;
        foreach (var candidate in candidates)
        {
            var problems = withNames[candidate.Key].Problems;
            var needsNames = withoutNames[candidate.Key].Problems.Except(problems).Any();
            var needsConsent = problems.Any(
                problem => problem is { Code: nameof(RoutingReason.RefNotPermitted), Related.Kind: "IngressClass" });
            if (needsConsent && plan is { IsNginx: true, Existing: null }
                && FindAuthService(candidate, candidates) is { } service)
            {
                const string Annotation = IngressClassAnnotations.AuthServices;
                var services = AnnotationSyntax.Split(plan.Annotations.GetValueOrDefault(Annotation, ""));
                plan.Annotations[Annotation] = string.Join(',', services.Union([$"{service}"]));
                candidate.Report.Notes.Add($"As in ingress-nginx, all namespaces can use Service {service} in "
                    + $"auth-url. If it is not an authorization server, remove it from {Annotation} of the class.");
                needsNames |= simulation.IsExternalName(service);
            }

            if (!needsNames)
                continue;

            // A tenant must not widen an installation's permissions with an Ingress that never had them.
            if (plan.Installation?.Arguments.IsTrue("disable-svc-external-name") == false)
            {
                candidate.Report.HelmValues[ExternalNamesValue] = true;
                candidate.Report.Notes.Add($"The Helm value {ExternalNamesValue} lets all namespaces send requests to "
                    + "servers outside the cluster, as ingress-nginx does.");
            }
            else
            {
                candidate.Report.Lose("", $"The Ingress works only with the Helm value {ExternalNamesValue}.",
                    "Enable it if all namespaces may use servers outside the cluster.", LossImpact.NotChecked);
            }
        }
    }

    /// <summary>Returns the Service that an <c>auth-url</c> names, or the backend of its host and path.</summary>
    private static ObjectKey? FindAuthService(IngressCandidate candidate, List<IngressCandidate> candidates)
    {
        if (candidate.Settings.ExternalAuth?.Url is not { } url)
            return null;
        var backends =
            from other in candidates
            from rule in other.Ingress.Spec.Rules
            where url.Host is not null && rule.Host == url.Host
            from path in rule.Http?.Paths ?? []
            let name = path.Backend?.Service?.Name
            where name is not null && url.PathAndQuery.StartsWith(path.Path ?? "", StringComparison.Ordinal)
            orderby path.Path?.Length descending, other.Ingress.Metadata.CreationTimestamp
            select new ObjectKey(other.Key.Namespace, name);

        // If several namespaces could serve the path, the operator must decide which one to trust.
        var services = backends.ToList();
        return url.Service ?? (services.DistinctBy(key => key.Namespace).Count() == 1 ? services[0] : null);
    }
}
