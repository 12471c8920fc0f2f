namespace Clarion.Migration.Verification;

/// <summary>The result of comparing two proxies.</summary>
public sealed class VerificationReport
{
    /// <param name="comparisons">The requests that both proxies have received at least once.</param>
    /// <param name="stopReason">The reason why the run ended early, or null.</param>
    public VerificationReport(RequestPlan plan, IReadOnlyList<RequestComparison> comparisons, string? stopReason)
    {
        PlannedCount = plan.Requests.Count;
        ComparedCount = comparisons.Count(item => item.Observations.Any(observation => observation.Status > 0));
        Differences = [.. CollectDifferences(comparisons).OrderBy(entry => entry.Difference.Kind)];

        List<UncoveredPart> gaps = [];
        if (stopReason is not null)
            gaps.Add(new UncoveredPart(null, $"The run stopped early. {stopReason}", IsInconclusive: true));
        else
            gaps.AddRange(FindUnservedHosts(comparisons));
        gaps.AddRange(comparisons.SelectMany(FindGaps));
        gaps.AddRange(plan.Gaps);
        gaps.AddRange(InherentLimits.Select(detail => new UncoveredPart(null, detail, IsInconclusive: false)));
        Gaps = [.. gaps.Distinct()];
    }

    public int PlannedCount { get; }

    /// <summary>The number of requests to which at least one proxy responded.</summary>
    public int ComparedCount { get; }

    /// <summary>The confirmed differences, starting with the most serious kind.</summary>
    public IReadOnlyList<(SampleRequest Request, ResponseDifference Difference)> Differences { get; }

    public IReadOnlyList<UncoveredPart> Gaps { get; }

    /// <summary>Whether the run could have missed a difference that it was meant to find.</summary>
    public bool IsInconclusive => Gaps.Any(gap => gap.IsInconclusive);

    private static string[] InherentLimits =>
    [
        "Source ranges that include this machine. Run the command again from a network that must not have access.",
        "Everything behind a login, response bodies, the choice of backend, and the headers that backends receive.",
        "Methods other than GET and HEAD, CORS requests, rate and size limits, HTTP/2, gRPC, WebSocket, TCP and UDP.",
        "Hosts and paths that no Ingress, HTTPRoute or IngressRoute names, such as those in snippets or files.",
    ];

    /// <summary>Counts the requests that have a difference of a kind.</summary>
    public int CountRequests(DifferenceKind kind) =>
        Differences.Where(entry => entry.Difference.Kind == kind).DistinctBy(entry => entry.Request).Count();

    private static IEnumerable<(SampleRequest Request, ResponseDifference Difference)> CollectDifferences(
        IReadOnlyList<RequestComparison> comparisons)
    {
        var httpSites = comparisons.Where(item => !item.Request.UsesTls)
            .Where(item => item.Observations.All(observation => observation.IsRouted))
            .Select(item => (item.Request.Object, item.Request.Host)).ToHashSet();
        return from item in comparisons
               from difference in item.Differences
               let isNote = difference.IsNoteForHttpSite && httpSites.Contains((item.Request.Object, item.Request.Host))
               select (item.Request, isNote ? difference with { Kind = DifferenceKind.Note } : difference);
    }

    /// <summary>Finds the hosts for which equal responses prove nothing, as any two proxies would agree.</summary>
    private static IEnumerable<UncoveredPart> FindUnservedHosts(IReadOnlyList<RequestComparison> comparisons)
    {
        var known = comparisons.Where(item => !item.Request.IsUnknownHost).ToList();
        if (known.Count == 0)
            yield return new UncoveredPart(null, "No host of a rule was compared.", IsInconclusive: true);

        // A cluster can have several proxies, and a run compares only one pair.
        var otherClasses = known.GroupBy(item => item.Request.IngressClass)
            .Where(group => group.SelectMany(item => item.Observations).All(observation => observation.IsAbsent))
            .Select(group => group.Key).Where(name => name is not null).ToList();
        if (known.Exists(item => !otherClasses.Contains(item.Request.IngressClass)))
        {
            const string Detail = "Neither proxy serves the class. If you migrate it too, compare its own addresses.";
            known.RemoveAll(item => otherClasses.Contains(item.Request.IngressClass));
            foreach (var name in otherClasses)
                yield return new UncoveredPart($"IngressClass/{name}", Detail, IsInconclusive: false);
        }

        foreach (var host in known.GroupBy(item => item.Request.Host))
        {
            var expectsTls = host.Any(item => item.Request.ExpectsTls);
            var relevant = host.Where(item => item.Request.UsesTls || !expectsTls);
            if (relevant.SelectMany(item => item.Observations).Any(observation => observation.IsRouted))
                continue;
            yield return new UncoveredPart(
                host.Key,
                $"Neither proxy served a page of the host{(expectsTls ? " over HTTPS" : "")}. Check the addresses "
                    + "and the application, or test the host yourself and skip it with --exclude-host.",
                IsInconclusive: true);
        }
    }

    private static IEnumerable<UncoveredPart> FindGaps(RequestComparison comparison)
    {
        var request = comparison.Request;
        var subject = $"{request.Object}: {request}";
        foreach (var difference in comparison.UnconfirmedDifferences)
        {
            yield return new UncoveredPart(
                $"{subject} (old: {difference.OldValue}, Clarion: {difference.NewValue})",
                "Repeating the request did not confirm a difference. The application may be flaky, so try again.",
                IsInconclusive: true);
        }

        if (request.IsUnknownHost)
            yield break;
        var responses = comparison.Observations.Select(observation => observation.Response).ToList();
        if (responses.Any(response => response.Status is > 0 and < 500))
            yield break;
        if (responses.Any(response => response.Status >= 500 || response.Failure == SampleFailure.Timeout))
        {
            yield return new UncoveredPart(
                subject, "The request failed on both proxies. Repair the application, or use --exclude-path.",
                IsInconclusive: true);
        }
        else
        {
            yield return new UncoveredPart(
                request.Host, $"Neither proxy responded over {(request.UsesTls ? "HTTPS" : "HTTP")}.",
                IsInconclusive: false);
        }
    }
}
