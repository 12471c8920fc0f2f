using Clarion.Routing.Paths;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Matching;

/// <summary>Evaluates a <see cref="RequestCondition"/> as nginx evaluates <c>if</c>.</summary>
internal static class RequestConditions
{
    /// <param name="original">The request that the client has sent.</param>
    /// <param name="current">The request after the earlier rewrites.</param>
    /// <returns>Whether the request meets the condition. The result is invalid if the meter is exhausted.</returns>
    public static bool IsMet(
        this RequestCondition condition, CanonicalRequest original, CanonicalRequest current, MatchMeter meter)
    {
        var matcher = new StringMatcher(condition.Match.Type, condition.Match.Value);
        return condition.Source switch
        {
            ConditionSource.Host => Test(original.Host),
            ConditionSource.Method => Test(original.Method),
            ConditionSource.Header => Test(original.GetClientHeader(condition.Match.Name) ?? ""),
            ConditionSource.Path => TestPath(current.Path)
                || (CanEvade(current) && TestPath(current.WithNginxPath().Path)),
            _ => Test(original.ClientTarget) || (CanEvade(original) && Test(original.WithNginxPath().MatchedTarget)),
        };

        // Neither /%61dmin nor //admin may avoid a denial of /admin.
        bool CanEvade(CanonicalRequest request) =>
            condition.Denies && !request.IsPlain && meter.TrySpend(request.ClientTarget.Length);

        // The canonical path keeps control characters encoded, while $uri has them as bytes.
        bool TestPath(ReadOnlySpan<char> path) => Test(path)
            || (condition.Denies && PathEncoding.DecodeUnusualBytes(path) is { } bytes && Test(bytes));

        bool Test(ReadOnlySpan<char> value)
        {
            meter.TryExamine(value.Length);
            // nginx's $ also matches before a final line feed.
            var isMatch = matcher.Matches(value, meter)
                || (condition.Match.Type is not null && value is [.. var line, '\n'] && matcher.Matches(line, meter));
            return isMatch != condition.IsNegated;
        }
    }
}
