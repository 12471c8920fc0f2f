using System.Net;
using System.Net.NetworkInformation;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Backends.Dns;

/// <summary>
/// Starts and stops a <see cref="DnsBackend"/> for each backend that is given by name. The loop that receives snapshots
/// owns this object. The namespace budget <c>dnsNames</c> limits the number of backends.
/// </summary>
internal sealed class DnsBackends(TimeProvider time, ILogger logger) : IDisposable
{
    private readonly Dictionary<string, DnsBackend> backends = [];
    private volatile HashSet<IPEndPoint> gatewayEndpoints = [];

    /// <summary>The resolver. If it is null, the first name that is resolved creates it.</summary>
    public DnsResolver? Resolver { get; set; }

    public void Dispose()
    {
        foreach (var backend in backends.Values)
            backend.Dispose();
        backends.Clear();
    }

    /// <summary>Returns the pool of a backend, and starts to resolve its name if the name is new.</summary>
    /// <param name="target">The backend's name and port, or null if it is not given by name or was removed.</param>
    /// <returns>The pool, or null if the target is null.</returns>
    public EndpointPool? Update(string name, ExternalEndpoint? target)
    {
        if (backends.TryGetValue(name, out var existing) && existing.Target == target)
            return existing.Pool;
        if (backends.Remove(name, out var replaced))
            replaced.Dispose();
        if (target is null)
            return null;
        backends[name] = new DnsBackend(name, target, this, time, logger);
        backends[name].Start();
        return backends[name].Pool;
    }

    /// <summary>Blocks the addresses and ports of the Gateways, through which traffic would loop.</summary>
    public void SetGateways(IReadOnlyList<GatewayPort> ports)
    {
        HashSet<IPEndPoint> endpoints =
        [
            .. from port in ports
               from address in port.Addresses ?? []
               select new IPEndPoint(IPAddress.Parse(address), port.Port),
        ];
        if (endpoints.SetEquals(gatewayEndpoints))
            return;
        gatewayEndpoints = endpoints;
        foreach (var backend in backends.Values)
            backend.UpdatePool();
    }

    /// <summary>Resolves a name. Any thread can call this method.</summary>
    public async Task<DnsResult> ResolveAsync(string host)
    {
        try
        {
            Resolver ??= new DnsResolver(DnsSettings.ReadFromSystem(), time);
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or NetworkInformationException
                or InvalidOperationException)
        {
            return DnsResult.CreateError(host, exception.Message);
        }

        return await Resolver.ResolveAsync(host);
    }

    /// <summary>Returns whether a result of <see cref="ResolveAsync"/> is blocked. Any thread can call it.</summary>
    public bool IsForbidden(IPEndPoint endpoint) =>
        Resolver!.Settings.IsForbidden(endpoint.Address) || gatewayEndpoints.Contains(endpoint);
}
