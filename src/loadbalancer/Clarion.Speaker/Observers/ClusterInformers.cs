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

namespace Clarion.Speaker.Observers;

/// <summary>The informers for all resources that a speaker watches.</summary>
internal sealed class ClusterInformers
{
    /// <summary>The name of the index that looks up status objects by Service, as NAMESPACE/NAME.</summary>
    public const string ServiceIndex = "service";

    private const string ExclusionConfigMap = "metallb-excludel2";

    private const string NotHeadless = "!service.kubernetes.io/headless";

    /// <summary>Kubernetes supports this field selector since version 1.31.</summary>
    private static readonly InformerScope LoadBalancers =
        new(FieldSelector: "spec.type=LoadBalancer") { IsFieldSelectorOptional = true };

    private readonly List<IInformer> all = [];

    public ClusterInformers(
        KubernetesClient client, SpeakerOptions options, TimeProvider time, ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger("Clarion.Kubernetes");
        Informer<T> AddInformer<T>(ObjectKind<T> kind, InformerScope scope)
            where T : class, IObject
        {
            var informer = new Informer<T>(client, kind, scope, time, logger);
            all.Add(informer);
            return informer;
        }

        var ownNamespace = new InformerScope(options.Namespace);
        var nodeLabel = Labels.ToValue(options.Node.Value);
        var ownStatuses = ownNamespace with { LabelSelector = $"{Labels.AnnouncingNode}={nodeLabel}" };
        Services = AddInformer(Kinds.Service, LoadBalancers);
        Services.SetTransform(new ObjectCompactor().Compact);
        EndpointSlices = AddInformer(Kinds.EndpointSlice, new InformerScope(LabelSelector: NotHeadless));
        var keepsPodAddresses = options.IsStableFlowsEnabled || options.AvoidsDeadNodes;
        EndpointSlices.SetTransform(new ObjectCompactor { KeepsPodAddresses = keepsPodAddresses }.Compact);
        Nodes = AddInformer(Kinds.Node, InformerScope.All);
        Nodes.SetTransform(new ObjectCompactor().Compact);
        SpeakerPods = AddInformer(Kinds.Pod, ownNamespace with { LabelSelector = Labels.SpeakerPodSelector });
        SpeakerPods.SetTransform(new ObjectCompactor().Compact);
        ExcludedInterfaces = AddInformer(
            Kinds.ConfigMap, ownNamespace with { FieldSelector = $"metadata.name={ExclusionConfigMap}" });
        Layer2Statuses = AddInformer(Kinds.ServiceL2Status, options.IsStableFlowsEnabled ? ownNamespace : ownStatuses);
        Layer2Statuses.SetTransform(new ObjectCompactor().Compact);
        StartupOwners = new StartupOwners(
            new Informer<ServiceL2Status>(client, Kinds.ServiceL2Status, ownNamespace, time, logger), time);
        Configuration = new ConfigurationInformers(
            client, options.Namespace, new HostInformers(Nodes, EndpointSlices), time, logger);
        all.AddRange(Configuration.All);
        Required = [.. all];
        UserGossipSecret = AddInformer(
            Kinds.Secret, ownNamespace with { FieldSelector = $"metadata.name={GossipSecrets.UserProvided}" });
        ManagedGossipSecret = AddInformer(
            Kinds.Secret, ownNamespace with { FieldSelector = $"metadata.name={GossipSecrets.ControllerManaged}" });
        PeerPasswords = new ReferencePoller<BgpPeer, Secret>(
            client, Kinds.Secret, Configuration.BgpPeers, peer => GetPasswordSecret(peer, options.Namespace), time,
            logger);
        all.Add(PeerPasswords);
        BgpStatuses = AddInformer(Kinds.ServiceBgpStatus, ownStatuses);
        BgpStatuses.SetTransform(new ObjectCompactor().Compact);
        ConfigurationStates = options.IsStableFlowsEnabled ? AddInformer(Kinds.ConfigurationState, ownNamespace) : null;
        Layer2Statuses.AddIndex(ServiceIndex, status => FactsReader.GetServiceName(status)?.ToString());
        BgpStatuses.AddIndex(ServiceIndex, status => FactsReader.GetServiceName(status)?.ToString());
    }

    public Informer<Service> Services { get; }

    public Informer<EndpointSlice> EndpointSlices { get; }

    public Informer<Node> Nodes { get; }

    public Informer<Pod> SpeakerPods { get; }

    /// <summary>The informers for pools, advertisements and the other configuration resources.</summary>
    public ConfigurationInformers Configuration { get; }

    /// <summary>
    /// The ConfigMap <c>metallb-excludel2</c>, which lists the interfaces to exclude from layer 2 announcements.
    /// </summary>
    public Informer<ConfigMap> ExcludedInterfaces { get; }

    /// <summary>The user-managed gossip key Secret, which MetalLB's tutorials create.</summary>
    public Informer<Secret> UserGossipSecret { get; }

    /// <summary>The gossip key Secret that the controller manages.</summary>
    public Informer<Secret> ManagedGossipSecret { get; }

    /// <summary>The Secrets that BGPPeers reference for their passwords.</summary>
    public ReferencePoller<BgpPeer, Secret> PeerPasswords { get; }

    /// <summary>
    /// This node's ServiceL2Status objects. Stable flows need those of all nodes, because an address is spread only
    /// after its owner has announced it.
    /// </summary>
    public Informer<ServiceL2Status> Layer2Statuses { get; }

    /// <summary>The source of the previous owners at startup. It is not part of <see cref="All"/>.</summary>
    public StartupOwners StartupOwners { get; }

    /// <summary>
    /// This node's ServiceBGPStatus objects. Watching all nodes would cache one object per Service per node.
    /// </summary>
    public Informer<ServiceBgpStatus> BgpStatuses { get; }

    /// <summary>The state that each speaker reports for its node, or null if stable flows are disabled.</summary>
    public Informer<ConfigurationState>? ConfigurationStates { get; }

    public IReadOnlyList<IInformer> All => all;

    /// <summary>The informers that must be synced before anything can be announced.</summary>
    public IReadOnlyList<IInformer> Required { get; }

    /// <summary>Returns whether a name has the characters of a DNS subdomain (RFC 1123).</summary>
    public static bool IsValidSecretName(string name) =>
        DnsName.HasValidCharacters(name, ignoreCase: true) && char.IsAsciiLetterOrDigit(name[0]);

    /// <summary>
    /// Returns the Secret that a peer references. A name that no Secret can have is never used in a request path.
    /// </summary>
    private static ObjectKey? GetPasswordSecret(BgpPeer peer, string ns) =>
        peer.Spec.PasswordSecret?.Name is { } name && IsValidSecretName(name) ? new ObjectKey(ns, name) : null;
}
