using Clarion.Api.Core;
using Clarion.Api.Vocabulary;
using Clarion.Ipam.Reasons;
using Clarion.Model.Services;

namespace Clarion.Inspection.Findings;

/// <summary>
/// Finds the Services of another <c>loadBalancerClass</c> that no load balancer handles. This includes the Service of a
/// Gateway or IngressClass after Clarion's class has changed. Such a Service keeps its immutable class and the IP in
/// its status, so its owner looks healthy. A Service that is left to Cilium can also have an IP that does not work.
/// </summary>
internal static class UnmanagedServiceFindings
{
    /// <summary>How long another load balancer may take to assign an IP.</summary>
    private static readonly TimeSpan AllocationTimeout = TimeSpan.FromMinutes(5);

    public static IEnumerable<Diagnostic> Find(ClusterView cluster, GatewayView view) =>
    [
        .. cluster.UnmanagedServices.Where(service => IsWaiting(cluster, service))
            .Select(service => DescribeOtherClass(cluster, service)),
        .. cluster.UnmanagedServices.Select(service => CheckLeftToCilium(cluster, service)).OfType<Diagnostic>(),
        .. view.Owners.SelectMany(owner => FindForOwner(cluster, view, owner)),
    ];

    /// <summary>Returns whether a Service of another class has waited too long for an IP.</summary>
    public static bool IsWaiting(ClusterView cluster, Service service) =>
        cluster.Pods.Count > 0
        && service is { Status.LoadBalancer.Ingress: null or [], Metadata.DeletionTimestamp: null }
        && cluster.Snapshot.Timestamp - service.Metadata.CreationTimestamp > AllocationTimeout;

    /// <summary>Explains why Clarion ignores a LoadBalancer Service. A waiting Service is an error.</summary>
    public static Diagnostic DescribeOtherClass(ClusterView cluster, Service service)
    {
        if (cluster.Snapshot.IsProxyOnly)
        {
            var notice = Finding.Create(
                DiagnosticSeverity.Warning, FindingReason.ServiceClassMismatch,
                service.Metadata.Key.ToObjectId("Service"), "Only Clarion's proxy is installed");
            return notice with { Fix = "Use the tools of the load balancer that provides the IPs." };
        }

        var clarionClass = cluster.LoadBalancerClass;
        var isWaiting = IsWaiting(cluster, service);
        var mismatch = $"The Service has {DescribeClass(service.Spec.LoadBalancerClass)}, and Clarion handles Services "
            + $"with {DescribeClass(clarionClass)}";
        var finding = Finding.Create(
            isWaiting ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning, FindingReason.ServiceClassMismatch,
            service.Metadata.Key.ToObjectId("Service"),
            isWaiting ? $"{mismatch}. No other load balancer has assigned an IP" : mismatch);
        return finding with
        {
            Effect = isWaiting ? DiagnosticEffect.Down : DiagnosticEffect.None,
            Fix = "The loadBalancerClass field is immutable. Recreate the Service "
                + (clarionClass.Length == 0 ? "without it" : $"with \"{clarionClass}\"")
                + ", or start the controller and speakers with a different --lb-class.",
        };
    }

    /// <summary>
    /// Reports an IP that Clarion adopted from Cilium and that is in no pool of either product any more. Adopting an IP
    /// does not change its field manager, so the Service is left to Cilium even long after a migration.
    /// </summary>
    public static Diagnostic? CheckLeftToCilium(ClusterView cluster, Service service)
    {
        if (cluster.Snapshot is not { HasServicesAndPools: true, CiliumPools: { IsLoaded: true, Items: [] } }
            || !cluster.IsLeftToCilium(service))
            return null;
        var request = ServiceParser.Parse(service);
        if (CiliumAddresses.HasUnadopted(request))
            return null;

        var key = service.Metadata.Key;
        var addresses = request.AssignedAddresses.Except(
            CiliumAddresses.GetAddressesInPools(request, cluster.Configuration));
        var finding = Finding.Create(
            DiagnosticSeverity.Error, key.ToObjectId("Service"), LossReasons.Catalog[LossReason.AddressNotInPool],
            $"No pool contains {string.Join(" or ", addresses)} any more. Clarion does not replace an IP that Cilium "
                + "once assigned, although Cilium has no pool either");
        return finding with
        {
            Effect = DiagnosticEffect.Down,
            Fix = "Add the IP to a pool, or request one of the pools with the annotation metallb.io/address-pool.",
        };
    }

    /// <param name="subject">A Gateway or an IngressClass.</param>
    public static IEnumerable<Diagnostic> FindForOwner(ClusterView cluster, GatewayView view, ObjectId subject)
    {
        // Clarion's class is known only from the arguments of its pods.
        if (cluster.Pods.Count == 0)
            return [];

        // A class that is requested explicitly can belong to a second installation of Clarion.
        var requestedClass = view.Served.Find(subject)?.LoadBalancerClass;
        return from service in cluster.UnmanagedServices
               where view.IsEntryPoint(subject, service) && HasAddressFromClarion(service)
               where !cluster.IsLeftToCilium(service)
               let serviceClass = service.Spec.LoadBalancerClass
               let isRequested = requestedClass is not null && serviceClass == requestedClass
               select Finding.Create(
                   isRequested ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error,
                   FindingReason.ServiceClassMismatch,
                   subject,
                   $"Clarion no longer announces the IP of Service {service.Metadata.Key}, because the Service has "
                       + $"{DescribeClass(serviceClass)} and Clarion handles Services with "
                       + DescribeClass(cluster.LoadBalancerClass));
    }

    /// <summary>A Service without the condition was given to another load balancer, for example by a webhook.</summary>
    private static bool HasAddressFromClarion(Service service) =>
        service.Status.Conditions?.Any(condition => condition.Type == ConditionTypes.AddressAllocated) == true;

    private static string DescribeClass(string? name) =>
        string.IsNullOrEmpty(name) ? "no loadBalancerClass" : $"loadBalancerClass \"{name}\"";
}
