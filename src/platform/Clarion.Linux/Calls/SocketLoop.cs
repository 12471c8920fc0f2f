namespace Clarion.Linux.Calls;

/// <summary>
/// A loop that waits for sockets, on a thread of its own so that a busy thread pool does not delay it. Any thread may
/// signal it, and see that it is not stuck.
/// </summary>
public sealed class SocketLoop(string name, TimeProvider time)
{
    private ReadinessWait? wait;
    private long lastIterationNanoseconds;

    /// <summary>Null before the first.</summary>
    public Instant? LastIteration =>
        Volatile.Read(ref lastIterationNanoseconds) is var last and not 0 ? new Instant(last) : null;

    public void Signal() => Volatile.Read(ref wait)?.Signal();

    /// <returns>The time now.</returns>
    public Instant BeginIteration()
    {
        var now = Instant.Now(time);
        Volatile.Write(ref lastIterationNanoseconds, now.Nanoseconds);
        return now;
    }

    /// <summary>Ends, or fails, as the loop does.</summary>
    /// <param name="run">One life of the loop; signalled when it is cancelled.</param>
    public Task RunAsync(Action<ReadinessWait, CancellationToken> run, CancellationToken cancellationToken)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(Live) { Name = name, IsBackground = true }.Start();
        return end.Task;

        void Live()
        {
            try
            {
                Run(run, cancellationToken);
                end.SetResult();
            }
            catch (Exception exception)
            {
                end.SetException(exception);
            }
        }
    }

    private void Run(Action<ReadinessWait, CancellationToken> run, CancellationToken cancellationToken)
    {
        if (!ReadinessWait.TryOpen(out var opened, out var failure))
            throw new IOException(failure.ToString());
        using var own = opened!;
        Volatile.Write(ref wait, own);
        using var registration = cancellationToken.Register(own.Signal);
        try
        {
            run(own, cancellationToken);
        }
        finally
        {
            Volatile.Write(ref wait, null);
        }
    }
}
