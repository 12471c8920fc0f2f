using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Finds ingress-nginx's Helm values in values files, Flux HelmReleases and Argo CD Applications.</summary>
internal static class NginxReleases
{
    private const string Remedy =
        "Run \"clarion migrate\" on the cluster, or on the output of \"helm get manifest\".";

    /// <summary>The fields of <c>controller</c> by which a values file is recognized.</summary>
    private static readonly string[] ControllerFields =
    [
        "config", "ingressClassResource", "addHeaders", "proxySetHeaders", "allowSnippetAnnotations",
        "watchIngressWithoutClass", "customTemplate",
    ];

    /// <summary>Returns the releases in files. In a cluster, a tenant could have created such an object.</summary>
    public static IEnumerable<NginxInstallation> FindAll(MigrationContext context) => context.Input.IsCluster
        ? []
        : context.Input.Objects.Select(item => Find(context, item)).OfType<NginxInstallation>();

    private static NginxInstallation? Find(MigrationContext context, InputObject item)
    {
        switch (item.Kind)
        {
            case "HelmRelease":
                return FindInHelmRelease(item);
            case "Application":
                return (item.Spec.GetArray("sources") ?? [])
                    .Select((source, index) => FindInArgoSource(context, item, source, $"spec.sources[{index}]"))
                    .Append(FindInArgoSource(context, item, item.Spec["source"], "spec.source"))
                    .FirstOrDefault(installation => installation is not null);
            case "" when item.Json.GetObject("ingress-nginx") is { } subchart:
                return NginxChart.Read(new ObjectReport(item), subchart, "ingress-nginx.");
            case "":
                var controller = item.Json.GetObject("controller");
                var isValues = ControllerFields.Any(name => controller?[name] is not null)
                    || controller.GetObject("extraArgs")?["default-ssl-certificate"] is not null
                    || (item.Json["tcp"] ?? item.Json["udp"]) is JsonObject
                    || (controller is not null && item.Origin?.Contains("nginx", StringComparison.Ordinal) == true);
                return isValues ? NginxChart.Read(new ObjectReport(item), item.Json, "") : null;
            default:
                return null;
        }
    }

    private static NginxInstallation? FindInHelmRelease(InputObject item)
    {
        var chart = item.Spec.GetObject("chart").GetObject("spec");
        var name = chart.GetString("chart") ?? item.Spec.GetObject("chartRef").GetString("name") ?? item.Name;
        if (CreateReport(item, name) is not { } report)
            return null;
        ReportUnreadLists(report, item.Spec, "spec", "valuesFrom", "postRenderers");
        ReportUnreadLists(report, chart, "spec.chart.spec", "valuesFiles");
        var target = item.Spec.GetString("targetNamespace");
        var release = item.Spec.GetString("releaseName") ?? (target is null ? item.Name : $"{target}-{item.Name}");
        return NginxChart.Read(report, item.Spec["values"], "spec.values.", target ?? item.Namespace, release);
    }

    private static NginxInstallation? FindInArgoSource(
        MigrationContext context, InputObject item, JsonNode? node, string path)
    {
        if (node is not JsonObject source || CreateReport(item, source.GetString("chart") ?? "") is not { } report)
            return null;
        var helm = source.GetObject("helm");
        var ns = item.Spec.GetObject("destination").GetString("namespace");
        var release = helm.GetString("releaseName") ?? item.Name;
        ReportUnreadLists(report, helm, $"{path}.helm", "valueFiles", "parameters", "fileParameters");
        if (helm.GetObject("valuesObject") is { } values)
            return NginxChart.Read(report, values, $"{path}.helm.valuesObject.", ns, release);
        var (root, error) = context.Input.ParseYaml(helm.GetString("values") ?? "{}");
        if (error is not null)
        {
            report.Lose(
                $"{path}.helm.values", $"The YAML is invalid: {error.TrimEnd('.')}.", Remedy, LossImpact.NotChecked);
        }

        return NginxChart.Read(report, root, $"{path}.helm.values.", ns, release);
    }

    /// <summary>Creates the report on a release, or returns null if its chart belongs to another product.</summary>
    private static ObjectReport? CreateReport(InputObject item, string chart)
    {
        if (!NginxInstallation.IsNginxName(chart))
            return null;
        var report = new ObjectReport(item);
        if (!chart.Contains("ingress-nginx", StringComparison.Ordinal))
        {
            report.Lose("", $"The chart {chart} may be F5's or Bitnami's, whose values differ from ingress-nginx's.",
                Remedy, LossImpact.NotChecked);
        }

        return report;
    }

    private static void ReportUnreadLists(ObjectReport report, JsonObject? parent, string path, params string[] names)
    {
        foreach (var name in names.Where(name => parent.GetArray(name) is { Count: > 0 }))
        {
            report.Lose($"{path}.{name}", $"The command does not read {name}, which could add an access control.",
                Remedy, LossImpact.NotChecked);
        }
    }
}
