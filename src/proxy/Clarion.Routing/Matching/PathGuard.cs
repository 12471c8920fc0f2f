using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Decides which spelling of the path the backend receives. Backends interpret paths in different ways, so a path that
/// selects one rule in the proxy could reach the resources of another rule.
/// </summary>
/// <remarks>
/// A spelling is safe unless one of the <see cref="PathInterpretations"/> avoids a <see cref="Protection"/>, leaves the
/// routed paths or climbs out of a rewritten prefix. The client's spelling is preferred, because request signatures, as
/// in S3, depend on it. The request is rejected only if no spelling is safe.
/// </remarks>
/// <param name="selected">The match that the canonical path selects.</param>
internal readonly struct PathGuard(
    MatchContext context, GatewayListener listener, RuleProtections protections, CompiledMatch selected)
{
    /// <summary>The number of characters that a <see cref="PathStep"/> processes for one step of the meter.</summary>
    private const int CharactersPerMeterStep = 3;

    /// <summary>The steps of the meter for looking up the protections of two rules.</summary>
    private const int LookupSteps = 50;

    public MatchContext Context => context;

    /// <summary>The search behind the selected match for the canonical path, or null if it hides no rule.</summary>
    public HiddenRuleSearch? Hidden { get; init; }

    /// <summary>The search whose near misses are being checked, or null for those of the ordinary search.</summary>
    public HiddenRuleSearch? Behind { get; private init; }

    /// <summary>Whether the path comes from a rewrite, and means something only to the selected backend.</summary>
    private bool IsBackendPath { get; init; }

    /// <param name="result">The result of the search for the canonical path.</param>
    public SafeSpelling FindSafeSpelling(PathSearchResult result)
    {
        if (selected.Rule.Backends.Count == 0)
            return SafeSpelling.Client;
        if (IsNearMiss(context.Request.Path, result) || IsNearMiss(context.Request.Path, Hidden))
            return SafeSpelling.None;
        if (context.Request.IsPlain || protections.Get(listener, selected.Rule).IsClosed)
            return SafeSpelling.Client;
        return ChooseSpelling();
    }

    /// <summary>Returns whether the selected backend may get a request that the rule's own rewrite produced.</summary>
    public bool IsSafeRewrite(CanonicalRequest request)
    {
        var guard = new PathGuard(context with { Request = request }, listener, protections, selected)
        {
            Hidden = Hidden,
            IsBackendPath = true,
        };
        return guard.IsSafeToSelect(request.Path, mustBeRouted: false)
            && (request.IsPlain || guard.IsSafeBelow([], request.MatchedPath))
            && !ListenerRewrites.DeniesPath(guard.Context, listener);
    }

    /// <summary>Returns whether the selected rule admits a client or a header that another rule does not.</summary>
    public bool AvoidsProtection(HttpRule rule)
    {
        if (ReferenceEquals(rule, selected.Rule) || (IsBackendPath && LeadsElsewhere(rule, selected.Rule)))
            return false;
        if (Behind is not null)
            return Avoids(Behind.GetControls(rule).Protection);
        if (listener.Rewrites is not null && rule.Route != selected.Rule.Route
            && ListenerRewrites.IsDeniedBy(rule.Route, context, listener))
            return true;
        return !Covers(protections.Get(listener, selected.Rule), protections.Get(listener, rule));
    }

    private static HttpRule? GetRoutedRule(PathSearchResult result) =>
        result.Match?.Rule is { } rule && rule.Policies?.Contains(IngressNames.NotFoundPolicy) != true ? rule : null;

    /// <summary>A rule without a backend can protect the paths of any Service.</summary>
    private static bool LeadsElsewhere(HttpRule rule, HttpRule other) => rule.Backends.Count > 0
        && !rule.Backends.Any(backend => other.Backends.Any(entry => entry.Name?.Service == backend.Name?.Service));

    private SafeSpelling ChooseSpelling()
    {
        var request = context.Request;
        var rule = selected.Rule;
        var policy = HiddenRules.AddTo(protections.GetPolicy(listener, rule), Hidden?.Rules);

        // An authorization server can have its own path rules, which a hidden dot segment could avoid. It receives the
        // normalized path, so the backend must receive the same.
        var hasAuthServer = listener.AuthServers is not null || rule.HasAuthFilter()
            || policy.Find(entry => entry.ExternalAuth) is not null;
        if (hasAuthServer && PathSteps.CanHaveDotSegments(request.NormalizedPath))
            return SafeSpelling.None;

        var filters = rule.Filters.Concat(rule.Backends.SelectMany(backend => backend.Filters));
        if (filters.Any(filter => filter.UrlRewrite?.Path is { ReplaceFullPath: null }))
        {
            var staysInPrefix = IsSafeBelow(selected.LiteralSegments, request.MatchedPath);
            return staysInPrefix ? SafeSpelling.Matched : SafeSpelling.None;
        }

        // A regex rewrite must see the path that selected the rule. Its filter checks the result for dot segments.
        if (policy.Find(entry => entry.RegexRewrite) is null)
        {
            var preferred = hasAuthServer ? request.NormalizedPath : request.ClientPath;
            if (IsSafeWithoutDecoding(preferred) && IsSafe(preferred))
                return hasAuthServer ? SafeSpelling.Normalized : SafeSpelling.Client;
            if (preferred.SequenceEqual(request.MatchedPath))
                return SafeSpelling.None;
        }

        return IsSafe(request.MatchedPath) ? SafeSpelling.Matched : SafeSpelling.None;
    }

    /// <summary>Covers routers such as Express, for which <c>/%70ublic</c> is not <c>/public</c>.</summary>
    private bool IsSafeWithoutDecoding(ReadOnlySpan<char> spelling)
    {
        using var buffer = new PathBuffer(spelling);
        var path = PathEncoding.DecodeInPlace(buffer.Span, DecodedCharacters.AllExceptUnreserved);
        return IsSafeInterpretation(path, mustBeRouted: true);
    }

    /// <summary>A rule for a path such as <c>/a;v=1</c> declares how its backend reads those segments.</summary>
    private bool IsSafe(ReadOnlySpan<char> spelling) => IsSafeBelow([], spelling)
        || (!PathSteps.IsPlain(selected.LiteralSegments) && IsSafeBelow(selected.LiteralSegments, spelling));

    /// <param name="root">The first segments, which are not interpreted and which the rest must not leave.</param>
    private bool IsSafeBelow(ReadOnlySpan<char> root, ReadOnlySpan<char> spelling)
    {
        using var buffer = new PathBuffer(spelling);
        var decoded = PathEncoding.DecodeInPlace(buffer.Span, DecodedCharacters.All);

        // The interpretations agree on encodings such as %20 and those of non-ASCII characters.
        if (PathSteps.IsPlain(decoded))
            return true;
        var rootLength = PathSteps.StartsWithSegments(decoded, root) ? root.Length : 0;
        var remainder = spelling[PathEncoding.FindPosition(spelling, rootLength)..];
        var hasAuthority = rootLength == 0 && spelling is ['/', '/' or '\\', ..];

        // Most steps change nothing, so the last path that was matched is remembered.
        using var history = new PathBuffer(spelling);
        var lastMatched = history.Span[..0];
        foreach (var steps in PathInterpretations.All)
        {
            var removesAuthority = steps is [_, PathStep.RemoveAuthority or PathStep.RemoveUserAndHost, ..];
            if (removesAuthority && !hasAuthority)
                continue;
            if (!context.Meter.TrySpend(steps.Length * (1 + (spelling.Length / CharactersPerMeterStep))))
                return false;

            // nginx serves //api/users on a host that routes only /api.
            var mustBeRouted = !(removesAuthority && listener.UsesNginxPaths);
            var rest = buffer.Span.Slice(rootLength, remainder.Length);
            remainder.CopyTo(rest);
            var isDecoded = false;
            foreach (var step in steps)
            {
                rest = PathSteps.Apply(step, rest, out var leavesRoot);

                // A URL parser reads //host/.. as the root.
                var stopsAtRoot = removesAuthority && !isDecoded && step == PathStep.ResolveDots;
                if (leavesRoot && !stopsAtRoot)
                    return false;
                isDecoded |= step == PathStep.Decode;
                var path = buffer.Span[..(rootLength + rest.Length)];
                if (!isDecoded || path.SequenceEqual(lastMatched))
                    continue;
                if (!IsSafeInterpretation(path, mustBeRouted))
                    return false;
                if (mustBeRouted)
                {
                    lastMatched = history.Span[..path.Length];
                    path.CopyTo(lastMatched);
                }
            }
        }

        return true;
    }

    private bool IsSafeInterpretation(ReadOnlySpan<char> path, bool mustBeRouted) =>
        path.SequenceEqual(context.Request.Path) || IsSafeToSelect(path, mustBeRouted && !IsBackendPath);

    private bool IsSafeToSelect(ReadOnlySpan<char> path, bool mustBeRouted)
    {
        var result = context.Search(path);
        if (IsNearMiss(path, result) || AvoidsHiddenRules(path, result))
            return false;
        if (GetRoutedRule(result) is { } rule)
            return !AvoidsProtection(rule) && (rule.Backends.Count > 0 || IsSafeWithoutRedirect(path, rule));
        return !mustBeRouted || (listener.UsesNginxPaths && IsRoutedByNginx(path));
    }

    /// <summary>The request goes to a backend, so the redirect that an interpretation selects never happens.</summary>
    private bool IsSafeWithoutRedirect(ReadOnlySpan<char> path, HttpRule redirect)
    {
        var behind = context with { SkippedRules = new HashSet<HttpRule>(ReferenceEqualityComparer.Instance) };
        var rule = redirect;
        while (rule is { Backends.Count: 0 } && context.Meter.TrySpend(behind.SkippedRules.Count))
        {
            behind.SkippedRules.Add(rule);
            var result = behind.Search(path);
            rule = GetRoutedRule(result);
            if (IsNearMiss(path, result) || AvoidsHiddenRules(path, result)
                || (rule is not null && AvoidsProtection(rule)))
                return false;
        }

        return true;
    }

    /// <summary>Dot segments stay, because a backend that keeps them reads <c>/a/../b</c> as below /a.</summary>
    private bool IsRoutedByNginx(ReadOnlySpan<char> path)
    {
        using var buffer = new PathBuffer(path);
        var merged = PathSteps.MergeAllSlashes(PathEncoding.DecodeInPlace(buffer.Span, DecodedCharacters.All));
        return context.Meter.TrySpend(path.Length) && GetRoutedRule(context.Search(merged)) is not null;
    }

    /// <summary>Returns whether an interpretation would have to pass the controls of further rules.</summary>
    private bool AvoidsHiddenRules(ReadOnlySpan<char> path, PathSearchResult result)
    {
        if (IsBackendPath && result.Match is { } match && LeadsElsewhere(match.Rule, selected.Rule))
            return false;
        var search = HiddenRuleSearch.Run(context, listener, protections, path, result);
        return (search?.Rules is { } rules && Avoids(rules.Protection)) || IsNearMiss(path, search);
    }

    /// <summary>Returns whether the selected rule and the rules that it hides lack one of some requirements.</summary>
    private bool Avoids(Protection required) =>
        !Covers(protections.Get(listener, selected.Rule).And(Hidden?.Rules?.Protection ?? Protection.Open), required);

    /// <summary>The result is false if the meter is exhausted.</summary>
    private bool Covers(Protection applied, Protection required) =>
        context.Meter.TrySpend(LookupSteps + applied.Size + required.Size) && applied.CoversWithHeaders(required);

    /// <summary>Returns whether a path is one of the <see cref="NearMisses"/> of a hidden rule.</summary>
    private bool IsNearMiss(ReadOnlySpan<char> path, HiddenRuleSearch? search)
    {
        if (search is null)
            return false;
        var guard = this with { Behind = search };
        foreach (var table in search.Tables)
        {
            if (table.NearMisses?.Contains(guard, path, winner: null) == true)
                return true;
        }

        return false;
    }

    /// <summary>Returns whether a path is one of the <see cref="NearMisses"/> of a better protected rule.</summary>
    private bool IsNearMiss(ReadOnlySpan<char> path, PathSearchResult result)
    {
        // One server can offer the same methods through both routes.
        if (result.SkippedGrpcRule is { } grpcRule && AvoidsProtection(grpcRule))
            return true;

        // Backends such as PHP and Rails read the last value of a repeated parameter.
        if (result.Match?.IsContradicted(context.Request, context.Meter) == true)
        {
            var strict = context with { SkipsContradictedMatches = true };
            if (strict.Search(path).Match is { } fallback && AvoidsProtection(fallback.Rule))
                return true;
        }

        if (!result.CanBeNearMiss)
            return false;
        var position = -1;
        while (context.Hosts.FindNext(context.Request.Host, ref position, context.Meter) is { } table
            && table != result.Table)
        {
            if (table.NearMisses?.Contains(this, path, winner: null) == true)
                return true;
        }

        return result.Table?.NearMisses?.Contains(this, path, result.Match) == true;
    }
}

/// <summary>The spelling of a request's path that a backend may receive.</summary>
public enum SafeSpelling
{
    /// <summary>No spelling is safe, so the request must be rejected.</summary>
    None,

    /// <summary>The path as the client sent it.</summary>
    Client,

    /// <summary>The <see cref="CanonicalRequest.NormalizedPath"/>.</summary>
    Normalized,

    /// <summary>The <see cref="CanonicalRequest.MatchedPath"/>.</summary>
    Matched,
}
