using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Health;
using Clarion.Health.Facts;
using Clarion.Inputs;
using Clarion.Model.Hosts;
using Clarion.Model.Pools;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Placement.Layer2;

namespace Clarion.Inspection;

/// <summary>
/// Shows what the controller and the speakers have decided. The controller records its decisions in the status of the
/// Services and pools, and the speakers record theirs in SpeakerReports. The view neither allocates nor places an IP.
/// </summary>
internal sealed class ClusterView
{
    private readonly Dictionary<ServiceName, ServiceView> servicesByName;
    private readonly ILookup<string?, ComponentPod> speakersByNode;
    private readonly ClusterState placementFacts;

    public ClusterView(ClusterSnapshot snapshot)
    {
        Snapshot = snapshot;
        Pods = [.. snapshot.ClarionPods.Items.Select(pod => new ComponentPod(pod)).OrderBy(pod => pod.Name)];
        speakersByNode = Speakers.ToLookup(pod => pod.Node);
        LoadBalancerClass = snapshot.ClarionPods.Items
            .Select(pod => ComponentContainer.GetOption(pod, "--lb-class")).FirstOrDefault(value => value is not null)
                ?? "";
        Configuration = ReadConfiguration();
        var input = ReadHealthInput();
        placementFacts = input.Cluster;
        Nodes = [.. placementFacts.Nodes.Values];
        Health = HealthEvaluator.Evaluate(input);

        ServicePods = new ServicePods(snapshot.Services.Items, snapshot.EndpointSlices.Items, snapshot.Workloads);
        var statuses = snapshot.Layer2Statuses.Items.ToLookup(status => FactsReader.GetServiceName(status));
        UnmanagedServices =
        [
            .. snapshot.Services.Items.Where(
                service => snapshot.IsProxyOnly || !ServiceParser.IsManaged(service, LoadBalancerClass)
                    || IsLeftToCilium(service)),
        ];
        Services =
        [
            .. from service in input.Services
               let name = service.Request.Name
               orderby name
               select new ServiceView(service.Resource, service.Request, Health.Services[name], this)
               {
                   Statuses = [.. statuses[name]],
                   Slices = snapshot.EndpointSlices.IsLoaded ? service.Slices : null,
               },
        ];
        servicesByName = Services.ToDictionary(service => service.Name);
    }

    public ClusterSnapshot Snapshot { get; }

    public Configuration Configuration { get; }

    public ServicePods ServicePods { get; }

    /// <summary>The verdict for each IP, which follows from the speakers' reports.</summary>
    public ClusterHealth Health { get; }

    /// <summary>The layer 2 owner of each IP for which exactly one node reports replying.</summary>
    public IEnumerable<KeyValuePair<IpAddress, NodeName>> Owners =>
        from verdict in Health.Addresses.Values
        where verdict.Layer2Nodes.Length == 1
        select KeyValuePair.Create(verdict.Address, verdict.Layer2Nodes[0]);

    /// <summary>The facts that explain an announcement, with the reported owners and the running speakers.</summary>
    public ClusterState State => field ??= CreateState();

    /// <summary>The LoadBalancer Services that Clarion manages, sorted by name.</summary>
    public IReadOnlyList<ServiceView> Services { get; }

    /// <summary>The LoadBalancer Services that have a different load balancer class, or are left to Cilium.</summary>
    public IReadOnlyList<Service> UnmanagedServices { get; }

    /// <summary>
    /// The load balancer class that Clarion handles, or an empty string if it handles Services without a class.
    /// </summary>
    public string LoadBalancerClass { get; }

    /// <summary>The controller and speaker pods, sorted by name.</summary>
    public IReadOnlyList<ComponentPod> Pods { get; }

    /// <summary>The speaker pods that have been scheduled to a node.</summary>
    public IReadOnlyList<ComponentPod> Speakers => [.. Pods.Where(pod => pod is { IsSpeaker: true, Node: not null })];

    /// <summary>The nodes, sorted by name. The list is empty if they could not be read.</summary>
    public IReadOnlyList<NodeFacts> Nodes { get; }

    /// <summary>Returns one of <see cref="Services"/> by its name.</summary>
    public ServiceView GetService(ServiceName name) => servicesByName[name];

    /// <summary>Returns whether Clarion would manage a Service, if Cilium had not assigned its IP.</summary>
    public bool IsLeftToCilium(Service service) =>
        CiliumAddresses.AreInStatus(service) && !Snapshot.IsProxyOnly
        && ServiceParser.IsManaged(service, LoadBalancerClass)
        && CiliumAddresses.IsLeftToCilium(ServiceParser.Parse(service), Configuration);

    /// <summary>Returns the host or subnet that an address belongs to, or null if there is none.</summary>
    public HostAddress? FindHost(IpAddress address)
    {
        var reported = Snapshot.Reports.Items.SelectMany(report => HostAddressReader.ReadReport(report));
        var matches = Configuration.HostAddresses.Concat(reported).Where(host => host.Address == address);
        return HostAddress.Find(HostAddress.Merge(matches), address);
    }

    /// <summary>Returns the status that the controller has written to a pool, or null if there is none.</summary>
    public IPAddressPoolStatus? FindPoolStatus(PoolName pool) =>
        Snapshot.Pools.Items.FirstOrDefault(item => item.Metadata.Name == pool.Value)?.Status;

    /// <summary>Returns whether the controller uses the last valid version of an invalid pool.</summary>
    public bool IsStillActive(FrozenPool pool) =>
        FindPoolStatus(pool.Name)?.Conditions?.Any(condition => condition.Type == ConditionTypes.Exhausted) == true;

    /// <summary>Explains which nodes can own a Service's IPs, or returns null if that is unknown.</summary>
    public PlacementExplanation? ExplainPlacement(ServiceView service) =>
        CanExplain(service.Name) ? PlacementExplanation.Create(State, service.Name, service.Owner) : null;

    /// <summary>
    /// Explains which nodes can advertise a Service over BGP. Returns null if that is unknown or there are no BGP
    /// advertisements.
    /// </summary>
    public RouteExplanation? ExplainRoutes(ServiceName name) =>
        CanExplain(name) && !Configuration.BgpRules.IsEmpty ? RouteExplanation.Create(State, name) : null;

    /// <summary>Returns a sentence if the recorded IPs and pool usage may be out of date, or nothing.</summary>
    public IEnumerable<string> DescribeMissingController()
    {
        if (Snapshot is { ClarionPods.IsLoaded: true, IsProxyOnly: false }
            && !Pods.Any(pod => pod is { IsSpeaker: false, IsReady: true }))
            yield return "No controller is Ready, so the IPs and the pool usage are its last recorded decisions.";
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

    private bool CanExplain(ServiceName name) => Snapshot.IsComplete && placementFacts.Services.ContainsKey(name);

    private ClusterState CreateState()
    {
        var readyNodes =
            from node in Health.Nodes.Values
            where node.State is ReportState.Current or ReportState.Missing or ReportState.Outdated or ReportState.Stale
            select node.Name;
        var owners = new PlacementInput.OwnersUpdated(Owners.ToSnapshotDictionary());
        return placementFacts.With([owners]).WithReadyNodes([.. readyNodes], []);
    }

    private HealthInput ReadHealthInput()
    {
        var services = Snapshot.IsProxyOnly ? [] : Snapshot.Services.Items;
        var input = HealthInputReader.Read(
            Configuration, LoadBalancerClass, services, Snapshot.EndpointSlices.Items,
            Snapshot.Nodes.Items, [.. Speakers.Select(pod => pod.Object)], Snapshot.Reports.Items);
        return input.At(Snapshot.Timestamp) with
        {
            AllocationFailures = input.Services.Select(service => ServiceView.FindAllocationFailure(service.Resource))
                .OfType<Diagnostic>()
                .ToDictionary(failure => new ServiceName(failure.Subject.Namespace, failure.Subject.Name)),
            DeadEndpointRemovers = HealthInputReader.SelectDeadEndpointRemovers(Snapshot.ClarionPods.Items),
            FrrConfigurations = Snapshot.FrrConfigurations.Items,
            FrrConfigurationsError = Snapshot.FrrConfigurations.Error?.Message,
            CiliumPools = [.. Snapshot.CiliumPools.Items.Select(pool => pool.Metadata.Name)],
            ReportsError = Snapshot.Reports.Error?.Message,
            ObjectsError = Snapshot.IsComplete
                ? null
                : "The health of the IPs was not checked, because some resources cannot be read.",
        };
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
}
