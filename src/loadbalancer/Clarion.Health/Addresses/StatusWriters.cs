using Clarion.Api.Core;
using Clarion.Model.Services;

namespace Clarion.Health.Addresses;

/// <summary>Classifies and describes the clients that write a Service's status, by their field manager.</summary>
public static class StatusWriters
{
    /// <summary>The current and the older type of the condition that Cilium's LB IPAM adds to its Services.</summary>
    private static readonly string[] CiliumConditions =
        ["cilium.io/IPAMRequestSatisfied", "io.cilium/lb-ipam-request-satisfied"];

    /// <summary>
    /// Returns whether the field manager is known to be another controller. A write by Clarion or by kubectl, or one
    /// with an unknown manager, may be a single event.
    /// </summary>
    public static bool IsOtherController(string? manager) =>
        manager is not null && !HasPrefix(manager, "clarion") && !HasPrefix(manager, "kubectl");

    /// <summary>
    /// Returns whether Cilium is the other writer of a Service whose status was overwritten. IPs that were removed have
    /// no field manager, so Cilium's condition or its pools must identify it then.
    /// </summary>
    /// <param name="ciliumPools">The names of Cilium's pools, as far as they are known.</param>
    public static bool IsCilium(Service service, IReadOnlyList<string> ciliumPools)
    {
        if (IsOtherController(service.Metadata.IngressManager))
            return CiliumAddresses.AreInStatus(service);
        return (service.Status.Conditions ?? []).Any(condition => CiliumConditions.Contains(condition.Type))
            || (ciliumPools.Count > 0 && service.Status.LoadBalancer.Ingress is null or []);
    }

    /// <summary>Returns the error that names the other writer of a Service whose status was overwritten.</summary>
    /// <param name="ciliumPools">The names of Cilium's pools, as far as they are known.</param>
    public static Diagnostic Describe(Service service, IReadOnlyList<string> ciliumPools)
    {
        if (IsCilium(service, ciliumPools))
            return DescribeCilium(ciliumPools);
        var manager = service.Metadata.IngressManager;
        var (writer, fix) = manager switch
        {
            null => ("Another controller", null),
            _ when HasPrefix(manager, "k3s") => ("K3s ServiceLB", "Start K3s with --disable=servicelb."),
            _ when HasPrefix(manager, "rke2") => ("RKE2 ServiceLB", "Remove the RKE2 option enable-servicelb."),
            _ => ("Another controller", (string?)null),
        };
        var managerNote = manager is null ? "" : $" (field manager \"{manager}\")";
        var detail = $"{writer}{managerNote} overwrites the load balancer IPs in the Service's status.";
        return CreateError(detail, fix);
    }

    private static Diagnostic DescribeCilium(IReadOnlyList<string> pools)
    {
        var pool = pools.Count == 0
            ? "a CiliumLoadBalancerIPPool"
            : $"the CiliumLoadBalancerIPPool {NameList.Format(pools.Select(name => $"\"{name}\""))}";
        return CreateError(
            $"Cilium has {pool}, so it removes the IPs that Clarion assigns to the Service.",
            "Move Cilium's pools to Clarion, or separate the two load balancers with spec.loadBalancerClass, as "
            + "https://clarion-lb.dev/guides/migrate-from-cilium/ describes.");
    }

    private static Diagnostic CreateError(string detail, string? fix) =>
        new(AddressHealthReasons.Catalog[AddressHealthReason.StatusWriterConflict], detail) { Fix = fix };

    private static bool HasPrefix(string manager, string prefix) =>
        manager.StartsWith(prefix, StringComparison.Ordinal);
}
