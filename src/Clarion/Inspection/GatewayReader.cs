using Clarion.Api;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Model.Selectors;
using Clarion.Routing;
using Clarion.Routing.Snapshots;

namespace Clarion.Inspection;

/// <summary>
/// Reads what decides what Gateways do, and works it out as the gateway controller does. Secrets and ConfigMaps are not
/// read: whether a certificate is usable, the status of its listener says.
/// </summary>
internal sealed class GatewayReader(ClusterSession session, CancellationToken cancellationToken)
{
    private static readonly TlsCertificate SomeCertificate = new("", "");

    private readonly List<string> gaps = [];
    private readonly SortedSet<string> absent = new(StringComparer.Ordinal);

    /// <returns>What was worked out, or why nothing could be.</returns>
    public async Task<ApiResult<GatewayView>> ReadAsync() =>
        (await session.ListAsync(Kinds.Gateway, new(), cancellationToken)).TryGet(out var found, out var error)
            ? ApiResult<GatewayView>.Success(await ReadRestAsync(found.Items))
            : ApiResult<GatewayView>.Failure(error);

    /// <summary>The same where Gateways are one thing among others: without any, nothing else is asked for.</summary>
    public async Task<GatewayView> ReadIfAnyAsync()
    {
        var gateways = await ListAsync(Kinds.Gateway);
        return gateways.Count > 0 ? await ReadRestAsync(gateways) : GatewayView.Of(GatewayObjects.None, null, gaps);
    }

    private async Task<GatewayView> ReadRestAsync(IReadOnlyList<Api.Gateways.Gateway> gateways)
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
        var pods = session.ListAsync(
            Kinds.Pod, new(session.Namespace, Labels.GatewayPods), cancellationToken);
        var labels = (await namespaces).ToDictionary(one => one.Metadata.Name, one => LabelSet.Of(one.Metadata.Labels));
        var byKey = (await services).ToDictionary(one => one.Metadata.Key);
        var ofService = (await slices).ToLookup(one => new ObjectKey(
            one.Metadata.Namespace ?? "",
            one.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) ?? ""));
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
            Grants = await grants,
            LabelsOfNamespace = name => labels.GetValueOrDefault(name),
            FindService = key => byKey.GetValueOrDefault(key),
            SlicesOfService = key => ofService[key],
            FindCertificate = _ => SomeCertificate,
            FindAuthorities = _ => "",
            ProxyPortOf = (_, port) => port,
        };
        var seen = (await pods).TryGet(out var list, out _) ? list.Items.Select(pod => new RolePod(pod)) : null;
        return GatewayView.Of(objects, seen, gaps) with { AbsentKinds = absent };
    }

    /// <summary>All objects of a kind; none where the cluster has it not, or does not tell, which is a gap.</summary>
    private async Task<IReadOnlyList<T>> ListAsync<T>(ObjectKind<T> kind)
        where T : class, IObject
    {
        foreach (var version in kind.Versions)
        {
            var result = await session.ListAsync(kind with { Version = version }, new(), cancellationToken);
            if (result.TryGet(out var list, out var error))
                return list.Items;
            if (error.Reason == ApiErrorReason.KindNotServed)
                continue;
            lock (gaps)
                gaps.Add(error.Message);
            return [];
        }

        lock (absent)
            absent.Add(kind.Kind);
        return [];
    }
}
