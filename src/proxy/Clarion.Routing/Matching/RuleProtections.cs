using System.Runtime.CompilerServices;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>Computes the <see cref="Protection"/> of each rule of a port once, when a request needs it.</summary>
internal sealed class RuleProtections(GatewayPort port, IReadOnlyDictionary<string, ProxyPolicy> policies)
{
    private readonly ConditionalWeakTable<GatewayListener, ConditionalWeakTable<HttpRule, Protection>> values = [];
    private readonly ConditionalWeakTable<GatewayListener, ConditionalWeakTable<HttpRule, EffectivePolicy>> controls =
        [];

    private readonly ConditionalWeakTable<PathTable, RouteId[]> signInRoutes = [];
    private readonly ConditionalWeakTable<PathTable, HashSet<(string, ObjectId)>> protectedServices = [];
    private readonly ConditionalWeakTable<GatewayListener, ConditionalWeakTable<PathTable, HostSignIn[]>> signIns = [];

    /// <summary>The value of <see cref="RoutingSnapshot.Policies"/>.</summary>
    public IReadOnlyDictionary<string, ProxyPolicy> Policies => policies;

    /// <summary>Returns false if a rule requires no more than any other rule of its listener.</summary>
    /// <remarks>Policies change without the rule. An Ingress can override what another Ingress inherits.</remarks>
    public static bool CanDiffer(HttpRule rule) =>
        rule.Policies is not null || rule.Backends.Count == 0 || rule.HasAuthFilter() || rule.Route.IsIngress;

    public Protection Get(GatewayListener listener, HttpRule rule) =>
        values.GetOrAdd(listener, _ => []).GetOrAdd(rule, _ => Protection.Create(policies, port, listener, rule));

    /// <summary>Returns false if a table's rules for the Services of a match only inherit their controls.</summary>
    public bool Protects(PathTable table, CompiledMatch match)
    {
        if (!table.CanProtect)
            return false;
        var services = protectedServices.GetOrAdd(table, static (key, self) => self.FindProtectedServices(key), this);
        foreach (var key in services.Count > 0 ? match.Services.Keys : [])
        {
            if (services.Contains(key))
                return true;
        }

        return false;
    }

    /// <summary>Returns the access controls of a rule in a form that another rule can apply.</summary>
    /// <param name="services">The Services of the other rule. They select the filters of the backends.</param>
    public EffectivePolicy GetControls(GatewayListener listener, HttpRule rule, RuleServices services)
    {
        var shared = controls.GetOrAdd(listener, _ => []).GetOrAdd(rule, _ => CreateControls(listener, rule));
        var servers = rule.Backends.Where(backend => backend.AuthServers is not null && services.Contains(backend.Name))
            .SelectMany(backend => backend.AuthServers!);
        return shared.AddControls(ToPolicies(rule, servers));
    }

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

    private static IEnumerable<(string Name, ProxyPolicy Policy)> ToPolicies(
        HttpRule rule, IEnumerable<AuthServer> servers) =>
        servers.Select(server => (rule.Route.Text, new ProxyPolicy { ExternalAuth = server }));

    private HashSet<(string, ObjectId)> FindProtectedServices(PathTable table)
    {
        var none = new ProxyPolicy();
        var rules = table.Rules.Where(rule =>
            rule.Backends.Count == 0 || rule.HasAuthFilter() || rule.Policies?.Any(ChangesAccess) == true);
        var matches = rules.SelectMany(rule => PathTable.GetMatches(rule).Take(1));
        return [.. matches.SelectMany(match => match.Services.Keys)];

        bool ChangesAccess(string name) => !policies.TryGetValue(name, out var policy)
            || policy.GetAccessControls() != none || (policy.Overrides & ~OverridableControls.BodySize) != 0;
    }

    /// <remarks>A rule that has Services but no backends has failed closed, unless it has its own response.</remarks>
    private EffectivePolicy CreateControls(GatewayListener listener, HttpRule rule)
    {
        var result = EffectivePolicy.Empty
            .AddControls([.. GetPolicy(listener, rule).Policies, .. ToPolicies(rule, rule.AuthServers ?? [])]);
        return rule.Backends.Count == 0 ? result.AddControls([(rule.Route.Text, ProxyPolicy.DenyAll)]) : result;
    }
}

/// <summary>A sign-in that applies to some paths of a host. Its provider can be missing or unusable.</summary>
/// <param name="Rule">One of the rules that have the sign-in, or null for the requests without a rule.</param>
public sealed record HostSignIn(BoundSignIn SignIn, HttpRule? Rule);
