using System.Globalization;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Backends.Connections;

/// <summary>
/// Enforces <see cref="UpstreamRule.ReadTimeout"/> and <see cref="UpstreamRule.SendTimeout"/> for one attempt. This
/// class is thread-safe.
/// </summary>
/// <remarks>
/// Only time that is the endpoint's fault counts. Both timeouts pause between two reads, while the proxy passes data to
/// the client, because an endpoint whose response is blocked may stop reading. The read timeout also pauses during the
/// upload of the request body, and restarts after each write.
/// </remarks>
internal sealed class TransferTimer : IDisposable
{
    /// <summary>The shortest time between two checks, which bounds the CPU time for a tiny timeout.</summary>
    private static readonly TimeSpan MinCheckInterval = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan MaxCheckInterval = TimeSpan.FromHours(1);

    private readonly Lock gate = new();
    private readonly TimeSpan readTimeout;
    private readonly TimeSpan sendTimeout;
    private readonly Action onExpired;
    private readonly TimeProvider time;
    private ITimer? timer;
    private long readStartedAt;
    private long? writeStartedAt;
    private long? pausedAt;
    private bool isUploading;
    private bool isDisposed;

    /// <param name="onExpired">Makes the pending operations fail. It is called at most once, on any thread.</param>
    public TransferTimer(UpstreamRule settings, Action onExpired, TimeProvider time)
    {
        readTimeout = settings.ReadTimeout ?? TimeSpan.MaxValue;
        sendTimeout = settings.SendTimeout ?? TimeSpan.MaxValue;
        this.onExpired = onExpired;
        this.time = time;
        readStartedAt = time.GetTimestamp();
    }

    /// <summary>The timeout that has expired, or null. It does not change after <see cref="Dispose"/>.</summary>
    public Failure? Failure { get; private set; }

    /// <summary>
    /// Starts the checks, unless they have started. Until then, the timeouts run but cannot expire, so an attempt that
    /// ends quickly needs no timer.
    /// </summary>
    public TransferTimer Watch()
    {
        lock (gate)
        {
            if (isDisposed || timer is not null)
                return this;
            timer = time.CreateTimer(_ => Check(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        Check();
        return this;
    }

    public void Dispose()
    {
        lock (gate)
            isDisposed = true;
        timer?.Dispose();
    }

    /// <summary>Pauses both timeouts until the next read or <see cref="Resume"/>.</summary>
    public void Pause()
    {
        lock (gate)
            pausedAt ??= time.GetTimestamp();
    }

    /// <summary>Restarts the read timeout and continues the send timeout.</summary>
    public void Resume()
    {
        lock (gate)
        {
            readStartedAt = time.GetTimestamp();
            if (pausedAt is { } pause && writeStartedAt is { } write)
                writeStartedAt = write + readStartedAt - Math.Max(pause, write);
            pausedAt = null;
        }
    }

    /// <summary>Records the start or the end of the request body.</summary>
    public void SetUploading(bool value)
    {
        lock (gate)
        {
            isUploading = value;
            readStartedAt = time.GetTimestamp();
        }
    }

    /// <summary>Measures a read from the endpoint that has just started.</summary>
    /// <exception cref="UpstreamException">A timeout has expired.</exception>
    public async ValueTask<int> MeasureReadAsync(ValueTask<int> read)
    {
        Resume();
        try
        {
            var length = await read;
            // The end of a connection that the timer has closed must not look like the end of the response.
            return Failure is null ? length : throw new UpstreamException(Failure);
        }
        catch (Exception exception) when (IsCausedByTimeout(exception))
        {
            throw new UpstreamException(Failure!);
        }
        finally
        {
            Pause();
        }
    }

    /// <summary>Measures a write to the endpoint that has just started.</summary>
    /// <exception cref="UpstreamException">A timeout has expired.</exception>
    public async ValueTask MeasureWriteAsync(ValueTask write)
    {
        lock (gate)
            writeStartedAt = time.GetTimestamp();
        try
        {
            await write;
        }
        catch (Exception exception) when (IsCausedByTimeout(exception))
        {
            throw new UpstreamException(Failure!);
        }
        finally
        {
            lock (gate)
            {
                writeStartedAt = null;
                readStartedAt = time.GetTimestamp();
            }
        }
    }

    private bool IsCausedByTimeout(Exception exception) => Failure is not null
        && exception is IOException or ObjectDisposedException or OperationCanceledException;

    private void Check()
    {
        lock (gate)
        {
            if (isDisposed)
                return;
            var remaining = GetRemainingTime();
            if (remaining > TimeSpan.Zero)
            {
                Schedule(remaining);
                return;
            }

            Failure = writeStartedAt is null
                ? Describe(FailureCause.ReadTimeout, "sent", readTimeout)
                : Describe(FailureCause.SendTimeout, "accepted", sendTimeout);
        }

        try
        {
            onExpired();
        }
        catch (ObjectDisposedException)
        {
            // The attempt ended concurrently.
        }
    }

    private static Failure Describe(string cause, string verb, TimeSpan timeout) => new Failure(
        cause,
        string.Create(CultureInfo.InvariantCulture, $"The endpoint {verb} no data for {timeout.TotalSeconds}s."));

    private TimeSpan GetRemainingTime()
    {
        if (pausedAt is not null)
            return TimeSpan.MaxValue;
        if (writeStartedAt is { } write)
            return sendTimeout - time.GetElapsedTime(write);
        return isUploading ? TimeSpan.MaxValue : readTimeout - time.GetElapsedTime(readStartedAt);
    }

    /// <summary>
    /// Schedules a check no later than a timeout that starts now would expire, so that reads and writes need not change
    /// the timer.
    /// </summary>
    private void Schedule(TimeSpan remaining)
    {
        var ticks = Math.Min(remaining.Ticks, Math.Min(readTimeout.Ticks, sendTimeout.Ticks));
        var delay = TimeSpan.FromTicks(Math.Clamp(ticks, MinCheckInterval.Ticks, MaxCheckInterval.Ticks));
        timer!.Change(delay, Timeout.InfiniteTimeSpan);
    }
}
