using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Inputs;
using Clarion.Ipam;
using Clarion.Ipam.Outcomes;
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
/// What the roles would say about a snapshot: the same model, allocator and planner, as a role that starts now and
/// knows nothing from before.
/// </summary>
internal sealed class DryRun
{
    /// <summary>Nothing is kept for old times' sake: what is in no pool now is said to be in none.</summary>
    private static readonly TimeSpan NoGrace = TimeSpan.Zero;

    private PlacementInput[] placementInputs = [];

    public DryRun(ClusterSnapshot snapshot)
    {
        Snapshot = snapshot;
        Pods = [.. snapshot.OwnPods.Items.Select(pod => new RolePod(pod)).OrderBy(pod => pod.Name)];
        // What the roles were started with, so that this program decides as they do.
        LoadBalancerClass = snapshot.OwnPods.Items
            .Select(pod => RoleContainer.Option(pod, "--lb-class")).FirstOrDefault(value => value is not null) ?? "";
        var eligibility = EligibilityOptions.Of(snapshot.OwnPods.Items);
        Nodes = [.. snapshot.Nodes.Items.Select(node => FactsReader.Read(node, eligibility)).OrderBy(one => one.Name)];
        Configuration = ReadConfiguration();
        var requests = snapshot.Services.Items
            .Select(service => (Object: service, Request: ServiceParser.Parse(service))).ToList();
        var outcomes = snapshot.ShowsAllocation ? Allocate(requests) : [];
        if (snapshot.ShowsPlacement)
            Place(new(LoadBalancerClass, eligibility), requests);
        var slices = snapshot.EndpointSlices.Items.ToLookup(slice => FactsReader.ServiceOf(slice));
        var statuses = snapshot.Layer2Statuses.Items.ToLookup(status => FactsReader.ServiceOf(status));
        var ours = requests.ToLookup(service => ServiceParser.IsOurs(service.Object, LoadBalancerClass));
        OthersServices = [.. ours[false].Select(service => service.Object)];
        Services =
        [
            .. from service in ours[true]
               let request = service.Request
               where request.WantsAddress
               orderby request.Name
               select new ServiceView(service.Object, request)
               {
                   Outcome = outcomes.GetValueOrDefault(request.Name),
                   Placement = Planner.Placements.GetValueOrDefault(request.Name),
                   Statuses = [.. statuses[request.Name]],
                   Routers = RoutersOf(request.Name),
                   Slices = snapshot.EndpointSlices.IsRead ? slices[request.Name] : null,
               },
        ];
    }

    public ClusterSnapshot Snapshot { get; }

    public Configuration Configuration { get; }

    /// <summary>The controller's decisions; it holds nothing where those cannot be worked out.</summary>
    public Allocator Allocator { get; } = new(NoGrace);

    /// <summary>The speakers' decisions; it holds nothing where those cannot be worked out.</summary>
    public Planner Planner { get; } = new(NoGrace);

    /// <summary>All Services of type LoadBalancer that are ours, by name.</summary>
    public IReadOnlyList<ServiceView> Services { get; }

    /// <summary>Services of type LoadBalancer of another class.</summary>
    public IReadOnlyList<Service> OthersServices { get; }

    /// <summary>The class of our Services; empty: those without one.</summary>
    public string LoadBalancerClass { get; }

    /// <summary>Our own pods, by name.</summary>
    public IReadOnlyList<RolePod> Pods { get; }

    /// <summary>The speakers' pods that have a node.</summary>
    public IReadOnlyList<RolePod> Speakers => [.. Pods.Where(pod => pod is { IsSpeaker: true, Node: not null })];

    /// <summary>The nodes as placement sees them, by name; empty where they could not be read.</summary>
    public IReadOnlyList<NodeFacts> Nodes { get; }

    /// <summary>Counters of a pool in force; null where they cannot be worked out.</summary>
    public PoolUsage? UsageOf(string pool) =>
        Allocator.Usage.Cast<PoolUsage?>().FirstOrDefault(usage => usage!.Value.Pool.Value == pool);

    /// <summary>Why a Service is announced where it is; null where that cannot be told.</summary>
    public PlacementExplanation? Explain(ServiceName name) =>
        Planner.Placements.TryGetValue(name, out var placement)
            ? PlacementExplanation.Of(Planner.ClusterState, name, placement.Owner) : null;

    /// <summary>Why a Service is announced by BGP, or is not; null where that cannot be told.</summary>
    public RouteExplanation? ExplainRoutes(ServiceName name) => Planner.Placements.ContainsKey(name)
        && !Configuration.BgpRules.IsEmpty ? RouteExplanation.Of(Planner.ClusterState, name) : null;

    /// <summary>All Services with an address, as they are announced together.</summary>
    public ImmutableArray<PlacedGroup> Groups => PlacedGroup.AllIn(Planner.ClusterState, Planner.Placements);

    /// <summary>What the speakers would decide if a node was drained.</summary>
    public Planner PlanWithout(NodeName node)
    {
        var planner = new Planner(NoGrace);
        planner.Handle([.. placementInputs, OwnersBy(Planner)], Instant.Zero, new());
        if (!planner.ClusterState.Nodes.TryGetValue(node, out var facts))
            return planner;
        planner.Handle([new PlacementInput.NodeSeen(facts with { IsExcluded = true })], Instant.Zero, new());
        // What has no node then has none because of the others, and not because of the label that is none.
        planner.Handle([OwnersBy(planner), new PlacementInput.NodeGone(node)], Instant.Zero, new());
        return planner;
    }

    private static PlacementInput.OwnersHeard OwnersBy(Planner planner)
    {
        var owners = ImmutableDictionary.CreateBuilder<IpAddress, NodeName>();
        foreach (var placement in planner.Placements.Values)
        {
            foreach (var address in placement.Addresses)
                owners[address] = placement.Owner!.Value;
        }

        return new(owners.ToImmutable());
    }

    /// <summary>The speaker's pod of a node; the Ready one where there are two.</summary>
    public RolePod? SpeakerOn(string node) =>
        Pods.Where(pod => pod.IsSpeaker && pod.Node == node).MaxBy(pod => pod.IsReady);

    /// <summary>What could not be read or asked, for the end of an answer: else it would look complete.</summary>
    public Section NotChecked(params IEnumerable<string> more) => new TextSection(
        "notChecked", [.. Snapshot.Gaps.Concat(more).Select(gap => ((Cell)gap).As(Tone.Warning))])
    {
        Title = "Not checked",
    };

    private string[] RoutersOf(ServiceName name) =>
    [
        .. (Configuration.BgpRules.IsEmpty || !Planner.Placements.ContainsKey(name) ? []
                : RouteExplanation.NodesOf(Planner.ClusterState, name))
            .Where(node => node.Reason == NodeReason.Owner).Select(node => node.Node.Value),
    ];

    private Configuration ReadConfiguration() => new ConfigurationTracker().Update(new()
    {
        Pools = [.. Snapshot.Pools.Items],
        L2Advertisements = [.. Snapshot.L2Advertisements.Items],
        BgpAdvertisements = [.. Snapshot.BgpAdvertisements.Items],
        BgpPeers = [.. Snapshot.BgpPeers.Items],
        Communities = [.. Snapshot.Communities.Items],
        BfdProfiles = [.. Snapshot.BfdProfiles.Items],
        Legacy = Snapshot.Legacy.Single is { } map ? LegacyConfigMap.Read(map) : null,
        // Where this program reaches the API server says nothing about where the roles do.
        HostAddresses = HostAddressReader.Read(
            Snapshot.Nodes.Items,
            Snapshot.EndpointSlices.Items.FirstOrDefault(slice => slice.Metadata.Key == EndpointSlice.OfApiServer),
            reachedAt: null),
    });

    private Dictionary<ServiceName, AllocationOutcome?> Allocate(
        IEnumerable<(Service Object, ServiceRequest Request)> services)
    {
        var outbox = new Outbox<AllocationOutcome>();
        AllocatorEvent[] inputs =
        [
            new ConfigurationChanged(Configuration),
            .. Snapshot.Namespaces.Items.Select(space => AllocatorEvents.Of(Seen(space))),
            .. services.Select(service => AllocatorEvents.Of(service.Object, service.Request, LoadBalancerClass)),
            new Synced(),
        ];
        foreach (var input in inputs)
            Allocator.Handle(input, Instant.Zero, outbox);
        var last = new Dictionary<ServiceName, AllocationOutcome?>();
        foreach (var outcome in outbox.Items)
            last[outcome.Service] = outcome;
        return last;
    }

    private void Place(PlacementInputs read, IEnumerable<(Service Object, ServiceRequest Request)> services)
    {
        PlacementInput[] inputs =
        [
            new PlacementInput.ConfigurationSeen(Configuration),
            .. Snapshot.Nodes.Items.Select(node => read.Of(Seen(node))),
            .. Pods.Where(pod => pod.IsSpeaker).Select(pod => PlacementInputs.Of(Seen(pod.Object), Snapshot.Taken)),
            .. Snapshot.EndpointSlices.Items.SelectMany(slice => PlacementInputs.Of(Seen(slice))),
            .. services.Select(service => read.Of(service.Object, service.Request)),
        ];
        placementInputs = [.. inputs, FactsReader.Announcers(inputs, Snapshot.Layer2Statuses.Items)];
        Planner.Handle(placementInputs, Instant.Zero, new());
    }

    private static ObjectChange<T> Seen<T>(T present)
        where T : class, IObject => new(present.Metadata.Key, null, present);
}
