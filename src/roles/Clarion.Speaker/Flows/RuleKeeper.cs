using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Inputs.Flows;
using Clarion.Linux.Calls;
using Clarion.Linux.Links;
using Clarion.Membership;
using Clarion.Speaker.Observing;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Flows;

/// <summary>Plans stable flows, and keeps this node's rules as the plans say. One thread at a time uses it.</summary>
internal sealed class RuleKeeper(ClusterInformers informers, SpeakerOptions options, TimeProvider time, ILogger logger)
{
    public static readonly IpFamily[] Families = [IpFamily.IPv4, IpFamily.IPv6];

    /// <summary>Settings change, and a firewall that is reloaded may flush all tables.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(10);

    /// <summary>Removing the rules breaks connections, so it takes refusals for so long.</summary>
    private static readonly TimeSpan RefusalTimeMax = TimeSpan.FromSeconds(30);

    private readonly Participants participants = new(options.Node);
    private NodeCheck? check;
    private NodeReport? report;
    private Instant? refusedSince;
    private string[] missingInterfaces = [];

    /// <summary>When <see cref="Reconcile"/> is due although nothing has changed.</summary>
    public Instant NextCheck { get; private set; }

    /// <summary>For the other nodes; null before the first look. From any thread.</summary>
    public NodeReport? Report => Volatile.Read(ref report);

    public FlowNodes Facts =>
        new([.. informers.SpeakerPods.Store.Objects], informers.ConfigurationStates!.Store.Objects);

    public static void RemoveRules()
    {
        foreach (var family in Families)
            FlowDataPlane.Remove(family);
    }

    /// <returns>Null: this node has no rules.</returns>
    public PlansInForce? Reconcile(MembershipState heard)
    {
        var (now, facts) = (Instant.Now(time), Facts);
        var nodes = participants.Update(informers.Nodes.Store.Objects, facts, heard, now).ConvertAll(facts.Read);
        if (check is null || now >= NextCheck)
        {
            check = NodeCheck.Run(nodes.Find(node => node.Name == options.Node)?.Addresses ?? []);
            NextCheck = now + CheckInterval;
            WarnOfMissingInterfaces();
        }

        nodes = nodes.ConvertAll(node => node.Name == options.Node ? node with { Report = check.Report } : node);
        var known = nodes.UnionBy(facts.Running(informers.Nodes.Store.Objects), node => node.Name.Value).ToList();
        var plans = FlowServices
            .Read(informers.Services.Store.Objects, informers.EndpointSlices.Store.Objects, options.LoadBalancerClass)
            .Select(service => FlowPlan.Of(service, nodes))
            // The last carrier may be back in a moment; without rules its connections would be reset meanwhile.
            .Select(plan => plan.Ports.Count > 0 ? plan : FlowPlan.Of(plan.Service, known)).ToList();
        if (check.Report.Reason == FlowReason.Stable)
            check = Apply(plans, [.. known.SelectMany(node => node.Addresses).Distinct().Order()], check, now);
        Publish(check.Report);
        if (check.Report.Reason == FlowReason.Stable)
            return new(plans, [.. nodes.Select(node => node.Name)], check.Own[0]);
        RemoveRules();
        return null;
    }

    private NodeCheck Apply(List<FlowPlan> plans, List<IpAddress> peers, NodeCheck node, Instant now)
    {
        var uplinks = node.Own.Select(each => each.Interface).Union(options.FlowInterfaces)
            .Select(InterfaceIndexes.Find).OfType<InterfaceIndex>().ToList();
        // By the wall clock, so that the two speakers of a restart want the same.
        var minute = time.GetUtcNow().ToUnixTimeSeconds() / 60;
        var errno = Families.Max(family => node.Own.Where(each => each.Address.Family == family).ToList() switch
        {
            [var own, ..] => FlowDataPlane.Apply(
                new(options.Node, own.Address, own.Subnet, peers.FindAll(peer => peer.Family == family), uplinks)
                {
                    Bridge = BridgeOf(own),
                },
                plans, minute),
            _ => FlowDataPlane.Remove(family),
        });
        refusedSince = errno == Errno.None ? null : refusedSince ?? now;
        if (now - refusedSince >= RefusalTimeMax)
            return node with { Report = new(FlowReason.RulesRefused, $"{errno}") };
        if (refusedSince is not null)
            NextCheck = now;
        return node;
    }

    private static Bridge? BridgeOf(InterfaceSubnet own) =>
        Directory.Exists($"/sys/class/net/{own.Interface}/bridge")
            && (InterfaceIndexes.Find(own.Interface), own.Mac) is ({ } index, { } mac) ? new(index, mac) : null;

    private void WarnOfMissingInterfaces()
    {
        var before = missingInterfaces;
        missingInterfaces = [.. options.FlowInterfaces.Where(name => InterfaceIndexes.Find(name) is null)];
        foreach (var name in missingInterfaces.Except(before))
            Log.FlowInterfaceMissing(logger, name);
    }

    private void Publish(NodeReport next)
    {
        var text = FlowReasons.Catalogue[next.Reason];
        if (next.Reason != report?.Reason && next.Reason == FlowReason.Stable)
            Log.FlowsPossible(logger);
        else if (next.Reason != report?.Reason)
            Log.FlowsImpossible(logger, text.With(next.Detail), text.Remedy);
        Volatile.Write(ref report, next);
    }
}

/// <param name="Nodes">Those that the plans were made for.</param>
/// <param name="Link">Where this node's address is.</param>
internal sealed record PlansInForce(IReadOnlyList<FlowPlan> Plans, IReadOnlyList<NodeName> Nodes, InterfaceSubnet Link);
