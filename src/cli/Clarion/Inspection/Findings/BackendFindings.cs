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

    /// <summary>Returns the failing backends of all sites.</summary>
    public static IEnumerable<Diagnostic> FindFailing(GatewayView view) =>
        from reports in view.Failures.Traffic
        where reports.SelectMany(report => report.Backends ?? []).Any(backend => backend.IsFailing)
        let rules = view.Served.Rules.Where(rule => rule.Hosts.Contains(reports.Key)).ToList()
        from finding in Find(view, reports.Key, rules)
        where finding.IsError
        select finding;

    /// <param name="rules">The rules of the site. The backends that they no longer use are ignored.</param>
    public static IEnumerable<Diagnostic> Find(GatewayView view, string site, IReadOnlyList<ServedRule> rules)
    {
        var backends = BackendTraffic.FindAll(view.Failures.Traffic[site]);
        foreach (var traffic in backends)
        {
            var rule = rules.FirstOrDefault(
                rule => rule.Backends.Any(share => share.Name?.WithoutVariant == traffic.Backend));
            if (rule is null)
                continue;

            // Without the successes of another backend, the report about the route covers the failures.
            var isMasked = backends.Exists(other => other != traffic && other.Requests > other.Failures)
                && !view.Failures.FindReports(rule.Route)
                    .Any(report => report.Route.Backend?.WithoutVariant == traffic.Backend);
            foreach (var finding in new[] { isMasked ? CheckFailures(view, traffic) : null, CheckLatency(traffic) })
            {
                if (finding is not null)
                    yield return finding with { Subject = Canaries.FindOwner(view, rule.Route, traffic.Backend) };
            }
        }
    }

    /// <summary>Returns whether a finding reports slow requests.</summary>
    public static bool IsAboutLatency(Diagnostic finding) => finding.Code
        is nameof(FindingReason.SlowBackend) or nameof(FindingReason.SlowLogin) or nameof(FindingReason.SlowClients);

    private static Diagnostic? CheckFailures(GatewayView view, BackendTraffic traffic)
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
        var finding = Finding.Create(
            DiagnosticSeverity.Error, FindingReason.RequestsFailing, default,
            $"{traffic.Failures} of the last {traffic.Requests} requests to one backend failed ({last.Cause}), most "
            + $"recently at {view.Failures.Pods.Describe(traffic.Backend, last.Endpoint)}. {last.Detail}");
        return finding with { Fix = SilentPods.IsSilence(last.Cause) ? SilentPods.Fix : null };
    }

    private static Diagnostic? CheckLatency(BackendTraffic traffic)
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
            DiagnosticSeverity.Warning, reason, default,
            $"{slow} of the last {total} requests to {traffic.Backend} had a response time above 1 s. On average, a "
            + $"request waited {TrafficNumbers.FormatDuration(longest.Seconds)} for {party}");
    }
}
