using Clarion.Api;
using Clarion.Api.Apps;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Model.Legacy;

namespace Clarion.Inspection;

/// <summary>
/// Reads a <see cref="ClusterSnapshot"/> with 17 concurrent requests, and then the resources that matter only in some
/// situations. Configuration objects are listed in all namespaces to detect misplaced ones. If the user lacks
/// permission for a cluster-wide list, only Clarion's namespace is listed.
/// </summary>
internal sealed class ClusterSnapshotReader(ClusterSession session)
{
    /// <summary>The page size, which covers a typical cluster in one request. 2,000 Services are about 3 MB.</summary>
    private const int PageSize = 5_000;

    private static readonly ListQuery AllNamespaces = new() { PageSize = PageSize };

    /// <summary>Whether to list the Services of other types even if the API server has no virtual IP.</summary>
    public bool ListsAllServices { get; init; }

    /// <summary>Whether to skip the workloads of applications, when only the installation is checked.</summary>
    public bool SkipsWorkloads { get; init; }

    private ListQuery ClarionNamespace => AllNamespaces with { Namespace = session.Namespace };

    /// <returns>
    /// The snapshot, or the error if Services cannot be listed. Other errors are recorded in the snapshot.
    /// </returns>
    public async Task<ApiResult<ClusterSnapshot>> ReadAsync(CancellationToken cancellationToken)
    {
        var services = ListAsync(
            Kinds.Service, AllNamespaces with { FieldSelector = "spec.type=LoadBalancer" }, cancellationToken);
        var slices = ListAsync(Kinds.EndpointSlice, AllNamespaces, cancellationToken);
        var nodes = ListAsync(Kinds.Node, AllNamespaces, cancellationToken);
        var pods = ListAsync(Kinds.Pod,
            ClarionNamespace with { LabelSelector = Labels.ControllerAndSpeakerPodSelector }, cancellationToken);
        var vipAgents = ListAsync(Kinds.Pod, new ListQuery(VipPods.Namespace, VipPods.Selector), cancellationToken);
        var pools = ListConfigurationAsync(Kinds.IPAddressPool, cancellationToken);
        var l2Advertisements = ListConfigurationAsync(Kinds.L2Advertisement, cancellationToken);
        var bgpAdvertisements = ListConfigurationAsync(Kinds.BgpAdvertisement, cancellationToken);
        var peers = ListConfigurationAsync(Kinds.BgpPeer, cancellationToken);
        var communities = ListConfigurationAsync(Kinds.Community, cancellationToken);
        var profiles = ListConfigurationAsync(Kinds.BfdProfile, cancellationToken);
        var frrConfigurations = ListOptionalAsync(Kinds.FrrConfiguration, cancellationToken);
        var ciliumPools = ListOptionalAsync(Kinds.CiliumIpPool, cancellationToken);
        var statuses = ListAsync(Kinds.ServiceL2Status, ClarionNamespace, cancellationToken);
        var reports = ListAsync(Kinds.SpeakerReport, ClarionNamespace, cancellationToken);
        var legacy = FindLegacyAsync(cancellationToken);
        var lease = FindAsync(Kinds.Lease, LeaseNames.Controller, cancellationToken);
        var snapshot = new ClusterSnapshot(session.Namespace, session.Time.GetUtcNow())
        {
            Services = await services,
            EndpointSlices = await slices,
            Nodes = await nodes,
            ClarionPods = await pods,
            VipAgents = await vipAgents,
            Pools = await pools,
            L2Advertisements = await l2Advertisements,
            BgpAdvertisements = await bgpAdvertisements,
            BgpPeers = await peers,
            Communities = await communities,
            BfdProfiles = await profiles,
            FrrConfigurations = await frrConfigurations,
            CiliumPools = await ciliumPools,
            Layer2Statuses = await statuses,
            Reports = await reports,
            LegacyConfigMaps = await legacy,
            Lease = await lease,
        };
        return snapshot.Services.Error is { } error
            ? ApiResult<ClusterSnapshot>.Failure(error)
            : ApiResult<ClusterSnapshot>.Success(await AddRelatedObjectsAsync(snapshot, cancellationToken));
    }

    /// <summary>Reads what is behind the Services of all types, or returns null if that fails.</summary>
    public async Task<ServicePods?> ReadServicePodsAsync(CancellationToken cancellationToken)
    {
        var workloads = ListWorkloadsAsync(cancellationToken);
        var services = await ListAsync(Kinds.Service, AllNamespaces, cancellationToken);
        var slices = await ListAsync(Kinds.EndpointSlice, AllNamespaces, cancellationToken);
        var pods = new ServicePods(services.Items, slices.Items, await workloads);
        return services.IsLoaded && slices.IsLoaded ? pods : null;
    }

    /// <summary>Adds the namespaces to the snapshot if a pool selects them by label.</summary>
    public async Task<ClusterSnapshot> AddNamespacesAsync(
        ClusterSnapshot snapshot, CancellationToken cancellationToken) =>
        snapshot.Pools.Items.Any(SelectsNamespaces)
            ? snapshot with { Namespaces = await ListAsync(Kinds.Namespace, AllNamespaces, cancellationToken) }
            : snapshot;

    internal static bool SelectsNamespaces(IPAddressPool pool) =>
        pool.Spec.ServiceAllocation?.NamespaceSelectors is { Count: > 0 };

    private async Task<ClusterSnapshot> AddRelatedObjectsAsync(
        ClusterSnapshot snapshot, CancellationToken cancellationToken)
    {
        if (ListsAllServices || !snapshot.Vips.IsEmpty)
        {
            var query = AllNamespaces with { FieldSelector = "spec.type!=LoadBalancer" };
            snapshot = snapshot with { OtherServices = await ListAsync(Kinds.Service, query, cancellationToken) };
        }

        var servicePods = new ServicePods(snapshot.Services.Items, snapshot.EndpointSlices.Items, []);
        if (!SkipsWorkloads && snapshot.Services.Items.Any(service => servicePods.HasNoPods(service.Metadata.Key)))
            snapshot = snapshot with { Workloads = await ListWorkloadsAsync(cancellationToken) };

        var pods = snapshot.ClarionPods.Items.ToLookup(pod => new ComponentPod(pod).IsSpeaker);
        if (snapshot.ClarionPods.IsLoaded && (pods.Count < 2 || pods[true].Count() < snapshot.Nodes.Items.Count))
        {
            var failures = await session.ListCreationFailuresAsync(session.Namespace, cancellationToken);
            snapshot = snapshot with { CreationFailures = failures };
        }

        if (snapshot.IsLeaseStale)
            snapshot = snapshot with { SlowWrite = await session.WriteLatency.FindSlowWriteAsync(cancellationToken) };

        var hasNoLoadBalancer = snapshot is { ClarionPods: { IsLoaded: true, Items: [] }, CreationFailures: [] }
            && snapshot is { Pools: { IsLoaded: true, Items: [] }, LegacyConfigMaps.Items: [] };
        if (hasNoLoadBalancer && await GatewayNamespace.ListPodsAsync(session, cancellationToken) is [_, ..])
            snapshot = snapshot with { IsProxyOnly = true };

        return snapshot;
    }

    /// <summary>Returns the Deployments and StatefulSets, or null if they cannot be listed.</summary>
    public async Task<List<(string Kind, ScalableWorkload Object)>?> ListWorkloadsAsync(
        CancellationToken cancellationToken)
    {
        var deployments = ListAsync(Kinds.Deployment, AllNamespaces, cancellationToken);
        var statefulSets = ListAsync(Kinds.StatefulSet, AllNamespaces, cancellationToken);
        if (!(await deployments).IsLoaded || !(await statefulSets).IsLoaded)
            return null;
        return
        [
            .. (await deployments).Items.Select(item => (Kinds.Deployment.Kind, item)),
            .. (await statefulSets).Items.Select(item => (Kinds.StatefulSet.Kind, item)),
        ];
    }

    private async Task<ListResult<T>> ListConfigurationAsync<T>(ObjectKind<T> kind, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var clusterWideResult = await ListAsync(kind, AllNamespaces, cancellationToken);
        return clusterWideResult.Error?.Reason == ApiErrorReason.Forbidden
            ? await ListAsync(kind, ClarionNamespace, cancellationToken)
            : SplitByNamespace(kind, clusterWideResult, _ => true);
    }

    /// <summary>
    /// Lists a resource of another product. The API server checks permissions before it looks for the resource, so a
    /// denied request counts as an error only if the API group exists.
    /// </summary>
    public async Task<ListResult<T>> ListOptionalAsync<T>(ObjectKind<T> kind, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var result = await ListAsync(kind, AllNamespaces, cancellationToken);
        foreach (var version in kind.OlderVersions)
        {
            if (result.Error?.Reason == ApiErrorReason.KindNotServed)
                result = await ListAsync(kind with { Version = version }, AllNamespaces, cancellationToken);
        }

        var isAbsent = result.Error?.Reason switch
        {
            ApiErrorReason.KindNotServed or ApiErrorReason.NotFound => true,
            ApiErrorReason.Forbidden => !await session.Client.Raw.IsGroupServedAsync(kind.Group, cancellationToken),
            _ => false,
        };
        return isAbsent ? ListResult<T>.Empty : result;
    }

    /// <summary>
    /// Finds the legacy ConfigMap. Its name is common, so a ConfigMap in another namespace counts as misplaced only if
    /// it has legacy content.
    /// </summary>
    private async Task<ListResult<ConfigMap>> FindLegacyAsync(CancellationToken cancellationToken)
    {
        var query = AllNamespaces with { FieldSelector = $"metadata.name={LegacyConfigMap.Name}" };
        var clusterWideResult = await ListAsync(Kinds.ConfigMap, query, cancellationToken);
        return clusterWideResult.Error?.Reason == ApiErrorReason.Forbidden
            ? await FindAsync(Kinds.ConfigMap, LegacyConfigMap.Name, cancellationToken)
            : SplitByNamespace(
                Kinds.ConfigMap, clusterWideResult,
                configMap => LegacyDocument.IsLegacy(LegacyConfigMap.Read(configMap).Root));
    }

    private ListResult<T> SplitByNamespace<T>(
        ObjectKind<T> kind, ListResult<T> clusterWideResult, Func<T, bool> isClarionObject)
        where T : class, IObject
    {
        var byIsInClarionNamespace = clusterWideResult.Items.ToLookup(
            item => item.Metadata.Namespace == session.Namespace);
        return clusterWideResult with
        {
            Items = [.. byIsInClarionNamespace[true]],
            InOtherNamespaces =
                [.. byIsInClarionNamespace[false].Where(isClarionObject).Select(
                    item => (kind.Kind, item.Metadata.Key))],
        };
    }

    /// <summary>Lists a resource, and records a failure in the result.</summary>
    public async Task<ListResult<T>> ListAsync<T>(
        ObjectKind<T> kind, ListQuery query, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var result = await session.ListAsync(kind, query, cancellationToken);
        return result.TryGet(out var list, out var error)
            ? new ListResult<T>(list.Items, null)
            : new ListResult<T>([], error);
    }

    /// <summary>
    /// Gets an object by name. The components' service accounts have permission to get this object, but not to list its
    /// resource.
    /// </summary>
    private async Task<ListResult<T>> FindAsync<T>(ObjectKind<T> kind, string name, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var result = await session.Client.GetAsync(kind, new ObjectKey(session.Namespace, name), cancellationToken);
        if (result.TryGet(out var item, out var error))
            return new ListResult<T>([item], null);
        return error.Reason == ApiErrorReason.NotFound ? ListResult<T>.Empty : new ListResult<T>([], error);
    }
}
