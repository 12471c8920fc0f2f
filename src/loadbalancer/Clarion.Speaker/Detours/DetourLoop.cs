using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Flows.Detours;
using Clarion.Hosting.Loops;
using Clarion.Inputs.Flows;
using Clarion.Kubernetes.Informers;
using Clarion.Membership;
using Clarion.Placement.DeadEndpoints;
using Clarion.Speaker.Gossip;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Detours;

/// <summary>
/// Implements <c>--avoid-dead-nodes</c>: while a node is dead, it sends new connections to the pods on other nodes. It
/// needs only gossip and the informers' caches, so it also works during an outage of the API server.
/// </summary>
/// <remarks>
/// A speaker that stops leaves its rules in place, because its successor may share them. They expire by themselves.
/// </remarks>
internal sealed class DetourLoop(
    ClusterInformers informers, IGossip gossip, SpeakerOptions options, TimeProvider time, ILogger logger)
{
    /// <summary>The pause after a new plan. Changes during the pause are combined into one transaction.</summary>
    private static readonly TimeSpan DebounceInterval = TimeSpan.FromMilliseconds(100);

    private static readonly DeadNodeAvoidanceSection Disabled = new() { State = nameof(DetourSupport.Disabled) };

    private readonly DetourReconciler reconciler = new(options.Namespace, time, logger);
    private LoopSignal? signal;

    /// <summary>The section for the speaker's report, or null before the first check. Any thread may read it.</summary>
    public DeadNodeAvoidanceSection? Section => options.AvoidsDeadNodes ? reconciler.Section : Disabled;

    /// <summary>Whether the gossip thread hangs, so that it would not notice the return of a node.</summary>
    private bool IsMembershipStale => !(Instant.Now(time) - gossip.LastIteration < DetourRules.RenewalInterval);

    /// <summary>Wakes the loop after a change of the membership. Any thread may call it.</summary>
    public void Signal() => Volatile.Read(ref signal)?.Set();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var loopSignal = new LoopSignal(time);
        Volatile.Write(ref signal, loopSignal);
        while (true)
        {
            if (FindDeadNodes() is { Count: > 0 } deadNodes)
            {
                await AvoidAsync(deadNodes, loopSignal, cancellationToken);
                continue;
            }

            reconciler.Apply(DetourPlan.Empty);
            if (!gossip.State.Members.ContainsValue(MemberStatus.Gone))
                reconciler.RemoveAbandonedRules();
            await loopSignal.WaitAsync(null, cancellationToken);
        }
    }

    /// <summary>Returns the nodes to avoid. There are none if this node does not support detours.</summary>
    private HashSet<NodeName> FindDeadNodes() =>
        reconciler.CheckNode() && informers.Services.IsSynced && informers.EndpointSlices.IsSynced
            ? DeadNodes.FindAvoidable(gossip.State)
            : [];

    /// <summary>Follows the Services and their endpoints until the set of dead nodes changes.</summary>
    private async Task AvoidAsync(
        HashSet<NodeName> deadNodes, LoopSignal loopSignal, CancellationToken cancellationToken)
    {
        using var changes = new ChangeDetector(loopSignal.Set);
        changes.Watch(informers.Services);
        changes.Watch(informers.EndpointSlices);
        var planner = new DetourPlanner(options.Node, deadNodes);
        DetourPlan? plan = null;
        do
        {
            var hasChanged = changes.ConsumeChanges();
            if (hasChanged || plan is null || planner.NextDeadline <= Instant.Now(time))
                plan = CreatePlan(planner);
            if (!IsMembershipStale)
                reconciler.Apply(plan);
            if (hasChanged)
                await Task.Delay(DebounceInterval, time, cancellationToken);
            await loopSignal.WaitAsync(planner.NextDeadline, cancellationToken);
        }
        while (FindDeadNodes().SetEquals(deadNodes));
    }

    private DetourPlan CreatePlan(DetourPlanner planner)
    {
        informers.Nodes.Store.TryGet(new ObjectKey("", options.Node.Value), out var node);
        var ports = DetourServices.Read(
            informers.Services.Store.Objects, informers.EndpointSlices.Store.Objects, options.LoadBalancerClass);
        return planner.Plan(ports, DetourServices.ReadZone(node), Instant.Now(time));
    }
}
