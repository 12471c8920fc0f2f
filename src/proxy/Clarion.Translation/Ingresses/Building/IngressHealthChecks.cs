using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Building;

/// <summary>Finds the active health checks that the proxies run for the Ingresses of one host.</summary>
internal static class IngressHealthChecks
{
    /// <summary>Returns the targets of each Ingress that has a check, including the backends of its canaries.</summary>
    public static IEnumerable<(ObjectKey Ingress, HealthCheckTarget Target)> Find(IngressHost host)
    {
        ILookup<RouteId, BackendUse>? usesByRoute = null;
        foreach (var ingress in host.Host.Ingresses)
        {
            var check = ingress.Class.Policies.ForObject.Select(binding => binding.Part!).Concat(ingress.PolicyParts)
                .Select(part => part.Policy.Upstream?.HealthCheck).OfType<HealthCheckRule>().LastOrDefault();
            if (check is null || host.Part is not { } part)
                continue;
            usesByRoute ??= FindUses(part).ToLookup(use => use.Route);
            var targets = usesByRoute[ingress.Name].Select(use => new HealthCheckTarget(
                ingress.Key.Namespace, use.Backend.Name!, check, use.Backend.UsesHttp2, null, use.IsPassthrough));
            foreach (var target in targets)
                yield return (ingress.Key, target);
        }
    }

    private static IEnumerable<BackendUse> FindUses(HostPart part) =>
        from listener in new[] { part.Listener, part.TlsListener }.OfType<GatewayListener>()
        from rule in listener.Rules.Select(rule => (rule.Route, rule.Backends))
            .Concat((listener.Streams ?? []).Select(rule => (rule.Route, rule.Backends)))
        from backend in rule.Backends
        where backend.Name is not null
        select new BackendUse(rule.Route, backend, listener.IsPassthrough);

    private sealed record BackendUse(RouteId Route, WeightedBackend Backend, bool IsPassthrough);
}
