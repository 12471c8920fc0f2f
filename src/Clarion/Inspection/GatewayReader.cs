using Clarion.Api;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Model.Selectors;
using Clarion.Routing;
using Clarion.Routing.Snapshots;

namespace Clarion.Inspection;

/// <summary>
/// Reads the Gateway API objects and translates them in the same way as the gateway controller. Secrets and ConfigMaps
/// are not read, so certificate errors come from the listener status instead.
/// </summary>
internal sealed class GatewayReader(ClusterSession session, CancellationToken cancellationToken)
{
    private static readonly TlsCertificate PlaceholderCertificate = new("", "");

    private readonly List<string> readErrors = [];
    private readonly SortedSet<string> missingKinds = new(StringComparer.Ordinal);

    /// <returns>The translated view, or the error if Gateways cannot be listed.</returns>
    public async Task<ApiResult<GatewayView>> ReadAsync()
    {
        var result = await session.ListAsync(Kinds.Gateway, new ListQuery(), cancellationToken);
        if (!result.TryGet(out var gateways, out var error))
            return ApiResult<GatewayView>.Failure(error);
        return ApiResult<GatewayView>.Success(await ReadRelatedObjectsAsync(gateways.Items));
    }

    /// <summary>
    /// Reads the view for commands that also work without Gateways. If there are no Gateways, no other resources are
    /// requested.
    /// </summary>
    public async Task<GatewayView> ReadIfAnyAsync()
    {
        var gateways = await ListAsync(Kinds.Gateway);
        return gateways.Count > 0
            ? await ReadRelatedObjectsAsync(gateways)
            : GatewayView.Create(GatewayObjects.Empty, null, readErrors);
    }

    private async Task<GatewayView> ReadRelatedObjectsAsync(IReadOnlyList<Api.Gateways.Gateway> gateways)
    {
        var classes = ListAsync(Kinds.GatewayClass);
        var sets = ListAsync(Kinds.ListenerSet);
        var http = ListAsync(Kinds.HttpRoute);
        var grpc = ListAsync(Kinds.GrpcRoute);
        var tls = ListAsync(Kinds.TlsRoute);
        var tcp = ListAsync(Kinds.TcpRoute);
        var udp = ListAsync(Kinds.UdpRoute);
        var policies = ListAsync(Kinds.BackendTlsPolicy);
        var grants = ListAsync(Kinds.ReferenceGrant);
        var namespaces = ListAsync(Kinds.Namespace);
        var services = ListAsync(Kinds.Service);
        var slices = ListAsync(Kinds.EndpointSlice);
        var pods = GatewayNamespace.ListPodsAsync(session, cancellationToken);
        var labelsByNamespace = (await namespaces).ToDictionary(
            item => item.Metadata.Name, item => LabelSet.From(item.Metadata.Labels));
        var servicesByKey = (await services).ToDictionary(item => item.Metadata.Key);
        var slicesByService = (await slices).ToLookup(item => new ObjectKey(
            item.Metadata.Namespace ?? "",
            item.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) ?? ""));
        var objects = new GatewayObjects
        {
            Classes = await classes,
            Gateways = gateways,
            ListenerSets = await sets,
            HttpRoutes = await http,
            GrpcRoutes = await grpc,
            TlsRoutes = await tls,
            TcpRoutes = await tcp,
            UdpRoutes = await udp,
            BackendTlsPolicies = await policies,
            ReferenceGrants = await grants,
            GetNamespaceLabels = name => labelsByNamespace.GetValueOrDefault(name),
            FindService = key => servicesByKey.GetValueOrDefault(key),
            GetEndpointSlices = key => slicesByService[key],
            FindCertificate = _ => PlaceholderCertificate,
            FindCaCertificates = _ => "",
            FindProxyPort = (_, port) => port,
        };
        var componentPods = (await pods)?.Select(pod => new ComponentPod(pod));
        return GatewayView.Create(objects, componentPods, readErrors) with { MissingKinds = missingKinds };
    }

    /// <summary>
    /// Lists all objects of a resource. Returns an empty list and records the cause if the resource is not installed or
    /// cannot be read.
    /// </summary>
    private async Task<IReadOnlyList<T>> ListAsync<T>(ObjectKind<T> kind)
        where T : class, IObject
    {
        foreach (var version in kind.Versions)
        {
            var result = await session.ListAsync(kind with { Version = version }, new ListQuery(), cancellationToken);
            if (result.TryGet(out var list, out var error))
                return list.Items;
            if (error.Reason == ApiErrorReason.KindNotServed)
                continue;
            lock (readErrors)
                readErrors.Add(error.Message);
            return [];
        }

        lock (missingKinds)
            missingKinds.Add(kind.Kind);
        return [];
    }
}
