using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Patterns;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Routes;

/// <summary>The result for one parentRef of a route that names one of Clarion's Gateways or ListenerSets.</summary>
/// <param name="Gateway">The parent's Gateway.</param>
/// <param name="Listeners">The listeners that the parentRef selects and that allow the route.</param>
/// <param name="Errors">The reasons why there is no listener, or else the hostnames that lack an assignment.</param>
internal sealed record RouteAttachment(
    ParentReference Reference, ObjectKey Gateway, ListenerState[] Listeners, Diagnostic[] Errors)
{
    /// <summary>The limit for the unassigned hostnames that are reported for one parent.</summary>
    private const int MaxHostErrors = 16;

    /// <param name="index">The zero-based position in <c>spec.parentRefs</c>.</param>
    public static RouteAttachment Create(
        string kind, IRoute route, int index, RouteParent parent, TrackedObjects objects)
    {
        var reference = route.ParentRefs[index];
        var ns = route.Metadata.Key.Namespace;
        var hostnames = HostnameMatcher.Normalize(route.Hostnames);
        var selected = parent.Listeners.Where(listener => Selects(reference, listener)).ToList();
        var allowing = selected.FindAll(listener => listener.Allows(kind, ns, objects.GetNamespaceLabels));
        var unassigned = new List<(string Namespace, string Host)>();
        var attached = new List<ListenerState>();
        foreach (var listener in allowing)
        {
            foreach (var hostname in hostnames.Where(name => HostnameMatcher.Intersects(listener.Hostname, name)))
            {
                var effective = HostnameMatcher.GetNarrower(listener.Hostname, hostname);
                var lacking = Array.FindAll([ns, listener.Namespace], user => !listener.IsAssigned(user, effective));
                unassigned.AddRange(lacking.Select(user => (user, effective)));

                // The proxies skip the route for the names of other namespaces. To reject it as a whole would also
                // remove its access controls from the names that it may use.
                if (lacking.All(user => objects.Tenancy.AllowsAny(user, effective)))
                    attached.Add(listener);
            }
        }

        Diagnostic[] errors =
        [
            .. unassigned.Distinct().Take(MaxHostErrors).Select(entry =>
                objects.Tenancy.CreateRouteError(entry.Namespace, entry.Host).AtField("spec.hostnames")),
        ];
        if (attached.Count == 0 && errors.Length == 0)
        {
            var reason = (selected.Count, allowing.Count) switch
            {
                (0, _) => RoutingReason.NoMatchingParent,
                (_, 0) => RoutingReason.NotAllowedByListeners,
                _ => RoutingReason.NoMatchingListenerHostname,
            };
            errors = [CreateError(kind, route, reference, reason).AtField($"spec.parentRefs[{index}]")];
        }

        return new RouteAttachment(reference, parent.Gateway, [.. attached.Distinct()], errors);
    }

    private static bool Selects(ParentReference parent, ListenerState listener) =>
        (parent.SectionName ?? listener.Name) == listener.Name && (parent.Port ?? listener.Port) == listener.Port;

    private static Diagnostic CreateError(string kind, IRoute route, ParentReference parent, RoutingReason reason)
    {
        var parentName = $"{parent.Kind ?? "Gateway"} {parent.Namespace ?? route.Metadata.Namespace}/{parent.Name}";
        var section = parent.SectionName is null ? "" : $" named \"{parent.SectionName}\"";
        var port = parent.Port is null ? "" : $" on port {parent.Port}";
        var messagePrefix = $"{parentName} has no listener{section}{port}";
        return reason switch
        {
            RoutingReason.NoMatchingParent => reason.ToDiagnostic($"{messagePrefix}."),
            RoutingReason.NotAllowedByListeners => reason.ToDiagnostic(
                $"{messagePrefix} that allows {kind}s from namespace {route.Metadata.Namespace}."),
            _ => reason.ToDiagnostic(
                $"{messagePrefix} that allows the route and matches {string.Join(" or ", route.Hostnames)}."),
        };
    }
}
