using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Health;
using Clarion.Health.Facts;
using Clarion.Health.Layer2;
using Clarion.Inputs;
using Clarion.Ipam;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Hosts;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection;

/// <summary>
/// Computes the decisions that the controller and speakers would make for a snapshot. It runs the same model, allocator
/// and planner as a newly started component without any previous state. These predictions explain and plan. What is
/// actually announced, and whether it works, comes only from <see cref="Health"/>.
/// </summary>
internal sealed class DryRun
{
    /// <summary>
    /// Disables the orphan grace period, so that an address outside all pools is reported as orphaned immediately.
    /// </summary>
    private static readonly TimeSpan NoGracePeriod = TimeSpan.Zero;

    private readonly Dictionary<ServiceName, ServiceView> servicesByName;
    private readonly ILookup<string?, ComponentPod> speakersByNode;
    private readonly Lazy<PlacementInput[]> placementInputs;
    private readonly Lazy<Planner> currentPlan;

    public DryRun(ClusterSnapshot snapshot)
    {
        Snapshot = snapshot;
        Pods = [.. snapshot.ClarionPods.Items.Select(pod => new ComponentPod(pod)).OrderBy(pod => pod.Name)];
        speakersByNode = Speakers.ToLookup(pod => pod.Node);
        // Use the options that the components were started with, so that the CLI reaches the same decisions.
        LoadBalancerClass = snapshot.ClarionPods.Items
            .Select(pod => ComponentContainer.GetOption(pod, "--lb-class")).FirstOrDefault(value => value is not null)
                ?? "";
        var eligibility = EligibilityOptions.FromPods(snapshot.ClarionPods.Items);
        Nodes =
            [.. snapshot.Nodes.Items.Select(node => FactsReader.Read(node, eligibility)).OrderBy(facts => facts.Name)];
        Configuration = ReadConfiguration();
        var requests = snapshot.Services.Items
            .Select(service => (Object: service, Request: ServiceParser.Parse(service))).ToList();
        var outcomes = snapshot.CanComputeAllocation ? Allocate(requests) : [];
        Health = EvaluateHealth(outcomes.Values.OfType<AllocationOutcome>());
        placementInputs = new(() => ReadPlacementInputs(new PlacementInputs(LoadBalancerClass, eligibility), requests));
        currentPlan = new(() => CreatePlanner(placementInputs.Value));
        ServicePods = new ServicePods(snapshot.Services.Items, snapshot.EndpointSlices.Items, snapshot.Workloads);
        var statuses = snapshot.Layer2Statuses.Items.ToLookup(status => FactsReader.GetServiceName(status));
        var byIsManaged = requests.ToLookup(service => ServiceParser.IsManaged(service.Object, LoadBalancerClass));
        UnmanagedServices = [.. byIsManaged[false].Select(service => service.Object)];
        Services =
        [
            .. from service in byIsManaged[true]
               let request = service.Request
               where request.IsLoadBalancer
               orderby request.Name
               select new ServiceView(service.Object, request, Health.Services[request.Name], this)
               {
                   Outcome = outcomes.GetValueOrDefault(request.Name),
                   Statuses = [.. statuses[request.Name]],
                   Slices = snapshot.EndpointSlices.IsLoaded
                       ? ServicePods.GetSlices(service.Object.Metadata.Key)
                       : null,
               },
        ];
        servicesByName = Services.ToDictionary(service => service.Name);
    }

    public ClusterSnapshot Snapshot { get; }

    public Configuration Configuration { get; }

    public ServicePods ServicePods { get; }

    /// <summary>The verdict for each IP. It is derived from the speakers' reports, not predicted.</summary>
    public ClusterHealth Health { get; }

    /// <summary>The controller's allocations. It is empty if the snapshot lacks the data to compute them.</summary>
    public Allocator Allocator { get; } = new(NoGracePeriod);

    /// <summary>
    /// The speakers' placement decisions. It is empty if the snapshot lacks the data to compute them. They are computed
    /// on first use, because most commands do not need them.
    /// </summary>
    public Planner Planner => currentPlan.Value;

    /// <summary>The nodes that the planner regards as ready. Reading them does not place the Services.</summary>
    public IReadOnlySet<NodeName> ReadyNodes => field ??= CreatePlanner([.. ReadNodeInputs()]).ClusterState.ReadyNodes;

    /// <summary>The LoadBalancer Services that Clarion manages, sorted by name.</summary>
    public IReadOnlyList<ServiceView> Services { get; }

    /// <summary>The LoadBalancer Services that have a different load balancer class.</summary>
    public IReadOnlyList<Service> UnmanagedServices { get; }

    /// <summary>
    /// The load balancer class that Clarion handles, or an empty string if it handles Services without a class.
    /// </summary>
    public string LoadBalancerClass { get; }

    /// <summary>The controller and speaker pods, sorted by name.</summary>
    public IReadOnlyList<ComponentPod> Pods { get; }

    /// <summary>The speaker pods that have been scheduled to a node.</summary>
    public IReadOnlyList<ComponentPod> Speakers => [.. Pods.Where(pod => pod is { IsSpeaker: true, Node: not null })];

    /// <summary>
    /// The nodes as the planner sees them, sorted by name. The list is empty if nodes could not be read.
    /// </summary>
    public IReadOnlyList<NodeFacts> Nodes { get; }

    /// <summary>Returns one of <see cref="Services"/> by its name.</summary>
    public ServiceView GetService(ServiceName name) => servicesByName[name];

    /// <summary>Returns the host or subnet that an address belongs to, or null if there is none.</summary>
    public HostAddress? FindHost(IpAddress address) => Configuration.FindHost(address) ?? Allocator.FindHost(address);

    /// <summary>Returns the address counts of an active pool, or null if they cannot be computed.</summary>
    public PoolUsage? FindPoolUsage(string pool) =>
        Allocator.Usage.Cast<PoolUsage?>().FirstOrDefault(usage => usage!.Value.Pool.Value == pool);

    /// <summary>
    /// Explains a Service's layer 2 placement, or returns null if the Service has no computed placement.
    /// </summary>
    public PlacementExplanation? ExplainPlacement(ServiceName name) =>
        Planner.Placements.TryGetValue(name, out var placement)
            ? PlacementExplanation.Create(Planner.ClusterState, name, placement.Owner) : null;

    /// <summary>
    /// Explains which nodes advertise a Service over BGP. Returns null if the Service has no computed placement or
    /// there are no BGP advertisements.
    /// </summary>
    public RouteExplanation? ExplainRoutes(ServiceName name) => Planner.Placements.ContainsKey(name)
        && !Configuration.BgpRules.IsEmpty ? RouteExplanation.Create(Planner.ClusterState, name) : null;

    /// <summary>The Services that have an address. Services that are announced together form one group.</summary>
    public ImmutableArray<PlacedGroup> Groups => PlacedGroup.GetAll(Planner.ClusterState, Planner.Placements);

    /// <summary>Computes the placement that would result from draining a node.</summary>
    public Planner PlanWithout(NodeName node)
    {
        var planner = CreatePlanner([.. placementInputs.Value, CreateOwnersInput(Planner)]);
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
        from node in Health.Nodes.Values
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

    /// <summary>Returns the speaker pod on a node. If there are two, the Ready one is preferred.</summary>
    public ComponentPod? FindSpeaker(string node) => speakersByNode[node].MaxBy(pod => pod.IsReady);

    /// <summary>
    /// Creates the final output section, which lists the failed reads and queries so that partial results do not look
    /// complete.
    /// </summary>
    public Section CreateNotCheckedSection(params IEnumerable<string> additionalErrors) => new TextSection(
        "notChecked",
        [.. Snapshot.ReadErrors.Concat(additionalErrors).Select(error => ((Cell)error).WithTone(Tone.Warning))])
    {
        Title = "Not checked",
    };

    /// <summary>Creates the line that states the limits of a report. It is empty if the report has a problem.</summary>
    public static Section CreateUntestedPathSection(bool hasProblem)
    {
        const string Text = "Routers, firewalls and NetworkPolicies were not tested. To test them, run clarion check.";
        return new TextSection("untestedPath", hasProblem ? [] : [Text]) { IsHumanReadableOnly = true };
    }

    /// <summary>Returns one sentence for each health check that could not be made.</summary>
    public IReadOnlyList<string> GetUncheckedHealth()
    {
        var unknown = Health.Addresses.Values.Where(verdict => verdict.State == HealthState.Unknown).ToList();
        if (!Health.Unchecked.IsEmpty || unknown.Count == 0)
            return Health.Unchecked;
        var example = unknown.MinBy(verdict => verdict.Address)!.Findings[0].Diagnostic.Message;
        return [$"The health of {Cell.FormatCount(unknown.Count, "IP")} is unknown. {example}"];
    }

    /// <summary>Returns the nodes that should advertise a Service over BGP, sorted.</summary>
    public string[] GetAdvertisingNodes(ServiceName name)
    {
        if (Configuration.BgpRules.IsEmpty || !Planner.Placements.ContainsKey(name))
            return [];
        return
        [
            .. RouteExplanation.ExplainNodes(Planner.ClusterState, name)
                .Where(node => node.Reason == NodeReason.Owner).Select(node => node.Node.Value),
        ];
    }

    private ClusterHealth EvaluateHealth(IEnumerable<AllocationOutcome> outcomes)
    {
        var failures = outcomes.Where(outcome => outcome.Reason != AllocationReason.Allocated).ToDictionary(
            outcome => outcome.Service, outcome => outcome.GetFailure()!);
        var input = HealthInputReader.Read(
            Configuration, LoadBalancerClass, Snapshot.Services.Items, Snapshot.EndpointSlices.Items,
            Snapshot.Nodes.Items, [.. Speakers.Select(pod => pod.Object)], Snapshot.Reports.Items);
        return HealthEvaluator.Evaluate(input with
        {
            AllocationFailures = failures,
            DeadEndpointRemovers = HealthInputReader.SelectDeadEndpointRemovers(Snapshot.ClarionPods.Items),
            FrrConfigurations = Snapshot.FrrConfigurations.Items,
            FrrConfigurationsError = Snapshot.FrrConfigurations.Error?.Message,
            ReportsError = Snapshot.Reports.Error?.Message,
            ObjectsError = Snapshot.CanComputePlacement
                ? null
                : "The health of the IPs was not checked, because some resources cannot be read.",
        });
    }

    private Configuration ReadConfiguration() => new ConfigurationTracker().Update(new ConfigurationInput()
    {
        Pools = [.. Snapshot.Pools.Items],
        L2Advertisements = [.. Snapshot.L2Advertisements.Items],
        BgpAdvertisements = [.. Snapshot.BgpAdvertisements.Items],
        BgpPeers = [.. Snapshot.BgpPeers.Items],
        Communities = [.. Snapshot.Communities.Items],
        BfdProfiles = [.. Snapshot.BfdProfiles.Items],
        Legacy = Snapshot.LegacyConfigMaps.Single is { } configMap ? LegacyConfigMap.Read(configMap) : null,
        // Omit the API server's host, because the CLI may reach it at a different address than the components do.
        HostAddresses = HostAddressReader.AddVips(
            HostAddressReader.Read(Snapshot.Nodes.Items, FindApiServerSlice(), apiServerHost: null), Snapshot.Vips),
    });

    private EndpointSlice? FindApiServerSlice() =>
        Snapshot.EndpointSlices.Items.FirstOrDefault(slice => slice.Metadata.Key == EndpointSlice.ApiServerSliceKey);

    private Dictionary<ServiceName, AllocationOutcome?> Allocate(
        IEnumerable<(Service Object, ServiceRequest Request)> services)
    {
        var outbox = new Outbox<AllocationOutcome>();
        AllocatorEvent[] inputs =
        [
            new ConfigurationChanged(Configuration),
            .. from pod in Snapshot.ClarionPods.Items
               let ips = ComponentContainer.GetOption(pod, "--ingress-ips")
               where ips is not null
               select new IngressAddressesReserved(
                   ComponentContainer.GetOption(pod, "--gateway-namespace") ?? Snapshot.Namespace,
                   IpAddress.ParseDistinct(ips.Split(','))),
            .. Snapshot.Namespaces.Items.Select(ns => AllocatorEvents.FromChange(ToAddedChange(ns))),
            .. Snapshot.Reports.Items.Select(NodeNetworkReader.Read),
            .. services.Select(
                service => AllocatorEvents.FromService(service.Object, service.Request, LoadBalancerClass)),
            .. Snapshot.OtherServices.Items.Where(service => service.Spec.ExternalIPs is not null).Select(
                service => AllocatorEvents.FromService(service, ServiceParser.Parse(service), LoadBalancerClass)),
            new Synced(),
        ];
        foreach (var input in inputs)
            Allocator.Handle(input, Instant.Zero, outbox);
        var latestOutcomes = new Dictionary<ServiceName, AllocationOutcome?>();
        foreach (var outcome in outbox.Items)
            latestOutcomes[outcome.Service] = outcome;
        return latestOutcomes;
    }

    private Planner CreatePlanner(PlacementInput[] inputs)
    {
        var planner = new Planner(NoGracePeriod);
        if (Snapshot.CanComputePlacement)
            planner.Handle(inputs, Instant.Zero, new Outbox<ServicePlacement>());
        return planner;
    }

    private IEnumerable<PlacementInput> ReadNodeInputs() =>
    [
        .. Nodes.Select(node => new PlacementInput.NodeUpdated(node)),
        .. Speakers.Select(pod => PlacementInputs.FromChange(ToAddedChange(pod.Object), Snapshot.Timestamp)),
    ];

    private PlacementInput[] ReadPlacementInputs(
        PlacementInputs inputFactory, IEnumerable<(Service Object, ServiceRequest Request)> services)
    {
        PlacementInput[] inputs =
        [
            new PlacementInput.ConfigurationUpdated(Configuration),
            ReportedNetwork.ToPlacementInput(Snapshot.Reports.Items),
            .. ReadNodeInputs(),
            .. Snapshot.EndpointSlices.Items.SelectMany(slice => PlacementInputs.FromChange(ToAddedChange(slice))),
            .. services.Select(service => inputFactory.FromService(service.Object, service.Request)),
        ];
        return [.. inputs, ReadAnnouncers(inputs)];
    }

    /// <summary>Returns the current layer 2 owners. ServiceL2Statuses cover the speakers that do not report.</summary>
    private PlacementInput.AnnouncersUpdated ReadAnnouncers(PlacementInput[] inputs)
    {
        var reported =
            from verdict in Health.Addresses.Values
            where verdict.Layer2Nodes.Length == 1
            select KeyValuePair.Create(verdict.Address, verdict.Layer2Nodes[0]);
        var recorded = FactsReader.ReadAnnouncers(inputs, Snapshot.Layer2Statuses.Items);
        return new PlacementInput.AnnouncersUpdated(recorded.Announcers.SetItems(reported));
    }

    private static ObjectChange<T> ToAddedChange<T>(T item)
        where T : class, IObject => new ObjectChange<T>(item.Metadata.Key, null, item);
}
