using Clarion.Api.Vocabulary;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>Finds the settings of a proxy's Service at any depth, so in a Service, a patch or Helm values.</summary>
internal static class ProxyServiceSettings
{
    public static bool IsRequestedIP(FlatField setting) =>
        setting.PathEndsWith(".loadBalancerIP") || ServiceSource.RequestAnnotations.Any(setting.PathEndsWith);

    /// <summary>Reports the source ranges and the external IPs, which Clarion's Service would not have.</summary>
    public static void Report(ObjectReport report, IEnumerable<FlatField> settings)
    {
        foreach (var field in settings.GroupBy(setting => setting.Path))
        {
            var first = field.First();
            var values = string.Join(", ", field.Select(setting => setting.Value));
            if (first.PathEndsWith(".loadBalancerSourceRanges") || first.PathEndsWith("/load-balancer-source-ranges"))
            {
                report.Lose(field.Key,
                    $"The source ranges of the old proxy's Service ({values}) do not apply to Clarion's Service.",
                    "Use sourceRanges in a TrafficPolicy for the Gateway or the IngressClass.",
                    LossImpact.AccessControl);
            }
            else if (first.PathEndsWith(".externalIPs"))
            {
                report.Lose(field.Key, $"Clarion's proxies do not listen on {values}.",
                    "Request an IP from a pool for the Gateway or the IngressClass.", LossImpact.FixedIP);
            }
        }
    }

    /// <summary>Reports each IP of the old proxy as lost, unless a Gateway or an IngressClass requests it.</summary>
    public static void ReportMove(
        MigrationContext context, ObjectReport report, string field, IEnumerable<string> addresses)
    {
        foreach (var text in addresses.Select(text => text.Trim()))
        {
            var successor = IpAddress.TryParse(text, out var address)
                ? context.Input.Objects.FirstOrDefault(item => GetRequests(item).Contains(address))
                : null;
            if (successor is not null)
            {
                report.Notes.Add($"The sites have another IP than {text} until you delete the old proxy's Service. "
                    + $"{successor.Title} requests that IP.");
                continue;
            }

            report.Lose(field, $"The sites move to another IP than {text}, which belongs to the old proxy's Service.",
                $"Change the DNS records, or request the IP with {IngressClassAnnotations.LoadBalancerIPs} on the "
                    + "IngressClass or spec.addresses in the Gateway.",
                LossImpact.FixedIP);
        }
    }

    public static void ReportNodeAddresses(ObjectReport report) => report.Lose(
        "", "The sites move from the nodes' IPs, on which the old proxy listens, to a load balancer IP.",
        "Change the DNS records and the port forwarding rules.", LossImpact.FixedIP);

    /// <summary>Returns the IPs that Clarion would request for a Gateway or an IngressClass.</summary>
    private static ImmutableArray<IpAddress> GetRequests(InputObject item)
    {
        if (item.Kind is not ("Gateway" or "IngressClass"))
            return [];
        var annotations = item.Spec.GetObject("infrastructure").GetObject("annotations");
        var lists = item.Kind == "Gateway"
            ? item.Spec.GetArray("addresses").EnumerateObjects().Select(entry => entry.GetString("value"))
                .Concat(ServiceSource.RequestAnnotations.Select(annotations.GetString))
            : [item.Annotations.GetString(IngressClassAnnotations.LoadBalancerIPs)];
        return IpAddress.ParseDistinct(string.Join(',', lists).Split(',', StringSplitOptions.TrimEntries));
    }
}
