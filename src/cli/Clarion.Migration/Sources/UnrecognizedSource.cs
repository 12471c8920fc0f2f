using Clarion.Migration.Sources.Proxies;

namespace Clarion.Migration.Sources;

/// <summary>
/// Reports every object that no earlier source recognized as not checked, unless it is known not to affect traffic.
/// </summary>
internal sealed class UnrecognizedSource : IMigrationSource
{
    /// <summary>No resources, because <see cref="UnknownResourceFilter"/> selects those of a cluster.</summary>
    public IReadOnlyList<SourceResource> Resources => [];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        foreach (var item in context.Input.Objects.Where(item => item.Json.Count > 0))
        {
            if (context.HasReport(item) && !Templates.HasSeveralApplications(item))
                continue;
            if (!context.Input.IsCluster && Templates.IsTemplate(item))
            {
                if (!Templates.OnlyListsInputFiles(context, item))
                    yield return Templates.Report(context.GetReport(item));
            }
            else if (!IsHarmless(context, item))
            {
                var report = context.GetReport(item);
                report.Lose("", "The command does not understand this resource, which could affect traffic.",
                    "Check whether it configures the old proxy or load balancer, or creates a Service or a route.",
                    LossImpact.NotChecked);
                yield return report;
            }
        }
    }

    private static bool IsHarmless(MigrationContext context, InputObject item)
    {
        // On a cluster, the proxy's workload shows which ConfigMaps it reads.
        if (item.Kind == "ConfigMap" && !context.Input.IsCluster && ProxyNames.Find(item) is not null)
            return ProxyNames.Find(item) == ProxyNames.IngressNginx;
        return HarmlessResources.Contains(item.Group, item.Kind)
            || (context.Input.IsProxyOnly && Migrator.ConfiguresLoadBalancer(item));
    }
}
