using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Results;

namespace Clarion.Inspection.Findings;

/// <summary>Finds the Gateways, routes and Ingresses whose traffic fails, even if their settings are valid.</summary>
internal static class TrafficFindings
{
    /// <summary>Reports a Gateway or an Ingress if no proxy can serve it.</summary>
    public static IEnumerable<Diagnostic> CheckProxies(GatewayView view, ObjectId subject) =>
        view.LacksProxies ? [ProxyHealth.NoProxyReady with { Subject = subject }] : [];

    /// <summary>Reports the authorization servers of a route or Ingress for which a proxy has no address.</summary>
    public static IEnumerable<Diagnostic> CheckAuthServers(GatewayView view, ObjectId subject) =>
        from server in view.Served.GetAuthBackends(view.Served.RulesByRoute[subject])
        let cause = view.Failures.UnresolvedBackends.GetValueOrDefault(server.Name)
        where cause is not null
        let finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.AuthServerUnresolved, subject,
            $"The authorization server {server.Backend.ExternalHost} has no usable address. {cause}")
        let fix = view.Served.Find(subject)?.AuthAdvice is { } advice ? $"{finding.Fix} {advice}" : null
        select finding with { Fix = fix, Effect = DiagnosticEffect.FailsClosed };

    /// <summary>Reports an object if most of its latest requests failed on at least one proxy.</summary>
    public static IEnumerable<Diagnostic> CheckRequests(GatewayView view, string kind, ObjectMeta metadata)
    {
        var name = kind == IngressNames.Kind ? IngressNames.GetName(metadata.Key) : metadata.Key.ToString();
        // Failures from before the object's creation belong to a deleted object with the same name.
        var createdAt = metadata.CreationTimestamp ?? DateTimeOffset.MinValue;
        var reports = view.Failures.FailingRoutes[$"{kind}/{name}"]
            .Where(report => view.Now.AddSeconds(-report.Route.AgeSeconds) >= createdAt).ToList();
        if (reports.Count == 0)
            yield break;

        // The requests for an application that was scaled to zero are expected to fail.
        var subject = metadata.Key.ToObjectId(kind);
        var emptyBackends = GatewayFindings.FindBackendsWithoutEndpoints(view, subject).ToList();
        var lacksEndpoints = emptyBackends.Count > 0 && reports.TrueForAll(item => item.Route.Cause == "NoEndpoints");
        if (lacksEndpoints && emptyBackends.TrueForAll(EndpointFindings.IsScaledToZero))
            yield break;

        var (node, newest) = reports.MinBy(report => report.Route.AgeSeconds);
        var unit = kind is "TCPRoute" or "TLSRoute" ? "connections" : "requests";
        var location = reports.Count == 1 ? $"the proxy on {node}" : $"{reports.Count} proxies";
        var finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.RequestsFailing, subject,
            $"{reports.Sum(report => report.Route.Failures)} of the last {reports.Sum(report => report.Route.Total)} "
            + $"{unit} through {location} failed ({newest.Cause}). {newest.Detail}");
        ObjectId origin = default;
        if (lacksEndpoints)
            origin = emptyBackends.First(item => item.IsError).Related;
        else if (newest.Cause == "ConnectionRefused")
            origin = FindOnlyBackend(view, subject);
        yield return finding with
        {
            Cause = $"Most of the latest {unit} failed ({newest.Cause})",
            Related = origin,
            Effect = newest.Cause is "InvalidBackend" or "InvalidPolicy" || CheckAuthServers(view, subject).Any()
                ? DiagnosticEffect.Rejected
                : DiagnosticEffect.None,
        };
    }

    private static ObjectId FindOnlyBackend(GatewayView view, ObjectId route)
    {
        var rules = view.Served.RulesByRoute[route];
        return view.Served.GetBackends(rules).Union(view.Served.GetAuthBackends(rules)).ToList() is [var only]
            ? ServedState.GetServiceId(only.Name)
            : default;
    }
}
