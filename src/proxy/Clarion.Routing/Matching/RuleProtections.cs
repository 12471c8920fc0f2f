using System.Runtime.CompilerServices;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>Computes the <see cref="Protection"/> of each rule of a port once, when a request needs it.</summary>
internal sealed class RuleProtections(GatewayPort port, IReadOnlyDictionary<string, ProxyPolicy> policies)
{
    private readonly ConditionalWeakTable<GatewayListener, ConditionalWeakTable<HttpRule, Protection>> values = [];
    private readonly ConditionalWeakTable<PathTable, RouteId[]> signInRoutes = [];

    /// <summary>The value of <see cref="RoutingSnapshot.Policies"/>.</summary>
    public IReadOnlyDictionary<string, ProxyPolicy> Policies => policies;

    public Protection Get(GatewayListener listener, HttpRule rule) =>
        values.GetOrAdd(listener, _ => []).GetOrAdd(rule, _ => Protection.Create(policies, port, listener, rule));

    /// <summary>Returns whether one of some policies has a sign-in.</summary>
    public bool HasSignIn(IReadOnlyList<string>? names) =>
        names?.Any(name => policies.GetValueOrDefault(name)?.SignIn is not null) == true;

    /// <summary>Returns the routes that have a rule with a sign-in in a table.</summary>
    public RouteId[] GetSignInRoutes(PathTable table) => signInRoutes.GetOrAdd(
        table, key => [.. key.Rules.Where(rule => HasSignIn(rule.Policies)).Select(rule => rule.Route).Distinct()]);

    public EffectivePolicy GetPolicy(GatewayListener listener, HttpRule rule) =>
        EffectivePolicy.Create(policies, port, listener, rule.Policies);
}
