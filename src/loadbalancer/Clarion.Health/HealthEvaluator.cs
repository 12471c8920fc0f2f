using Clarion.Api.Reports;
using Clarion.Health.Addresses;
using Clarion.Health.Bgp;
using Clarion.Health.Facts;
using Clarion.Health.Flows;
using Clarion.Health.General;
using Clarion.Health.Layer2;
using Clarion.Health.Membership;
using Clarion.Model.Services;
using Clarion.Placement.Cluster;

namespace Clarion.Health;

/// <summary>
/// Turns the Kubernetes objects and the speakers' reports into a verdict for each load balancer IP. Conditions, Events,
/// metrics and the CLI all show this verdict.
/// </summary>
/// <remarks>
/// <list type="number">
/// <item><see cref="ObservedCluster"/> decides which reports are current and indexes them.</item>
/// <item>The rules of each area check the cluster, each Service and each IP.</item>
/// <item>The strongest effect among the findings of an IP determines its state.</item>
/// </list>
/// </remarks>
public sealed class HealthEvaluator
{
    /// <summary>
    /// The maximum number of cluster findings in the verdict of one IP. A problem that every node has would otherwise
    /// be repeated for every pair of node and IP.
    /// </summary>
    private const int MaxClusterFindingsPerAddress = 10;

    private static readonly ImmutableArray<HealthRules> Rules =
    [
        new NetworkRules(),
        new AnnouncementRules(),
        new EndpointRules(),
        new DeadEndpointRules(),
        new SpeakerRules(),
        new PortRules(),
        new ServiceRules(),
        new AddressRules(),
        new Layer2Rules(),
        new NodeResponderRules(),
        new MembershipRules(),
        new BlockedTrafficRules(),
        new BgpRules(),
        new BgpConfigurationRules(),
        new BgpLayoutRules(),
        new FlowHealthRules(),
    ];

    private readonly ObservedCluster cluster;
    private readonly SortedSet<string> uncheckedItems = new(StringComparer.Ordinal);
    private readonly AnnouncementIndex announcements;
    private readonly ImmutableArray<HealthFinding> clusterFindings = [];
    private readonly ImmutableArray<HealthFinding> findingsThatAffectAddresses;

    /// <summary>Checks the nodes and the configuration. The result is reused for every evaluated Service.</summary>
    public HealthEvaluator(HealthInput input)
    {
        cluster = new ObservedCluster(input);
        announcements = new AnnouncementIndex(cluster);
        if (cluster.Input.ObjectsError is { } error)
            uncheckedItems.Add(error);
        else
            clusterFindings = Sort(RunRules(rules => rules.CheckCluster(cluster), []).Select(SetNodeSubject));
        findingsThatAffectAddresses = clusterFindings.RemoveAll(finding => finding.Affects is null);
    }

    /// <summary>Evaluates the health of every IP. The result depends only on the input.</summary>
    public static ClusterHealth Evaluate(HealthInput input) =>
        new HealthEvaluator(input).EvaluateServices(input.Services, input.Cluster);

    /// <summary>Replaces the current report of a live node, unless more than its announced IPs have changed.</summary>
    /// <returns>The IPs whose verdicts may have changed, or null if the report requires a new evaluator.</returns>
    public IReadOnlyList<IpAddress>? TryUpdateAnnouncements(SpeakerReport report)
    {
        var name = new NodeName(report.Metadata.Name);
        return cluster.NodesByName.TryGetValue(name, out var node) && !cluster.Lag.HasFailed(name)
            ? announcements.TryUpdate(node, report)
            : null;
    }

    /// <summary>Evaluates some Services and their IPs.</summary>
    /// <param name="managedServices">The Services, including all that share an IP with one of them.</param>
    /// <param name="state">The placement facts of the input, together with those of the Services.</param>
    public ClusterHealth EvaluateServices(IEnumerable<ManagedService> managedServices, ClusterState state)
    {
        var observed = cluster.ObserveServices(managedServices, state);
        var serviceFindings = observed.ToDictionary(service => service.Name, FindServiceFindings);
        var addresses = announcements.GetAddresses(observed)
            .ToDictionary(address => address.Address, address => EvaluateAddress(address, serviceFindings));
        var services = observed.ToDictionary(
            service => service.Name, service => EvaluateService(service, serviceFindings[service.Name], addresses));
        return new ClusterHealth(addresses, services, cluster.NodesByName, clusterFindings, [.. uncheckedItems]);
    }

    /// <summary>
    /// Sorts findings by effect and then by root cause. The effects that do not change the state count as equal, and
    /// equal findings keep their order.
    /// </summary>
    internal static ImmutableArray<HealthFinding> Sort(IEnumerable<HealthFinding> findings) =>
    [
        .. findings
            .OrderByDescending(
                finding => finding.Effect < DiagnosticEffect.Unverified ? DiagnosticEffect.None : finding.Effect)
            .ThenBy(finding => finding.Rank),
    ];

    private ImmutableArray<HealthFinding> FindServiceFindings(ObservedService service)
    {
        var findings = RunRules(rules => rules.CheckService(service, cluster), service.Request.AssignedAddresses);
        return [.. findings.Select(finding => SetSubject(finding with { Service = service.Name }, service.Name))];
    }

    private AddressHealth EvaluateAddress(
        AddressFacts address, Dictionary<ServiceName, ImmutableArray<HealthFinding>> serviceFindings)
    {
        ImmutableArray<ServiceName> services = [.. address.Services.Select(service => service.Name)];
        var findings = FindAddressFindings(address, services, serviceFindings);
        var state = findings.IsEmpty
            ? HealthState.Announced
            : Combine([.. services.Select(service => GetState(SelectForService(findings, service)))]);
        return new AddressHealth(
            address.Address, state, findings, services, address.Layer2Nodes, address.BgpNodes)
        {
            IsInService = Layer2Rules.IsInService(address, cluster),
        };
    }

    private ImmutableArray<HealthFinding> FindAddressFindings(
        AddressFacts address,
        ImmutableArray<ServiceName> services,
        Dictionary<ServiceName, ImmutableArray<HealthFinding>> serviceFindings)
    {
        var findings = new List<HealthFinding>();
        foreach (var service in services)
            findings.AddRange(serviceFindings[service]);

        var ownFindings = cluster.Input.ObjectsError is null
            ? RunRules(rules => rules.CheckAddress(address, cluster), [address.Address])
            : [SpeakerRules.CreateObjectsUnreadable(address)];
        foreach (var finding in ownFindings)
            findings.Add(SetSubject(finding with { Address = address.Address }, finding.Service ?? services[0]));

        findings.AddRange(findingsThatAffectAddresses.Where(finding => finding.Affects!(address))
            .Take(MaxClusterFindingsPerAddress));
        return findings.Count == 0 ? [] : Sort(findings);
    }

    private ServiceHealth EvaluateService(
        ObservedService service,
        ImmutableArray<HealthFinding> ownFindings,
        Dictionary<IpAddress, AddressHealth> addresses)
    {
        ImmutableArray<AddressHealth> verdicts =
            [.. service.Request.AssignedAddresses.Select(address => addresses[address])];
        var plan = cluster.Flows.Plans.GetValueOrDefault(service.Name);
        if (!verdicts.IsEmpty && verdicts.All(verdict => verdict.Findings.IsEmpty))
        {
            return new ServiceHealth(service.Name, HealthState.Announced, [], verdicts)
            {
                Flows = FlowHealth.Create(plan, []),
            };
        }

        var findings = verdicts.Select(verdict => SelectForService(verdict.Findings, service.Name).ToList()).ToList();
        var state = verdicts.IsEmpty ? HealthState.Down : Combine([.. findings.Select(GetState)]);
        var allFindings = Sort(ownFindings.Union(findings.SelectMany(list => list)));
        return new ServiceHealth(service.Name, state, allFindings, verdicts)
        {
            Flows = FlowHealth.Create(plan, allFindings),
        };
    }

    /// <summary>Runs one check of every area, and sets aside the findings about checks that were not made.</summary>
    /// <param name="checkedAddresses">The IPs that the check concerns. Their pool can acknowledge a notice.</param>
    private List<HealthFinding> RunRules(
        Func<HealthRules, IEnumerable<HealthFinding>> check, ImmutableArray<IpAddress> checkedAddresses)
    {
        var findings = new List<HealthFinding>();
        foreach (var rules in Rules)
        {
            foreach (var finding in check(rules))
            {
                if (finding.Effect == DiagnosticEffect.NotChecked)
                    uncheckedItems.Add(finding.Diagnostic.Message);
                else if (PoolAcknowledgments.Apply(finding, cluster.Configuration, checkedAddresses) is { } shown)
                    findings.Add(shown);
            }
        }

        return findings;
    }

    private static HealthFinding SetNodeSubject(HealthFinding finding)
    {
        if (!finding.Subject.IsEmpty)
            return finding;
        var subject = finding.Node is { } node ? new ObjectId("Node", node.Value) : new ObjectId("Cluster", "");
        return finding with { Subject = subject };
    }

    private static HealthFinding SetSubject(HealthFinding finding, ServiceName service) =>
        finding.Subject.IsEmpty ? finding with { Subject = service.ToObjectId() } : finding;

    private static IEnumerable<HealthFinding> SelectForService(
        ImmutableArray<HealthFinding> findings, ServiceName service) =>
        findings.Where(finding => finding.Service is null || finding.Service == service);

    private static HealthState GetState(IEnumerable<HealthFinding> findings) =>
        findings.Max(finding => (DiagnosticEffect?)finding.Effect) switch
        {
            DiagnosticEffect.Down => HealthState.Down,
            DiagnosticEffect.Degraded => HealthState.Degraded,
            DiagnosticEffect.Unknown => HealthState.Unknown,
            DiagnosticEffect.Unverified => HealthState.Unverified,
            _ => HealthState.Announced,
        };

    /// <summary>
    /// Combines the states of the Services that share an IP, or of the IPs of a Service. The whole is Down only if
    /// every part is.
    /// </summary>
    private static HealthState Combine(List<HealthState> states)
    {
        var worst = states.Max();
        return worst == HealthState.Down && states.Min() != HealthState.Down ? HealthState.Degraded : worst;
    }
}
