namespace Clarion.Model.Services;

/// <summary>Implements the rules for IP sharing (the <c>metallb.io/allow-shared-ip</c> annotation).</summary>
public static class SharingRules
{
    /// <summary>
    /// Returns whether two Services can share an address: they need the same sharing key, the same backend key and no
    /// port in common. The check is symmetric.
    /// </summary>
    public static bool CanShare(ServiceRequest left, ServiceRequest right) =>
        left.SharingKey is not null && left.SharingKey == right.SharingKey && left.BackendKey == right.BackendKey
        && !left.Ports.Any(right.Ports.Contains);

    /// <summary>Describes why a Service cannot use an address that another Service holds.</summary>
    public static string DescribeConflict(IpAddress address, ServiceRequest holder, ServiceRequest requester)
    {
        var cause = (holder.SharingKey, requester.SharingKey) switch
        {
            (null, null) => "",
            (null, { } key) => $", which has no sharing key, but this Service has sharing key \"{key}\"",
            ({ } key, null) => $", which has sharing key \"{key}\", but this Service has no sharing key",
            var (key, requesterKey) when key != requesterKey =>
                $", which has sharing key \"{key}\", but this Service has \"{requesterKey}\"",
            _ when holder.BackendKey != requester.BackendKey =>
                ", and sharing with externalTrafficPolicy Local requires identical selectors",
            _ => $", which already uses port {holder.Ports.First(requester.Ports.Contains)}",
        };
        return $"{address} is in use by Service {holder.Name}{cause}";
    }
}
