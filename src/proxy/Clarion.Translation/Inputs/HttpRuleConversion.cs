using System.Runtime.CompilerServices;
using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;

namespace Clarion.Translation.Inputs;

/// <summary>Presents HTTPRoutes and GRPCRoutes in one form, so that later stages handle only HTTP rules.</summary>
internal static class HttpRuleConversion
{
    /// <summary>
    /// Caches the HTTP form of each gRPC match. Reusing the pattern strings keeps their compiled regular expressions
    /// cached.
    /// </summary>
    private static readonly ConditionalWeakTable<GrpcRouteMatch, HttpRouteMatch> ConvertedGrpcMatches = [];

    /// <summary>Returns the rules of an HTTPRoute, or those of a GRPCRoute in the same form. Otherwise empty.</summary>
    public static IReadOnlyList<HttpRouteRule> GetHttpRules(this IRoute route) => route switch
    {
        HttpRoute http => http.Spec.Rules,
        GrpcRoute grpc => [.. grpc.Spec.Rules.Select(ToHttpRule)],
        _ => [],
    };

    private static HttpRouteRule ToHttpRule(GrpcRouteRule rule) => new()
    {
        Name = rule.Name,
        Matches = [.. rule.Matches.Select(match => ConvertedGrpcMatches.GetValue(match, ToHttpMatch))],
        Filters = rule.Filters,
        BackendRefs = rule.BackendRefs,
        SessionPersistence = rule.SessionPersistence,
    };

    /// <summary>Converts a gRPC match to an HTTP match. A gRPC call is a request to <c>/SERVICE/METHOD</c>.</summary>
    private static HttpRouteMatch ToHttpMatch(GrpcRouteMatch match) => new(
        match.Method switch
        {
            { Type: StringMatcher.RegularExpression } method => new HttpPathMatch(
                StringMatcher.RegularExpression, $"/(?:{method.Service ?? "[^/]+"})/(?:{method.Method ?? "[^/]+"})"),
            { Service: { } service, Method: { } method } => new HttpPathMatch("Exact", $"/{service}/{method}"),
            { Service: { } service } => new HttpPathMatch("PathPrefix", $"/{service}"),
            { Method: { } method } => new HttpPathMatch(MatchTypes.LastElement, method),
            _ => new HttpPathMatch("PathPrefix", "/"),
        },
        match.Headers);
}
