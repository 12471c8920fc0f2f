using Clarion.Api.Meta;
using Clarion.Health.Facts;
using Clarion.Health.Layer2;
using Clarion.Inputs;
using Clarion.Ipam;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Services;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Planning;

/// <summary>
/// Predicts what a newly started controller and speakers would decide. Only <c>migrate</c>, <c>validate</c> and
/// <c>drain</c> use it, because they ask about a cluster that does not exist yet.
/// </summary>
internal sealed class DryRun(ClusterView cluster)
{
    /// <summary>
    /// Disables the orphan grace period, so that an address outside all pools is reported as orphaned immediately.
    /// </summary>
    private static readonly TimeSpan NoGracePeriod = TimeSpan.Zero;

    private readonly ClusterSnapshot snapshot = cluster.Snapshot;

    /// <summary>The placement of the assigned IPs. It is empty if the snapshot lacks the data to compute it.</summary>
    public Planner Planner => field ??= CreatePlanner(Inputs);

    private PlacementInput[] Inputs => field ??= ReadPlacementInputs();

    /// <summary>
    /// Returns the outcome for each Service that is not left to Cilium, or none if the snapshot lacks the data.
    /// </summary>
    public Dictionary<ServiceName, AllocationOutcome> Allocate() => Allocate(new Allocator(NoGracePeriod));

    /// <inheritdoc cref="Allocate()"/>
    /// <param name="allocator">A new allocator, which holds the usage of the pools afterward.</param>
    internal Dictionary<ServiceName, AllocationOutcome> Allocate(Allocator allocator)
    {
        if (!snapshot.HasServicesAndPools)
            return [];
        var externalUses = snapshot.OtherServices.Items.Where(service => service.Spec.ExternalIPs is not null);
        AllocatorEvent[] inputs =
        [
            new ConfigurationChanged(cluster.Configuration),
            .. from pod in snapshot.ClarionPods.Items
               let ips = ComponentContainer.GetOption(pod, "--ingress-ips")
               where ips is not null
               select new IngressAddressesReserved(
                   ComponentContainer.GetOption(pod, "--gateway-namespace") ?? snapshot.Namespace,
                   IpAddress.ParseDistinct(ips.Split(','))),
            .. snapshot.Namespaces.Items.Select(ns => AllocatorEvents.FromChange(ToAddedChange(ns))),
            .. snapshot.Reports.Items.Select(NodeNetworkReader.Read),
            .. snapshot.Services.Items.Concat(externalUses).Select(service =>
                AllocatorEvents.FromService(service, ServiceParser.Parse(service), cluster.LoadBalancerClass)),
            new Synced(),
        ];

        var outbox = new Outbox<AllocationOutcome>();
        foreach (var input in inputs)
            allocator.Handle(input, Instant.Zero, outbox);

        var latestOutcomes = new Dictionary<ServiceName, AllocationOutcome>();
        foreach (var outcome in outbox.Items)
            latestOutcomes[outcome.Service] = outcome;
        return latestOutcomes.Where(entry => entry.Value.Reason != AllocationReason.AssignedByCilium).ToDictionary();
    }

    /// <summary>Returns the nodes that would advertise a Service over BGP, sorted.</summary>
    public string[] GetAdvertisingNodes(ServiceName name)
    {
        if (cluster.Configuration.BgpRules.IsEmpty || !Planner.Placements.ContainsKey(name))
            return [];

        return
        [
            .. RouteExplanation.ExplainNodes(Planner.ClusterState, name)
                .Where(node => node.Reason == NodeReason.Owner).Select(node => node.Node.Value),
        ];
    }

    /// <summary>Computes the placement that would result from draining a node.</summary>
    public Planner PlanWithout(NodeName node)
    {
        var planner = CreatePlanner([.. Inputs, CreateOwnersInput(Planner)]);
        if (!planner.ClusterState.Nodes.TryGetValue(node, out var facts))
            return planner;
        var failures = GetFailedNodes().Where(name => name != node)
            .Select(name => new PlacementInput.NodeRemoved(name));
        planner.Handle([.. failures, new PlacementInput.NodeUpdated(facts with { IsExcluded = true })], Instant.Zero,
            new Outbox<ServicePlacement>());
        // Remove the node as well. Otherwise the simulated exclusion label would be reported as the reason why a
        // Service is unannounced.
        planner.Handle([CreateOwnersInput(planner), new PlacementInput.NodeRemoved(node)], Instant.Zero,
            new Outbox<ServicePlacement>());
        return planner;
    }

    /// <summary>Returns the nodes that cannot take over an IP, even if Kubernetes lists them as Ready.</summary>
    public IEnumerable<NodeName> GetFailedNodes() =>
        from node in cluster.Health.Nodes.Values
        where node.State is ReportState.NodeDead or ReportState.SpeakerStopped || node.IsCutOff
        orderby node.Name
        select node.Name;

    private static PlacementInput.OwnersUpdated CreateOwnersInput(Planner planner)
    {
        var owners = new Dictionary<IpAddress, NodeName>();
        foreach (var placement in planner.Placements.Values)
        {
            foreach (var address in placement.Addresses)
                owners[address] = placement.Owner!.Value;
        }

        return new PlacementInput.OwnersUpdated(owners.ToSnapshotDictionary());
    }

    private Planner CreatePlanner(PlacementInput[] inputs)
    {
        var planner = new Planner(NoGracePeriod);
        if (snapshot.IsComplete)
            planner.Handle(inputs, Instant.Zero, new Outbox<ServicePlacement>());
        return planner;
    }

    private PlacementInput[] ReadPlacementInputs()
    {
        var converter = new PlacementInputs(cluster.LoadBalancerClass, default);
        PlacementInput[] inputs =
        [
            new PlacementInput.ConfigurationUpdated(cluster.Configuration),
            ReportedNetwork.ToPlacementInput(snapshot.Reports.Items),
            .. cluster.Nodes.Select(node => new PlacementInput.NodeUpdated(node)),
            .. cluster.Speakers.Select(
                pod => PlacementInputs.FromChange(ToAddedChange(pod.Object), snapshot.Timestamp)),
            .. snapshot.EndpointSlices.Items.SelectMany(slice => PlacementInputs.FromChange(ToAddedChange(slice))),
            .. snapshot.Services.Items.Select(service => converter.FromService(service, ServiceParser.Parse(service))),
        ];

        // ServiceL2Statuses cover the speakers that do not report, such as MetalLB's.
        var recorded = FactsReader.ReadAnnouncers(inputs, snapshot.Layer2Statuses.Items);
        return [.. inputs, new PlacementInput.AnnouncersUpdated(recorded.Announcers.SetItems(cluster.Owners))];
    }

    private static ObjectChange<T> ToAddedChange<T>(T item)
        where T : class, IObject => new ObjectChange<T>(item.Metadata.Key, null, item);
}
