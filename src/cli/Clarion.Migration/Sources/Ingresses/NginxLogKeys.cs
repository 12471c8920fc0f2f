using Clarion.Api.Vocabulary;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Selects the Helm values with which the proxies log what ingress-nginx has logged.</summary>
internal static class NginxLogKeys
{
    private const string Enabled = "gateway.proxy.accessLog.enabled";
    private const string Format = "gateway.proxy.accessLog.format";
    private const string Queries = "gateway.proxy.accessLog.queries";

    private const string DefaultFormat = "$remote_addr - $remote_user [$time_local] \"$request\" $status "
        + "$body_bytes_sent \"$http_referer\" \"$http_user_agent\" $request_length $request_time "
        + "[$proxy_upstream_name] [$proxy_alternative_upstream_name] $upstream_addr $upstream_response_length "
        + "$upstream_response_time $upstream_status $req_id";

    private const string DefaultStreamFormat =
        "[$remote_addr] [$time_local] $protocol $status $bytes_sent $bytes_received $session_time";

    private const string AdaptReaders = "Adapt the tools that read the log.";

    private static readonly string[] EscapeKeys = ["log-format-escape-json", "log-format-escape-none"];

    /// <param name="usesDefaults">Whether an absent key is known to have its default value.</param>
    public static void Convert(NginxConfigReader reader, ObjectReport report, bool usesDefaults)
    {
        var isAllOff = reader.TakeBoolean("disable-access-log") == true;
        var isHttpOff = reader.TakeBoolean("disable-http-access-log") == true;
        var isStreamOff = reader.TakeBoolean("disable-stream-access-log") == true;
        var ownFormat = reader.Take("log-format-upstream");
        var format = ownFormat ?? DefaultFormat;
        var streamFormat = reader.Take("log-format-stream") ?? DefaultStreamFormat;
        var escapeKeys = Array.FindAll(EscapeKeys, key => reader.TakeBoolean(key) == true);
        var skipsUrls = reader.Take("skip-access-log-urls") is not null;
        if (isAllOff || isHttpOff)
        {
            report.HelmValues[Enabled] = false;
            return;
        }

        var isJson = format.StartsWith('{');
        report.HelmValues[Format] = isJson ? "json" : AccessLogSettings.IngressNginxName;
        report.HelmValues[Queries] = LogsQuery(format) && (usesDefaults || ownFormat is not null);
        var replacement = isJson ? "JSON with Clarion's field names" : "ingress-nginx's default format";
        var customDetail = $"Clarion has no custom log formats. The proxies write {replacement}.";
        if (format != DefaultFormat)
            reader.Lose("log-format-upstream", customDetail, AdaptReaders);
        else if (escapeKeys is [var key, ..])
            reader.Lose(key, @"The proxies escape quotes and special characters as \xHH.", AdaptReaders);
        if (isStreamOff)
        {
            reader.Lose("disable-stream-access-log", "The proxies also log the connections of TCP and TLS routes.",
                "Filter those lines in your log collector.", LossImpact.Tuning);
        }
        else if (streamFormat != DefaultStreamFormat)
        {
            reader.Lose("log-format-stream", customDetail, AdaptReaders);
        }

        if (skipsUrls)
        {
            reader.Lose("skip-access-log-urls", "The proxies also log the requests for these URLs.",
                "Serve them from a separate Ingress with the annotation "
                + $"{IngressAnnotationPrefixes.Nginx}enable-access-log: \"false\".");
        }
    }

    /// <summary>All classes share the proxies, so the first controller that has a log selects the values.</summary>
    /// <param name="reports">The reports that were passed to <see cref="Convert"/>.</param>
    public static void Reconcile(List<ObjectReport> reports)
    {
        if (reports.Find(report => report.HelmValues.ContainsKey(Format)) is not { } first)
            return;
        foreach (var report in reports.Where(report => Describe(report) != Describe(first)))
        {
            foreach (var name in new[] { Enabled, Format, Queries })
                report.HelmValues.Remove(name);
            report.Notes.Add("All classes share one access log, which has the settings of another controller.");
        }

        static string Describe(ObjectReport report) =>
            $"{report.HelmValues.GetValueOrDefault(Format)} {report.HelmValues.GetValueOrDefault(Queries)}";
    }

    private static bool LogsQuery(string format) => format.Split('$').Skip(1)
        .Select(rest => string.Concat(rest.TrimStart('{').TakeWhile(IsNameCharacter)))
        .Any(variable => variable is "request" or "request_uri" or "args" or "query_string");

    private static bool IsNameCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character == '_';
}
