using System.Globalization;

namespace Clarion.Inspection.Logs;

/// <summary>Formats the parts of a logged request for the terminal and the dashboard.</summary>
internal static class RequestText
{
    /// <summary>Formats a time in UTC, with its date unless it is today's.</summary>
    public static string FormatTime(DateTimeOffset time, DateTimeOffset now) => time.UtcDateTime.ToString(
        time.UtcDateTime.Date == now.UtcDateTime.Date ? "HH:mm:ss" : "MMM d HH:mm:ss", CultureInfo.InvariantCulture);

    public static Cell CreateTimeCell(DateTimeOffset time, DateTimeOffset now) =>
        new(FormatTime(time, now), Cell.FromAge(time, now).Value);

    public static string FormatDuration(long? micros) => micros switch
    {
        null => "-",
        < 9_950 => string.Create(CultureInfo.InvariantCulture, $"{micros / 1e3:F1}ms"),
        < 999_500 => string.Create(CultureInfo.InvariantCulture, $"{micros / 1e3:F0}ms"),
        < 99_950_000 => string.Create(CultureInfo.InvariantCulture, $"{micros / 1e6:F1}s"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{micros / 1e6:F0}s"),
    };

    /// <summary>Returns the status. A connection has none, so it shows its protocol.</summary>
    public static string FormatStatus(LoggedRequest request) =>
        request.Status is { } status ? $"{status}" : request.Protocol ?? "-";

    public static Tone GetTone(LoggedRequest request) => request switch
    {
        { Status: >= 500 } or { Status: null, Cause: not null } => Tone.Bad,
        { Status: >= 400 } or { Incomplete: true } => Tone.Warning,
        { Status: >= 200 and < 300 } => Tone.Good,
        _ => Tone.Plain,
    };

    /// <summary>Returns the method and the target, or what identifies a connection.</summary>
    public static string FormatTarget(LoggedRequest request, bool showsHost)
    {
        if (request.Method is null)
            return request.Host ?? request.Route ?? "-";
        return $"{request.Method} {(showsHost ? request.Host : "")}{request.Target}";
    }

    /// <summary>Returns why a request failed or was not forwarded, or null.</summary>
    public static string? FormatProblem(LoggedRequest request)
    {
        var problem = request.Cause ?? request.Reason;
        if (!request.Incomplete)
            return problem;
        return problem is null ? "incomplete" : $"incomplete: {problem}";
    }
}
