using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Hosts;
using Clarion.Model.Refusals;
using Clarion.Model.Tracking;
using Microsoft.Extensions.Logging;

namespace Clarion.Inputs;

/// <summary>
/// Follows the objects that configure Clarion, in its own namespace, and knows where the addresses of the cluster's
/// machines are read.
/// </summary>
public sealed class ConfigurationInformers
{
    private readonly List<IInformer> all = [];
    private readonly Dictionary<string, Func<string, ObjectReference?>> references = [];

    /// <param name="ownNamespace">Clarion's own namespace.</param>
    /// <param name="hosts">Nodes and EndpointSlices, which the role follows and runs.</param>
    public ConfigurationInformers(
        KubernetesClient client, string ownNamespace, HostInformers hosts, TimeProvider time, ILogger logger)
    {
        (Hosts, ServerHost) = (hosts, client.ServerHost);
        Informer<T> Follow<T>(ObjectKind<T> kind, string? fields = null)
            where T : class, IObject
        {
            var informer = new Informer<T>(client, kind, new(ownNamespace, FieldSelector: fields), time, logger);
            all.Add(informer);
            references.Add(kind.Kind, name => informer.Store.TryGet(new(ownNamespace, name), out var found)
                ? ObjectReference.To(kind, found) : null);
            return informer;
        }

        Pools = Follow(Kinds.IPAddressPool);
        L2Advertisements = Follow(Kinds.L2Advertisement);
        BgpAdvertisements = Follow(Kinds.BgpAdvertisement);
        BgpPeers = Follow(Kinds.BgpPeer);
        Communities = Follow(Kinds.Community);
        BfdProfiles = Follow(Kinds.BfdProfile);
        Legacy = Follow(Kinds.ConfigMap, $"metadata.name={LegacyConfigMap.Name}");
    }

    public Informer<IPAddressPool> Pools { get; }

    public Informer<L2Advertisement> L2Advertisements { get; }

    /// <summary>Followed, as <see cref="BgpPeers"/> are, for their existence, which turns the ConfigMap off.</summary>
    public Informer<BgpAdvertisement> BgpAdvertisements { get; }

    public Informer<BgpPeer> BgpPeers { get; }

    /// <summary>Followed, as <see cref="BfdProfiles"/> are, to say that they have no effect.</summary>
    public Informer<Community> Communities { get; }

    public Informer<BfdProfile> BfdProfiles { get; }

    /// <summary>The ConfigMap <c>config</c>.</summary>
    public Informer<ConfigMap> Legacy { get; }

    /// <summary>Whose addresses no Service may have.</summary>
    public HostInformers Hosts { get; }

    /// <summary>Where the API server is reached, which may be an address that no object names.</summary>
    public string ServerHost { get; }

    /// <summary>All of them but the <see cref="Hosts"/>, to run.</summary>
    public IReadOnlyList<IInformer> All => all;

    /// <summary>What they hold now; from any thread.</summary>
    public ConfigurationInput ReadInput()
    {
        Hosts.EndpointSlices.Store.TryGet(EndpointSlice.OfApiServer, out var apiServer);
        return new()
        {
            Pools = [.. Pools.Store.Objects],
            L2Advertisements = [.. L2Advertisements.Store.Objects],
            BgpAdvertisements = [.. BgpAdvertisements.Store.Objects],
            BgpPeers = [.. BgpPeers.Store.Objects],
            Communities = [.. Communities.Store.Objects],
            BfdProfiles = [.. BfdProfiles.Store.Objects],
            Legacy = Legacy.Store.Objects.Select(LegacyConfigMap.Read).FirstOrDefault(),
            HostAddresses = HostAddressReader.Read(Hosts.Nodes.Store.Objects, apiServer, ServerHost),
        };
    }

    /// <summary>The object that a refusal is about; null when it is gone.</summary>
    public ObjectReference? Find(ConfigurationSource source) =>
        references.GetValueOrDefault(source.Kind)?.Invoke(source.Name);
}

/// <summary>Where the addresses of the cluster's machines are read.</summary>
/// <param name="Nodes">All nodes.</param>
/// <param name="EndpointSlices">At least <see cref="EndpointSlice.OfApiServer"/>, with its addresses.</param>
public sealed record HostInformers(Informer<Node> Nodes, Informer<EndpointSlice> EndpointSlices)
{
    /// <summary>Of an EndpointSlice all but the addresses of pods, which are many and which nobody asks for.</summary>
    public static EndpointSlice DropPodAddresses(EndpointSlice slice) =>
        slice.Metadata.Key == EndpointSlice.OfApiServer ? slice : slice with
        {
            Ports = null,
            Endpoints = slice.Endpoints is { } endpoints
                ? [.. endpoints.Select(endpoint => endpoint with { Addresses = null })] : null,
        };
}
