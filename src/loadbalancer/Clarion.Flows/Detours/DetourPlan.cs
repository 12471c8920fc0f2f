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

    /// <param name="ports">The ports that kube-proxy balances over the ready endpoints of all nodes.</param>
    /// <param name="deadNodes">The nodes to avoid.</param>
    /// <param name="self">This node.</param>
    /// <param name="zone">This node's label <c>topology.kubernetes.io/zone</c>, or <c>null</c>.</param>
    public static DetourPlan Create(
        IEnumerable<DetourPort> ports, IReadOnlySet<NodeName> deadNodes, NodeName self, string? zone)
    {
        bool IsDead(DetourEndpoint endpoint) => endpoint.Node is { } node && deadNodes.Contains(node);

        var detours = new List<DetourPort>();
        var avoidedNodes = new HashSet<NodeName>();
        var ruleCount = 0;
        var omittedPorts = 0;
        foreach (var port in ports.OrderBy(port => (port.Address, port.Protocol, port.Port)))
        {
            var dead = ApplyHints([.. port.Endpoints], self, zone).FindAll(IsDead);
            var live = ApplyHints([.. port.Endpoints.Where(endpoint => !IsDead(endpoint))], self, zone)
                .DistinctBy(endpoint => (endpoint.Address, endpoint.Port))
                .OrderBy(endpoint => (endpoint.Address, endpoint.Port)).ToList();
            if (dead.Count == 0 || live.Count == 0)
                continue;

            var portRules = live.Count + (port.SourceRanges?.Count ?? 0);
            if (ruleCount + portRules > MaxRules)
            {
                omittedPorts++;
                continue;
            }

            ruleCount += portRules;
            detours.Add(port with { Endpoints = live });
            avoidedNodes.UnionWith(dead.Select(endpoint => endpoint.Node!.Value));
        }

        return new DetourPlan(detours, [.. avoidedNodes.Order()], omittedPorts);
    }

    /// <summary>
    /// Selects endpoints like kube-proxy: a kind of hint applies if every endpoint has it and one names this node or
    /// zone.
    /// </summary>
    private static List<DetourEndpoint> ApplyHints(List<DetourEndpoint> endpoints, NodeName self, string? zone)
    {
        List<DetourEndpoint>? FindPreferred(Func<DetourEndpoint, IReadOnlyList<string>> getHints, string? name)
        {
            var preferred = endpoints.FindAll(endpoint => getHints(endpoint).Contains(name));
            return preferred.Count > 0 && endpoints.TrueForAll(endpoint => getHints(endpoint).Count > 0)
                ? preferred
                : null;
        }

        return FindPreferred(endpoint => endpoint.NodeHints, self.Value)
            ?? FindPreferred(endpoint => endpoint.ZoneHints, zone)
            ?? endpoints;
    }
}
