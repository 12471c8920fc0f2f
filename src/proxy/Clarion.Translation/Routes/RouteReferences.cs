using Clarion.Api.Gateways;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Routes;

/// <summary>
/// Checks the backend references of a route without reading its rules. Gateway API requires the <c>ResolvedRefs</c>
/// condition even for a route that is not accepted.
/// </summary>
internal static class RouteReferences
{
    public static IEnumerable<Diagnostic> FindErrors(string kind, IRoute route, BackendResolver backends) =>
        from entry in GetReferences(route)
        let error = backends.Resolve(kind, route.Metadata, entry.Reference, entry.Field).Error
        where error is not null
        select error.AtField(RoutingDiagnostics.GetRuleField(entry.RuleIndex));

    public static IEnumerable<(int RuleIndex, BackendReference Reference, string Field)> GetReferences(IRoute route)
    {
        var rules = route is StreamRoute stream
            ? [.. stream.Spec.Rules.Select(rule => new HttpRouteRule { BackendRefs = rule.BackendRefs ?? [] })]
            : route.GetHttpRules();
        foreach (var (index, rule) in rules.Index())
        {
            foreach (var reference in rule.BackendRefs)
                yield return (index, reference, ReferenceFields.BackendRefs);
        }

        foreach (var (index, rule) in rules.Index())
        {
            foreach (var filter in rule.Filters.Concat(rule.BackendRefs.SelectMany(backend => backend.Filters ?? [])))
            {
                if (filter.RequestMirror is { } mirror)
                    yield return (index, mirror.BackendRef, ReferenceFields.MirrorFilter);
                if (filter.ExternalAuth is { } auth)
                    yield return (index, auth.BackendRef, ReferenceFields.AuthFilter);
            }
        }
    }
}
