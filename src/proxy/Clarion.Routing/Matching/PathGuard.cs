using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>
/// Decides which spelling of the path the backend receives. Backends interpret paths in different ways, so a path that
/// selects one rule in the proxy could reach the resources of another rule, without that rule's access controls.
/// </summary>
/// <remarks>
/// A spelling is safe if each of the <see cref="PathInterpretations"/> selects the same rule and stays below the rule's
/// path prefix.
/// <list type="number">
/// <item>The client's spelling is forwarded if it is safe. Request signatures, as in S3, depend on it.</item>
/// <item>Otherwise, the normalized spelling is forwarded if it is safe.</item>
/// <item>Otherwise, the request is rejected.</item>
/// </list>
/// With external authorization or a path rewrite, the rule is not all that depends on the path. In these cases, only a
/// normalized path that cannot have dot segments is forwarded.
/// </remarks>
/// <param name="selected">The match that the canonical path selects.</param>
internal readonly struct PathGuard(MatchContext context, CompiledMatch selected)
{
    /// <summary>The number of characters that a <see cref="PathStep"/> processes for one step of the meter.</summary>
    private const int CharactersPerMeterStep = 3;

    public SafeSpelling FindSafeSpelling(GatewayPort port, GatewayListener listener)
    {
        var request = context.Request;
        if (NeedsNormalizedPath(port, listener))
        {
            if (PathSteps.CanHaveDotSegments(request.NormalizedPath))
                return SafeSpelling.None;
        }
        else if (IsSafeWithoutDecoding(request.ClientPath) && IsSafe(request.ClientPath))
        {
            return SafeSpelling.Client;
        }
        else if (request.ClientPath.SequenceEqual(request.NormalizedPath))
        {
            return SafeSpelling.None;
        }

        return IsSafe(request.NormalizedPath) ? SafeSpelling.Normalized : SafeSpelling.None;
    }

    private bool NeedsNormalizedPath(GatewayPort port, GatewayListener listener)
    {
        var rule = selected.Rule;
        var filters = rule.Filters.Concat(rule.Backends.SelectMany(backend => backend.Filters));
        return listener.AuthServers is not null || rule.HasAuthFilter()
            || filters.Any(filter => filter.UrlRewrite?.Path is not null)
            || EffectivePolicy.Create(context.Policies, port, listener, rule.Policies).Policies
                .Any(entry => entry.Policy is { ExternalAuth: not null } or { RegexRewrite: not null });
    }

    /// <summary>Covers routers such as Express, for which <c>/%70ublic</c> is not <c>/public</c>.</summary>
    private bool IsSafeWithoutDecoding(ReadOnlySpan<char> spelling)
    {
        using var buffer = new PathBuffer(spelling);
        return SelectsSameRule(PathEncoding.DecodeInPlace(buffer.Span, DecodedCharacters.AllExceptUnreserved));
    }

    private bool IsSafe(ReadOnlySpan<char> spelling)
    {
        using var buffer = new PathBuffer(spelling);
        var decoded = PathEncoding.DecodeInPlace(buffer.Span, DecodedCharacters.All);

        // The interpretations agree on encodings such as %20 and those of non-ASCII characters.
        if (PathSteps.IsPlain(decoded))
            return true;

        // The rule's own segments are not interpreted, so that a rule can match a path such as /a;v=1.
        var segments = selected.LiteralSegments;
        var prefixLength = PathSteps.StartsWithSegments(decoded, segments) ? segments.Length : 0;
        var remainder = spelling[PathEncoding.FindPosition(spelling, prefixLength)..];

        // Most steps change nothing, so the last path that was matched is remembered.
        using var history = new PathBuffer(spelling);
        var lastMatched = history.Span[..0];
        foreach (var steps in PathInterpretations.All)
        {
            if (prefixLength > 0 && steps.AsSpan().Contains(PathStep.RemoveAuthority))
                continue;
            if (!context.Meter.TrySpend(steps.Length * (1 + (spelling.Length / CharactersPerMeterStep))))
                return false;
            var rest = buffer.Span.Slice(prefixLength, remainder.Length);
            remainder.CopyTo(rest);
            var isDecoded = false;
            foreach (var step in steps)
            {
                rest = PathSteps.Apply(step, rest, out var leavesRoot);
                if (leavesRoot)
                    return false;
                isDecoded |= step == PathStep.Decode;
                var path = buffer.Span[..(prefixLength + rest.Length)];
                if (!isDecoded || path.SequenceEqual(lastMatched) || path.SequenceEqual(context.Request.Path))
                    continue;
                if (!SelectsSameRule(path))
                    return false;
                lastMatched = history.Span[..path.Length];
                path.CopyTo(lastMatched);
            }
        }

        return true;
    }

    private bool SelectsSameRule(ReadOnlySpan<char> path) => path.SequenceEqual(context.Request.Path)
        || (ReferenceEquals(context.FindMatch(path, out var isNearMiss)?.Rule, selected.Rule) && !isNearMiss);
}

/// <summary>The spelling of a request's path that a backend may receive.</summary>
public enum SafeSpelling
{
    /// <summary>The request must be rejected, because a backend could treat it as a request for another rule.</summary>
    None,

    /// <summary>The path as the client sent it.</summary>
    Client,

    /// <summary>The <see cref="CanonicalRequest.NormalizedPath"/>.</summary>
    Normalized,
}
