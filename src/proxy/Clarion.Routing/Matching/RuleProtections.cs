using System.Runtime.CompilerServices;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>Computes the <see cref="Protection"/> of each rule of a port once, when a request needs it.</summary>
internal sealed class RuleProtections(GatewayPort port, IReadOnlyDictionary<string, ProxyPolicy> policies)
{
    private readonly ConditionalWeakTable<GatewayListener, ConditionalWeakTable<HttpRule, Protection>> values = [];
    private readonly ConditionalWeakTable<PathTable, RouteId[]> signInRoutes = [];
    private readonly ConditionalWeakTable<GatewayListener, ConditionalWeakTable<PathTable, HostSignIn[]>> signIns = [];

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

    /// <summary>Returns the sign-ins of a table's rules, once for each route.</summary>
    public HostSignIn[] GetSignIns(GatewayListener listener, PathTable table) =>
        signIns.GetOrAdd(listener, _ => []).GetOrAdd(table, _ =>
        [
            .. table.Rules.SelectMany(rule => FindSignIns(listener, rule))
                .DistinctBy(entry => (entry.Rule!.Route, entry.SignIn.Name, entry.SignIn.ProviderName)),
        ]);

    /// <param name="rule">The rule, or null for only the sign-ins of the port and the listener.</param>
    public IEnumerable<HostSignIn> FindSignIns(GatewayListener listener, HttpRule? rule)
    {
        string[] names = [.. port.Policies ?? [], .. listener.Policies ?? [], .. rule?.Policies ?? []];
        return BoundSignIn.FindAll(names.Select(name => (name, policies.GetValueOrDefault(name, ProxyPolicy.DenyAll))))
            .Select(signIn => new HostSignIn(signIn, rule));
    }

    public EffectivePolicy GetPolicy(GatewayListener listener, HttpRule rule) =>
        EffectivePolicy.Create(policies, port, listener, rule.Policies);
}

/// <summary>A sign-in that applies to some paths of a host. Its provider can be missing or unusable.</summary>
/// <param name="Rule">One of the rules that have the sign-in, or null for the requests without a rule.</param>
public sealed record HostSignIn(BoundSignIn SignIn, HttpRule? Rule);
