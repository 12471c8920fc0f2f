using Clarion.Api.Discovery;
using Clarion.Api.Meta;

namespace Clarion.Translation.Exposure;

/// <summary>
/// Allocates a proxy listening port for each Gateway port. The proxy port determines which Gateway a connection belongs
/// to. A released port is reused as late as possible, so that late connections do not reach another Gateway.
/// </summary>
public sealed class ProxyPortAllocator
{
    private const int RangeStart = 20_000;

    /// <summary>The exclusive end of the range, where Linux's default ephemeral port range begins.</summary>
    private const int RangeEnd = 32_768;

    private readonly Dictionary<(ObjectKey Gateway, int Port), int> ports = [];
    private readonly HashSet<int> usedPorts = [];

    /// <summary>The most recently allocated port. Allocation continues after it and wraps around.</summary>
    private int lastAllocated = RangeEnd - 1;

    /// <summary>Returns the proxy port for a Gateway port, or null if none is allocated.</summary>
    public int? Find(ObjectKey gateway, int port) =>
        ports.TryGetValue((gateway, port), out var proxyPort) ? proxyPort : null;

    /// <summary>
    /// Restores the allocations that a controller recorded in an EndpointSlice. The caller must have verified the
    /// slice's signature.
    /// </summary>
    public void Restore(ObjectKey gateway, EndpointSlice slice)
    {
        ArgumentNullException.ThrowIfNull(slice);
        foreach (var port in slice.Ports ?? [])
        {
            if (port.Port is not (>= RangeStart and < RangeEnd and var proxyPort)
                || ExposedPort.ParseNumber(port.Name) is not { } gatewayPort
                || ports.ContainsKey((gateway, gatewayPort)))
                continue;
            lastAllocated = lastAllocated == RangeEnd - 1 ? proxyPort : Math.Max(lastAllocated, proxyPort);
            // If two Gateways list the same port, one of them has a stale slice. Neither keeps the port, so that
            // neither receives the other's traffic.
            if (usedPorts.Add(proxyPort))
                ports.Add((gateway, gatewayPort), proxyPort);
            else
                ports.Remove(ports.FirstOrDefault(entry => entry.Value == proxyPort).Key);
        }
    }

    /// <summary>
    /// Allocates a proxy port for every port of the given Gateways until the range is exhausted. All other allocations
    /// are released.
    /// </summary>
    public void Allocate(IEnumerable<(ObjectKey Gateway, int Port)> requested)
    {
        var desired = requested.Distinct().Order().ToList();
        foreach (var obsolete in ports.Keys.Except(desired).ToList())
        {
            usedPorts.Remove(ports[obsolete]);
            ports.Remove(obsolete);
        }

        foreach (var missing in desired.Where(entry => !ports.ContainsKey(entry)))
        {
            if (usedPorts.Count == RangeEnd - RangeStart)
                return;
            do
                lastAllocated = lastAllocated + 1 < RangeEnd ? lastAllocated + 1 : RangeStart;
            while (!usedPorts.Add(lastAllocated));
            ports.Add(missing, lastAllocated);
        }
    }
}
