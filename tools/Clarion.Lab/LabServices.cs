using Clarion.Api.Meta;
using Clarion.Lab.Objects;

namespace Clarion.Lab;

/// <summary>Creates and deletes the Services of a lab and reads their load balancer IPs.</summary>
internal sealed class LabServices(RunningLab lab)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    public int Count => lab.Cluster.Services.Store.Objects.Count(Manifests.SelectsWebServers);

    public bool Exists(string name) => lab.Cluster.Services.Store.TryGet(GetKey(name), out _);

    /// <exception cref="LabException">The API server rejected the Service.</exception>
    public Task CreateAsync(string name, bool isDualStack, CancellationToken cancellationToken) =>
        lab.Cluster.Api.CreateOrThrowAsync(LabKinds.Service, Manifests.Service(name, isDualStack), cancellationToken);

    /// <summary>
    /// Returns the load balancer IPs of a Service. The list is empty if it has none or does not exist.
    /// </summary>
    public IReadOnlyList<IpAddress> GetAddresses(string name) =>
        lab.Cluster.Services.Store.TryGet(GetKey(name), out var service)
            ? [.. service.LoadBalancerAddresses.Select(IpAddress.ParseOrThrow)]
            : [];

    public async Task<IReadOnlyList<IpAddress>> WaitForAddressesAsync(string name, CancellationToken cancellationToken)
    {
        while (GetAddresses(name).Count == 0)
            await Task.Delay(PollInterval, lab.Time, cancellationToken);
        return GetAddresses(name);
    }

    public Task DeleteAsync(string name, CancellationToken cancellationToken) =>
        lab.Cluster.Api.Client.DeleteAsync(LabKinds.Service, GetKey(name), null, cancellationToken);

    private static ObjectKey GetKey(string name) => new(Manifests.ServiceNamespace, name);
}
