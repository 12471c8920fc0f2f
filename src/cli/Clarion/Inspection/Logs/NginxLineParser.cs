using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Clarion.Api.Vocabulary;

namespace Clarion.Inspection.Logs;

/// <summary>Parses ingress-nginx's default log lines for requests and for TCP connections.</summary>
internal static partial class NginxLineParser
{
    private const int MicrosPerSecond = 1_000_000;

    /// <param name="received">The time at which the container runtime received the line.</param>
    /// <returns>The request, or null if the line has another format.</returns>
    public static LoggedRequest? Parse(string line, DateTimeOffset received)
    {
        var isConnection = line.StartsWith('[');
        if ((isConnection ? ConnectionPattern : RequestPattern).Match(line) is not { Success: true, Groups: var groups }
            || !DateTimeOffset.TryParseExact(
                groups["time"].ValueSpan, "dd/MMM/yyyy:HH:mm:ss zzz", CultureInfo.InvariantCulture, DateTimeStyles.None,
                out var second))
            return null;

        // The line has only whole seconds. The time of its receipt is more exact, unless the output was delayed.
        var ticks = Math.Clamp((received - second).Ticks, 0, TimeSpan.TicksPerSecond - 1);
        var request = new LoggedRequest
        {
            Time = second.AddTicks(ticks),
            Kind = isConnection ? AccessLogNames.ConnectionMessage : AccessLogNames.RequestMessage,
            HasNginxFormat = true,
            Client = GetText(groups["client"]),
            Protocol = GetText(groups["protocol"]),
            Micros = GetMicros(groups["seconds"]),
            BytesIn = GetNumber(groups["in"]),
            BytesOut = GetNumber(groups["out"]),
        };
        if (!isConnection)
        {
            request.Method = GetText(groups["method"]);
            request.Target = GetText(groups["target"]);
            request.Status = (int?)GetNumber(groups["status"]);
            request.User = GetText(groups["user"]);
            request.Referer = GetText(groups["referer"]);
            request.UserAgent = GetText(groups["agent"]);
            request.Backend = GetText(groups["canary"]) ?? GetText(groups["upstream"]);
            request.Pod = GetText(groups["pod"]);
            request.BackendMicros = GetMicros(groups["backendSeconds"]);
            request.BackendStatus = (int?)GetNumber(groups["backendStatus"]);
            request.RequestId = GetText(groups["id"]);
        }

        return request;
    }

    private static long? GetNumber(Group group) =>
        long.TryParse(group.ValueSpan, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static long? GetMicros(Group group) =>
        double.TryParse(group.ValueSpan, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var seconds)
            ? (long)Math.Round(seconds * MicrosPerSecond)
            : null;

    /// <summary>Decodes a field. nginx writes an empty field as a dash, and other bytes than ASCII as \xHH.</summary>
    private static string? GetText(Group group)
    {
        if (group.ValueSpan is "" or "-")
            return null;
        return EscapedBytes.Replace(group.Value, static match => Encoding.UTF8.GetString(
            Convert.FromHexString(match.Value.Replace(@"\x", "", StringComparison.Ordinal))));
    }

    /// <remarks>
    /// Quotes are always escaped, so the first quote ends the user and the time. After a retry, each of the upstream's
    /// fields is a list, whose last item counts.
    /// </remarks>
    [GeneratedRegex(
        """
        ^(?<client>[^ ]+)\ -\ (?<user>[^"]*)\ \[(?<time>[^\["]{26})\]
        \ "(?<method>[^ "]*)(\ (?<target>[^"]*)\ (?<protocol>[^ "]*))?"\ (?<status>[0-9]{3})\ (?<out>[^ ]+)
        \ "(?<referer>[^"]*)"\ "(?<agent>[^"]*)"\ (?<in>[^ ]+)\ (?<seconds>[^ ]+)
        \ \[(?<upstream>[^ ]*)\]\ \[(?<canary>[^ ]*)\]\ (?>([^ ,]+,\ )*)(?<pod>[^ ]+)\ (?>([^ ,]+,\ )*)[^ ]+
        \ (?>([^ ,]+,\ )*)(?<backendSeconds>[^ ]+)\ (?>([^ ,]+,\ )*)(?<backendStatus>[^ ]+)\ (?<id>.*)\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex RequestPattern { get; }

    [GeneratedRegex(
        """
        ^\[(?<client>[^ ]+)\]\ \[(?<time>[^\[]{26})\]\ (?<protocol>[^ ]+)\ [0-9]{3}
        \ (?<out>[^ ]+)\ (?<in>[^ ]+)\ (?<seconds>[^ ]+)\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex ConnectionPattern { get; }

    [GeneratedRegex(@"(?:\\x[0-9A-Fa-f]{2})+")]
    private static partial Regex EscapedBytes { get; }
}
