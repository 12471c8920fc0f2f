using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Passes the proxy's own messages on, and keeps the last ones for <c>clarion diag</c>. On a busy proxy, the access log
/// pushes them out of the kubelet's current log file within minutes.
/// </summary>
internal sealed class RecentMessages(ILogger logger, TimeProvider time) : ILogger
{
    public const int MaxMessages = 500;

    /// <summary>The length limit for a message with its exception.</summary>
    private const int MaxLength = 2_000;

    private readonly RecentItems<string> messages = new(MaxMessages);

    /// <summary>Returns the messages with their times and levels, oldest first.</summary>
    public List<string> ToList() => [.. messages.ToList().AsEnumerable().Reverse()];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => logger.BeginScope(state);

    public bool IsEnabled(LogLevel logLevel) => logger.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        logger.Log(logLevel, eventId, state, exception, formatter);
        var text = $"{time.GetUtcNow():u} {logLevel} {eventId.Id} {formatter(state, exception)} {exception}";
        messages.Add(
            string.Concat(text.Take(MaxLength).Select(character => char.IsControl(character) ? ' ' : character))
                .TrimEnd());
    }
}
