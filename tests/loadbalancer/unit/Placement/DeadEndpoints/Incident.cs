using Clarion.Placement.DeadEndpoints;
using Clarion.Placement.Reasons;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Placement.DeadEndpoints;

/// <summary>One controller's planner in a cluster whose nodes n1, n2 and so on initially reach each other.</summary>
internal sealed class Incident
{
    private static readonly TimeSpan LeaseDuration = TimeSpan.FromSeconds(40);

    private readonly Dictionary<NodeName, Dictionary<NodeName, KernelLiveness>> reports = [];

    public Incident(int nodeCount)
    {
        var names = Enumerable.Range(1, nodeCount).Select(GetNode).ToList();
        foreach (var name in names)
        {
            Nodes[name] = new MonitoredNode(IsReady: true, LeaseDuration);
            reports[name] = names.Where(peer => peer != name).ToDictionary(peer => peer, _ => KernelLiveness.Alive);
        }

        RestartController();
    }

    public Dictionary<NodeName, MonitoredNode> Nodes { get; } = [];

    public List<EndpointGroup> Groups { get; } = [];

    public DeadEndpointPlanner Planner { get; private set; } = new();

    public Instant Now { get; private set; }

    public static NodeName GetNode(int number) => new($"n{number}");

    public static PodIdentity GetPod(int node) => new("default", $"web-{node}", $"uid-{node}");

    /// <summary>Creates a group with one ready pod on each of the given nodes.</summary>
    public static EndpointGroup CreateGroup(string name, bool isServedByClarion, params int[] nodes) => new(
        name, isServedByClarion, [.. nodes.Select(node => new GroupEndpoint(GetPod(node), GetNode(node), true))]);

    public void RestartController()
    {
        Planner = new DeadEndpointPlanner();
        foreach (var (reporter, peers) in reports)
            Planner.Tracker.OnReport(reporter, peers, Now);
    }

    public void Report(int node, KernelLiveness liveness, params int[] reporters)
    {
        foreach (var reporter in reporters.Select(GetNode))
        {
            reports[reporter][GetNode(node)] = liveness;
            Planner.Tracker.OnReport(reporter, reports[reporter], Now);
        }
    }

    public void ReportDead(int node, params int[] reporters) => Report(node, KernelLiveness.Dead, reporters);

    public void RenewLease(int node) => Planner.Tracker.OnLeaseRenewed(GetNode(node), Now);

    public void SetNotReady(int node) => Nodes[GetNode(node)] = new MonitoredNode(IsReady: false, LeaseDuration);

    public void Wait(double seconds) => Now += TimeSpan.FromSeconds(seconds);

    public DeadEndpointPlan Plan() => Planner.Plan(Nodes, Groups, Now);

    public DeadEndpointReason? GetReason(int node) =>
        Plan().Nodes.SingleOrDefault(decision => decision.Node == GetNode(node))?.Reason;
}
