using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Clarion.Testing.Logging;

/// <summary>A logger that records all messages. It also acts as its own logger factory.</summary>
public sealed class CapturingLogger : ILogger, ILoggerFactory
{
    private readonly ConcurrentQueue<(int Id, LogLevel Level, string Text)> lines = new();
    private TaskCompletionSource nextMessage = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The logged messages, in order.</summary>
    public IReadOnlyList<(int Id, LogLevel Level, string Text)> Lines => [.. lines];

    /// <summary>Returns the messages with the given event ID.</summary>
    public IReadOnlyList<string> GetMessages(int id) =>
        [.. lines.Where(line => line.Id == id).Select(line => line.Text)];

    /// <summary>Waits until a message with the given event ID contains the given text.</summary>
    public async Task WaitForMessageAsync(int id, string text, CancellationToken cancellationToken)
    {
        while (true)
        {
            var nextMessageTask = Volatile.Read(ref nextMessage).Task;
            if (GetMessages(id).Any(line => line.Contains(text, StringComparison.Ordinal)))
                return;
            await nextMessageTask.WaitAsync(cancellationToken);
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        ArgumentNullException.ThrowIfNull(formatter);
        lines.Enqueue((eventId.Id, logLevel, formatter(state, exception) + exception));
        Interlocked.Exchange(
            ref nextMessage, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
    }

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
