using Microsoft.Extensions.Logging;

namespace Clarion.Lab.Recording;

/// <summary>
/// A logger for the lab's own loops. It writes to the event log and remembers the last warning or error, so that
/// timeout messages can include it.
/// </summary>
internal sealed class LabLogger(EventLog events) : ILoggerFactory, ILogger
{
    private volatile string? lastWarning;

    /// <summary>The last warning or error, or <c>null</c> if there has been none.</summary>
    public string? LastWarning => lastWarning;

    public ILogger CreateLogger(string categoryName) => this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel))
            return;
        var text = exception is null ? formatter(state, null) : $"{formatter(state, null)}: {exception.Message}";
        if (logLevel >= LogLevel.Warning)
            lastWarning = text;
        events.Write("log", ("level", logLevel.ToString()), ("text", text));
    }

    public void AddProvider(ILoggerProvider provider) =>
        throw new NotSupportedException("The lab logs only to its event log.");

    public void Dispose()
    {
    }
}
