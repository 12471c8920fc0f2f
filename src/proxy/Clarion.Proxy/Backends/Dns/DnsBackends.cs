using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Addresses;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Backends.Dns;

/// <summary>
/// Starts and stops a <see cref="DnsBackend"/> for each backend that is given by name. The loop that receives snapshots
/// owns this object.
/// </summary>
internal sealed class DnsBackends(TimeProvider time, ILogger logger) : IDisposable
{
    private readonly ConcurrentDictionary<BackendId, DnsBackend> backends = [];
    private volatile HashSet<(IpAddress Address, int Port)> gatewayEndpoints = [];
    private volatile HashSet<(IpAddress Address, int Port)> apiServerEndpoints = [];
    private volatile HashSet<IpAddress> gatewayAddresses = [];

    /// <summary>The resolver. If it is null, the first name that is resolved creates it.</summary>
    public AddressResolver? Resolver { get; set; }

    public void Dispose()
    {
        foreach (var backend in backends.Values)
            backend.Dispose();
        backends.Clear();
    }

    /// <summary>Returns the pool of a backend, and starts to resolve its name if the name is new.</summary>
    /// <param name="target">The backend's name and port, or null if it is not given by name or was removed.</param>
    /// <returns>The pool, or null if the target is null.</returns>
    public EndpointPool? Update(BackendId name, ExternalEndpoint? target)
    {
        if (backends.TryGetValue(name, out var existing) && existing.Target == target)
            return existing.Pool;
        if (backends.TryRemove(name, out var replaced))
            replaced.Dispose();
        if (target is null)
            return null;
        backends[name] = new DnsBackend(name, target, this, time, logger);
        backends[name].Start();
        return backends[name].Pool;
    }

    /// <summary>Blocks the endpoints of the Gateways, through which traffic would loop, and the API server.</summary>
    public void SetGateways(IReadOnlyList<GatewayPort> ports)
    {
        HashSet<(IpAddress Address, int Port)> endpoints =
        [
            .. from port in ports
               from address in port.Addresses ?? []
               select (Destinations.Unwrap(IPAddress.Parse(address)), port.Port),
        ];
        var apiServers = ports.SelectMany(port => port.ApiServerEndpoints ?? []).Distinct().Select(IPEndPoint.Parse)
            .Select(endpoint => (Destinations.Unwrap(endpoint.Address), endpoint.Port)).ToHashSet();
        if (endpoints.SetEquals(gatewayEndpoints) && apiServers.SetEquals(apiServerEndpoints))
            return;
        apiServerEndpoints = apiServers;
        gatewayEndpoints = endpoints;
        gatewayAddresses = [.. endpoints.Select(endpoint => endpoint.Address)];
        foreach (var backend in backends.Values)
            backend.UpdatePool();
    }

    /// <summary>Returns the cause for each backend without a usable address. Any thread can call this method.</summary>
    public Dictionary<BackendId, string> FindUnresolved()
    {
        var causes = new Dictionary<BackendId, string>();
        foreach (var (name, backend) in backends)
        {
            if (backend.FirstResult.IsCompleted && backend.Failure is { } failure)
                causes[name] = FailureLog.ToPrintable(failure.Detail);
        }

        return causes;
    }

    /// <summary>Resolves a name. Any thread can call this method.</summary>
    public async Task<DnsResult> ResolveAsync(string host)
    {
        try
        {
            Resolver ??= new AddressResolver(DnsSettings.ReadFromSystem(), time);
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or NetworkInformationException
                or InvalidOperationException)
        {
            return DnsResult.CreateError(host, exception.Message);
        }

        return await Resolver.ResolveAsync(host);
    }

    /// <summary>
    /// Classifies a result of <see cref="ResolveAsync"/>. Any thread can call this method. Even a Gateway's public IP
    /// is private, because the request would arrive from an address in the cluster, which source ranges often allow.
    /// </summary>
    public DestinationKind Classify(IPAddress address)
    {
        var kind = Resolver!.Settings.Classify(address);
        return kind == DestinationKind.Public && gatewayAddresses.Contains(Destinations.Unwrap(address))
            ? DestinationKind.Private
            : kind;
    }

    /// <summary>
    /// Returns the end of a sentence with the reason why a backend must not use an endpoint, or null if it may. Private
    /// addresses are allowed, because the translation has checked that the backend may be given by name.
    /// </summary>
    public string? DescribeBlock(IPEndPoint endpoint)
    {
        if (IsApiServer(endpoint.Address, endpoint.Port))
            return $"the API server at {endpoint}. {Destinations.ControlPlaneRemedy}";
        if (gatewayEndpoints.Contains((Destinations.Unwrap(endpoint.Address), endpoint.Port)))
            return $"{endpoint}, which belongs to a Gateway or IngressClass of Clarion, so requests would loop.";
        return Classify(endpoint.Address) == DestinationKind.Forbidden
            ? $"{endpoint.Address}, which is a loopback, link-local, multicast or metadata address, or the proxy's own."
            : null;
    }

    /// <summary>Returns whether an endpoint is blocked as the API server. Any thread can call this method.</summary>
    public bool IsApiServer(IPAddress address, int port) =>
        apiServerEndpoints.Contains((Destinations.Unwrap(address), port));
}
