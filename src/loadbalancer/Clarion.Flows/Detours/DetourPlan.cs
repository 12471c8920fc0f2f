namespace Clarion.Flows.Detours;

/// <summary>
/// The detours of one node. A detour sends the new connections of a Service port to the endpoints that kube-proxy will
/// select once Kubernetes has noticed the dead nodes.
/// </summary>
/// <param name="Ports">The ports that need a detour, each with only its live endpoints. The order is stable.</param>
/// <param name="AvoidedNodes">The dead nodes to which kube-proxy would send connections of these ports, sorted.</param>
/// <param name="OmittedPorts">The number of ports that are left to kube-proxy by <see cref="MaxRules"/>.</param>
public sealed record DetourPlan(IReadOnlyList<DetourPort> Ports, IReadOnlyList<NodeName> AvoidedNodes, int OmittedPorts)
{
    /// <summary>The limit for endpoints and source ranges, each of which is a rule in a single transaction.</summary>
    public const int MaxRules = 10_000;

    public static DetourPlan Empty { get; } = new([], [], 0);
}
