using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Migration.Sources.Ingresses;
using Clarion.Schemas;
using Clarion.Translation.Exposure;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>
/// Reports the Services and the installation-wide settings of proxies. <see cref="IngressSource"/> converts those
/// of ingress-nginx.
/// </summary>
internal sealed class ProxySource : IMigrationSource
{
    public IReadOnlyList<SourceResource> Resources { get; } =
    [
        new SourceResource("apps", "Deployment", "deployments", "v1"),
        new SourceResource("apps", "DaemonSet", "daemonsets", "v1"),
        new SourceResource("apps", "StatefulSet", "statefulsets", "v1"),
    ];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var workloads = ProxyWorkload.FindAll(context);
        var traefik = workloads.FindAll(workload => workload.Product == ProxyNames.Traefik);
        var reports = traefik.ConvertAll(workload => ReportTraefik(context, workload));
        var isTraefikChecked = reports.Count > 0 && !reports.Exists(report => report.MayLoseAccessControl);
        reports.AddRange(workloads.Except(traefik).Where(workload => !HasOwnSource(workload.Product))
            .DistinctBy(workload => workload.Item)
            .Select(workload => ReportUnknownSettings(context.GetReport(workload.Item), workload.Product)));

        var siteAddresses = context.Input.Objects.Where(item => item.Kind is "Ingress" or "Gateway")
            .SelectMany(item => item.GetStatusAddresses(), (item, address) => (item.Kind, Address: address))
            .ToLookup(entry => entry.Address, entry => entry.Kind);
        foreach (var item in context.Input.Objects)
        {
            if (item is { Kind: "Service", Group: "" })
                ReportService(context, item, workloads, siteAddresses);
            else if (ReportValues(context, item) is { } report)
                reports.Add(report);
            else if (!isTraefikChecked && IsServedByTraefik(context, item))
                reports.Add(ReportTraefikRoute(context.GetReport(item)));
        }

        return reports;
    }

    /// <summary>Returns whether a product keeps its settings in resources that other sources read.</summary>
    private static bool HasOwnSource(string? product) =>
        product is ProxyNames.IngressNginx or ProxyNames.EnvoyGateway or ProxyNames.Cilium;

    private static ObjectReport ReportTraefik(MigrationContext context, ProxyWorkload workload)
    {
        var report = context.GetReport(workload.Item);
        TraefikSettings.ReportMiddlewares(report, FlatField.FindAll(context, workload.Item));
        TraefikSettings.ReportOptions(report, workload.Container);
        return report;
    }

    private static ObjectReport ReportUnknownSettings(ObjectReport report, string? product)
    {
        report.Lose("",
            $"The installation-wide settings of {product ?? "the proxy"}, such as its entry points, were not checked.",
            "Check them for logins and source ranges, and compare both proxies with \"clarion migrate verify\".",
            LossImpact.NotChecked);
        return report;
    }

    private static bool IsServedByTraefik(MigrationContext context, InputObject item)
    {
        if (item.Kind != "Gateway")
            return item.Kind.StartsWith("IngressRoute", StringComparison.Ordinal);
        var name = item.Spec.GetString("gatewayClassName");
        return context.Input.Objects.Where(other => other.Kind == "GatewayClass" && other.Name == name)
            .Select(other => $"{other.Spec["controllerName"]}")
            .Any(controller => ProxyNames.Find(controller) == ProxyNames.Traefik);
    }

    private static ObjectReport ReportTraefikRoute(ObjectReport report)
    {
        report.MarkUnchecked("Traefik's entry points may add a login or other middlewares to these sites.",
            "Include Traefik's Deployment in the input, and resolve what the report lists for it.");
        return report;
    }

    /// <summary>Reports what is recognizable in a proxy's Helm values, in a patch or in a static file.</summary>
    private static ObjectReport? ReportValues(MigrationContext context, InputObject item)
    {
        var isTemplate = Templates.IsTemplate(item);
        if (!isTemplate && item.Kind != "ConfigMap")
            return null;
        var settings = FlatField.FindAll(context, item);
        var charts = settings.Where(setting => setting.PathEndsWith(".chart")).Select(setting => setting.Value);
        var product = ProxyNames.Find($"{string.Join(' ', charts)} {(item.Kind.Length > 0 ? item.Name : item.Origin)}");
        var isProxyChart = isTemplate && product is not (null or ProxyNames.IngressNginx) && !context.HasReport(item)
            && !Templates.OnlyListsInputFiles(context, item);
        if (!isProxyChart && !settings.Exists(TraefikSettings.IsEntryPointMiddleware))
            return null;

        var report = context.GetReport(item);
        TraefikSettings.ReportMiddlewares(report, settings);
        ProxyServiceSettings.Report(report, settings);
        foreach (var setting in settings.Where(ProxyServiceSettings.IsRequestedIP))
            ProxyServiceSettings.ReportMove(report, setting.Path, setting.Value);
        return isTemplate ? Templates.Report(report) : report;
    }

    /// <param name="siteAddresses">The kinds of the objects whose status has each IP.</param>
    private static void ReportService(
        MigrationContext context,
        InputObject service,
        List<ProxyWorkload> workloads,
        ILookup<string, string> siteAddresses)
    {
        var isExposed = service.Spec.GetString("type") == "LoadBalancer" || service.Spec["externalIPs"] is not null;
        var selector = service.Spec.GetObject("selector");
        var workload = selector is { Count: > 0 } ? workloads.Find(item => item.IsSelectedBy(service, selector)) : null;
        var product = workload?.Product ?? ProxyNames.Find(service) ?? ProxyNames.Find($"{selector}");
        var users = service.GetStatusAddresses().SelectMany(address => siteAddresses[address]).ToList();

        // Clarion's own Services have no selector. A Service without a web port only shares the proxy's IP.
        var servesSites = users.Count > 0 && selector is not null
            && service.Spec.GetArray("ports").EnumerateObjects().Any(port => port.GetInt64("port") is 80 or 443);
        var isProxy = product is not null || servesSites;
        if (!isExposed || !isProxy || service.Namespace == IngressSimulation.ComponentNamespace)
            return;

        var report = context.GetReport(service);
        var settings = FlatField.FindAll(context, service);
        settings.AddRange(
            service.Annotations.Select(entry => new FlatField($"metadata.annotations.{entry.Key}", $"{entry.Value}")));
        var requests = settings.Where(ProxyServiceSettings.IsRequestedIP).Select(setting => setting.Value);
        var addresses = IpAddress.ParseDistinct(requests
            .SelectMany(text => text.Split(',', StringSplitOptions.TrimEntries)).Concat(service.GetStatusAddresses()));
        report.IsProxyService = true;
        if (product == ProxyNames.IngressNginx && workload is not null)
            return;

        if (!addresses.IsEmpty && !users.Contains("Gateway") && !HasGatewayLabel(service))
            report.NewService = CreateClassService(string.Join(',', addresses));
        ProxyServiceSettings.Report(report, settings);
        if (!addresses.IsEmpty)
            ProxyServiceSettings.ReportMove(report, "", string.Join(',', addresses));
        if (workload is null && product is not (ProxyNames.EnvoyGateway or ProxyNames.Cilium))
            ReportUnknownSettings(report, product);
    }

    private static bool HasGatewayLabel(InputObject service) =>
        (service.Json.GetObject("metadata").GetObject("labels") ?? []).Any(label =>
            label.Key == GatewayService.GatewayNameLabel
            || label.Key.Contains("/owning-gateway", StringComparison.Ordinal));

    /// <summary>Creates a Service like that of an IngressClass, which has another namespace and other labels.</summary>
    private static Service CreateClassService(string addresses) => new()
    {
        Metadata = new ObjectMeta
        {
            Namespace = IngressSimulation.ComponentNamespace,
            // The TCP and UDP Services of a proxy can share an IP, and have one successor.
            Name = $"ingress-{addresses}",
            Annotations = new Dictionary<string, string> { [ServiceSource.RequestAnnotations[0]] = addresses },
        },
        Spec = new ServiceSpec { Type = "LoadBalancer" },
    };
}
