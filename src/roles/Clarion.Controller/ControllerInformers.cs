using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller;

/// <summary>Everything that a controller follows.</summary>
internal sealed class ControllerInformers
{
    public ControllerInformers(KubernetesClient client, string ownNamespace, TimeProvider time, ILogger logger)
    {
        Services = new(client, Kinds.Service, InformerScope.All, time, logger);
        Namespaces = new(client, Kinds.Namespace, InformerScope.All, time, logger);
        Nodes = new(client, Kinds.Node, InformerScope.All, time, logger);
        EndpointSlices = new(client, Kinds.EndpointSlice, InformerScope.All, time, logger);
        EndpointSlices.SetTransform(HostInformers.DropPodAddresses);
        var own = new InformerScope(ownNamespace);
        SpeakerPods = new(client, Kinds.Pod, own with { LabelSelector = Labels.SpeakerPods }, time, logger);
        FollowStates = () => new(client, Kinds.ConfigurationState, own, time, logger);
        GossipSecret = new(
            client, Kinds.Secret, own with { FieldSelector = $"metadata.name={GossipSecrets.Own}" }, time, logger);
        // A watch of its own for one slice: no address waits for the slices of the whole cluster.
        var (space, name) = (EndpointSlice.OfApiServer.Namespace, EndpointSlice.OfApiServer.Name);
        var apiServer = new Informer<EndpointSlice>(
            client, Kinds.EndpointSlice, new(space, FieldSelector: $"metadata.name={name}"), time, logger);
        Configuration = new(client, ownNamespace, new(Nodes, apiServer), time, logger);
    }

    public Informer<Service> Services { get; }

    /// <summary>For the labels that pools select namespaces by.</summary>
    public Informer<Namespace> Namespaces { get; }

    public Informer<Node> Nodes { get; }

    public Informer<EndpointSlice> EndpointSlices { get; }

    public Informer<Pod> SpeakerPods { get; }

    public Informer<Secret> GossipSecret { get; }

    public ConfigurationInformers Configuration { get; }

    /// <summary>Makes an informer that the caller runs: most clusters never need it.</summary>
    public Func<Informer<ConfigurationState>> FollowStates { get; }

    /// <summary>What no address can be given without.</summary>
    public IEnumerable<IInformer> Needed =>
        [Services, Namespaces, Nodes, Configuration.Hosts.EndpointSlices, .. Configuration.All];

    public IEnumerable<IInformer> All => [.. Needed, EndpointSlices, SpeakerPods, GossipSecret];
}
