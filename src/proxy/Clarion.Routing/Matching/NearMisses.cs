using Clarion.Api.Gateways;
using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Detects requests that miss a protected rule only by a detail that lenient backends ignore: the case of the path, a
/// trailing slash, the kind of separator, path parameters, HEAD for GET, the case of a query parameter, or the
/// repetition of a parameter or a header.
/// </summary>
/// <remarks>
/// Gateway API requires rules to distinguish these details, and ordinary requests have them. A near miss therefore
/// counts only if the request would avoid an access control and could reach the same application.
/// </remarks>
internal sealed class NearMisses
{
    private readonly SegmentIndex indexed;
    private readonly CompiledMatch[] others;

    private NearMisses(List<CompiledMatch> matches)
    {
        indexed = new SegmentIndex(
            matches.Where(match => match.IsIndexed), match => match.FoldedPath, StringComparer.OrdinalIgnoreCase);
        others = [.. matches.Where(match => !match.IsIndexed)];
    }

    /// <returns>The detector, or null if no request can miss a protected match.</returns>
    public static NearMisses? Create(List<CompiledMatch> matches)
    {
        // Policies change without the table, so their content is examined only for a near miss.
        var candidates = matches.FindAll(match => !MatchesEverything(match)
            && (match.Rule.Policies is not null || match.Rule.Backends.Count == 0 || match.Rule.HasAuthFilter()));
        return candidates.Count == 0 ? null : new NearMisses(candidates);

        static bool MatchesEverything(CompiledMatch match) =>
            match is { Kind: PathMatchKind.SegmentPrefix, Path: "" } && match.Specificity == default;
    }

    /// <summary>Returns whether a request is a near miss. The result is true if the meter is exhausted.</summary>
    /// <param name="selected">The match that the path selects.</param>
    /// <param name="isSameHostname">False if the selected match has a less specific hostname than this table.</param>
    public bool Contains(in MatchContext context, ReadOnlySpan<char> path, CompiledMatch selected, bool isSameHostname)
    {
        if (context.Request.IsPlain)
            return Contains(context, path, path, selected, isSameHostname);
        using var buffer = new PathBuffer(path);
        return !context.Meter.TrySpend(path.Length)
            || Contains(context, path, PathSteps.Fold(buffer.Span), selected, isSameHostname);
    }

    /// <summary>Returns whether a match could take precedence over the selected match if both applied.</summary>
    private static bool CanOutrank(CompiledMatch match, CompiledMatch selected)
    {
        var order = GetRank(match).CompareTo(GetRank(selected));
        if (order != 0 || !match.FoldedPath.Equals(selected.FoldedPath, StringComparison.OrdinalIgnoreCase))
            return order >= 0;

        // Separate rules for /a and /A, or for GET and HEAD, declare that the backend distinguishes the two.
        order = match.Specificity.CompareTo(selected.Specificity);
        return order > 0 || (order == 0 && match.Specificity.ParameterCount > 0);
    }

    private static (bool IsExact, bool IsRegex, int Length) GetRank(CompiledMatch match) => (
        match.Kind == PathMatchKind.Exact,
        match.Kind == PathMatchKind.Regex,
        match.Length - (match.Path.Length - match.FoldedPath.Length));

    /// <summary>Returns whether the selected rule can reach another rule's application without its controls.</summary>
    public static bool Bypasses(HttpRule selected, HttpRule rule, MatchContext context)
    {
        if (!TryCharge(selected, rule, context.Meter))
            return true;

        // Services of one namespace can select the same pods. An unrelated namespace must not block requests.
        var canShareApplication = rule.Route.Split('/')[0] == selected.Route.Split('/')[0] || rule.Backends.Any(
            backend => backend.Name is not null && selected.Backends.Any(other => other.Name == backend.Name));
        return canShareApplication && LacksControls(selected, rule, context);
    }

    /// <summary>Returns whether the selected rule reaches any backend without the controls of another rule.</summary>
    public static bool AvoidsControls(HttpRule selected, HttpRule rule, MatchContext context) =>
        !TryCharge(selected, rule, context.Meter) || LacksControls(selected, rule, context);

    private static bool LacksControls(HttpRule selected, HttpRule rule, MatchContext context)
    {
        if (selected.Backends.Count == 0)
            return false;
        var avoided = (rule.Policies ?? []).Except(selected.Policies ?? [])
            .Select(name => context.Policies.GetValueOrDefault(name) ?? ProxyPolicy.DenyAll).ToList();
        var isGuard = rule.Backends.Count == 0 && rule.Filters.All(filter => filter.RequestRedirect is null)
            && avoided.TrueForAll(policy => policy is { RegexRedirect: null, DirectResponse: null });
        return isGuard || avoided.Exists(ControlsAccess) || AvoidsAuthFilter(selected, rule, context.Meter);
    }

    private static bool TryCharge(HttpRule selected, HttpRule rule, MatchMeter meter)
    {
        return meter.TrySpend((long)CountReferences(selected) * CountReferences(rule));

        // The constant covers the allocations of the comparison.
        static int CountReferences(HttpRule rule) => 6 + rule.Backends.Count + (rule.Policies?.Count ?? 0);
    }

    private static bool AvoidsAuthFilter(HttpRule selected, HttpRule rule, MatchMeter meter)
    {
        return rule.Backends.Any(backend => backend.AuthServers is not null)
            || rule.AuthServers?.All(AppliesToSelected) == false;

        bool AppliesToSelected(AuthServer server) => (selected.AuthServers ?? []).Any(other =>
            meter.TrySpend(1) && WithoutLists(other) == WithoutLists(server)
            && AreEqual(other.Settings.Http, server.Settings.Http, meter)
            && AreEqual(other.Settings.Grpc, server.Settings.Grpc, meter));

        // Records compare their lists by reference.
        static AuthServer WithoutLists(AuthServer server) =>
            server with { Settings = server.Settings with { Http = null, Grpc = null } };
    }

    private static bool AreEqual(ExternalAuthSettings? left, ExternalAuthSettings? right, MatchMeter meter) =>
        meter.TrySpend((left?.AllowedHeaders?.Count ?? 0) + (left?.AllowedResponseHeaders?.Count ?? 0))
        && left?.Path == right?.Path
        && (left?.AllowedHeaders ?? []).SequenceEqual(right?.AllowedHeaders ?? [])
        && (left?.AllowedResponseHeaders ?? []).SequenceEqual(right?.AllowedResponseHeaders ?? []);

    private static bool ControlsAccess(ProxyPolicy policy) => policy is { DeniesAll: true }
        or { SourceRanges: not null } or { BasicAuth: not null } or { Jwt: not null } or { ExternalAuth: not null }
        or { RateLimits: not null } or { ConnectionLimit: not null } or { DirectResponse: not null };

    private bool Contains(
        in MatchContext context, ReadOnlySpan<char> path, ReadOnlySpan<char> folded, CompiledMatch selected,
        bool isSameHostname)
    {
        var meter = context.Meter;
        var position = 0;
        for (var matches = others; matches is not null; matches = indexed.FindNext(folded, ref position, meter))
        {
            foreach (var match in matches)
            {
                var competes = meter.TryExamine(match.Path.Length) && !ReferenceEquals(match.Rule, selected.Rule)
                    && (!isSameHostname || CanOutrank(match, selected));
                if (competes && context.Tenants.Admits(match.Rule.Route)
                    && match.IsNearMiss(context.Request, path, folded, meter)
                    && Bypasses(selected.Rule, match.Rule, context))
                    return true;
                if (meter.IsExhausted)
                {
                    meter.ExhaustingRoute ??= match.Rule.Route;
                    return true;
                }
            }
        }

        return meter.IsExhausted;
    }
}
