using Clarion.Api.Networking;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Inspection.Findings;

/// <summary>Relates canary Ingresses to their main Ingresses, whose rules have their backends.</summary>
internal static class Canaries
{
    /// <summary>Returns the canary that has added a backend to the rules of a route, or else that route.</summary>
    public static ObjectId FindOwner(GatewayView view, ObjectId route, BackendId? backend)
    {
        if (route.Kind != "Ingress" || backend is null)
            return route;
        var hosts = view.Served.RulesByRoute[route].SelectMany(rule => rule.Hosts).ToHashSet();
        var users = view.AllIngresses.Where(ingress => GetServices(ingress).Contains(backend.Service)).ToList();
        var canary = users.Find(ingress => IsCanary(ingress)
            && ingress.Spec.Rules.Any(rule => string.IsNullOrEmpty(rule.Host) || hosts.Contains(rule.Host)));
        return canary is null || users.Exists(ingress => GetId(ingress) == route) ? route : GetId(canary);
    }

    /// <summary>Returns the routes whose rules have the backends of a canary, or nothing for others.</summary>
    public static IEnumerable<ObjectId> FindMains(GatewayView view, Ingress ingress)
    {
        if (!IsCanary(ingress))
            return [];
        var services = GetServices(ingress).ToHashSet();
        return view.Served.Rules
            .Where(rule => rule.Backends.Any(share => services.Contains(share.Name?.Service ?? default)))
            .Select(rule => rule.Route).Distinct();
    }

    private static bool IsCanary(Ingress ingress) =>
        ingress.Metadata.Annotations?.GetValueOrDefault($"{NginxAnnotations.Prefix}canary") is var text
        && AnnotationSyntax.ParseBoolean(text) == true;

    private static ObjectId GetId(Ingress ingress) => ingress.Metadata.Key.ToObjectId("Ingress");

    private static IEnumerable<ObjectId> GetServices(Ingress ingress) =>
        ingress.Spec.Rules.SelectMany(rule => rule.Http?.Paths ?? []).Select(path => path.Backend)
            .Append(ingress.Spec.DefaultBackend).Select(backend => backend?.Service?.Name).OfType<string>()
            .Select(name => new ObjectId("Service", ingress.Metadata.Key.Namespace, name));
}
