using Clarion.Schemas;

namespace Clarion.Migration.Sources;

/// <summary>Recognizes the input from which Helm, Kustomize, Flux or Argo CD create the actual objects.</summary>
internal static class Templates
{
    private const string KustomizeGroup = "kustomize.config.k8s.io";

    private static readonly string[] HarmlessKustomizeFields =
        ["apiVersion", "kind", "metadata", "resources", "namespace", "images", "replicas"];

    /// <summary>The usual Helm values that create objects other than those of ingress-nginx and MetalLB.</summary>
    private static readonly string[] ApplicationValues = ["ingress", "route", "service", "extraObjects", "extraDeploy"];

    public static bool IsTemplate(InputObject item) => item switch
    {
        { Kind: "" or "HelmRelease" or "Kustomization" } or { Group: "helm.cattle.io" or KustomizeGroup } => true,
        { Kind: "Application" or "ApplicationSet", Group: "argoproj.io" } => true,
        { Kind: "ConfigMap" or "Secret" } => (item.Json.GetObject("data") ?? [])
            .Concat(item.Json.GetObject("stringData") ?? [])
            .Any(entry => entry.Key.Contains("values", StringComparison.OrdinalIgnoreCase)),
        _ => false,
    };

    /// <summary>Returns whether a template has more than the one chart that a source may have recognized.</summary>
    public static bool HasSeveralApplications(InputObject item) => item.Kind switch
    {
        "Application" => item.Spec.GetArray("sources").EnumerateObjects()
            .Count(source => (source["chart"] ?? source["path"]) is not null) > 1,
        "HelmRelease" => item.Spec.GetArray("postRenderers") is { Count: > 0 },
        "" => ApplicationValues.Any(name => item.Json[name] is not null),
        _ => false,
    };

    /// <summary>Returns whether an object is a Kustomization that only lists files that have been read.</summary>
    public static bool OnlyListsInputFiles(MigrationContext context, InputObject item)
    {
        if (item.Json.GetArray("resources") is not { } resources || item.Origin is not { } origin
            || !item.Json.All(field => HarmlessKustomizeFields.Contains(field.Key)))
            return false;
        var directory = origin[..(origin.LastIndexOf('/') + 1)];
        return resources.EnumerateStrings()
            .Select(path => directory + string.Join('/', path.Split('/').Where(part => part is not ("" or "."))))
            .All(path => context.Input.Objects.Any(other => IsFrom(other, path)));
    }

    public static ObjectReport Report(ObjectReport report)
    {
        const string Detail = "Helm values, releases and patches are not rendered. They probably create or change "
            + "Ingresses, routes and Services, whose logins and fixed IPs were not checked.";
        if (!report.Lost.Exists(loss => loss.Diagnostic.Detail == Detail))
        {
            report.Lose("", Detail,
                "Run \"clarion migrate\" against the cluster, or pipe the rendered manifests from \"helm template\" or "
                    + "\"kubectl kustomize\" into \"clarion migrate -\".",
                LossImpact.NotChecked);
        }

        return report;
    }

    private static bool IsFrom(InputObject item, string path) => item.Origin is { } origin
        && origin.StartsWith(path, StringComparison.Ordinal) && origin.AsSpan(path.Length) is ['/' or ':', ..];
}
