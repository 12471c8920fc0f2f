namespace Clarion.Kubernetes.Client;

/// <summary>
/// Tracks when a connection to the API server last received data and whether a new connection has replaced it. A
/// replacement means that the connection broke or that its server is shutting down. Watches must then reconnect,
/// because a terminating server keeps them open but silent for up to a minute.
/// </summary>
internal sealed class ApiConnection(Instant now) : IDisposable
{
    private readonly CancellationTokenSource replacedSource = new();
    private long lastActivityNanoseconds = now.Nanoseconds;

    /// <summary>Gets a token that is canceled when a new connection replaces this one.</summary>
    public CancellationToken Replaced => replacedSource.Token;

    /// <summary>Gets the time when data was last received.</summary>
    public Instant LastActivity => new(Volatile.Read(ref lastActivityNanoseconds));

    public void RecordActivity(Instant time) => Volatile.Write(ref lastActivityNanoseconds, time.Nanoseconds);

    public void MarkReplaced() => replacedSource.Cancel();

    public void Dispose() => replacedSource.Dispose();
}
