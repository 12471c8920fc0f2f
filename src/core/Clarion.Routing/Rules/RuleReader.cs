using System.Runtime.CompilerServices;
using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Backends;
using Clarion.Routing.Matching;
using Clarion.Routing.Reasons;
using Clarion.Routing.Settings;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Rules;

/// <summary>Reads the rules of one route.</summary>
/// <param name="kind">Of the route, for example <c>HTTPRoute</c>.</param>
internal sealed class RuleReader(string kind, IRoute route, BackendResolver backends)
{
    /// <summary>The message of a condition has 32 KiB, and a name up to 126 characters.</summary>
    private const int NamedMax = 100;

    private static readonly IReadOnlyList<HttpRouteMatch> Everything = [new(new("PathPrefix", "/"))];

    /// <summary>Matches of GRPCRoutes as HTTPRoutes have them, kept for the sake of regular expressions.</summary>
    private static readonly ConditionalWeakTable<GrpcRouteMatch, HttpRouteMatch> OfCalls = [];

    private const string WrongSources = $"has no ranges like 10.0.0.0/8,192.0.2.0/24 in {Annotations.SourceRanges}";

    private readonly HttpRouteFilter? authAnnotation = ExternalAuthAnnotation.CreateFilter(route.Metadata);
    private readonly List<string> dropped = [];
    private readonly List<(BackendReference, BackendAnswer)> answers = [];
    private readonly HashSet<PolicyState> policies = [];
    private readonly List<(RoutingReason Reason, string? Detail)> unresolved = [];
    private readonly IReadOnlyList<Prefix>? sources = SourceRanges.Read(route.Metadata);
    private readonly SizeLimits limits = new(route.Metadata);

    private string Name { get; } = route.Metadata.Key.ToString();

    private bool IsGrpc => kind == "GRPCRoute";

    /// <summary>The first reason for which a backend cannot be used, and all that it is true of.</summary>
    private (RoutingReason Reason, string? Detail)? Unresolved => unresolved.Count == 0 ? null : (
        unresolved[0].Reason,
        string.Join("; ", unresolved.Where(one => one.Reason == unresolved[0].Reason).Select(one => one.Detail)
            .Distinct().Take(NamedMax)));

    public RouteRules Read(IReadOnlyList<GrpcRouteRule> rules) => Read([.. rules.Select(rule => new HttpRouteRule
    {
        Matches = [.. rule.Matches.Select(match => OfCalls.GetValue(match, ToHttp))],
        Filters = rule.Filters,
        BackendRefs = rule.BackendRefs,
        SessionPersistence = rule.SessionPersistence,
    })]);

    public RouteRules Read(IReadOnlyList<HttpRouteRule> rules)
    {
        var kept = new List<HttpRule>();
        var hasLostGuard = false;
        foreach (var (number, written) in rules.Index())
        {
            var rule = written with
            {
                Matches = written.Matches.Count > 0 ? written.Matches : Everything,
                Filters = authAnnotation is null ? written.Filters : [.. written.Filters, authAnnotation],
            };
            var session = rule.SessionPersistence is { } settings
                ? SessionReader.Read(settings, route.Metadata, number) : null;
            if ((sources is null ? WrongSources : RuleLimits.FindUnsupported(rule, session)) is not { } unsupported)
            {
                kept.Add(Read(rule, session) with { Number = number });
                continue;
            }

            dropped.Add($"rules[{number}] {unsupported}");
            // Its requests must not go by another rule, past a filter that was to check them.
            if (sources is not { Count: 0 } || rule.Filters.Count > 0
                || rule.BackendRefs.Any(backend => backend.Filters?.Count > 0))
            {
                var matches = rule.Matches.Where(match => RuleLimits.FindUnsupported(match) is null).ToList();
                hasLostGuard |= matches.Count < rule.Matches.Count && written.Filters
                    .Concat(rule.BackendRefs.SelectMany(backend => backend.Filters ?? []))
                    .Any(filter => filter.Type == "ExternalAuth");
                kept.Add(new(Name, [], matches, [], []) { IsGrpc = IsGrpc, Number = number });
            }
        }

        // Nobody knows which requests a guard was for whose match cannot be read.
        return Finish(hasLostGuard ? [.. kept.Select(rule => rule with { Backends = [] })] : kept);
    }

    private HttpRule Read(HttpRouteRule rule, SessionRule? session) => new(
        Name, [], rule.Matches, rule.Filters, ReadBackends(rule.BackendRefs, session is not null))
    {
        IsGrpc = IsGrpc,
        Sources = sources?.Count > 0 ? sources : null,
        BodyLengthMax = limits.BodyLengthMax,
        Timeout = RuleLimits.Parse(rule.Timeouts?.Request),
        TryTimeout = RuleLimits.Parse(rule.Timeouts?.BackendRequest),
        Retry = rule.Retry is not { } retry ? null
            : new(
                retry.Codes ?? [], Math.Min(retry.Attempts ?? 1, RuleLimits.AttemptsMax),
                RuleLimits.Parse(retry.Backoff) ?? TimeSpan.Zero),
        Mirrors = ReadMirrors(rule.Filters),
        AuthServers = ReadAuthServers(rule.Filters),
        Session = session,
    };

    /// <summary>They have one.</summary>
    public RouteRules Read(IReadOnlyList<StreamRouteRule> rules)
    {
        if (sources is null)
            dropped.Add($"rules[0] {WrongSources}");
        // Without a backend nobody gets in.
        IReadOnlyList<StreamRule> streams =
        [
            .. rules.Take(1).Select(rule => new StreamRule(
                Name, [], sources is null ? [] : ReadBackends(rule.BackendRefs ?? []))
            {
                Sources = sources?.Count > 0 ? sources : null,
            }),
        ];
        return Finish([]) with { Streams = streams };
    }

    /// <summary>A call is a request to <c>/SERVICE/METHOD</c>.</summary>
    private static HttpRouteMatch ToHttp(GrpcRouteMatch match) => new(
        match.Method switch
        {
            { Type: StringMatcher.RegularExpression } method => new(
                StringMatcher.RegularExpression, $"/(?:{method.Service ?? "[^/]+"})/(?:{method.Method ?? "[^/]+"})"),
            { Service: { } service, Method: { } method } => new("Exact", $"/{service}/{method}"),
            { Service: { } service } => new("PathPrefix", $"/{service}"),
            { Method: { } method } => new(HttpRule.LastElement, method),
            _ => new("PathPrefix", "/"),
        },
        match.Headers);

    private RouteRules Finish(IReadOnlyList<HttpRule> rules) => new(kind)
    {
        Http = rules, Dropped = dropped, Answers = answers, Unresolved = Unresolved, Policies = policies,
        Ignored = limits.Ignored,
        IsUseless = dropped.Count > 0 && rules.All(rule => rule.Backends.Count + rule.Filters.Count == 0),
    };

    /// <param name="hasSessions">Those that belong to a backend stay there when it gets no new ones.</param>
    private List<WeightedBackend> ReadBackends(IReadOnlyList<BackendReference> references, bool hasSessions = false)
    {
        var shares = new List<WeightedBackend>();
        foreach (var reference in references)
        {
            var backend = Find(reference);
            if (reference.Weight is 0 && !hasSessions)
                continue;
            shares.Add(new(
                backend?.Name, reference.Weight ?? 1, reference.Filters ?? [], IsGrpc || backend?.HasHttp2 == true)
            {
                Mirrors = ReadMirrors(reference.Filters ?? []),
                AuthServers = ReadAuthServers(reference.Filters ?? []),
            });
        }

        return shares;
    }

    /// <summary>Those that cannot be used are left out: the client has nothing to do with them.</summary>
    private List<Mirror> ReadMirrors(IReadOnlyList<HttpRouteFilter> filters) =>
    [
        .. from filter in filters
           let mirror = filter.RequestMirror
           where mirror is not null
           let backend = Find(mirror.BackendRef)
           let name = backend?.Name
           where name is not null
           select new Mirror(
               name, mirror.Fraction?.Numerator ?? mirror.Percent ?? 100,
               Math.Max(mirror.Fraction?.Denominator ?? 100, 1), IsGrpc || backend.HasHttp2),
    ];

    private List<AuthServer>? ReadAuthServers(IReadOnlyList<HttpRouteFilter> filters)
    {
        var servers =
            from filter in filters
            let settings = filter.ExternalAuth
            where settings is not null
            let backend = Find(settings.BackendRef)
            select new AuthServer(
                backend?.Name, settings, backend?.HasHttp2 == true, ReferenceEquals(filter, authAnnotation));
        return servers.ToList() is { Count: > 0 } found ? found : null;
    }

    private Backend? Find(BackendReference reference)
    {
        var answer = backends.Find(kind, route.Metadata, reference);
        answers.Add((reference, answer));
        var (backend, reason, detail) = answer;
        if (reason is { } one)
            unresolved.Add((one, detail));
        policies.UnionWith(backend?.Policies ?? []);
        return backend;
    }
}
