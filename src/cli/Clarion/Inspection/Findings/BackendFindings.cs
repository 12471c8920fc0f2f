using Clarion.Api.Views;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Views;

namespace Clarion.Inspection.Findings;

/// <summary>Finds the slow backends of a site, and the failing ones that get too few requests to stand out.</summary>
internal static class BackendFindings
{
    /// <summary>A backend is slow if at least one of this many requests is.</summary>
    private const int MaxRequestsPerSlowOne = 4;

    private const int MinSlowRequests = 3;

    /// <param name="rules">The rules of the site. The backends that they no longer use are ignored.</param>
    public static IEnumerable<Diagnostic> Find(GatewayView view, string site, IReadOnlyList<ServedRule> rules)
    {
        var backends = BackendTraffic.FindAll(view.Failures.Traffic[site]);
        var isSiteFailing = FailingRouteView.IsFailing(
            backends.Sum(traffic => traffic.Failures), backends.Sum(traffic => traffic.Requests));
        foreach (var traffic in backends)
        {
            var rule = rules.FirstOrDefault(
                rule => rule.Backends.Any(share => share.Name?.WithoutVariant == traffic.Backend));
            if (rule is null)
                continue;
            var subject = Canaries.FindOwner(view, rule.Route, traffic.Backend);

            // The reports about the routes know better when the failures of a whole site have ended.
            var isReported = view.Failures.FindReports(rule.Route)
                .Any(report => report.Route.Backend?.WithoutVariant == traffic.Backend);
            if (!isSiteFailing && !isReported && CheckFailures(view, subject, traffic) is { } failing)
                yield return failing;
            if (CheckLatency(subject, traffic) is { } slow)
                yield return slow;
        }
    }

    /// <summary>Returns whether a finding reports slow requests.</summary>
    public static bool IsAboutLatency(Diagnostic finding) => finding.Code
        is nameof(FindingReason.SlowBackend) or nameof(FindingReason.SlowLogin) or nameof(FindingReason.SlowClients);

    private static Diagnostic? CheckFailures(GatewayView view, ObjectId subject, BackendTraffic traffic)
    {
        var current =
            from report in traffic.Reports
            let failure = report.LastFailure
            where failure is not null && failure.Cause != FailureCause.NoEndpoints
                && failure.AgeSeconds < FailingRouteView.ReportDuration.TotalSeconds
                && !TrafficFindings.HasRecovered(report.Failures, report.Requests, failure.Successes)
            select failure;
        if (!FailingRouteView.IsFailing(traffic.Failures, traffic.Requests)
            || current.MinBy(failure => failure.AgeSeconds) is not { } last)
            return null;
        return Finding.Create(
            DiagnosticSeverity.Error, FindingReason.RequestsFailing, subject,
            $"{traffic.Failures} of the last {traffic.Requests} requests to one backend failed ({last.Cause}), most "
            + $"recently at {view.Failures.Pods.Describe(traffic.Backend, last.Endpoint)}. {last.Detail}");
    }

    private static Diagnostic? CheckLatency(ObjectId subject, BackendTraffic traffic)
    {
        var total = traffic.Latencies.Sum();
        var slow = traffic.Latencies[TrafficNumbers.FirstSlowBucket..].Sum();
        if (slow < MinSlowRequests || slow * (long)MaxRequestsPerSlowOne < total)
            return null;
        var longest = traffic.Waits.MaxBy(wait => wait.Seconds);
        var (reason, party) = longest.Party switch
        {
            WaitedParty.Login => (FindingReason.SlowLogin, "the login server"),
            WaitedParty.Client => (FindingReason.SlowClients, "the client"),
            _ => (FindingReason.SlowBackend, "the backend"),
        };
        return Finding.Create(
            DiagnosticSeverity.Warning, reason, subject,
            $"{slow} of the last {total} requests to {traffic.Backend} had a response time above 1 s. On average, a "
            + $"request waited {TrafficNumbers.FormatDuration(longest.Seconds)} for {party}");
    }
}
