using Clarion.Api.Core;
using Clarion.Api.Discovery;

namespace Clarion.Translation.Backends;

/// <summary>Selects the port of an EndpointSlice that belongs to a port of its Service.</summary>
public static class EndpointPorts
{
    /// <summary>Returns the port with the same name, as Kubernetes requires, or null.</summary>
    public static int? FindByName(EndpointSlice slice, string? name) =>
        slice?.Ports?.FirstOrDefault(port => (port.Name ?? "") == (name ?? ""))?.Port;

    /// <summary>Returns the slices that have endpoints, but not the name of a port.</summary>
    public static IEnumerable<EndpointSlice> FindMismatches(IEnumerable<EndpointSlice> slices, ServicePort port) =>
        slices.Where(slice => slice.Endpoints is { Count: > 0 } && FindByName(slice, port.Name) is null);

    /// <summary>
    /// Returns the port that <c>getEndpointsFromSlices</c> in ingress-nginx uses if no name matches, or null. An
    /// unnamed port takes any port of the slice, and a named one its <c>targetPort</c>.
    /// </summary>
    internal static int? FindFallback(EndpointSlice slice, ServicePort port)
    {
        var targetPort = port.TargetPort is null ? port.Port : port.TargetPort.Number;
        if (slice.Ports is not { Count: > 0 } ports)
            return targetPort;
        if (ports.FirstOrDefault(entry => (entry.Protocol ?? "TCP") == (port.Protocol ?? "TCP")) is not { } first)
            return null;
        return string.IsNullOrEmpty(port.Name) ? first.Port : targetPort;
    }
}
