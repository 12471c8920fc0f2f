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

    public static void ReportMove(ObjectReport report, string field, string addresses) => report.Lose(
        field, $"The sites move to another IP than {addresses}, which belongs to the old proxy's Service.",
        "Change the DNS records, or request the IP for the Gateway or IngressClass after deleting the Service.");
}
