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
    /// <returns>A result that has the lookups and their errors, but no rules.</returns>
    public static TranslatedRules Read(string kind, IRoute route, BackendResolver backends)
    {
        var lookups = GetReferences(route)
            .Select(entry => new BackendLookup(
                entry.Reference, entry.Field, backends.Resolve(kind, route.Metadata, entry.Reference, entry.Field)))
            .ToList();
        return new TranslatedRules(kind)
        {
            BackendLookups = lookups,
            ReferenceError = RoutingError.Combine(
                [.. lookups.Select(lookup => lookup.Resolution.Error).OfType<RoutingError>()]),
        };
    }

    private static IEnumerable<(BackendReference Reference, string Field)> GetReferences(IRoute route)
    {
        var httpRules = route.GetHttpRules();
        var backendRefs = route is StreamRoute stream
            ? stream.Spec.Rules.SelectMany(rule => rule.BackendRefs ?? []).ToList()
            : httpRules.SelectMany(rule => rule.BackendRefs).ToList();
        foreach (var reference in backendRefs)
            yield return (reference, ReferenceFields.BackendRefs);

        foreach (var filter in httpRules.SelectMany(rule => rule.Filters)
            .Concat(backendRefs.SelectMany(reference => reference.Filters ?? [])))
        {
            if (filter.RequestMirror is { } mirror)
                yield return (mirror.BackendRef, ReferenceFields.MirrorFilter);
            if (filter.ExternalAuth is { } auth)
                yield return (auth.BackendRef, ReferenceFields.AuthFilter);
        }
    }
}
