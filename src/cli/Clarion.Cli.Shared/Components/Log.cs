using Microsoft.Extensions.Logging;

namespace Clarion.Components;

/// <summary>Defines the log messages for process startup and shutdown, with event IDs 1400 to 1499.</summary>
internal static partial class Log
{
    [LoggerMessage(1400, LogLevel.Information, "Starting clarion {Component} {Version}")]
    public static partial void Starting(ILogger logger, string component, string version);

    [LoggerMessage(1401, LogLevel.Information, "Stopped clarion {Component}")]
    public static partial void Stopped(ILogger logger, string component);

    [LoggerMessage(1402, LogLevel.Warning,
        "Ignoring options that have no effect in Clarion: {Options}. See "
            + "https://clarion-lb.dev/reference/configuration/.")]
    public static partial void OptionsIgnored(ILogger logger, string options);

    [LoggerMessage(1403, LogLevel.Critical, "Cannot determine how to reach the API server: {Error}")]
    public static partial void ApiServerNotConfigured(ILogger logger, string error);

    [LoggerMessage(1404, LogLevel.Warning,
        "Cannot raise the open file limit: {Error}. Raise the soft limit (RLIMIT_NOFILE) in the container runtime.")]
    public static partial void OpenFileLimitNotRaised(ILogger logger, string error);
}
