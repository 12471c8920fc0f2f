using System.Text.Json.Nodes;
using Clarion.Api.Vocabulary;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Gives a class the IP and the pool of ingress-nginx's Service, and reports its other settings.</summary>
internal sealed class NginxServiceConverter(MigrationContext context, ClassPlan plan, ObjectReport report)
{
    private const string SourceRangesAnnotation = "service.beta.kubernetes.io/load-balancer-source-ranges";

    private static readonly string[] PoolAnnotations = ["metallb.io/address-pool", "metallb.universe.tf/address-pool"];

    public void Convert(IReadOnlyList<NginxService> services)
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

    private static List<string> GetAddresses(JsonObject? spec, JsonObject? annotations, InputObject? item)
    {
        var status = item?.Json.GetObject("status").GetObject("loadBalancer").GetArray("ingress");
        return
        [
            .. status.EnumerateObjects().Select(entry => entry.GetString("ip"))
                .Concat(ServiceSource.RequestAnnotations.Select(name => annotations?[name]?.ToString()))
                .Append(spec?["loadBalancerIP"]?.ToString())
                .SelectMany(list => list?.Split(',', StringSplitOptions.TrimEntries) ?? [])
                .Where(text => text.Length > 0)
                .Select(text => IpAddress.TryParse(text, out var address) ? $"{address}" : text).Distinct(),
        ];
    }

    private void ConvertMain(NginxService service)
    {
        var addresses = new List<IpAddress>();
        var pool = PoolAnnotations.Select(name => service.Annotations.GetString(name)).OfType<string>()
            .FirstOrDefault();
        foreach (var text in GetAddresses(service.Spec, service.Annotations, service.Item))
        {
            if (!IpAddress.TryParse(text, out var address) || addresses.Exists(other => other.Family == address.Family))
            {
                report.Lose(service.Path, $"The class cannot request \"{text}\". It needs one IP for each family.",
                    $"Set {IngressClassAnnotations.LoadBalancerIPs} on the class.", LossImpact.FixedIP);
                continue;
            }

            addresses.Add(address);
            pool = CheckPool(service, address) ?? pool;
            CheckSharing(service, text);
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
            report.Notes.Add("The pool of ingress-nginx's IP is unknown, so the class gets its first IP from any pool. "
                + $"For internal sites, select a pool with {IngressClassAnnotations.ServiceAnnotations}.");
        }

        ReportAnnotations(service);
        ReportPorts(service);
    }

    /// <returns>The name of the pool that contains the address, or null.</returns>
    private string? CheckPool(NginxService service, IpAddress address)
    {
        const string Namespace = IngressSimulation.ComponentNamespace;
        var pools = context.GetPools();
        var pool = pools.Find(candidate => candidate.Contains(address));
        if (pool is null && context.ArePoolsKnown)
        {
            report.Lose(service.Path, $"No pool contains {address}, so the class cannot take over this IP.",
                $"Add {address}/{address.BitCount} to an IPAddressPool.", LossImpact.FixedIP);
        }
        else if (pool?.Allocation is { } allocation)
        {
            var allowsNamespace = allocation.Namespaces.Contains(Namespace)
                || (allocation.Namespaces.IsEmpty && allocation.NamespaceSelectors.IsEmpty);
            if (!allowsNamespace || !allocation.ServiceSelectors.IsEmpty)
            {
                report.Lose(service.Path, $"Pool \"{pool.Name}\" reserves {address} for selected Services.",
                    $"Allow the Services of namespace {Namespace} in its serviceAllocation.", LossImpact.FixedIP);
            }
        }

        return pool?.Name.ToString();
    }

    private void CheckSharing(NginxService service, string address)
    {
        foreach (var other in context.Input.Objects.Where(item => item.Kind == "Service" && item != service.Item))
        {
            var isReplacement = other.Namespace == IngressSimulation.ComponentNamespace;
            if (isReplacement || !GetAddresses(other.Spec, other.Annotations, other).Contains(address))
                continue;
            report.Lose(service.Path, $"The class cannot take over {address} while {other.Title} shares it.",
                "Move that Service to another IP.", LossImpact.FixedIP);
        }
    }

    private void ReportAnnotations(NginxService service)
    {
        string[] handled = [.. ServiceSource.RequestAnnotations, .. PoolAnnotations, SourceRangesAnnotation];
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

    private void ReportPorts(NginxService service)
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

    private void ReportAdditional(NginxService service)
    {
        var addresses = GetAddresses(service.Spec, service.Annotations, service.Item);
        var suffix = addresses.Count > 0 ? $" with the IP {string.Join(',', addresses)}" : "";
        report.Lose(service.Path, $"The class has one Service, and does not replace this {service.Type}{suffix}.",
            "Move its clients to the IP of the class, or use a separate IngressClass for them.",
            addresses.Count > 0 ? LossImpact.FixedIP : LossImpact.Setting);
    }

    private void ReportRestrictions(NginxService service)
    {
        if (service.Spec.GetArray("loadBalancerSourceRanges") is { Count: > 0 }
            || service.Annotations?[SourceRangesAnnotation] is not null)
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
