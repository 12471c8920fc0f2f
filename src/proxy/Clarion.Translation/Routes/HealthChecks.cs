using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Gateways;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Routes;

/// <summary>
/// Finds the active health checks in the same way as the proxies, so that routes and Ingresses can report when the
/// proxies skip checks.
/// </summary>
internal static class HealthChecks
{
    /// <param name="findCertificate">Returns <see cref="GatewayVerdict.BackendCertificate"/> for a Gateway.</param>
    public static IEnumerable<HealthCheckTarget> Find(RouteState route, Func<ObjectKey, string?> findCertificate) =>
        from rule in AttachedRule.FindWithPolicies(route)
        let check = rule.Policies.Select(part => part.Policy.Upstream?.HealthCheck).OfType<HealthCheckRule>()
            .LastOrDefault()
        where check is not null && rule.Listener.Protocol != PortProtocol.Udp
        from backend in rule.Backends
        where backend.Name is not null
        select new HealthCheckTarget(
            route.Id.Key.Namespace, backend.Name!, check, backend.UsesHttp2, findCertificate(rule.Listener.GatewayKey),
            rule.Listener.BypassesBackendTls);

    /// <summary>Creates the warning for a route or Ingress with checks in a namespace that has too many.</summary>
    public static Diagnostic CreateLimitWarning(ResourceId id)
    {
        var subject = id.Kind == IngressNames.Kind ? IngressNames.Kind : "route";
        return RoutingReason.SettingIgnored.ToDiagnostic(
            $"The {subject}'s active health checks may not run, because namespace {id.Key.Namespace} has more than "
                + $"{HealthCheckTarget.MaxPerNamespace} distinct pairs of a backend and a check.",
            "Set spec.upstream.healthCheck for fewer backends.");
    }
}
