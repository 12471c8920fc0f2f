using System.Reflection;
using Clarion.CommandLine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;

namespace Clarion.Components;

/// <summary>
/// Configures logging for the components. Logs go to standard output, as plain text on a terminal and as JSON lines
/// otherwise.
/// </summary>
internal static class Logging
{
    public static string Version { get; } =
        typeof(Logging).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;

    public static Setting<LogLevel> CreateLevelSetting() => new(
        "--log-level", null,
        "Log level: all, debug, info, warn, error or none. Default: info.",
        LogLevel.Information, OptionParsers.ParseLogLevel)
    {
        HelpName = "LEVEL",
    };

    /// <param name="neverBlocks">Whether to drop entries, and log their number, while the output is too slow.</param>
    public static ILoggerFactory Create(LogLevel level, bool neverBlocks = false) => LoggerFactory.Create(logging =>
    {
        logging.SetMinimumLevel(level);
        if (neverBlocks)
            logging.AddConsole(console => console.QueueFullMode = ConsoleLoggerQueueFullMode.DropWrite);
        if (Console.IsOutputRedirected)
        {
            logging.Services.AddSingleton<ConsoleFormatter, JsonLinesFormatter>();
            logging.AddConsole(console => console.FormatterName = JsonLinesFormatter.FormatterName);
            return;
        }

        logging.AddSimpleConsole(format =>
        {
            format.SingleLine = true;
            format.UseUtcTimestamp = true;
            format.TimestampFormat = "HH:mm:ss.fff ";
        });
    });

    /// <summary>Opens standard output. The runtime does not interleave its writes with those of the loggers.</summary>
    public static Stream OpenOutput() => Console.OpenStandardOutput();

    public static Setting<string> CreateOtlpEndpointSetting() => new(
        "--otlp-endpoint", "OTEL_EXPORTER_OTLP_ENDPOINT",
        "URL of an OpenTelemetry collector that accepts OTLP over HTTP, such as http://collector:4318. Default: none.",
        "",
        text => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? text.TrimEnd('/')
            : throw new FormatException("Use an HTTP or HTTPS URL such as http://collector:4318."))
    {
        HelpName = "URL",
    };
}
