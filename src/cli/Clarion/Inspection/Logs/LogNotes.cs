using Clarion.Api.Vocabulary;
using Clarion.Components;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection.Logs;

/// <summary>Describes which requests the proxies' logs contain, and which they lack.</summary>
internal static class LogNotes
{
    /// <summary>The difference between the starts of two logs from which both are worth a mention.</summary>
    private static readonly TimeSpan NotableDifference = TimeSpan.FromMinutes(1);

    /// <summary>Returns the time from which all logs that were read are complete, or null if none was read.</summary>
    public static DateTimeOffset? GetStart(IReadOnlyList<ProxyLog> logs) => logs.Max(log => log.Start);

    /// <summary>States how far back the logs reach, and warns if the window starts earlier.</summary>
    public static IEnumerable<Cell> DescribeReach(IReadOnlyList<ProxyLog> logs, LogWindow window, DateTimeOffset now)
    {
        if (GetStart(logs) is not { } start)
            yield break;
        var earliest = logs.Min(log => log.Start)!.Value;
        var count = logs.Count(log => log.Start is not null);
        var subject = count == 1 ? "The log of 1 proxy reaches" : $"The logs of {count} proxies reach";
        if (window.TailLines is { } lines)
            subject = $"The last {lines} lines of each proxy's log reach";
        var others = start - earliest >= NotableDifference ? $" Only some go on to {Format(earliest)}." : "";
        yield return CreateNote(Tone.Faint, $"{subject} back to {Format(start)}.{others}");
        if ((window.Since ?? window.Until) < start)
        {
            yield return CreateNote(
                Tone.Warning,
                "Earlier requests can be missing, because a proxy has been replaced or its log has been rotated. To "
                + "keep them, use a log collector.");
        }

        string Format(DateTimeOffset time) =>
            $"{RequestText.FormatTime(time, now)} UTC ({Cell.FromAge(time, now).Text} ago)";
    }

    /// <summary>Lists the reasons why requests are missing within the reach of the logs.</summary>
    public static IEnumerable<Cell> DescribeGaps(IReadOnlyList<ProxyLog> logs)
    {
        if (logs.Select(log => log.Error).OfType<ApiError>().ToList() is [var first, ..] failed)
        {
            yield return CreateNote(
                Tone.Warning,
                $"Requests of {FormatShare(failed.Count, logs)} are missing. "
                + CommandOutcome.ToSentence(first.Message));
        }

        if (logs.Count(IsOff) is > 0 and var off)
        {
            yield return CreateNote(
                Tone.Warning,
                $"The access log is off on {FormatShare(off, logs)}. Set the Helm value "
                + "gateway.proxy.accessLog.enabled to true.");
        }

        if (logs.Sum(log => log.DroppedLines) is > 0 and var dropped)
        {
            yield return CreateNote(
                Tone.Warning,
                $"{(dropped == 1 ? "1 request is" : $"{dropped} requests are")} missing, because the proxies dropped "
                + "lines while their output was too slow.");
        }

        if (logs.Sum(log => log.UnreadableLines) is > 0 and var unreadable)
            yield return CreateNote(Tone.Faint, $"Skipped {Cell.FormatCount(unreadable, "line")} in another format.");

        // An older proxy has the same arguments as a current one, so only its empty log suggests that it is off.
        if (logs.Any(log => log is { Error: null, HasRequests: false } && MayBeOlder(log)))
        {
            yield return CreateNote(
                Tone.Faint, $"Older proxies log requests only with the option {AccessLogSettings.LegacyOption}.");
        }
    }

    /// <summary>Explains which of a site's requests the filter cannot select.</summary>
    public static IEnumerable<Cell> DescribeSite(IReadOnlyList<ProxyLog> logs, SiteFilter site)
    {
        if (site.UnloggedRoutes.Count > 0)
        {
            var routes = Cell.FormatList([.. site.UnloggedRoutes.Select(route => $"{route}")]);
            yield return CreateNote(
                Tone.Warning,
                $"The access log is off for paths of {routes}, by enable-access-log or access_log off.");
        }

        if (HasNginxFormat(logs))
            yield return CreateNote(Tone.Warning, $"ingress-nginx's log format has no host, {DescribeUpstreams(site)}");
        if (site.LookupError is { } error)
            yield return CreateNote(Tone.Warning, error);
    }

    /// <summary>Returns whether any proxy writes ingress-nginx's format.</summary>
    public static bool HasNginxFormat(IReadOnlyList<ProxyLog> logs) =>
        logs.Any(log => log.Settings.Format == AccessLogFormat.IngressNginx);

    public static bool IsOff(ProxyLog log) => log.Settings.Format == AccessLogFormat.Off;

    public static string FormatProxies(int count) => count == 1 ? "1 proxy" : $"{count} proxies";

    public static Cell CreateNote(Tone tone, string text) => ((Cell)text).WithTone(tone);

    private static string DescribeUpstreams(SiteFilter site)
    {
        if (site.Upstreams.Count == 0)
            return $"and no Service of {site.Host} is known, so its requests cannot be selected.";
        var others = site.SharingSites.Count == 0
            ? ""
            : $" They include those for {Cell.FormatList(site.SharingSites)}.";
        return $"so these are the requests for the upstream {Cell.FormatList(site.Upstreams)}.{others} "
            + "Redirects can be missing.";
    }

    private static bool MayBeOlder(ProxyLog log) => log.Settings == new AccessLogSettings()
        && log.Pod.Version is { Length: > 0 } version && version.TrimStart('v') != Logging.Version.TrimStart('v');

    private static string FormatShare(int count, IReadOnlyList<ProxyLog> logs) =>
        count == logs.Count ? "all proxies" : $"{count} of {logs.Count} proxies";
}
