using Clarion.Migration.Sources.Ingresses;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>
/// Reports the Services and the installation-wide settings of proxies. <see cref="IngressSource"/> converts those
/// of ingress-nginx.
/// </summary>
internal sealed class ProxySource : IMigrationSource
{
    public IReadOnlyList<SourceResource> Resources => Workload.Resources;

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var workloads = Workload.FindProxies(context);
        var traefik = workloads.FindAll(workload => workload.Product == ProxyNames.Traefik);
        var reports = traefik.ConvertAll(workload => ReportTraefik(context, workload));
        reports.AddRange(workloads.Except(traefik).Where(workload => workload.Product != ProxyNames.IngressNginx)
            .Select(workload => ReportUnknownSettings(context.GetReport(workload.Item), workload.Product)));

        var siteAddresses = context.Input.Objects.Where(item => item.Kind is "Ingress" or "Gateway")
            .SelectMany(item => item.GetStatusAddresses()).ToHashSet();
        foreach (var item in context.Input.Objects)
        {
            if (item is { Kind: "Service", Group: "" })
                ReportService(context, item, workloads, siteAddresses);
            else if (ReportValues(context, item) is { } report)
                reports.Add(report);
            else if (traefik.Count == 0 && item.Kind.StartsWith("IngressRoute", StringComparison.Ordinal))
                reports.Add(ReportTraefikRoute(context.GetReport(item)));
        }

        return reports;
    }

    private static ObjectReport ReportTraefik(MigrationContext context, Workload workload)
    {
        var report = context.GetReport(workload.Item);
        TraefikSettings.ReportMiddlewares(report, FlatField.FindAll(context, workload.Item));
        foreach (var container in workload.Containers.Where(TraefikSettings.IsTraefik))
            TraefikSettings.ReportOptions(report, container);
        var ports = workload.Containers.SelectMany(container => container.GetArray("ports").EnumerateObjects());
        if (workload.PodSpec.GetBoolean("hostNetwork") == true || ports.Any(port => port["hostPort"] is not null))
            ProxyServiceSettings.ReportNodeAddresses(report);
        return report;
    }

    private static ObjectReport ReportUnknownSettings(ObjectReport report, string? product)
    {
        var example = product switch
        {
            ProxyNames.Traefik => ", such as its entry points,",
            ProxyNames.EnvoyGateway => ", such as its ConfigMap envoy-gateway-config,",
            ProxyNames.Cilium => ", such as its ConfigMap cilium-config,",
            _ => "",
        };
        report.Lose("", $"The installation-wide settings of {product ?? "the proxy"}{example} were not checked.",
            "Check them for logins and source ranges, and compare both proxies with \"clarion migrate verify\".",
            LossImpact.NotChecked);
        return report;
    }

    private static ObjectReport ReportTraefikRoute(ObjectReport report)
    {
        report.MarkUnchecked("Traefik's entry points may add a login or other middlewares to these sites.",
            "Include Traefik's Deployment in the input.");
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
            ProxyServiceSettings.ReportMove(context, report, setting.Path, setting.Value.Split(','));
        return isTemplate ? Templates.Report(report) : report;
    }

    /// <param name="siteAddresses">The IPs in the status of Ingresses and Gateways.</param>
    private static void ReportService(
        MigrationContext context, InputObject service, List<Workload> workloads, HashSet<string> siteAddresses)
    {
        var type = service.Spec.GetString("type");
        var isExposed = type is "LoadBalancer" or "NodePort" || service.Spec["externalIPs"] is not null;
        var selector = service.Spec.GetObject("selector");
        var workload = workloads.Find(item => selector is { Count: > 0 } && item.MayBeSelectedBy(service, selector));
        var product = workload?.Product ?? ProxyNames.Find(service) ?? ProxyNames.Find($"{selector}");

        // Clarion's own Services have no selector. A Service without a web port only shares the proxy's IP.
        var servesSites = siteAddresses.Overlaps(service.GetStatusAddresses()) && selector is not null
            && service.Spec.GetArray("ports").EnumerateObjects().Any(port => port.GetInt64("port") is 80 or 443);
        var isProxy = product is not null || servesSites;
        var leadsToClarion = service.Namespace == context.GatewayNamespace || service.IsCutOver;
        if (!isExposed || !isProxy || leadsToClarion)
            return;

        var report = context.GetReport(service);
        var settings = FlatField.FindAll(context, service);
        settings.AddRange(
            service.Annotations.Select(entry => new FlatField($"metadata.annotations.{entry.Key}", $"{entry.Value}")));
        var requests = settings.Where(ProxyServiceSettings.IsRequestedIP).Select(setting => setting.Value);
        var addresses = IpAddress.ParseDistinct(requests
            .SelectMany(text => text.Split(',', StringSplitOptions.TrimEntries)).Concat(service.GetStatusAddresses()));
        report.IsProxyService = !report.IsKeptService;
        if (product == ProxyNames.IngressNginx && workload is not null)
            return;

        ProxyServiceSettings.Report(report, settings);
        if (workload is null)
            ReportUnknownSettings(report, product);
        if (report.IsKeptService)
            return;

        report.NewServices.Clear();
        ProxyServiceSettings.ReportMove(context, report, "", addresses.Select(address => $"{address}"));
        if (type == "NodePort")
            ProxyServiceSettings.ReportNodeAddresses(report);
        else if (addresses.IsEmpty && !context.Input.IsCluster)
            report.MarkUnchecked("The old proxy's IP is not in the input.", "Run the command against the cluster.");
    }
}
