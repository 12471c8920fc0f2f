using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Clarion.CommandLine;

/// <summary>Text of the command line to values. A FormatException's message continues "'TEXT' ".</summary>
internal static class Parser
{
    private const int LongestHours = 8760;

    public static string Text(string text) => text;

    /// <summary>A flag alone is true; <c>=true</c> and <c>=false</c> as Go's flags have them.</summary>
    public static bool Flag(string text) => text switch
    {
        "" or "true" or "1" => true,
        "false" or "0" => false,
        _ => throw new FormatException("is not valid; use true or false"),
    };

    public static Func<string, int> IntegerBetween(int min, int max) => text =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
            && value >= min && value <= max
            ? value
            : throw new FormatException($"is not a whole number from {min} to {max}");

    /// <summary>
    /// Parses a Go duration such as 500ms or 1m30s, from 0 to one year. The maximum keeps deadlines from overflowing.
    /// </summary>
    /// <exception cref="FormatException">The text is not a duration, or the duration is out of range.</exception>
    public static TimeSpan Duration(string text)
    {
        if (!GoDuration.TryParse(text, out var parsed))
            throw new FormatException("is not a duration; use for example 500ms, 10s or 1m30s");
        if (parsed.Nanoseconds < 0)
            throw new FormatException("is negative; use 0 or a positive duration");
        var duration = parsed.ToTimeSpan();
        if (duration > TimeSpan.FromHours(LongestHours))
            throw new FormatException($"is longer than the maximum of {LongestHours}h");
        return duration;
    }

    public static Func<string, TimeSpan> DurationBetween(TimeSpan min, TimeSpan max) => text =>
        Duration(text) is var value && value >= min && value <= max
            ? value
            : throw new FormatException(
                $"is {(value < min ? "shorter" : "longer")} than the {(value < min ? "minimum" : "maximum")} of "
                + $"{(value < min ? min : max).TotalMilliseconds}ms");

    /// <summary>MetalLB's level names.</summary>
    public static LogLevel Level(string text) => text switch
    {
        "all" => LogLevel.Trace,
        "debug" => LogLevel.Debug,
        "info" => LogLevel.Information,
        "warn" => LogLevel.Warning,
        "error" => LogLevel.Error,
        "none" => LogLevel.None,
        _ => throw new FormatException("is not a log level; use all, debug, info, warn, error or none"),
    };
}
