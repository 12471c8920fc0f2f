using System.Net;
using Clarion.Api;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection;

/// <summary>Finds the pods behind the IPs that the proxies report.</summary>
internal sealed record EndpointPods(IReadOnlyList<EndpointSlice> Slices)
{
    /// <summary>The limit on the namespaces that <see cref="ReadAsync"/> reads.</summary>
    private const int MaxNamespaces = 16;

    public static EndpointPods None { get; } = new([]);

    /// <summary>Reads the endpoints of some backends. Those that cannot be read appear with their IPs.</summary>
    public static async Task<EndpointPods> ReadAsync(
        ClusterSession session, IEnumerable<BackendId> backends, CancellationToken cancellationToken)
    {
        var reader = new ClusterSnapshotReader(session);
        var lists = await Task.WhenAll(backends.Select(backend => backend.Service).Where(service => !service.IsEmpty)
            .Select(service => service.Namespace).Distinct().Take(MaxNamespaces)
            .Select(ns => reader.ListAsync(Kinds.EndpointSlice, new ListQuery(ns), cancellationToken)));
        return new EndpointPods([.. lists.SelectMany(list => list.Items)]);
    }

    /// <summary>Returns the pod that is the endpoint with an IP, or null if no EndpointSlice names one.</summary>
    /// <param name="ns">The namespace to search, because pods with hostNetwork share an IP, or null for all.</param>
    public ObjectKey? Find(string address, string? ns = null) => (
        from slice in Slices
        where ns is null || slice.Metadata.Namespace == ns
        from endpoint in slice.Endpoints ?? []
        where endpoint.TargetRef?.Kind == "Pod" && endpoint.Addresses?.Contains(address) == true
        select (ObjectKey?)new ObjectKey(slice.Metadata.Key.Namespace, endpoint.TargetRef!.Name)).FirstOrDefault();

    /// <summary>Returns text such as <c>pod web-1 (10.0.0.5:8080) of backend shop/web:80</c>.</summary>
    /// <param name="endpoint">The IP and port, or null if the request reached no endpoint.</param>
    public string Describe(BackendId backend, string? endpoint)
    {
        var name = $"backend {backend.WithoutVariant}";
        if (!IPEndPoint.TryParse(endpoint ?? "", out var parsed))
            return name;
        return Find($"{parsed.Address}", backend.Service.Namespace ?? "") is { } pod
            ? $"pod {pod.Name} ({endpoint}) of {name}"
            : $"endpoint {endpoint} of {name}";
    }
}
