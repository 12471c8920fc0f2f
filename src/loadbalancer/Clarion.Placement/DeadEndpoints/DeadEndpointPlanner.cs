using Clarion.Placement.Reasons;

namespace Clarion.Placement.DeadEndpoints;

/// <summary>
/// Chooses the pods on dead nodes to mark as not ready. Every controller replica has its own planner, and the replicas
/// do not communicate.
/// </summary>
/// <remarks>
/// Invariants:
/// <list type="bullet">
/// <item>A pod is marked at most once per incident. If it becomes ready again, its kubelet is running.</item>
/// <item>Every group keeps a ready endpoint on a node that is not suspect. No replica marks the pods of such a node, so
/// the replicas cannot remove the last endpoint together.</item>
/// </list>
/// </remarks>
public sealed class DeadEndpointPlanner
{
    /// <summary>
    /// The pods that were not ready at some time during each node's incident, or that cannot be marked. They are
    /// neither marked nor relied on as survivors. An entry is removed when the incident ends.
    /// </summary>
    private readonly Dictionary<NodeName, HashSet<PodIdentity>> excludedPods = [];

    /// <summary>Gets the tracker, which receives the reports and the Lease renewals.</summary>
    public DeadNodeTracker Tracker { get; } = new();

    /// <summary>Returns the decisions and the pods that remain to be marked.</summary>
    /// <param name="nodes">The nodes that have a speaker pod.</param>
    /// <param name="groups">The groups on nodes with an incident. They are enumerated only if a node is dead.</param>
    /// <param name="now">The current time.</param>
    public DeadEndpointPlan Plan(
        IReadOnlyDictionary<NodeName, MonitoredNode> nodes, IEnumerable<EndpointGroup> groups, Instant now)
    {
        var decisions = Tracker.Decide(nodes, now);
        foreach (var node in excludedPods.Keys.Where(node => !Tracker.HasIncident(node)).ToList())
            excludedPods.Remove(node);

        var deadNodes = decisions.Where(decision => decision.Reason == DeadEndpointReason.NodeReportedDead).ToList();
        var allGroups = deadNodes.Count > 0 ? groups.ToList() : [];
        var removals = new List<PodRemoval>();
        var retainedPods = new List<RetainedPod>();
        foreach (var decision in deadNodes)
        {
            foreach (var (pod, podGroups) in FindCandidates(decision.Node, allGroups))
            {
                var survivors = podGroups.ConvertAll(group => FindSurvivor(group, decision.Node, now));
                if (survivors.IndexOf(null) is >= 0 and var index)
                {
                    retainedPods.Add(new RetainedPod(pod, decision.Node, podGroups[index].Name));
                    continue;
                }

                var survivingPods = survivors.Select(endpoint => endpoint?.Pod).OfType<PodIdentity>().Distinct();
                removals.Add(new PodRemoval(pod, decision.Node, [.. survivingPods]));
            }
        }

        return new DeadEndpointPlan(decisions, removals, retainedPods);
    }

    /// <summary>
    /// Excludes a pod from all further plans of a node's incident. Call this after a pod was marked or cannot be
    /// marked, and for a survivor that turned out not to be ready.
    /// </summary>
    public void Exclude(NodeName deadNode, PodIdentity pod) => GetExcludedPods(deadNode).Add(pod);

    /// <summary>Returns the node's ready pods that Clarion serves, each with all the groups that contain it.</summary>
    private List<KeyValuePair<PodIdentity, List<EndpointGroup>>> FindCandidates(
        NodeName node, List<EndpointGroup> groups)
    {
        var excluded = GetExcludedPods(node);
        var groupsByPod = new Dictionary<PodIdentity, List<EndpointGroup>>();
        foreach (var group in groups)
        {
            foreach (var endpoint in group.Endpoints)
            {
                if (endpoint.Node != node || endpoint.Pod is not { } pod)
                    continue;
                if (!endpoint.IsReady)
                    excluded.Add(pod);
                groupsByPod.TryAdd(pod, []);
                groupsByPod[pod].Add(group);
            }
        }

        return
        [
            .. groupsByPod.Where(
                entry => !excluded.Contains(entry.Key) && entry.Value.Exists(group => group.IsServedByClarion)),
        ];
    }

    private GroupEndpoint? FindSurvivor(EndpointGroup group, NodeName deadNode, Instant now)
    {
        var excluded = GetExcludedPods(deadNode);
        foreach (var endpoint in group.Endpoints)
        {
            var isOnSuspectNode = endpoint.Node is { } node && Tracker.IsSuspect(node, now);
            var isExcluded = endpoint.Pod is { } pod && excluded.Contains(pod);
            if (endpoint.IsReady && !isOnSuspectNode && !isExcluded)
                return endpoint;
        }

        return null;
    }

    private HashSet<PodIdentity> GetExcludedPods(NodeName node)
    {
        excludedPods.TryAdd(node, []);
        return excludedPods[node];
    }
}
