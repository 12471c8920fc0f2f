using System.Runtime.CompilerServices;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>Computes the <see cref="Protection"/> of each rule of a port once, when a request needs it.</summary>
internal sealed class RuleProtections(GatewayPort port, IReadOnlyDictionary<string, ProxyPolicy> policies)
{
    private readonly ConditionalWeakTable<GatewayListener, ConditionalWeakTable<HttpRule, Protection>> values = [];

    /// <summary>The value of <see cref="RoutingSnapshot.Policies"/>.</summary>
    public IReadOnlyDictionary<string, ProxyPolicy> Policies => policies;

    public Protection Get(GatewayListener listener, HttpRule rule) =>
        values.GetOrAdd(listener, _ => []).GetOrAdd(rule, _ => Protection.Create(policies, port, listener, rule));

    public EffectivePolicy GetPolicy(GatewayListener listener, HttpRule rule) =>
        EffectivePolicy.Create(policies, port, listener, rule.Policies);
}
