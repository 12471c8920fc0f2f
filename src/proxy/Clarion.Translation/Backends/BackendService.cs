using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Backends;

/// <summary>
/// Everything that decides whether and how a Service can be a backend. It omits the endpoints, so that a change to
/// them does not affect the Service's routes.
/// </summary>
/// <param name="LeadsToProxies">Whether the Service has an EndpointSlice for Clarion's proxies.</param>
/// <param name="BlockedPorts">The names of the ports that <see cref="ControlPlane"/> blocks.</param>
/// <param name="Policies">The BackendTLSPolicies that target the Service or a port, oldest first.</param>
internal sealed record BackendService(
    Service Service, bool LeadsToProxies, ValueArray<string> BlockedPorts, ValueArray<BackendTlsPolicyState> Policies)
{
    /// <summary>The ports whose names are missing from hand-written endpoints.</summary>
    public ValueArray<ServicePort> UnmatchedPorts { get; private init; } = [];

    /// <summary>The first port with the protocol TCP, or null.</summary>
    public ServicePort? FirstTcpPort => Ports.FirstOrDefault(port => port.Protocol is null or "TCP");

    private IReadOnlyList<ServicePort> Ports => Service.Spec.Ports ?? [];

    /// <param name="policies">The policies that target the Service, in any order.</param>
    /// <returns>The result, or null if the Service does not exist.</returns>
    public static BackendService? Create(
        ObjectKey key, IEnumerable<BackendTlsPolicyState> policies, ControlPlane controlPlane, TrackedObjects objects)
    {
        if (objects.FindService(key) is not { } service)
            return null;
        var slices = objects.GetEndpointSlices(key);
        IEnumerable<string> blockedPorts = controlPlane.Blocks(key)
            ? (service.Spec.Ports ?? []).Select(port => port.Name ?? "").Append("")
            : controlPlane.FindBlockedPorts(slices);
        // A Service that an offline tool assumes has no slices, and every possible port.
        var handWritten = service.Spec.Selector is { Count: > 0 } || slices.Count == 0 ? [] : service.Spec.Ports ?? [];
        var unmatched = handWritten.Where(port => EndpointPorts.FindMismatches(slices, port).Any()).ToList();
        blockedPorts = blockedPorts.Concat(unmatched.Where(IsFallbackBlocked).Select(port => port.Name ?? ""));
        return new BackendService(
            service, slices.Any(ProxyEndpointSlices.IsProxySlice), [.. blockedPorts.Distinct()],
            [.. policies.OrderBy(policy => policy.Age)])
        {
            UnmatchedPorts = [.. unmatched],
        };

        bool IsFallbackBlocked(ServicePort port) => EndpointPorts.FindMismatches(slices, port)
            .Any(slice => EndpointPorts.FindFallback(slice, port) is { } number && controlPlane.Blocks(slice, number));
    }

    /// <summary>
    /// Returns the ready endpoints of a port or, if none is ready, the terminating endpoints that are still serving,
    /// as kube-proxy does.
    /// </summary>
    /// <param name="fallback">The value of <see cref="Backend.FallbackPort"/>.</param>
    public static IReadOnlyList<string> SelectEndpoints(
        IEnumerable<EndpointSlice> slices, string portName, ServicePort? fallback = null)
    {
        // A dual-stack Service lists each pod once per family. Use IPv6 only if IPv4 has no usable endpoints.
        var families = slices.ToLookup(slice => slice.AddressType);
        foreach (var family in (string[])["IPv4", "IPv6"])
        {
            var candidates = (
                from slice in families[family]
                let port = EndpointPorts.FindByName(slice, portName)
                    ?? (fallback is null ? null : EndpointPorts.FindFallback(slice, fallback))
                // The API server accepts any port number and any address string, so both are validated here.
                where port is > 0 and <= ushort.MaxValue
                from endpoint in slice.Endpoints ?? []
                from address in endpoint.Addresses?.Take(1) ?? []
                where IpAddress.TryParse(address, out _)
                select (Address: family == "IPv4" ? $"{address}:{port}" : $"[{address}]:{port}", endpoint.Conditions))
                .ToList();
            var ready = candidates.Where(candidate => candidate.Conditions?.Ready != false).ToList();
            var usable = ready.Count > 0 ? ready : candidates.Where(candidate => candidate.Conditions?.Serving == true);
            IReadOnlyList<string> addresses =
                [.. usable.Select(candidate => candidate.Address).Order(StringComparer.Ordinal)];
            if (addresses.Count > 0)
                return addresses;
        }

        return [];
    }

    public ServicePort? FindPort(int? number, string protocol) =>
        Ports.FirstOrDefault(port => port.Port == number && (port.Protocol ?? "TCP") == protocol);

    public ServicePort? FindNamedPort(string name, string protocol = "TCP") =>
        Ports.FirstOrDefault(port => port.Name == name && (port.Protocol ?? "TCP") == protocol);

    /// <summary>
    /// Returns the first TCP port whose number, name or <c>targetPort</c> matches, as <c>serviceEndpoints</c> in
    /// ingress-nginx does. That function ignores the <c>targetPort</c> of an ExternalName Service.
    /// </summary>
    public ServicePort? FindNginxPort(IngressServicePort reference)
    {
        if (Service.Spec.Type == "ExternalName")
            return null;
        var ports = Ports.Where(port => port.Protocol is null or "TCP");
        return reference.Name is { Length: > 0 } name
            ? ports.FirstOrDefault(port => port.Name == name || port.TargetPort?.Name == name)
            : ports.FirstOrDefault(
                port => reference.Number is { } number && (port.Port == number || port.TargetPort?.Number == number));
    }

    /// <summary>
    /// Finds the policies for a port. A policy for the port takes precedence over a policy for the whole Service, and
    /// then the older one does (GEP-713).
    /// </summary>
    /// <returns>The effective policy or null, and all policies whose status lists the users of the port.</returns>
    public (BackendTlsPolicyState? Effective, ValueArray<ObjectKey> All) FindPolicies(ObjectKey key, string port)
    {
        var targeting = Policies.Where(policy => policy.Targets.Contains((key, port)))
            .Concat(Policies.Where(policy => policy.Targets.Contains((key, null)))).ToList();

        // A policy that names a port which the Service does not have needs a status too.
        var unattached = Policies.Where(policy => policy.MissingPorts.Any(target => target.Service == key));
        return (targeting.FirstOrDefault(), [.. targeting.Union(unattached).Select(policy => policy.Key)]);
    }
}
