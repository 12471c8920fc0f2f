using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Observing;

/// <summary>Everything that a speaker follows.</summary>
internal sealed class ClusterInformers
{
    /// <summary>The index of statuses by the Service, as NAMESPACE/NAME.</summary>
    public const string ByService = "service";

    private const string ExclusionConfigMap = "metallb-excludel2";

    private readonly List<IInformer> all = [];

    public ClusterInformers(
        KubernetesClient client, SpeakerOptions options, TimeProvider time, ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger("Clarion.Kubernetes");
        Informer<T> Follow<T>(ObjectKind<T> kind, InformerScope scope)
            where T : class, IObject
        {
            var informer = new Informer<T>(client, kind, scope, time, logger);
            all.Add(informer);
            return informer;
        }

        var own = new InformerScope(options.Namespace);
        Services = Follow(Kinds.Service, InformerScope.All);
        EndpointSlices = Follow(Kinds.EndpointSlice, InformerScope.All);
        if (!options.HasStableFlows)
            EndpointSlices.SetTransform(HostInformers.DropPodAddresses);
        Nodes = Follow(Kinds.Node, InformerScope.All);
        SpeakerPods = Follow(Kinds.Pod, own with { LabelSelector = Labels.SpeakerPods });
        Exclusion = Follow(Kinds.ConfigMap, own with { FieldSelector = $"metadata.name={ExclusionConfigMap}" });
        Layer2Statuses = Follow(Kinds.ServiceL2Status, own);
        Configuration = new(client, options.Namespace, new(Nodes, EndpointSlices), time, logger);
        all.AddRange(Configuration.All);
        Needed = [.. all];
        UsersGossipSecret = Follow(Kinds.Secret, own with { FieldSelector = $"metadata.name={GossipSecrets.Users}" });
        OwnGossipSecret = Follow(Kinds.Secret, own with { FieldSelector = $"metadata.name={GossipSecrets.Own}" });
        PeerPasswords = Follow(Kinds.Secret, own with { FieldSelector = $"type={Secret.BasicAuth}" });
        BgpStatuses = Follow(
            Kinds.ServiceBgpStatus, own with { LabelSelector = $"{Labels.AnnouncingNode}={options.Node}" });
        ConfigurationStates = options.HasStableFlows ? Follow(Kinds.ConfigurationState, own) : null;
        Layer2Statuses.AddIndex(ByService, status => FactsReader.ServiceOf(status)?.ToString());
        BgpStatuses.AddIndex(ByService, status => FactsReader.ServiceOf(status)?.ToString());
    }

    public Informer<Service> Services { get; }

    public Informer<EndpointSlice> EndpointSlices { get; }

    public Informer<Node> Nodes { get; }

    public Informer<Pod> SpeakerPods { get; }

    /// <summary>Pools and advertisements.</summary>
    public ConfigurationInformers Configuration { get; }

    /// <summary>The ConfigMap <c>metallb-excludel2</c>.</summary>
    public Informer<ConfigMap> Exclusion { get; }

    /// <summary>The Secret that MetalLB's tutorials create, and that is the user's.</summary>
    public Informer<Secret> UsersGossipSecret { get; }

    /// <summary>The Secret that the controller keeps.</summary>
    public Informer<Secret> OwnGossipSecret { get; }

    /// <summary>The Secrets that BGPPeers may name.</summary>
    public Informer<Secret> PeerPasswords { get; }

    public Informer<ServiceL2Status> Layer2Statuses { get; }

    /// <summary>This node's own: there is one for each Service and node.</summary>
    public Informer<ServiceBgpStatus> BgpStatuses { get; }

    /// <summary>What speakers report of their nodes; null without stable flows.</summary>
    public Informer<ConfigurationState>? ConfigurationStates { get; }

    public IReadOnlyList<IInformer> All => all;

    /// <summary>Those without which nothing can be announced.</summary>
    public IReadOnlyList<IInformer> Needed { get; }
}
