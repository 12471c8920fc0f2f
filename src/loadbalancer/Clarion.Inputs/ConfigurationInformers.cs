using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Hosts;
using Clarion.Model.Tracking;
using Microsoft.Extensions.Logging;

namespace Clarion.Inputs;

/// <summary>
/// The informers for the configuration objects in Clarion's namespace and for the addresses of the cluster's hosts.
/// </summary>
public sealed class ConfigurationInformers
{
    private readonly List<IInformer> informers = [];
    private readonly Dictionary<string, Func<string, ObjectReference?>> referenceLookupsByKind = [];

    /// <param name="ownNamespace">Clarion's own namespace.</param>
    /// <param name="hosts">The Node and EndpointSlice informers, which the component creates and runs.</param>
    public ConfigurationInformers(
        KubernetesClient client, string ownNamespace, HostInformers hosts, TimeProvider time, ILogger logger)
    {
        Hosts = hosts;
        ServerHost = client.ServerHost;
        Informer<T> CreateInformer<T>(ObjectKind<T> kind, string? fieldSelector = null)
            where T : class, IObject
        {
            var informer = new Informer<T>(
                client, kind, new InformerScope(ownNamespace, FieldSelector: fieldSelector), time, logger);
            informers.Add(informer);
            referenceLookupsByKind.Add(
                kind.Kind, name => informer.Store.TryGet(new ObjectKey(ownNamespace, name), out var stored)
                ? ObjectReference.Create(kind, stored) : null);
            return informer;
        }

        Pools = CreateInformer(Kinds.IPAddressPool);
        L2Advertisements = CreateInformer(Kinds.L2Advertisement);
        BgpAdvertisements = CreateInformer(Kinds.BgpAdvertisement);
        BgpPeers = CreateInformer(Kinds.BgpPeer);
        Communities = CreateInformer(Kinds.Community);
        BfdProfiles = CreateInformer(Kinds.BfdProfile);
        LegacyConfig = CreateInformer(Kinds.ConfigMap, $"metadata.name={LegacyConfigMap.Name}");
    }

    public Informer<IPAddressPool> Pools { get; }

    public Informer<L2Advertisement> L2Advertisements { get; }

    public Informer<BgpAdvertisement> BgpAdvertisements { get; }

    public Informer<BgpPeer> BgpPeers { get; }

    public Informer<Community> Communities { get; }

    public Informer<BfdProfile> BfdProfiles { get; }

    /// <summary>Gets the informer for the legacy ConfigMap <c>config</c>.</summary>
    public Informer<ConfigMap> LegacyConfig { get; }

    /// <summary>Gets the informers for the host addresses that must not be assigned to Services.</summary>
    public HostInformers Hosts { get; }

    /// <summary>
    /// Gets the host name or address used to reach the API server. This value might not appear in any Kubernetes
    /// object.
    /// </summary>
    public string ServerHost { get; }

    /// <summary>Gets the informers that the caller must run. They do not include <see cref="Hosts"/>.</summary>
    public IReadOnlyList<IInformer> All => informers;

    /// <summary>Returns a snapshot of the informer caches. This method is thread-safe.</summary>
    public ConfigurationInput ReadInput()
    {
        Hosts.EndpointSlices.Store.TryGet(EndpointSlice.ApiServerSliceKey, out var apiServerSlice);
        return new ConfigurationInput()
        {
            Pools = [.. Pools.Store.Objects],
            L2Advertisements = [.. L2Advertisements.Store.Objects],
            BgpAdvertisements = [.. BgpAdvertisements.Store.Objects],
            BgpPeers = [.. BgpPeers.Store.Objects],
            Communities = [.. Communities.Store.Objects],
            BfdProfiles = [.. BfdProfiles.Store.Objects],
            Legacy = LegacyConfig.Store.Objects.Select(LegacyConfigMap.Read).FirstOrDefault(),
            HostAddresses = HostAddressReader.Read(Hosts.Nodes.Store.Objects, apiServerSlice, ServerHost),
        };
    }

    /// <summary>
    /// Returns a reference to the object that a validation error concerns, or null if the object no longer exists.
    /// </summary>
    public ObjectReference? Find(ObjectId source) =>
        referenceLookupsByKind.GetValueOrDefault(source.Kind)?.Invoke(source.Name);
}

/// <summary>The informers that provide the addresses of the nodes and the API server.</summary>
/// <param name="Nodes">An informer for all nodes.</param>
/// <param name="EndpointSlices">
/// An informer that includes at least <see cref="EndpointSlice.ApiServerSliceKey"/> with its addresses.
/// </param>
public sealed record HostInformers(Informer<Node> Nodes, Informer<EndpointSlice> EndpointSlices);
