using System.Globalization;
using System.Net;
using Microsoft.Extensions.Logging;

namespace Clarion.CommandLine;

/// <summary>
/// Parsers for option values. A parser rejects a value with a <see cref="FormatException"/> whose message is the fix,
/// such as "Use true or false." <see cref="Setting{T}"/> adds the option and the value to the message.
/// </summary>
internal static class OptionParsers
{
    /// <summary>The longest duration, one year. The limit keeps deadlines from overflowing.</summary>
    private const int MaxDurationHours = 8760;

    /// <summary>Accepts any text.</summary>
    public static string ParseText(string text) => text;

    /// <summary>Parses a boolean flag as Go does. A flag without a value is true.</summary>
    public static bool ParseFlag(string text) => text switch
    {
        "" or "true" or "1" => true,
        "false" or "0" => false,
        _ => throw new FormatException("Use true or false."),
    };

    /// <summary>Returns a parser for unsigned decimal integers in an inclusive range.</summary>
    public static Func<string, int> CreateIntegerParser(int min, int max) => text =>
    {
        var isInteger = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value);
        if (!isInteger || value < min || value > max)
            throw new FormatException($"Use an integer from {min} to {max}.");
        return value;
    };

    /// <summary>
    /// Returns a parser for a host name or IP address with an optional port. An IPv6 address needs brackets if a port
    /// follows it (RFC 3986, section 3.2.2).
    /// </summary>
    public static Func<string, DnsEndPoint> CreateEndpointParser(int defaultPort) => text =>
    {
        var host = text;
        var port = defaultPort;
        var colon = text.LastIndexOf(':');
        var isBareIPv6 = !text.StartsWith('[') && Uri.CheckHostName(text) == UriHostNameType.IPv6;
        if (colon > text.LastIndexOf(']') && !isBareIPv6)
        {
            host = text[..colon];
            if (!ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var value)
                || value == 0)
                throw new FormatException("Use a port from 1 to 65535.");
            port = value;
        }

        if (Uri.CheckHostName(host) == UriHostNameType.Unknown)
            throw new FormatException("Use a host and a port, such as example.com:9443 or [fd00::1]:9443.");
        return new DnsEndPoint(host.Trim('[', ']'), port);
    };

    /// <summary>Parses a Go duration such as 500ms or 1m30s, from 0 to one year.</summary>
    public static TimeSpan ParseDuration(string text)
    {
        if (!GoDuration.TryParse(text, out var parsed))
            throw new FormatException("Use a duration such as 500ms, 10s or 1m30s.");
        if (parsed.Nanoseconds < 0)
            throw new FormatException("Use 0 or a positive duration.");
        var duration = parsed.ToTimeSpan();
        if (duration > TimeSpan.FromHours(MaxDurationHours))
            throw new FormatException($"Use a duration of at most {MaxDurationHours}h.");
        return duration;
    }

    /// <summary>Returns a parser for Go durations in an inclusive range.</summary>
    public static Func<string, TimeSpan> CreateDurationParser(TimeSpan min, TimeSpan max) => text =>
    {
        var duration = ParseDuration(text);
        if (duration < min || duration > max)
            throw new FormatException($"Use a duration from {FormatDuration(min)} to {FormatDuration(max)}.");
        return duration;
    };

    /// <summary>Parses a log level, using the same names as MetalLB.</summary>
    public static LogLevel ParseLogLevel(string text) => text switch
    {
        "all" => LogLevel.Trace,
        "debug" => LogLevel.Debug,
        "info" => LogLevel.Information,
        "warn" => LogLevel.Warning,
        "error" => LogLevel.Error,
        "none" => LogLevel.None,
        _ => throw new FormatException("Use all, debug, info, warn, error or none."),
    };

    private static string FormatDuration(TimeSpan duration) =>
        duration.Milliseconds == 0 ? $"{duration.TotalSeconds}s" : $"{duration.TotalMilliseconds}ms";
}
