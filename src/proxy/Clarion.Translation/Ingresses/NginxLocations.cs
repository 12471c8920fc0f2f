using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Translation.Ingresses;

/// <summary>Implements the rules by which ingress-nginx turns paths into <c>location</c> blocks.</summary>
/// <remarks>
/// Each host starts with a root location that has the annotations and the default backend of its oldest Ingress. The
/// first prefix <c>/</c> replaces it. If one location needs a regular expression, all locations become expressions.
/// </remarks>
internal static class NginxLocations
{
    /// <summary>Returns whether a path is a plain prefix that gets a second location with a trailing slash.</summary>
    public static bool AppendsSlash(NginxSettings settings, PathSpec path) =>
        !IsExpression(settings, path) && path.Match.Type != "Exact" && !path.Pattern.EndsWith('/');

    /// <summary>Returns whether an Ingress has only a default backend, which no path <c>/</c> can replace.</summary>
    public static bool IsCatchAll(IngressState ingress) =>
        ingress.IsNginxClass && ingress.Ingress.Spec.Rules.Count == 0;

    /// <summary>Returns whether the annotations of an Ingress apply to the root location of a host.</summary>
    public static bool CanSupplyRoot(IngressState ingress, HostSpec spec) =>
        spec is { HasRule: true, Host.Length: > 0 } && (ingress.IsNginxClass || spec.Paths.Count == 0)
        && !spec.Paths.Exists(path => path.IsRoot);

    /// <summary>Returns whether a root location without a backend can respond with another status than 404.</summary>
    public static bool NeedsEmptyRoot(IngressState ingress, HostSpec spec)
    {
        var responds = ingress.HasAccessControl || ingress.Settings is { Policy.RegexRedirect: not null }
            or { Redirects.ForcesSsl: true } or { Rewrite.IsRedirect: true } or { ErrorCodes.Count: > 0 };
        return responds && ingress.DefaultBackend is null && CanSupplyRoot(ingress, spec)
            && !SharedHost.IsSolver(ingress, spec);
    }

    /// <summary>Returns the paths of a host to which <c>rewrite-target</c> applies.</summary>
    public static IEnumerable<PathSpec> GetRewrittenPaths(IngressState ingress, HostSpec spec)
    {
        var hasEffect = ingress.DefaultBackend is not null || ingress.Settings.Rewrite is { IsRedirect: true };
        return hasEffect && CanSupplyRoot(ingress, spec) ? spec.Paths.Append(ingress.Root) : spec.Paths;
    }

    /// <summary>Returns whether paths become regular expressions. A path that gets no location has no effect.</summary>
    /// <param name="ingresses">The Ingresses of one namespace that have a rule for the host, oldest first.</param>
    public static bool UseRegex(string host, List<IngressState> ingresses)
    {
        if (!ingresses.Exists(ingress => ingress.Settings.UsesRegex))
            return false;
        var firstTypes = new Dictionary<string, string?>(StringComparer.Ordinal) { ["/"] = "PathPrefix" };
        var isRootFree = !ingresses.Exists(IsCatchAll);
        foreach (var ingress in ingresses)
        {
            foreach (var path in ingress.GetSpec(host).Paths)
            {
                var hasLocation = firstTypes.TryAdd(path.Pattern, path.Match.Type)
                    || firstTypes[path.Pattern] != path.Match.Type || (path.IsRoot && isRootFree);
                isRootFree &= !path.IsRoot;
                if (hasLocation && NeedsRegex(ingress.Settings, path))
                    return true;
            }
        }

        return isRootFree && host.Length > 0 && NeedsRegex(ingresses[0].Settings, ingresses[0].Root);
    }

    /// <summary>
    /// Returns the location of each served path. The result is empty unless the isolation of namespaces could take
    /// requests away from a protected path.
    /// </summary>
    public static Dictionary<PathSpec, SharedLocation> CreateShared(
        SharedHost shared, List<(IngressState Ingress, PathSpec Path)> paths)
    {
        var locations = new Dictionary<PathSpec, SharedLocation>(ReferenceEqualityComparer.Instance);
        var ingresses = shared.WithRules;
        if (shared.Owner is not { IsNginxClass: true } || ingresses.TrueForAll(shared.IsOfOwner)
            || !ingresses.Exists(state => state.Settings.UsesRegex) || !ingresses.Exists(state => state.ControlsAccess))
            return locations;
        var isRegex = UseRegex(shared.Host, ingresses);
        var exactPatterns = paths.Where(entry => entry.Path.Identity.IsExact).Select(entry => entry.Path.Pattern)
            .ToHashSet(StringComparer.Ordinal);
        var nginxOrder = paths.OrderByDescending(entry => entry.Path.Pattern, RegexPrecedences.PatternOrder)
            .ThenByDescending(entry => entry.Path.IsRoot);
        foreach (var (ingress, path) in nginxOrder)
        {
            var match = isRegex ? SharedHost.GetRegexMatch(ingress, path) : path.Match;
            var needsSlash = isRegex && match.Value == path.Pattern && AppendsSlash(ingress.Settings, path)
                && exactPatterns.Contains(path.Pattern) && RegexPrefixes.Validate($"{path.Pattern}/") is null;
            if (needsSlash)
                match = match with { Value = $"{path.Pattern}/" };
            var precedence = isRegex ? paths.Count - locations.Count : path.Path.Length;
            locations.Add(path, new SharedLocation(match, precedence, shared.IsOfOwner(ingress)));
        }

        return locations;
    }

    private static bool IsExpression(NginxSettings settings, PathSpec path) =>
        settings.DeclaresRegex || (settings.UsesRegex && settings.Rewrite?.Target != path.Pattern);

    /// <summary>A target that equals a plain prefix still differs from the location with the slash.</summary>
    private static bool NeedsRegex(NginxSettings settings, PathSpec path) =>
        IsExpression(settings, path) || (settings.UsesRegex && AppendsSlash(settings, path));
}
