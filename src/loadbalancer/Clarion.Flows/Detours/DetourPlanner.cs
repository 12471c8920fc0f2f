using Clarion.Flows.Planning;

namespace Clarion.Flows.Detours;

/// <summary>Decides which ports need a detour on one node, for as long as the same nodes are dead.</summary>
/// <param name="self">This node.</param>
/// <param name="deadNodes">The nodes to avoid.</param>
public sealed class DetourPlanner(NodeName self, IReadOnlySet<NodeName> deadNodes)
{
    /// <summary>
    /// How long a detour remains after Kubernetes has removed the dead endpoints. kube-proxy syncs its rules at most
    /// once per second, and selects those endpoints until then.
    /// </summary>
    public static readonly TimeSpan KubeProxyDelay = TimeSpan.FromSeconds(3);

    private Dictionary<(IpAddress, IpProtocol, ushort), Need> needs = [];

    /// <summary>When <see cref="Plan"/> is due even without a change, or null.</summary>
    public Instant? NextDeadline { get; private set; }

    /// <param name="ports">The ports that kube-proxy balances over the ready endpoints of all nodes.</param>
    /// <param name="zone">This node's label <c>topology.kubernetes.io/zone</c>, or <c>null</c>.</param>
    public DetourPlan Plan(IEnumerable<DetourPort> ports, string? zone, Instant now)
    {
        var previousNeeds = needs;
        needs = [];
        var detours = new List<DetourPort>();
        var avoidedNodes = new HashSet<NodeName>();
        var ruleCount = 0;
        var omittedPorts = 0;
        foreach (var port in ports.OrderBy(port => (port.Address, port.Protocol, port.Port)))
        {
            var key = (port.Address, port.Protocol, port.Port);
            if (FindNeed(port, zone, previousNeeds.GetValueOrDefault(key), now) is not { } need)
                continue;
            needs[key] = need;
            var live = ApplyHints([.. port.Endpoints.Where(endpoint => !IsDead(endpoint))], zone)
                .DistinctBy(endpoint => (endpoint.Address, endpoint.Port))
                .OrderBy(endpoint => (endpoint.Address, endpoint.Port)).ToList();
            if (live.Count == 0)
                continue;

            var portRules = live.Count + (port.SourceRanges?.Count ?? 0);
            if (ruleCount + portRules > DetourPlan.MaxRules)
            {
                omittedPorts++;
                continue;
            }

            ruleCount += portRules;
            detours.Add(port with { Endpoints = live });
            avoidedNodes.UnionWith(need.DeadNodes);
        }

        NextDeadline = needs.Values.Min(need => need.End);
        return new DetourPlan(detours, [.. avoidedNodes.Order()], omittedPorts);
    }

    private bool IsDead(DetourEndpoint endpoint) => endpoint.Node is { } node && deadNodes.Contains(node);

    /// <summary>Returns why a port needs a detour, or null if kube-proxy selects no dead endpoint for it.</summary>
    private Need? FindNeed(DetourPort port, string? zone, Need? previous, Instant now)
    {
        var dead = ApplyHints([.. port.Endpoints], zone).FindAll(IsDead);
        if (dead.Count > 0)
            return new Need([.. dead.Select(endpoint => endpoint.Node!.Value)], End: null);
        if (previous is null || previous.End <= now)
            return null;
        return previous with { End = previous.End ?? now + KubeProxyDelay };
    }

    /// <summary>
    /// Selects endpoints like kube-proxy: a kind of hint applies if every endpoint has it and one names this node or
    /// zone.
    /// </summary>
    private List<DetourEndpoint> ApplyHints(List<DetourEndpoint> endpoints, string? zone)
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

    /// <param name="DeadNodes">The dead nodes whose endpoints kube-proxy selects.</param>
    /// <param name="End">When kube-proxy no longer selects them, or null while the endpoints are ready.</param>
    private sealed record Need(NodeName[] DeadNodes, Instant? End);
}
