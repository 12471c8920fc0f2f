using System.Net.Sockets;
using Clarion.Api.Reports;
using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Inputs.Flows;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Membership;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Flows;

/// <summary>
/// Computes the flow plans and reconciles this node's nftables rules and tunnels with them. Only one thread at a time
/// may use it.
/// </summary>
internal sealed class FlowRuleReconciler(
    ClusterInformers informers, ProbeLoop probes, SpeakerOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>The families that can have rules. A kernel without IPv6 can reject even their removal.</summary>
    public static readonly IpFamily[] Families =
        Socket.OSSupportsIPv6 ? [IpFamily.IPv4, IpFamily.IPv6] : [IpFamily.IPv4];

    /// <summary>
    /// The interval of the periodic check. Kernel settings can change, and a firewall reload may flush all tables.
    /// </summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long updates must keep failing before the rules are removed. Removal is a last resort because it breaks
    /// connections.
    /// </summary>
    private static readonly TimeSpan FailureGracePeriod = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The interval of the cheaper check for a changed subnet or data plane. Either change loses packets until the
    /// rules follow it. The interval is shorter than a tick of the loop, so that every tick has a check.
    /// </summary>
    private static readonly TimeSpan NetworkCheckInterval = TimeSpan.FromMilliseconds(900);

    private readonly FlowParticipants participants = new(options.Node);
    private readonly CarrierPaths paths = new(probes, logger);
    private readonly StableFlowsSectionBuilder sectionBuilder = new(options.GossipPort);
    private StableFlowsSection section = new() { IsEnabled = true };
    private HashSet<IpAddress> serviceAddresses = [];
    private NodeCheck? check;
    private NodeFlowReport? report;
    private Instant? failingSince;
    private Instant nextNetworkCheck;
    private string[] missingInterfaces = [];

    /// <summary>The time when <see cref="Reconcile"/> must run again even if nothing has changed.</summary>
    public Instant NextCheck { get; private set; }

    /// <summary>
    /// The report to publish to other nodes, or <c>null</c> before the first check. Any thread may read it.
    /// </summary>
    public NodeFlowReport? Report => Volatile.Read(ref report);

    /// <summary>The section for the speaker's report. Any thread may read it.</summary>
    public StableFlowsSection Section => Volatile.Read(ref section);

    /// <summary>Whether the rules leave out a path because it has no probe result yet.</summary>
    public bool HasPendingPath => paths.HasPendingPath;

    public FlowNodes FlowNodes =>
        new FlowNodes([.. informers.SpeakerPods.Store.Objects], informers.ConfigurationStates!.Store.Objects);

    public static void RemoveRules()
    {
        foreach (var family in Families)
            FlowDataPlane.Remove(family);
    }

    /// <summary>Makes the next check due at once if the node's network no longer matches its rules.</summary>
    public void DetectNetworkChange()
    {
        var now = Instant.Now(time);
        if (serviceAddresses.Count == 0 || check?.Report.Reason != FlowReason.Stable || now < nextNetworkCheck)
            return;
        nextNetworkCheck = now + NetworkCheckInterval;
        if (check.HasNetworkChanged())
            NextCheck = now;
    }

    /// <summary>Checks the node if a check is due, computes the plans and applies them to the kernel.</summary>
    /// <returns>The active plans, or <c>null</c> if this node cannot have flow rules.</returns>
    public ActiveFlowPlans? Reconcile(MembershipState membership)
    {
        var now = Instant.Now(time);
        var flowNodes = FlowNodes;
        var nodes = participants.Update(informers.Nodes.Store.Objects, flowNodes, membership, now)
            .ConvertAll(flowNodes.Read);
        var services = FlowServices.Read(
            informers.Services.Store.Objects, informers.EndpointSlices.Store.Objects, options.LoadBalancerClass);
        var previousAddresses = serviceAddresses;
        serviceAddresses = [.. services.SelectMany(service => service.Ports).Select(port => port.Address)];
        // A Service that has just opted in must not get rules on the basis of an old check.
        if (check is null || now >= NextCheck || !serviceAddresses.IsSubsetOf(previousAddresses))
        {
            var addresses = nodes.Find(node => node.Name == options.Node)?.Addresses ?? [];
            check = NodeCheck.Run(addresses, options.FlowInterfaces);
            NextCheck = now + CheckInterval;
            LogMissingInterfaces(check);
        }

        nodes = nodes.ConvertAll(node => node.Name == options.Node ? node with { Report = check.Report } : node);
        var knownNodes =
            nodes.UnionBy(flowNodes.GetRunningNodes(informers.Nodes.Store.Objects), node => node.Name.Value).ToList();
        var withoutSpeaker = participants.FindNodesWithoutSpeaker(informers.Nodes.Store.Objects, flowNodes, now);
        var stopped = participants.FindStoppedSpeakers(informers.Nodes.Store.Objects, flowNodes, membership, now);
        List<FlowNode> liveNodes = [.. nodes, .. withoutSpeaker];
        var plans = services
            .Select(service => FlowPlan.Create(service, liveNodes, stopped))
            // If no participating node can carry the Service's traffic, also consider the nodes that the API server
            // reports as running. The last such node may return shortly, and without rules its connections would be
            // reset.
            .Select(plan => plan.Ports.Count > 0 ? plan : FlowPlan.Create(plan.Service, knownNodes, stopped)).ToList();
        List<NodeFlowNetwork> networks = [];
        if (check.Report.Reason == FlowReason.Stable)
        {
            networks = CreateNetworks(check, plans, knownNodes);
            check = Apply(plans, networks, check, now);
            paths.Probe(networks, plans, knownNodes.ToDictionary(node => node.Name));
        }

        Publish(check.Report);
        var hasRules = check.Report.Reason == FlowReason.Stable;
        var unserved = stopped.Union(withoutSpeaker.Select(node => node.Name));
        Volatile.Write(
            ref section, sectionBuilder.Build(check, hasRules ? networks : [], plans, unserved, failingSince is null));
        if (hasRules)
            return new ActiveFlowPlans(plans, [.. nodes.Select(node => node.Name)], check.LocalSubnets[0], networks);
        paths.Clear();
        RemoveRules();
        return null;
    }

    private List<NodeFlowNetwork> CreateNetworks(NodeCheck nodeCheck, List<FlowPlan> plans, List<FlowNode> nodes)
    {
        var peers = nodes.SelectMany(node => node.Addresses).Distinct().Order().ToList();
        var networks = Families.Select(family => nodeCheck.CreateNetwork(options.Node, family, peers));
        return paths.AddStatuses([.. networks.OfType<NodeFlowNetwork>()], plans);
    }

    private NodeCheck Apply(List<FlowPlan> plans, List<NodeFlowNetwork> networks, NodeCheck nodeCheck, Instant now)
    {
        // Use the wall clock, so that the old and the new speaker compute the same rules during a restart.
        var unixMinute = time.GetUtcNow().ToUnixTimeSeconds() / 60;
        var errno = Families.Max(ApplyFamily);
        if (errno == Errno.None)
            failingSince = null;
        else
            failingSince ??= now;
        if (now - failingSince >= FailureGracePeriod)
            return nodeCheck with { Report = new NodeFlowReport(FlowReason.RulesRejected, $"{errno}") };
        if (failingSince is not null)
            NextCheck = now;
        return nodeCheck;

        Errno ApplyFamily(IpFamily family) => networks.Find(network => network.Address.Family == family) is { } network
            ? FlowDataPlane.Apply(network, plans, unixMinute)
            : FlowDataPlane.Remove(family);
    }

    private void LogMissingInterfaces(NodeCheck nodeCheck)
    {
        var previouslyMissing = missingInterfaces;
        missingInterfaces = [.. options.FlowInterfaces.Except(nodeCheck.Uplinks.Select(uplink => uplink.Name))];
        foreach (var name in missingInterfaces.Except(previouslyMissing))
            Log.FlowInterfaceMissing(logger, name);
    }

    private void Publish(NodeFlowReport next)
    {
        if (next.Reason != report?.Reason)
        {
            if (next.Reason == FlowReason.Stable)
            {
                Log.StableFlowsEnabled(logger);
            }
            else
            {
                var problem = FlowReasons.DescribeNodeProblem(next.Reason, options.Node, next.Detail);
                Log.StableFlowsDisabled(logger, problem, FlowReasons.Catalog[next.Reason].Remedy);
            }
        }
        Volatile.Write(ref report, next);
    }
}

/// <summary>The flow plans that this node's rules currently implement.</summary>
/// <param name="Nodes">The participating nodes that the plans were computed for.</param>
/// <param name="Link">The interface and subnet of this node's InternalIP.</param>
/// <param name="Networks">The node's network and path states in each IP family.</param>
internal sealed record ActiveFlowPlans(
    IReadOnlyList<FlowPlan> Plans, IReadOnlyList<NodeName> Nodes, InterfaceSubnet Link,
    IReadOnlyList<NodeFlowNetwork> Networks)
{
    /// <summary>Returns whether this node leaves the new flows of any port of a Service to kube-proxy.</summary>
    public bool FallsBack(FlowPlan plan) => Networks.Any(network => network.GetPorts([plan]).Any(
        entry => ServedPort.Create(plan, entry.Planned, network).LeavesNewFlowsToKubeProxy));
}
