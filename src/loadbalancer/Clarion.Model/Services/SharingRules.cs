using Clarion.Api.Vocabulary;

namespace Clarion.Model.Services;

/// <summary>Implements the rules for IP sharing.</summary>
public static class SharingRules
{
    /// <summary>
    /// Returns whether two Services can share an address: they need the same sharing key in the same scope, the same
    /// backend key and no port in common. The check is symmetric.
    /// </summary>
    public static bool CanShare(ServiceRequest left, ServiceRequest right) =>
        left.SharingKey is not null && left.SharingKey == right.SharingKey && left.SharingScope == right.SharingScope
        && AllowsNamespace(left, right) && AllowsNamespace(right, left) && left.BackendKey == right.BackendKey
        && !left.Ports.Any(right.Ports.Contains);

    /// <summary>Describes why a Service cannot use an address that another Service holds.</summary>
    public static string DescribeConflict(IpAddress address, ServiceRequest holder, ServiceRequest requester)
    {
        var cause = (holder.SharingKey, requester.SharingKey) switch
        {
            (null, null) => "",
            (null, _) => $", which has no sharing key, but this Service has {DescribeKey(requester)}",
            (_, null) => $", which has {DescribeKey(holder)}, but this Service has no sharing key",
            _ when holder.SharingScope != requester.SharingScope =>
                $", which has {DescribeKey(holder)}, but this Service has {DescribeKey(requester)}",
            var (key, requesterKey) when key != requesterKey =>
                $", which has {DescribeKey(holder)}, but this Service has \"{requesterKey}\"",
            _ when !AllowsNamespace(holder, requester) || !AllowsNamespace(requester, holder) =>
                ", and both Services must list the other's namespace in "
                + ForeignAnnotations.CiliumSharingNamespaces[0],
            _ when holder.BackendKey != requester.BackendKey =>
                ", and sharing with externalTrafficPolicy Local requires identical selectors",
            _ => $", which already uses port {holder.Ports.First(requester.Ports.Contains)}",
        };
        return $"{address} is in use by Service {holder.Name}{cause}";
    }

    /// <summary>Describes the sharing key of a Service that has one, as a noun phrase.</summary>
    public static string DescribeKey(ServiceRequest request) => request.SharingScope switch
    {
        SharingScope.Cilium => $"Cilium sharing key \"{request.SharingKey}\"",
        SharingScope.KubeVip => $"sharing through {ForeignAnnotations.KubeVipLoadBalancerIPs}",
        _ => $"sharing key \"{request.SharingKey}\"",
    };

    private static bool AllowsNamespace(ServiceRequest request, ServiceRequest other) =>
        request.SharingScope != SharingScope.Cilium || request.Name.Namespace == other.Name.Namespace
        || request.SharingNamespaces.Contains(other.Name.Namespace) || request.SharingNamespaces.Contains("*");
}

/// <summary>The product whose rules apply to a sharing key. Keys of different scopes never match.</summary>
public enum SharingScope
{
    /// <summary>The key is valid in all namespaces.</summary>
    MetalLb,

    /// <summary>The key is valid in another namespace only if both Services list the other's namespace.</summary>
    Cilium,

    /// <summary>Services in any namespace share an address, but only if they request it.</summary>
    KubeVip,
}
