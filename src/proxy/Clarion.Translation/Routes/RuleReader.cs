using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Routes;

/// <summary>
/// Validates the rules of one route, resolves their backends and converts them to snapshot rules. An instance reads
/// only one route.
/// </summary>
/// <param name="kind">The route's kind, such as <c>HTTPRoute</c>.</param>
internal sealed class RuleReader(string kind, IRoute route, BackendResolver backends, TargetPolicies trafficPolicies)
{
    private static readonly IReadOnlyList<HttpRouteMatch> MatchAll = [new(new HttpPathMatch("PathPrefix", "/"))];

    private readonly List<Diagnostic> ruleErrors = [];
    private readonly List<Backend> resolved = [];

    private RouteId Id { get; } = RouteId.ForRoute(route.Metadata.Key.Namespace, route.Metadata.Key.Name);

    private bool IsGrpc => kind == "GRPCRoute";

    public TranslatedRules Read() => route is StreamRoute stream ? Read(stream.Spec.Rules) : Read(route.GetHttpRules());

    /// <summary>Returns the errors of a route's HTTP or gRPC rules without translating them.</summary>
    public static IEnumerable<Diagnostic> FindErrors(IRoute route) =>
        route.GetHttpRules().SelectMany((rule, index) => Validate(route, rule, index).Errors);

    /// <returns>The rule with its default match, its session persistence and its errors.</returns>
    private static (HttpRouteRule Rule, SessionRule? Session, List<Diagnostic> Errors) Validate(
        IRoute route, HttpRouteRule original, int index)
    {
        var rule = original with { Matches = original.Matches.Count > 0 ? original.Matches : MatchAll };
        var session = rule.SessionPersistence is { } settings
            ? SessionReader.Read(settings, route.Metadata, index)
            : null;
        return (rule, session, [.. RuleValidator.Validate(rule, session).Select(error => error.InRule(index))]);
    }

    private TranslatedRules Read(IReadOnlyList<HttpRouteRule> rules)
    {
        var translated = new List<HttpRule>();
        var hasUnsupportedAuthMatch = false;
        foreach (var (index, original) in rules.Index())
        {
            var (rule, session, errors) = Validate(route, original, index);
            if (errors.Count == 0)
            {
                translated.Add(ReadRule(rule, session) with { Index = index });
                continue;
            }

            ruleErrors.AddRange(errors);
            var mayRestrictAccess = !trafficPolicies.GetProtection(rule.Name).IsOpen
                || rule.Filters.Count > 0 || rule.BackendRefs.Any(backend => backend.Filters?.Count > 0);
            if (mayRestrictAccess)
            {
                // Keep the valid matches in a rule without backends. Otherwise their requests could match another
                // rule and bypass the filter or the policy.
                var matches = rule.Matches.Where(match => RuleValidator.Validate(match) is null).ToList();
                var hasOwnControl = HasExternalAuthFilter(rule)
                    || trafficPolicies.GetForSection(rule.Name).Any(binding => !binding.Protection.IsOpen);
                hasUnsupportedAuthMatch |= matches.Count < rule.Matches.Count && hasOwnControl;
                translated.Add(new HttpRule(Id, [], matches, [], []) { IsGrpc = IsGrpc, Index = index });
            }
        }

        // Fail closed: if a rule with its own access control has an unsupported match, the requests that it should
        // protect cannot be identified. Disable all backends of the route.
        if (hasUnsupportedAuthMatch)
            translated = translated.ConvertAll(rule => rule with { Backends = [] });
        return CreateResult(translated.ConvertAll(rule => LacksBackends(rule)
            ? rule with { DeclaredServices = RouteGuard.FindServices(route, rules[rule.Index], trafficPolicies) }
            : rule));

        bool LacksBackends(HttpRule rule) =>
            rule.Backends.Count == 0 ? ruleErrors.Count > 0 : rule.Backends.Any(backend => backend.Name is null);
    }

    private HttpRule ReadRule(HttpRouteRule rule, SessionRule? session) => new(
        Id, [], rule.Matches, rule.Filters, ReadBackends(rule.BackendRefs, session is not null))
    {
        IsGrpc = IsGrpc,
        Policies = PolicyBinding.GetNames(trafficPolicies.GetEffective(rule.Name)),
        Timeout = RuleValidator.ParseTimeout(rule.Timeouts?.Request),
        AttemptTimeout = RuleValidator.ParseTimeout(rule.Timeouts?.BackendRequest),
        Retry = rule.Retry is not { } retry ? null
            : new RetryRule(
                retry.Codes ?? [], Math.Min(retry.Attempts ?? 1, RuleValidator.MaxRetryAttempts),
                RuleValidator.ParseDuration(retry.Backoff) ?? TimeSpan.Zero),
        Mirrors = ReadMirrors(rule.Filters),
        AuthServers = ReadAuthServers(rule.Filters),
        Session = session,
    };

    /// <summary>Reads the first rule of a TLSRoute, TCPRoute or UDPRoute. Further rules are only reported.</summary>
    private TranslatedRules Read(IReadOnlyList<StreamRouteRule> rules)
    {
        ruleErrors.AddRange(trafficPolicies.Denials);

        // Fail closed: with an unusable access control, the rule has no backends and accepts no connections.
        IReadOnlyList<StreamRule> streams =
        [
            .. rules.Take(1).Select(rule => new StreamRule(
                Id, [], ruleErrors.Count == 0 ? ReadBackends(rule.BackendRefs ?? []) : [])
            {
                Policies = PolicyBinding.GetNames(trafficPolicies.GetEffective(rule.Name)),
            }),
        ];
        return CreateResult([]) with { Streams = streams };
    }

    private static bool HasExternalAuthFilter(HttpRouteRule rule) => rule.Filters
        .Concat(rule.BackendRefs.SelectMany(backend => backend.Filters ?? []))
        .Any(filter => filter.Type == "ExternalAuth");

    private TranslatedRules CreateResult(IReadOnlyList<HttpRule> rules) => new()
    {
        Http = rules,
        DroppedRuleErrors = ruleErrors,
        Backends = resolved,
        HasNoUsableRules = ruleErrors.Count > 0
            && rules.All(rule => rule.Backends.Count + rule.Filters.Count == 0 && rule.Policies is null),
    };

    /// <param name="hasSessions">
    /// Whether the rule has session persistence. If so, backends with weight 0 are kept for their existing sessions.
    /// </param>
    private List<WeightedBackend> ReadBackends(IReadOnlyList<BackendReference> references, bool hasSessions = false)
    {
        var weightedBackends = new List<WeightedBackend>();
        foreach (var reference in references)
        {
            var backend = ResolveBackend(reference, ReferenceFields.BackendRefs);
            if (reference.Weight is 0 && !hasSessions)
                continue;
            weightedBackends.Add(new WeightedBackend(
                backend?.Name, reference.Weight ?? 1, reference.Filters ?? [], IsGrpc || backend?.UsesH2c == true)
            {
                Mirrors = ReadMirrors(reference.Filters ?? []),
                AuthServers = ReadAuthServers(reference.Filters ?? []),
            });
        }

        return weightedBackends;
    }

    /// <summary>
    /// Reads the RequestMirror filters. An unresolved mirror is skipped, because mirroring must not affect the client.
    /// </summary>
    private List<Mirror> ReadMirrors(IReadOnlyList<HttpRouteFilter> filters) =>
    [
        .. from filter in filters
           let mirror = filter.RequestMirror
           where mirror is not null
           let backend = ResolveBackend(mirror.BackendRef, ReferenceFields.MirrorFilter)
           let name = backend?.Name
           where name is not null
           select new Mirror(
               name, mirror.Fraction?.Numerator ?? mirror.Percent ?? 100,
               Math.Max(mirror.Fraction?.Denominator ?? 100, 1), IsGrpc || backend.UsesH2c),
    ];

    private List<AuthServer>? ReadAuthServers(IReadOnlyList<HttpRouteFilter> filters)
    {
        var servers =
            from filter in filters
            let settings = filter.ExternalAuth
            where settings is not null
            let backend = ResolveBackend(settings.BackendRef, ReferenceFields.AuthFilter)
            select new AuthServer(backend?.Name, settings, backend?.UsesH2c == true);
        return servers.ToList() is { Count: > 0 } serverList ? serverList : null;
    }

    /// <summary>Resolves and records a backend. <see cref="RouteReferences"/> reports the errors.</summary>
    private Backend? ResolveBackend(BackendReference reference, string field)
    {
        var backend = backends.Resolve(kind, route.Metadata, reference, field).Backend;
        if (backend is not null)
            resolved.Add(backend);
        return backend;
    }
}
