using Clarion.EmbeddedApiServer.Schemas;

namespace Clarion.EmbeddedApiServer.Tables;

/// <summary>
/// Formats durations in the short form that kubectl displays (<c>HumanDuration</c> in Kubernetes apimachinery).
/// </summary>
internal static class HumanDuration
{
    /// <summary>
    /// Formats the time elapsed since a timestamp. Returns <c>&lt;unknown&gt;</c> if there is no valid timestamp.
    /// </summary>
    public static string FormatSince(string? time, DateTimeOffset now) =>
        WireTime.ParseOrNull(time) is { } timestamp ? Format(now - timestamp) : "<unknown>";

    public static string Format(TimeSpan span)
    {
        var seconds = (long)span.TotalSeconds;
        var minutes = seconds / 60;
        var hours = seconds / 3600;
        var days = seconds / 86400;
        return seconds switch
        {
            < -1 => "<invalid>",
            < 0 => "0s",
            < 120 => $"{seconds}s",
            < 600 => AppendRemainder($"{minutes}m", seconds % 60, 's'),
            < 3 * 3600 => $"{minutes}m",
            < 8 * 3600 => AppendRemainder($"{hours}h", minutes % 60, 'm'),
            < 48 * 3600 => $"{hours}h",
            < 8 * 86400 => AppendRemainder($"{days}d", hours % 24, 'h'),
            < 2 * 365 * 86400 => $"{days}d",
            < 8L * 365 * 86400 => AppendRemainder($"{days / 365}y", days % 365, 'd'),
            _ => $"{days / 365}y",
        };
    }

    private static string AppendRemainder(string prefix, long remainder, char unit) =>
        remainder == 0 ? prefix : $"{prefix}{remainder}{unit}";
}
