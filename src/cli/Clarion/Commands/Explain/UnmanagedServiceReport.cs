using Clarion.Api.Core;
using Clarion.Inspection.Findings;
using Clarion.Ipam.Reasons;

namespace Clarion.Commands.Explain;

/// <summary>
/// Builds the <c>clarion explain</c> report for a Service to which Clarion assigns no IP, such as a site's backend.
/// </summary>
internal static class UnmanagedServiceReport
{
    public static async Task<CommandOutcome> CreateAsync(
        ClusterSession session, ClusterView cluster, Service service, CancellationToken cancellationToken)
    {
        var isLoadBalancer = service.Spec.Type == "LoadBalancer";
        var hasOtherClass = isLoadBalancer && !cluster.IsLeftToCilium(service);
        var reason = isLoadBalancer ? AllocationReason.AssignedByCilium : AllocationReason.NotLoadBalancer;
        var finding = hasOtherClass
            ? UnmanagedServiceFindings.DescribeOtherClass(cluster, service)
            : UnmanagedServiceFindings.CheckLeftToCilium(cluster, service);
        var cause = finding ?? new Diagnostic(AllocationReasons.Catalog[reason]);
        var key = service.Metadata.Key;
        List<Fact> facts =
        [
            new Fact("Type", "type", service.Spec.Type),
            new Fact("Class", "loadBalancerClass", service.Spec.LoadBalancerClass),
            new Fact("Not managed because", "reason", cause.Message),
        ];
        List<Cell> advice = [cause.Fix];
        var hasProblem = finding is { IsError: true };
        if (!isLoadBalancer && service.Spec.Type != "ExternalName" && cluster.Snapshot.EndpointSlices.IsLoaded)
        {
            var workloads = await new ClusterSnapshotReader(session).ListWorkloadsAsync(cancellationToken);
            var pods = new ServicePods([service], cluster.Snapshot.EndpointSlices.Items, workloads);
            facts.Add(new Fact("Ready endpoints", "endpoints", $"{EndpointCounts.FromSlices(pods.GetSlices(key))}"));
            if (EndpointFindings.Find(pods, key) is { } fault)
            {
                advice = [.. ServiceReport.GetAdvice(cluster, null, [fault])];
                hasProblem = fault.IsError;
            }
        }

        return CommandOutcome.FromDocument(
            new Document(
                new FactsSection("service", facts) { Title = $"Service {key}" },
                new TextSection("whatToDo", advice) { Title = "What to do" },
                cluster.CreateNotCheckedSection()),
            hasProblem);
    }
}
