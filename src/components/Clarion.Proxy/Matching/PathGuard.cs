using Clarion.Api.Gateways;
using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Matching;

/// <summary>
/// Decides which spelling of the path the backend receives. Backends normalize paths in different ways
/// (<see cref="PathNormalizations"/>), so a path that selects one rule in the proxy could reach the resources of
/// another rule, without that rule's access controls.
/// </summary>
/// <remarks>
/// A spelling is safe if every normalization of it selects the same rule and stays below the rule's path prefix.
/// <list type="number">
/// <item>The client's spelling is forwarded if it is safe. Request signatures, as in S3, depend on it.</item>
/// <item>Otherwise, the normalized path that the rule was matched against is forwarded if it is safe.</item>
/// <item>Otherwise, the request is rejected.</item>
/// </list>
/// With external authorization or a path rewrite, the rule is not all that depends on the path. In these cases, only a
/// normalized path that cannot have dot segments is forwarded.
/// </remarks>
internal static class PathGuard
{
    /// <summary>Sets <see cref="Exchange.ForwardedTarget"/> to a safe spelling.</summary>
    /// <param name="rule">The rule that <see cref="Exchange.Target"/> selects.</param>
    /// <returns>False if there is no safe spelling.</returns>
    public static bool TrySelectTarget(Exchange exchange, RouteTable table, HttpRule rule)
    {
        if (PathNormalizations.IsPlain(RequestTarget.GetPath(exchange.ForwardedTarget)))
            return true;
        if ((NeedsNormalizedPath(rule) || HasPathDependentPolicy(exchange, rule)) && !TryUseNormalizedTarget(exchange))
            return false;
        if (IsSafe(RequestTarget.GetPath(exchange.ForwardedTarget), exchange, table, rule))
            return true;
        if (exchange.ForwardedTarget == exchange.Target)
            return false;
        exchange.ForwardedTarget = exchange.Target;
        return IsSafe(exchange.RoutableRequest.Path, exchange, table, rule);
    }

    /// <summary>Makes the backend receive the normalized target, which authorization servers also receive.</summary>
    /// <returns>False if a server could still find a dot segment in the path, as in <c>/a/..%2Fb</c>.</returns>
    public static bool TryUseNormalizedTarget(Exchange exchange)
    {
        exchange.ForwardedTarget = exchange.Target;
        var path = exchange.RoutableRequest.Path;
        return PathNormalizations.IsPlain(path) || !PathNormalizations.CanHaveDotSegments(path.ToString());
    }

    private static bool NeedsNormalizedPath(HttpRule rule) => rule.AuthServers is not null || RewritesPath(rule.Filters)
        || rule.Backends.Any(backend => backend.AuthServers is not null || RewritesPath(backend.Filters));

    private static bool HasPathDependentPolicy(Exchange exchange, HttpRule rule) => exchange.Snapshot
        .GetPolicy(exchange.Port, exchange.Listener, rule.Policies).Policies
        .Any(entry => entry.Policy is { ExternalAuth: not null } or { RegexRewrite: not null });

    private static bool RewritesPath(IReadOnlyList<HttpRouteFilter> filters) =>
        filters.Any(filter => filter.UrlRewrite?.Path is not null);

    private static bool IsSafe(ReadOnlySpan<char> path, Exchange exchange, RouteTable table, HttpRule rule)
    {
        // The rule's own prefix is not normalized, so that a rule can match a path such as /a;v=1.
        var prefix = path[..GetPrefixLength(path, rule)];
        var remainder = path[prefix.Length..].ToString();
        var query = exchange.Target.AsSpan(exchange.RoutableRequest.Path.Length);
        if (PathNormalizations.FindAll(remainder, prefix.Length + query.Length) is not { } normalizations)
            return false;
        var request = new RoutableRequest(exchange.Context.Request);
        foreach (var normalization in normalizations)
        {
            if (PathNormalizations.LeavesRoot(normalization))
                return false;
            request.Target = string.Concat(prefix, normalization, query);
            if (request.Target != exchange.Target && !ReferenceEquals(table.Find(request, exchange.MatchMeter), rule))
                return false;
        }

        return true;
    }

    /// <summary>Returns the length of the rule's longest exact path or prefix that the path starts with.</summary>
    private static int GetPrefixLength(ReadOnlySpan<char> path, HttpRule rule)
    {
        var length = 0;
        foreach (var match in rule.Matches)
        {
            if (match.Path is not { Type: null or "Exact" or "PathPrefix", Value: { } value })
                continue;
            var prefix = value.AsSpan().TrimEnd('/');
            if (path.StartsWith(prefix, StringComparison.Ordinal) && path[prefix.Length..] is [] or ['/', ..])
                length = Math.Max(length, prefix.Length);
        }

        return length;
    }
}
