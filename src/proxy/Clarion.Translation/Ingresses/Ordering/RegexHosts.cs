using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Parsing;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>
/// Decides which paths are regular expressions. In ingress-nginx, one location with <c>use-regex</c> or
/// <c>rewrite-target</c> turns all locations of its host into expressions.
/// </summary>
internal static class RegexHosts
{
    /// <summary>Returns whether a host has such a location. A path that repeats an older one gets none.</summary>
    /// <param name="ingresses">The Ingresses that have a rule for the host, oldest first.</param>
    public static bool UsesRegex(string host, List<IngressState> ingresses)
    {
        if (!ingresses.Exists(ingress => ingress.Settings.UsesRegex))
            return false;

        // ingress-nginx compares a path only with the first location that has the same text.
        var firstTypes = new Dictionary<string, string?>(StringComparer.Ordinal) { ["/"] = "PathPrefix" };
        var isRootFree = !ingresses.Exists(RootLocation.IsCatchAll);
        foreach (var ingress in ingresses)
        {
            foreach (var path in ingress.GetSpec(host).Paths)
            {
                var hasLocation = firstTypes.TryAdd(path.Pattern, path.Match.Type)
                    || firstTypes[path.Pattern] != path.Match.Type
                    || (path.IsRoot && isRootFree);
                isRootFree &= !path.IsRoot;
                if (hasLocation && path.NeedsRegex(ingress.Settings))
                    return true;
            }
        }

        return isRootFree && host.Length > 0 && ingresses[0].Root.NeedsRegex(ingresses[0].Settings);
    }

    /// <summary>Returns whether a path is matched as an expression. The prefix <c>/</c> never needs one.</summary>
    public static bool IsExpression(this MergedHost host, IngressState ingress, PathSpec path)
    {
        var usesRegex = host.UsesRegex || (ingress.IsCanary && ingress.Settings.UsesRegex);
        if (!usesRegex || path.IsRoot)
            return false;
        if (ingress.IsNginxClass || !path.Expression.IsSimple)
            return true;

        // Outside the class nginx, another Ingress cannot change the meaning of a type that the specification defines.
        return path.Match.Type switch
        {
            "Exact" => false,
            "PathPrefix" => ingress.Settings.UsesRegex,
            _ => true,
        };
    }
}
