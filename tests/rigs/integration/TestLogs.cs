using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Clarion.Tests.Integration;

/// <summary>A logger that records all messages in memory.</summary>
internal sealed class TestLogs : ILoggerFactory, ILogger
{
    private readonly ConcurrentQueue<(LogLevel Level, string Text)> lines = [];
    private (IDisposable Owner, Action Flush)? bufferedSource;

    public IEnumerable<string> Lines
    {
        get
        {
            bufferedSource?.Flush();
            return lines.Select(line => line.Text);
        }
    }

    public IEnumerable<string> Warnings =>
        lines.Where(line => line.Level >= LogLevel.Warning).Select(line => line.Text);

    /// <summary>Adds a source that buffers its lines. It is disposed with this object.</summary>
    public void Attach(IDisposable owner, Action flush) => bufferedSource = (owner, flush);

    public void Clear()
    {
        bufferedSource?.Flush();
        lines.Clear();
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter) =>
        lines.Enqueue((logLevel, $"{formatter(state, exception)}{(exception is null ? "" : $"\n{exception}")}"));

    public void Dispose() => bufferedSource?.Owner.Dispose();
}
