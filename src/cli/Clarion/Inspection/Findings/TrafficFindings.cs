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

    /// <summary>The probability below which a run of successes is not attributed to chance.</summary>
    private const double MaxLuck = 0.001;

    /// <summary>The successes that a recovery needs, because a single one can be for another path.</summary>
    private const int MinSuccesses = 3;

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
    /// <param name="mains">The Ingresses under whose names the proxies report the requests of a canary.</param>
    public static IEnumerable<Diagnostic> CheckRequests(
        GatewayView view, string kind, ObjectMeta metadata, params IEnumerable<ObjectId> mains)
    {
        var subject = metadata.Key.ToObjectId(kind);
        // Failures from before the object's creation belong to a deleted object with the same name. SignInFindings
        // has the failures of an identity provider, and ends them without waiting for a user to sign in.
        var createdAt = metadata.CreationTimestamp ?? DateTimeOffset.MinValue;
        var routes = mains.Append(subject).Distinct().ToList();
        var reports = (
            from route in routes
            from report in view.Failures.FindReports(route)
            where view.Now.AddSeconds(-report.Route.AgeSeconds) >= createdAt
                && report.Route.Reason != LocalReplyReason.SignInFailed && !IsRepaired(view, route, report.Route)
                && Canaries.FindOwner(view, route, FindOnlyFailedBackend(report.Route)) == subject
            select report).ToList();
        if (reports.Count == 0)
            return [];
        var unit = kind is "TCPRoute" or "TLSRoute" or "IngressClass" ? "connection" : "request";
        var failing = reports.FindAll(
            report => !HasRecovered(report.Route.Failures, report.Route.Total, report.Route.Successes));
        return failing.Count > 0
            ? DescribeFailures(view, subject, routes, unit, failing)
            : [DescribeRecovery(subject, unit, reports.ConvertAll(report => report.Route))];
    }

    /// <summary>Returns whether the latest successes are too many for requests that still fail as often.</summary>
    /// <param name="successes">The number of requests among <paramref name="total"/> since the last failure.</param>
    public static bool HasRecovered(int failures, int total, int successes) =>
        successes >= MinSuccesses
        && Math.Pow(1 - ((double)failures / Math.Max(total - successes, failures)), successes) < MaxLuck;

    /// <summary>Returns the backend of the last failure, or null if the request failed before it got there.</summary>
    private static BackendId? FindFailedBackend(FailingRouteView report) =>
        Classify(report.Reason, report.Cause) is FindingReason.RequestsFailing or FindingReason.EndpointRedirectLoop
            ? report.Backend
            : null;

    private static BackendId? FindOnlyFailedBackend(FailingRouteView report) =>
        report.HasSeveralBackends ? null : FindFailedBackend(report);

    private static Diagnostic DescribeRecovery(ObjectId subject, string unit, List<FailingRouteView> reports)
    {
        var recent = $"The last {reports.Sum(report => report.Successes)} {unit}s";
        return Finding.Create(
            DiagnosticSeverity.Warning, FindingReason.RequestsRecovered, subject,
            $"{recent} succeeded, after {reports.Sum(report => report.Failures)} had failed "
            + $"({reports.MinBy(report => report.AgeSeconds)!.Cause})");
    }

    private static IEnumerable<Diagnostic> DescribeFailures(
        GatewayView view, ObjectId subject, List<ObjectId> routes, string unit,
        List<(string? Node, FailingRouteView Route)> reports)
    {
        // The requests for an application that was scaled to zero are expected to fail.
        var emptyBackends = routes.SelectMany(route => GatewayFindings.FindBackendsWithoutEndpoints(view, route))
            .ToList();
        var lacksEndpoints = emptyBackends.Count > 0
            && reports.TrueForAll(item => item.Route.Cause == FailureCause.NoEndpoints);
        if (lacksEndpoints && emptyBackends.TrueForAll(EndpointFindings.IsScaledToZero))
            yield break;

        var (node, newest) = reports.MinBy(report => report.Route.AgeSeconds);
        var lastFailure = newest.Outage is { LastFailureTime.UtcDateTime: var time }
            ? $"The last {unit} failed at {time:yyyy-MM-dd HH':'mm':'ss} UTC. "
            : "";
        var proxyCount = reports.DistinctBy(report => report.Node).Count();
        var location = proxyCount == 1 ? $"the proxy on {node}" : $"{proxyCount} proxies";
        var backend = FindFailedBackend(newest);
        var target = backend is null || newest.Endpoint is null
            ? ""
            : $", most recently at {view.Failures.Pods.Describe(backend, newest.Endpoint)}";
        var finding = Finding.Create(
            DiagnosticSeverity.Error, Classify(newest.Reason, newest.Cause), subject,
            $"{reports.Sum(report => report.Route.Failures)} of the last {reports.Sum(report => report.Route.Total)} "
            + $"{unit}s through {location} failed ({newest.Cause}){target}. {lastFailure}{newest.Detail}");
        ObjectId origin = default;
        if (lacksEndpoints)
            origin = emptyBackends.First(item => item.IsError).Related;
        else if (newest.Cause == FailureCause.ConnectionRefused)
            origin = FindOnlyFailedBackend(newest)?.Service ?? FindOnlyBackend(view, subject);
        var isMisconfigured = newest.Cause is FailureCause.InvalidBackend or LocalReplyReason.InvalidPolicy;
        var port = newest.Cause == FailureCause.ConnectionRefused ? $". {newest.Detail}" : "";
        yield return finding with
        {
            Cause = newest.Outage is null
                ? $"Many of the latest {unit}s failed ({newest.Cause}){port}"
                : $"The last {unit} failed ({newest.Cause}){port}",
            Fix = SilentPods.IsSilence(newest.Cause) ? SilentPods.Fix : null,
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
