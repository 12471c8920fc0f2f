using Clarion.Api.Vocabulary;
using Clarion.Migration.Sources.Proxies;
using Clarion.Schemas;
using Clarion.Translation.Exposure;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Finds the Service of each controller whose settings are unknown, so that its class can keep it.</summary>
internal sealed class OtherControllers(MigrationContext context)
{
    private const string ReleaseLabel = "app.kubernetes.io/instance";

    private readonly List<Workload> workloads = [.. Workload.FindAll(context)];

    /// <param name="plans">The plans whose only report is on the old IngressClass.</param>
    public void Convert(List<ClassPlan> plans)
    {
        var services = context.Input.Objects.Where(MayServeIngresses).ToList();
        var matches = plans.ToDictionary(plan => plan, plan => FindServices(plan.Reports[0].Input, services));
        foreach (var (plan, found) in matches)
        {
            // A guess could put an internal class on a public IP.
            if (found is [var service] && matches.Values.Count(other => other.Contains(service)) == 1)
                ConvertService(plan, ControllerService.Read(service));
            else
                ReportUnknownService(plan, found);
        }
    }

    private static string? FindLabel(InputObject item, string name) =>
        item.Json.GetObject("metadata").GetObject("labels").GetString(name);

    private static void ReportUnknownService(ClassPlan plan, List<InputObject> candidates)
    {
        var addresses = plan.Ingresses.SelectMany(ingress => ingress.Report.Input.GetStatusAddresses())
            .Union(candidates.SelectMany(service => ControllerService.Read(service).GetAddresses())).ToList();
        var subject = addresses.Count > 0 ? string.Join(" or ", addresses) : "the old IP";
        plan.Reports[0].Lose("",
            $"The Service of the class is unknown, so the new class does not get {subject}.",
            $"Name the Service in the annotation {IngressClassAnnotations.ExistingServices} of the new class.",
            addresses.Count > 0 && plan.Existing is null ? LossImpact.FixedIP : LossImpact.NotChecked);
    }

    private bool MayServeIngresses(InputObject item) =>
        item is { Kind: "Service", Group: "" } && item.Namespace != context.GatewayNamespace
        && item.Spec.GetString("type") == "LoadBalancer"
        && item.Spec.GetArray("ports").EnumerateObjects()
            .Any(port => port.GetInt64("port") is 80 or 443 && port.GetString("protocol") is null or "TCP")
        && FindLabel(item, GatewayService.GatewayNameLabel) is null
        && !context.GetReport(item).IsKeptService
        && IsTrusted(item);

    /// <summary>Excludes the Services that a tenant has named after a proxy.</summary>
    private bool IsTrusted(InputObject service) => !context.Input.IsCluster
        || service.Namespace == Workload.SystemNamespace
        || workloads.Exists(
            workload => workload.IsSelectedBy(service) && workload.IsTrusted(context, "ingresses/status"));

    /// <summary>Returns the Services of a class's product and, if both are labeled, of its Helm release.</summary>
    private List<InputObject> FindServices(InputObject oldClass, List<InputObject> services)
    {
        // Some products, such as Cilium, are a proxy only with the suffix.
        var product = ProxyNames.Find($"{oldClass.Spec["controller"]} {oldClass.Name}-ingress");
        var release = FindLabel(oldClass, ReleaseLabel);
        return services.FindAll(service => release is not null && FindLabel(service, ReleaseLabel) is { } other
            ? other == release && (product is null || IsOfProduct(service, product))
            : product is not null && IsOfProduct(service, product));
    }

    private bool IsOfProduct(InputObject service, string product) => ProxyNames.Find(service) == product
        || workloads.Exists(workload => workload.IsSelectedBy(service) && workload.Product == product);

    private void ConvertService(ClassPlan plan, ControllerService service)
    {
        var report = plan.Reports[0];
        new ClassServiceConverter(context, plan, report).Convert([service]);
        report.Notes.Add($"After the cutover, {service.Path} serves only the Ingresses of IngressClass {plan.Name}, "
            + "and no routes of other kinds.");
    }
}
