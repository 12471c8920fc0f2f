using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Detects requests that miss a protected rule only by a detail that lenient backends ignore: the case of the path, a
/// trailing slash, the kind of separator, path parameters, HEAD for GET, the case of a query parameter, or the
/// repetition of a parameter or a header.
/// </summary>
/// <remarks>
/// Gateway API requires rules to distinguish these details, and ordinary requests have them. A near miss therefore
/// counts only if the request would avoid a <see cref="Protection"/>.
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
        var candidates = matches.FindAll(match => !MatchesEverything(match) && RuleProtections.CanDiffer(match.Rule));
        return candidates.Count == 0 ? null : new NearMisses(candidates);

        static bool MatchesEverything(CompiledMatch match) =>
            match is { Kind: PathMatchKind.SegmentPrefix, Path: "" } && match.Specificity == default;
    }

    /// <summary>Returns whether a request is a near miss. The result is true if the meter is exhausted.</summary>
    /// <param name="winner">The match that the path selects in this table, or null.</param>
    public bool Contains(in PathGuard guard, ReadOnlySpan<char> path, CompiledMatch? winner)
    {
        if (guard.Context.Request.IsPlain)
            return Contains(guard, path, path, winner);
        using var buffer = new PathBuffer(path);
        return !guard.Context.Meter.TrySpend(path.Length) || Contains(guard, path, PathSteps.Fold(buffer.Span), winner);
    }

    /// <summary>Returns whether a match could take precedence over the selected match if both applied.</summary>
    public static bool CanOutrank(CompiledMatch match, CompiledMatch selected)
    {
        var order = GetRank(match).CompareTo(GetRank(selected));
        if (order != 0 || !match.FoldedPath.Equals(selected.FoldedPath, StringComparison.OrdinalIgnoreCase))
            return order >= 0;

        // Separate rules for /a and /A, or for GET and HEAD, declare that the backend distinguishes the two.
        order = match.Specificity.CompareTo(selected.Specificity);
        return order > 0 || (order == 0 && match.Specificity.ParameterCount > 0);
    }

    private static (bool IsExact, bool IsRegex, int Length) GetRank(CompiledMatch match) =>
        match.PathRank with { Length = match.Length - (match.Path.Length - match.FoldedPath.Length) };

    private bool Contains(in PathGuard guard, ReadOnlySpan<char> path, ReadOnlySpan<char> folded, CompiledMatch? winner)
    {
        var (request, _, meter, tenants) = guard.Context;
        var position = 0;
        for (var matches = others; matches is not null; matches = indexed.FindNext(folded, ref position, meter))
        {
            foreach (var match in matches)
            {
                // The expressions of an Ingress host are listed in order, so none of the rest can outrank this one.
                if (match == winner && match.Rule.PrefixPrecedence is not null)
                    break;
                if (!tenants.Admits(match.Rule.Route))
                    continue;
                var competes = meter.TryExamine(match.Path.Length) && !ReferenceEquals(match.Rule, winner?.Rule)
                    && (guard.Behind?.WouldFind(match) ?? (winner is null || CanOutrank(match, winner)));
                if (competes && match.IsNearMiss(request, path, folded, meter) && guard.AvoidsProtection(match.Rule))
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
