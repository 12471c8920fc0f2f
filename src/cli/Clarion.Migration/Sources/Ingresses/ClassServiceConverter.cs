using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Gives a class the IP and the pool of the old Service, and reports its other settings.</summary>
internal sealed class ClassServiceConverter(MigrationContext context, ClassPlan plan, ObjectReport report)
{
    private static readonly string[] PoolAnnotations = ["metallb.io/address-pool", "metallb.universe.tf/address-pool"];

    /// <summary>Converts or reports all Services of ingress-nginx.</summary>
    public void Convert(IReadOnlyList<ControllerService> services)
    {
        var main = services.FirstOrDefault(service => service.Type == "LoadBalancer");
        if (main is null)
        {
            report.Lose("", "The input has no LoadBalancer Service for ingress-nginx, so more clients may be able to "
                    + "reach the load balancer IP of the new class.",
                "Add the Service to the input, or restrict the class with sourceRanges.", LossImpact.NotChecked);
        }

        foreach (var service in services)
        {
            if (service == main)
                ConvertMain(service);
            else if (service.Type != "ClusterIP")
                ReportAdditional(service);
            ReportRestrictions(service);
        }
    }

    /// <summary>Converts the Service that the class replaces. The allocator checks the result later.</summary>
    public void ConvertMain(ControllerService service)
    {
        if (service.Item is { } item)
        {
            var replaced = context.GetReport(item);
            replaced.IsProxyService = true;
            replaced.IsKeptService = true;
            replaced.NewService = null;
        }

        var addresses = new List<IpAddress>();
        var pool = PoolAnnotations.Select(name => service.Annotations.GetString(name)).OfType<string>()
            .FirstOrDefault();
        foreach (var text in service.GetAddresses())
        {
            if (!IpAddress.TryParse(text, out var address) || addresses.Exists(other => other.Family == address.Family))
            {
                report.Lose(service.Path, $"The class cannot request \"{text}\". It needs one IP for each family.",
                    $"Set {IngressClassAnnotations.LoadBalancerIPs} on the class.", LossImpact.FixedIP);
                continue;
            }

            addresses.Add(address);
            pool = context.GetPools().Find(candidate => candidate.Contains(address))?.Name.ToString() ?? pool;
        }

        if (addresses.Count > 0)
            plan.Annotations[IngressClassAnnotations.LoadBalancerIPs] = string.Join(',', addresses);

        // The temporary IP of an internal class must not come from a public pool.
        if (pool is not null)
        {
            plan.Annotations[IngressClassAnnotations.ServiceAnnotations] =
                new JsonObject { [PoolAnnotations[0]] = pool }.ToJsonString();
        }
        else
        {
            report.Notes.Add("The pool of the old IP is unknown, so the class gets its first IP from any pool. "
                + $"For internal sites, select a pool with {IngressClassAnnotations.ServiceAnnotations}.");
        }

        ReportAnnotations(service);
        ReportPorts(service);
    }

    private void ReportAnnotations(ControllerService service)
    {
        string[] handled =
            [.. ServiceSource.RequestAnnotations, .. PoolAnnotations, ControllerService.SourceRangesAnnotation];
        foreach (var name in (service.Annotations ?? []).Select(entry => entry.Key).Except(handled))
        {
            // A copy of external-dns's annotations would publish the temporary IP.
            var isForDns = name.StartsWith("external-dns.", StringComparison.Ordinal);
            var isStatus = name.Split('/')[^1] is "ip-allocated-from-pool" or "address-record" or "vipHost";
            if (isStatus || (!isForDns && ToolAnnotations.IsHarmless(name)))
                continue;
            report.Lose($"{service.Path}.annotations[{name}]", "The Service of the class lacks this annotation.",
                $"If you need it, add it to {IngressClassAnnotations.ServiceAnnotations} when you move the IP.");
        }
    }

    private void ReportPorts(ControllerService service)
    {
        var ports = service.Spec.GetArray("ports").EnumerateObjects().Select(port => $"{port["port"]}").ToList();
        if (service.Item is null && service.Spec.GetBoolean("enableHttp") != false)
            ports.Add(service.Spec.GetObject("ports")?["http"]?.ToString() ?? "80");
        if (service.Item is null && service.Spec.GetBoolean("enableHttps") != false)
            ports.Add(service.Spec.GetObject("ports")?["https"]?.ToString() ?? "443");
        if (ports.Contains("80") && ports.Contains("443"))
            return;
        report.Lose($"{service.Path}.ports",
            $"The class listens on ports 80 and 443 instead of {string.Join(" and ", ports)}.",
            "Check that your sites may be reachable on both ports, or use a Gateway.", LossImpact.NotChecked);
    }

    private void ReportAdditional(ControllerService service)
    {
        var addresses = service.GetAddresses();
        var suffix = addresses.Count > 0 ? $" with the IP {string.Join(',', addresses)}" : "";
        report.Lose(service.Path, $"The class has one Service, and does not replace this {service.Type}{suffix}.",
            "Move its clients to the IP of the class, or use a separate IngressClass for them.",
            addresses.Count > 0 ? LossImpact.FixedIP : LossImpact.Setting);
    }

    private void ReportRestrictions(ControllerService service)
    {
        if (service.GetSourceRanges().Length > 0)
        {
            report.Lose($"{service.Path}.loadBalancerSourceRanges",
                "The source ranges of ingress-nginx's Service do not apply to the Service of Clarion's IngressClass.",
                "Use sourceRanges in the TrafficPolicy of the class.", LossImpact.AccessControl);
        }

        if (service.Spec.GetString("loadBalancerClass") is { Length: > 0 } name
            && !name.Contains("metallb", StringComparison.Ordinal)
            && !name.Contains("clarion", StringComparison.Ordinal))
        {
            report.Lose($"{service.Path}.loadBalancerClass",
                $"The load balancer \"{name}\" may publish ingress-nginx only on a private network.",
                "Check which clients can reach the pool of the class.", LossImpact.NotChecked);
        }

        if (service.Spec.GetArray("externalIPs") is { Count: > 0 } externalIPs)
        {
            report.Lose($"{service.Path}.externalIPs",
                $"Clarion's IngressClass does not listen on {string.Join(", ", externalIPs.EnumerateStrings())}.",
                $"Request an IP from a pool with {IngressClassAnnotations.LoadBalancerIPs}.", LossImpact.FixedIP);
        }
    }
}
