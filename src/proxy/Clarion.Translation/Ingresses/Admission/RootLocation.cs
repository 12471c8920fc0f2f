using Clarion.Translation.Ingresses.Parsing;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>
/// Decides what an Ingress adds to the root location of a host, which receives the requests that match no path. In
/// ingress-nginx, that location has the annotations and the default backend of the host's oldest Ingress.
/// </summary>
internal static class RootLocation
{
    /// <summary>Returns whether an Ingress has only a default backend, which no path <c>/</c> can replace.</summary>
    public static bool IsCatchAll(DeclaredIngress ingress) =>
        ingress.IsNginxClass && ingress.Ingress.Spec.Rules.Count == 0;

    /// <summary>Returns whether a root location without a backend can respond with another status than 404.</summary>
    public static bool NeedsRuleWithoutBackend(DeclaredIngress ingress, HostSpec spec)
    {
        var responds = ingress.DeclaresProtection
            || ingress.Settings is { RedirectsAll: true } or { Redirects.ForcesSsl: true } or { ErrorCodes.Count: > 0 };
        return responds && ingress.DefaultBackend is null && CanSupply(ingress, spec) && !ingress.IsSolver(spec.Host);
    }

    /// <summary>Returns the paths of a host to which <c>rewrite-target</c> applies.</summary>
    public static IEnumerable<PathSpec> GetRewrittenPaths(DeclaredIngress ingress, HostSpec spec)
    {
        var hasEffect = ingress.DefaultBackend is not null || ingress.Settings.Rewrite is { IsRedirect: true };
        return hasEffect && CanSupply(ingress, spec) ? spec.Paths.Append(ingress.Root) : spec.Paths;
    }

    private static bool CanSupply(DeclaredIngress ingress, HostSpec spec) =>
        spec is { HasRule: true, Host.Length: > 0 }
        && (ingress.IsNginxClass || spec.Paths.Count == 0)
        && !spec.Paths.Exists(path => path.IsRoot);
}
