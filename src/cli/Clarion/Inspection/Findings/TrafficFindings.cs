using Clarion.Api.Meta;
using Clarion.Api.Views;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Results;

namespace Clarion.Inspection.Findings;

/// <summary>Finds the Gateways, routes and Ingresses whose traffic fails, even if their settings are valid.</summary>
internal static class TrafficFindings
{
    /// <summary>The time that a proxy may need to receive a corrected configuration.</summary>
    private const int MaxPropagationSeconds = 5;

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

    /// <summary>Returns the reason for a failed request from the proxy's reason and cause, which can be null.</summary>
    public static FindingReason Classify(string? reason, string? cause) => (reason, cause) switch
    {
        (LocalReplyReason.Denied, FailureCause.RedirectLoop) => FindingReason.SignInLoop,
        (_, FailureCause.RedirectLoop) => FindingReason.RedirectLoop,
        (_, FailureCause.EndpointRedirectLoop) => FindingReason.EndpointRedirectLoop,
        (LocalReplyReason.AuthFailed or LocalReplyReason.Denied or LocalReplyReason.JwksUnavailable
            or LocalReplyReason.InvalidPolicy, _) => FindingReason.AuthFailing,
        _ => FindingReason.RequestsFailing,
    };

    /// <summary>Reports an object if many of its latest requests failed on at least one proxy.</summary>
    public static IEnumerable<Diagnostic> CheckRequests(GatewayView view, string kind, ObjectMeta metadata)
    {
        var subject = metadata.Key.ToObjectId(kind);
        // Failures from before the object's creation belong to a deleted object with the same name. SignInFindings
        // has the failures of an identity provider, and ends them without waiting for a user to sign in.
        var createdAt = metadata.CreationTimestamp ?? DateTimeOffset.MinValue;
        var reports = view.Failures.FindReports(subject)
            .Where(report => view.Now.AddSeconds(-report.Route.AgeSeconds) >= createdAt)
            .Where(report => report.Route.Reason != LocalReplyReason.SignInFailed)
            .Where(report => !IsRepaired(view, subject, report.Route)).ToList();
        if (reports.Count == 0)
            yield break;

        // The requests for an application that was scaled to zero are expected to fail.
        var emptyBackends = GatewayFindings.FindBackendsWithoutEndpoints(view, subject).ToList();
        var lacksEndpoints = emptyBackends.Count > 0
            && reports.TrueForAll(item => item.Route.Cause == FailureCause.NoEndpoints);
        if (lacksEndpoints && emptyBackends.TrueForAll(EndpointFindings.IsScaledToZero))
            yield break;

        var (node, newest) = reports.MinBy(report => report.Route.AgeSeconds);
        var unit = kind is "TCPRoute" or "TLSRoute" ? "connection" : "request";
        var lastFailure = newest.Outage is { LastFailureTime.UtcDateTime: var time }
            ? $"The last {unit} failed at {time:yyyy-MM-dd HH':'mm':'ss} UTC. "
            : "";
        var proxyCount = reports.DistinctBy(report => report.Node).Count();
        var location = proxyCount == 1 ? $"the proxy on {node}" : $"{proxyCount} proxies";
        var finding = Finding.Create(
            DiagnosticSeverity.Error, Classify(newest.Reason, newest.Cause), subject,
            $"{reports.Sum(report => report.Route.Failures)} of the last {reports.Sum(report => report.Route.Total)} "
            + $"{unit}s through {location} failed ({newest.Cause}). {lastFailure}{newest.Detail}");
        ObjectId origin = default;
        if (lacksEndpoints)
            origin = emptyBackends.First(item => item.IsError).Related;
        else if (newest.Cause == FailureCause.ConnectionRefused)
            origin = FindOnlyBackend(view, subject);
        var isMisconfigured = newest.Cause is FailureCause.InvalidBackend or LocalReplyReason.InvalidPolicy;
        yield return finding with
        {
            Cause = newest.Outage is null
                ? $"Many of the latest {unit}s failed ({newest.Cause})"
                : $"The last {unit} failed ({newest.Cause})",
            Related = origin,
            Effect = isMisconfigured || CheckAuthServers(view, subject).Any()
                ? DiagnosticEffect.Rejected
                : DiagnosticEffect.None,
        };
    }

    /// <summary>Returns whether the cause of the last failure was in the configuration, and no longer is.</summary>
    private static bool IsRepaired(GatewayView view, ObjectId subject, FailingRouteView report)
    {
        var rules = view.Served.RulesByRoute[subject];
        return report.AgeSeconds >= MaxPropagationSeconds && rules.Any() && report.Cause switch
        {
            FailureCause.NoEndpoints => !GatewayFindings.FindBackendsWithoutEndpoints(view, subject).Any(),
            LocalReplyReason.InvalidPolicy => !view.FailsClosed(subject),
            _ => false,
        };
    }

    private static ObjectId FindOnlyBackend(GatewayView view, ObjectId route)
    {
        var rules = view.Served.RulesByRoute[route];
        return view.Served.GetBackends(rules).Union(view.Served.GetAuthBackends(rules)).ToList() is [var only]
            ? only.Name.Service
            : default;
    }
}
