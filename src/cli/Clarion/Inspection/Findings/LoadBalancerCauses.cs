using Clarion.Health;
using Clarion.Health.Bgp;
using Clarion.Health.General;
using Clarion.Health.Layer2;
using Clarion.Ipam.Reasons;
using Clarion.Model.Advertisements;
using Clarion.Model.Pools;
using Clarion.Model.Validation;
using Clarion.Placement.Reasons;

namespace Clarion.Inspection.Findings;

/// <summary>Traces the findings of the load balancer back to the findings that cause them.</summary>
/// <param name="findings">All findings, among which the causes are searched.</param>
internal sealed class LoadBalancerCauses(ClusterView cluster, IReadOnlyList<Diagnostic> findings)
{
    private const string PoolKind = "IPAddressPool";

    private readonly ILookup<string, Diagnostic> findingsByKind = findings.ToLookup(finding => finding.Subject.Kind);

    private readonly Dictionary<ObjectId, ServiceView> services =
        cluster.Services.ToDictionary(service => service.Name.ToObjectId());

    /// <summary>Returns the direct cause of a finding, or null if it must be fixed on its own object.</summary>
    public Diagnostic? FindCause(Diagnostic finding) => services.TryGetValue(finding.Subject, out var service)
        ? FindAllocationCause(finding, service) ?? FindAnnouncementCause(finding, service)
        : FindConfigurationCause(finding);

    private Diagnostic? FindAllocationCause(Diagnostic finding, ServiceView service) => finding.Code switch
    {
        nameof(PlacementReason.NoAddress) =>
            Find("Deployment", nameof(FindingReason.ControllerNotReady))
                ?? Find("Lease", nameof(FindingReason.ControllerNotReady))
                ?? Find("Namespace", nameof(FindingReason.NotInstalled)),
        nameof(PlacementReason.IpNotAllowed) => ServiceFindings.CheckAssignedAddresses(service),
        nameof(AllocationReason.NoPools) =>
            FindMisplaced(PoolKind) ?? FindMisplaced("ConfigMap") ?? finding with { Subject = new(PoolKind, "") },
        nameof(AllocationReason.UnknownPool) =>
            Find(PoolKind, nameof(ValidationReason.NamespaceNotWatched), service.Request.RequestedPool?.Value),
        nameof(AllocationReason.PoolInvalid) => FindError(FindInvalidPool(service))
            ?? findingsByKind["ConfigMap"].FirstOrDefault(other => other.IsError),
        nameof(AllocationReason.PoolExhausted) when FindFullPool(service) is { } pool =>
            finding with { Subject = new ObjectId(PoolKind, pool.Value) },
        nameof(AllocationReason.NoMatchingPool) when cluster.Configuration.Pools is [var onlyPool] =>
            finding with { Subject = new ObjectId(PoolKind, onlyPool.Name.Value) },
        _ => null,
    };

    private Diagnostic? FindAnnouncementCause(Diagnostic finding, ServiceView service) => finding.Code switch
    {
        nameof(PlacementReason.NoSpeaker) => Find("DaemonSet", nameof(FindingReason.NoSpeakers))
            ?? Find("DaemonSet", nameof(FindingReason.NoNodeCanAnnounce))
            ?? Find("Namespace", nameof(FindingReason.NotInstalled))
            ?? FindUnreadySpeaker(service),
        nameof(PlacementReason.NodeNetworkUnavailable) or nameof(PlacementReason.NodeLabeledExcludeBalancers)
            or nameof(PlacementReason.NodeOutOfService) or nameof(PlacementReason.NodeCordoned) =>
            Find("DaemonSet", nameof(FindingReason.NoNodeCanAnnounce)),
        nameof(PlacementReason.NoListedInterface) =>
            FindInVerdict(service, other => other.Code == nameof(Layer2HealthReason.InterfaceUnusable)),
        nameof(PlacementReason.NoMatchingAdvertisement) => FindMissingAdvertisement(service),
        nameof(PlacementReason.NoPeer) => FindMissingPeer(service),
        nameof(HealthReason.SessionDown) or nameof(HealthReason.RouteNotSent) => FindInVerdict(
            service, other => other is { Subject.Kind: "BGPPeer", Rank: CauseRank.Session, Diagnostic.IsError: true }),
        _ => null,
    };

    private Diagnostic? FindConfigurationCause(Diagnostic finding) => finding.Code switch
    {
        nameof(ValidationReason.UnannouncedPool) =>
            FindMisplaced("L2Advertisement") ?? FindMisplaced("BGPAdvertisement") ?? FindUnknownPool(),
        nameof(ValidationReason.UnknownReference) when finding.Related.Kind == PoolKind =>
            Find(PoolKind, nameof(ValidationReason.NamespaceNotWatched), finding.Related.Name),
        nameof(FindingReason.NoNodeCanAnnounce) => FindNodeObstacle(finding),
        nameof(BgpHealthReason.SettingIgnored) => FindBgpCause(finding.Subject),
        _ => null,
    };

    private Diagnostic? FindNodeObstacle(Diagnostic finding) => finding.Related.Kind switch
    {
        "Pod" => Find("DaemonSet", nameof(FindingReason.SpeakerNotReady)),
        "L2Advertisement" or "BGPAdvertisement" =>
            Find(finding.Related.Kind, nameof(FindingReason.NoNodeSelected), finding.Related.Name),
        _ => null,
    };

    /// <summary>Finds the speaker that is missing or not Ready on a node that could announce the Service.</summary>
    private Diagnostic? FindUnreadySpeaker(ServiceView service) => (
        from node in cluster.ExplainPlacement(service)?.Nodes ?? []
        where node.Reason == NodeReason.SpeakerNotReady
        let pod = cluster.FindSpeaker(node.Node.Value)
        select Find(pod is null ? "DaemonSet" : "Pod", nameof(FindingReason.SpeakerNotReady), pod?.Name))
        .FirstOrDefault(cause => cause is not null);

    private Diagnostic? FindMissingAdvertisement(ServiceView service)
    {
        var (pool, rules) = GetAdvertisements(service);
        if (rules.Count == 0)
            return pool is null ? null : Find(PoolKind, nameof(ValidationReason.UnannouncedPool), pool);
        return rules.Select(rule => Find(ConfigurationFindings.GetId(rule), nameof(FindingReason.NoNodeSelected)))
            .FirstOrDefault(cause => cause is not null);
    }

    private Diagnostic? FindMissingPeer(ServiceView service) => GetAdvertisements(service).Rules.OfType<BgpRule>()
        .Select(FindNoticeWithoutPeer).FirstOrDefault(cause => cause is not null);

    /// <summary>Explains why an advertisement has no peer, or why a peer has no advertisement.</summary>
    private Diagnostic? FindBgpCause(ObjectId subject)
    {
        var rules = cluster.Configuration.BgpRules;
        if (subject.Kind == "BGPPeer" && !rules.Any(rule => rule.SelectsPeer(subject.Name)))
        {
            return rules.IsEmpty
                ? Find(PoolKind, nameof(ValidationReason.UnannouncedPool))
                : rules.Select(FindNoticeWithoutPeer).FirstOrDefault(cause => cause is not null);
        }

        var lacksPeer = subject.Kind == "BGPAdvertisement" && cluster.Configuration.Peers.IsEmpty;
        return lacksPeer ? findingsByKind["BGPPeer"].FirstOrDefault(other => other.IsError) : null;
    }

    private Diagnostic? FindNoticeWithoutPeer(BgpRule rule) =>
        cluster.Configuration.Peers.Any(peer => rule.SelectsPeer(peer.Name))
            ? null
            : Find(ConfigurationFindings.GetId(rule), nameof(BgpHealthReason.SettingIgnored));

    /// <summary>Returns the name of the Service's pool, and the advertisements that select that pool.</summary>
    private (string? Pool, List<AdvertisementRule> Rules) GetAdvertisements(ServiceView service)
    {
        var request = service.Request;
        if (!service.HasAddress
            || cluster.Configuration.FindPool(request.AssignedAddresses[0], request.RecordedPool) is not { } pool)
            return (null, []);
        var rules = ConfigurationFindings.GetAdvertisements(cluster);
        return (pool.Name.Value, rules.FindAll(rule => rule.SelectsPool(pool.Name, pool.Labels)));
    }

    /// <summary>Finds an advertisement that lists only missing pools, which is usually a misspelling.</summary>
    private Diagnostic? FindUnknownPool() => findingsByKind["L2Advertisement"]
        .Concat(findingsByKind["BGPAdvertisement"])
        .Where(other => other is { Code: nameof(ValidationReason.UnknownReference), Related.Kind: PoolKind })
        .FirstOrDefault(other => !ConfigurationFindings.GetAdvertisements(cluster).Exists(rule =>
            ConfigurationFindings.GetId(rule) == other.Subject
            && cluster.Configuration.Pools.Any(pool => rule.SelectsPool(pool.Name, pool.Labels))));

    private ObjectId FindInvalidPool(ServiceView service)
    {
        var request = service.Request;
        var pool = request.RequestedPool ?? cluster.Configuration.FrozenPools.FirstOrDefault(
            frozen => request.RequestedAddresses.All(ip => frozen.Ranges.Any(range => range.Contains(ip))))?.Name;
        return new ObjectId(PoolKind, pool?.Value ?? "");
    }

    /// <summary>Returns the pool that a Service waits for, or null if its message has to name several.</summary>
    private PoolName? FindFullPool(ServiceView service)
    {
        var pools = cluster.Configuration.Pools.Select(pool => pool.Name)
            .Where(name => cluster.FindPoolStatus(name) is not { PendingServices: 0 }).ToList();
        return service.Request.RequestedPool ?? (pools is [var onlyPool] ? onlyPool : null);
    }

    private static Diagnostic? FindInVerdict(ServiceView service, Func<HealthFinding, bool> matches) =>
        service.Health.Findings.FirstOrDefault(matches)?.Diagnostic;

    private Diagnostic? FindMisplaced(string kind) => Find(kind, nameof(ValidationReason.NamespaceNotWatched));

    private Diagnostic? FindError(ObjectId subject) =>
        findingsByKind[subject.Kind].FirstOrDefault(other => other.Subject == subject && other.IsError);

    private Diagnostic? Find(ObjectId subject, string code) => Find(subject.Kind, code, subject.Name);

    /// <param name="name">The name of the object, or null for any object of the kind.</param>
    private Diagnostic? Find(string kind, string code, string? name = null) => findingsByKind[kind]
        .FirstOrDefault(other => other.Code == code && (name is null || other.Subject.Name == name));
}
