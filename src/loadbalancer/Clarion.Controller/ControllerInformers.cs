using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Reports;
using Clarion.Api.Vocabulary;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller;

/// <summary>Holds the informers that the controller uses.</summary>
internal sealed class ControllerInformers
{
    private const string ServiceIndex = "service";

    public ControllerInformers(KubernetesClient client, string ownNamespace, TimeProvider time, ILogger logger)
    {
        Services = new Informer<Service>(client, Kinds.Service, InformerScope.All, time, logger);
        Services.SetTransform(new ObjectCompactor { KeepsServiceDetails = true }.Compact);
        Namespaces = new Informer<Namespace>(client, Kinds.Namespace, InformerScope.All, time, logger);
        Nodes = new Informer<Node>(client, Kinds.Node, InformerScope.All, time, logger);
        Nodes.SetTransform(new ObjectCompactor().Compact);
        EndpointSlices = new Informer<EndpointSlice>(client, Kinds.EndpointSlice, InformerScope.All, time, logger);
        EndpointSlices.SetTransform(new ObjectCompactor().Compact);
        EndpointSlices.AddIndex(ServiceIndex, slice => FactsReader.GetServiceName(slice)?.ToString());
        var ownScope = new InformerScope(ownNamespace);
        SpeakerPods = new Informer<Pod>(
            client, Kinds.Pod, ownScope with { LabelSelector = Labels.SpeakerPodSelector }, time, logger);
        SpeakerPods.SetTransform(new ObjectCompactor().Compact);
        ControllerPods = new Informer<Pod>(
            client, Kinds.Pod, ownScope with { LabelSelector = Labels.ControllerPodSelector }, time, logger);
        VipAgents = new Informer<Pod>(
            client, Kinds.Pod, new InformerScope(VipPods.Namespace, VipPods.Selector), time, logger)
        {
            ForbiddenBackoff = new Backoff(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(2)),
        };
        SpeakerReports = new Informer<SpeakerReport>(client, Kinds.SpeakerReport, ownScope, time, logger);
        SpeakerReports.SetTransform(new ObjectCompactor().Compact);
        GossipSecret = new Informer<Secret>(
            client, Kinds.Secret, ownScope with { FieldSelector = $"metadata.name={GossipSecrets.ControllerManaged}" },
            time, logger);
        // Watch the API server's EndpointSlice separately, so that allocation does not wait for all EndpointSlices in
        // the cluster to sync.
        var ns = EndpointSlice.ApiServerSliceKey.Namespace;
        var name = EndpointSlice.ApiServerSliceKey.Name;
        var apiServerSlice = new Informer<EndpointSlice>(
            client, Kinds.EndpointSlice, new InformerScope(ns, FieldSelector: $"metadata.name={name}"), time, logger);
        Configuration = new ConfigurationInformers(
            client, ownNamespace, new HostInformers(Nodes, apiServerSlice), time, logger);
    }

    public Informer<Service> Services { get; }

    /// <summary>
    /// Gets the Namespace informer, which provides the labels for the pools' <c>namespaceSelectors</c>.
    /// </summary>
    public Informer<Namespace> Namespaces { get; }

    public Informer<Node> Nodes { get; }

    public Informer<EndpointSlice> EndpointSlices { get; }

    public Informer<Pod> SpeakerPods { get; }

    /// <summary>Gets the informer for the controller pods. It runs only with dead endpoint removal.</summary>
    public Informer<Pod> ControllerPods { get; }

    /// <summary>Gets the informer for the pods of <c>clarion vip</c>. The permission for it is optional.</summary>
    public Informer<Pod> VipAgents { get; }

    /// <summary>
    /// Gets the informer for the speakers' reports. It never syncs if the CRD or the permission is missing, so nothing
    /// may wait for it without a timeout.
    /// </summary>
    public Informer<SpeakerReport> SpeakerReports { get; }

    public Informer<Secret> GossipSecret { get; }

    public ConfigurationInformers Configuration { get; }

    /// <summary>Gets the informers that must be synced before addresses can be assigned.</summary>
    public IEnumerable<IInformer> Required =>
        [Services, Namespaces, Nodes, Configuration.Hosts.EndpointSlices, .. Configuration.All];

    public IEnumerable<IInformer> All =>
        [.. Required, EndpointSlices, SpeakerPods, VipAgents, SpeakerReports, GossipSecret];

    /// <summary>Returns the cached EndpointSlices of a Service.</summary>
    public IEnumerable<EndpointSlice> GetSlices(ServiceName service) =>
        EndpointSlices.Store.Find(ServiceIndex, service.ToString());
}
