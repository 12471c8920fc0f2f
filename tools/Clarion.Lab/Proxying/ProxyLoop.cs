using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Informers;
using Clarion.Lab.Nodes;
using Clarion.Lab.Objects;

namespace Clarion.Lab.Proxying;

/// <summary>
/// Simulates kube-proxy by reconciling the nftables rules of every node that is connected to the network.
/// </summary>
internal sealed class ProxyLoop : IDisposable
{
    private const string ServiceIndex = "service";

    private readonly Informer<ExposedService> services;
    private readonly Informer<BackendSlice> slices;
    private readonly IReadOnlyList<(LabNode Node, NodeProxy Proxy)> nodes;
    private readonly LoopSignal signal;

    /// <param name="slices">The EndpointSlice informer, which must not have been started yet.</param>
    public ProxyLoop(
        Informer<ExposedService> services, Informer<BackendSlice> slices, IReadOnlyList<LabNode> nodes,
        TimeProvider time)
    {
        this.services = services;
        this.slices = slices;
        this.nodes = [.. nodes.Select(node => (node, new NodeProxy(node.Machine)))];
        signal = new LoopSignal(time);
        slices.AddIndex(ServiceIndex, slice => slice.Service?.ToString());
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var serviceChanges = services.Subscribe(signal.Set);
        using var sliceChanges = slices.Subscribe(signal.Set);
        while (true)
        {
            while (serviceChanges.TryTake(out _) || sliceChanges.TryTake(out _))
            {
                // The changes only wake the loop. The current state is read from the stores.
            }

            if (services.IsSynced && slices.IsSynced)
                await Task.WhenAll(nodes.Where(node => node.Node.Power == NodePower.On)
                    .Select(node => node.Proxy.ApplyAsync(GetFrontends(node.Node.Name))));
            await signal.WaitAsync(null, cancellationToken);
        }
    }

    public void Dispose() => signal.Dispose();

    private IEnumerable<ProxyFrontend> GetFrontends(string node) =>
        from service in services.Store.Objects.OrderBy(service => service.Metadata.Key)
        let backends = slices.Store.Find(ServiceIndex, service.Metadata.Key.ToString()).ToList()
        from port in service.Spec.Ports ?? []
        from frontend in GetFrontends(service, port, backends, node)
        select frontend;

    /// <summary>Returns the frontends of one Service port: its load balancer IPs, cluster IPs and node port.</summary>
    private static IEnumerable<ProxyFrontend> GetFrontends(
        ExposedService service, ExposedServicePort port, IReadOnlyCollection<BackendSlice> backends, string node)
    {
        var isLocal = service.Spec.ExternalTrafficPolicy == "Local";
        var hasSessionAffinity = service.Spec.SessionAffinity == "ClientIP";
        var externalPolicy = new ForwardingPolicy(!isLocal, hasSessionAffinity, RejectsWithoutBackend: !isLocal);
        var protocol = (port.Protocol ?? "TCP").ToLowerInvariant();
        foreach (var address in ParseAddresses(service.LoadBalancerAddresses))
            yield return new ProxyFrontend(
                address, protocol, port.Port, GetBackends(backends, port, address.Family, isLocal ? node : null),
                externalPolicy);
        foreach (var address in ParseAddresses(service.Spec.ClusterIPs ?? []))
            yield return new ProxyFrontend(
                address, protocol, port.Port, GetBackends(backends, port, address.Family, null),
                new ForwardingPolicy(false, hasSessionAffinity, true));
        if (port.NodePort != 0)
            yield return new ProxyFrontend(
                null, protocol, port.NodePort, GetBackends(backends, port, IpFamily.IPv4, isLocal ? node : null),
                externalPolicy);
    }

    private static IEnumerable<IpAddress> ParseAddresses(IEnumerable<string> texts) =>
        texts.Where(text => IpAddress.TryParse(text, out _)).Select(IpAddress.ParseOrThrow);

    /// <summary>Returns all ready endpoints, or only those on <c>onlyNode</c> if it is not <c>null</c>.</summary>
    private static List<ProxyBackend> GetBackends(
        IEnumerable<BackendSlice> slices, ExposedServicePort port, IpFamily family, string? onlyNode)
    {
        var targets =
            from slice in slices
            where slice.AddressType == family.ToString()
            from backendPort in slice.Ports ?? []
            where (backendPort.Name ?? "") == (port.Name ?? "")
            from endpoint in slice.Endpoints ?? []
            where endpoint.Conditions?.Ready != false && (onlyNode is null || endpoint.NodeName == onlyNode)
            from address in ParseAddresses(endpoint.Addresses ?? [])
            select new ProxyBackend(address, backendPort.Port);
        return [.. targets.Distinct().Order()];
    }
}
