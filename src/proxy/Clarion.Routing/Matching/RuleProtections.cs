using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>Computes the <see cref="Protection"/> of each rule of a port once, when a request needs it.</summary>
internal sealed class RuleProtections(GatewayPort port, IReadOnlyDictionary<string, ProxyPolicy> policies)
{
    private readonly ConcurrentDictionary<(GatewayListener Listener, HttpRule Rule), Protection> values = new(
        EqualityComparer<(GatewayListener Listener, HttpRule Rule)>.Create(
            (left, right) => ReferenceEquals(left.Listener, right.Listener) && ReferenceEquals(left.Rule, right.Rule),
            key => RuntimeHelpers.GetHashCode(key.Listener) ^ RuntimeHelpers.GetHashCode(key.Rule)));

    /// <summary>The value of <see cref="RoutingSnapshot.Policies"/>.</summary>
    public IReadOnlyDictionary<string, ProxyPolicy> Policies => policies;

    public Protection Get(GatewayListener listener, HttpRule rule) =>
        values.GetOrAdd((listener, rule), key => Protection.Create(policies, port, key.Listener, key.Rule));

    public EffectivePolicy GetPolicy(GatewayListener listener, HttpRule rule) =>
        EffectivePolicy.Create(policies, port, listener, rule.Policies);
}
