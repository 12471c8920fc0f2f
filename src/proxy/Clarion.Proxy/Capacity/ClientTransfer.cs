using System.IO.Pipelines;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Tracks the progress of one request's data to and from its client. It has no lock, because a lost update only changes
/// the order of evictions.
/// </summary>
internal sealed class ClientTransfer(TimeProvider time, long startTimestamp)
{
    /// <summary>The time that one byte makes up for, which corresponds to a rate of 1,000 bytes per second.</summary>
    private static readonly TimeSpan TimePerByte = TimeSpan.FromMilliseconds(1);

    private TimeSpan earlierDelay;

    /// <summary>The arrival time of the request, in <see cref="TimeProvider"/> timestamp ticks.</summary>
    public long StartTimestamp { get; } = startTimestamp;

    /// <summary>The time of the last progress, in <see cref="TimeProvider"/> timestamp ticks.</summary>
    public long LastActivity { get; private set; } = startTimestamp;

    /// <summary>Whether response data is waiting for the client to accept it.</summary>
    public bool IsBlocked { get; private set; }

    /// <summary>Whether a flush has found that the client has disconnected. Kestrel's token follows later.</summary>
    public bool HasClientLeft { get; private set; }

    /// <summary>The longest time for which the request may be blocked. The default is that of nginx.</summary>
    public TimeSpan SendTimeout { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>The bytes of the response body or of a relay that have been written, before any compression.</summary>
    public long ResponseBytes { get; set; }

    /// <summary>The bytes that filters have added to <see cref="ResponseBytes"/>. Compression removes some.</summary>
    public long AddedBytes { get; set; }

    /// <summary>The bytes from the client that a relay has passed on.</summary>
    public long RelayedUploadBytes { get; set; }

    /// <summary>The time that response data has waited for the client in the completed flushes.</summary>
    public TimeSpan BlockedTime { get; private set; }

    public TimeSpan IdleTime => time.GetElapsedTime(LastActivity);

    /// <summary>
    /// The time spent waiting that data has not made up for. Unlike <see cref="IdleTime"/>, a trickle does not reset
    /// it. Unlike an average rate, it gives no credit for a fast start.
    /// </summary>
    public TimeSpan Delay => earlierDelay + IdleTime;

    /// <summary>Records progress for which the proxy has not waited for the client.</summary>
    public void OnActivity() => LastActivity = time.GetTimestamp();

    /// <summary>Records the bytes that the client has sent or accepted since the last activity.</summary>
    public void OnTransferred(long bytes)
    {
        var delay = Delay - (TimePerByte * bytes);
        earlierDelay = delay > TimeSpan.Zero ? delay : TimeSpan.Zero;
        OnActivity();
    }

    /// <summary>Records that the request cannot continue or end until the client accepts response data.</summary>
    public void OnBlocked()
    {
        OnActivity();
        IsBlocked = true;
    }

    /// <summary>Flushes response data, and measures how long the client takes to accept it.</summary>
    /// <exception cref="OperationCanceledException">The client has disconnected, or the token is canceled.</exception>
    public async ValueTask FlushAsync(PipeWriter output, CancellationToken cancellationToken = default)
    {
        var bytes = output.CanGetUnflushedBytes ? output.UnflushedBytes : int.MaxValue;
        OnBlocked();
        var blockedAt = LastActivity;
        var result = await output.FlushAsync(cancellationToken);
        IsBlocked = false;
        OnTransferred(bytes);
        BlockedTime += time.GetElapsedTime(blockedAt, LastActivity);
        HasClientLeft = result.IsCompleted;
        if (HasClientLeft)
            throw new OperationCanceledException("The client disconnected.");
    }
}
