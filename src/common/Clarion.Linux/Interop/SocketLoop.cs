namespace Clarion.Linux.Interop;

/// <summary>
/// Runs a socket polling loop on a dedicated thread, so that a busy thread pool cannot delay it. Any thread may signal
/// the loop and check that it is making progress.
/// </summary>
public sealed class SocketLoop(string name, TimeProvider time)
{
    private SocketPoller? poller;
    private long lastIterationNanoseconds;

    /// <summary>The start time of the latest iteration, or <c>null</c> before the first iteration.</summary>
    public Instant? LastIteration =>
        Volatile.Read(ref lastIterationNanoseconds) is var nanoseconds and not 0 ? new Instant(nanoseconds) : null;

    /// <summary>Wakes up the loop if it is running.</summary>
    public void Signal() => Volatile.Read(ref poller)?.Signal();

    /// <summary>Records the start of an iteration for liveness checks.</summary>
    /// <returns>The current time.</returns>
    public Instant BeginIteration()
    {
        var now = Instant.Now(time);
        Volatile.Write(ref lastIterationNanoseconds, now.Nanoseconds);
        return now;
    }

    /// <summary>Starts the loop on a new thread. The task completes or fails when the loop does.</summary>
    /// <param name="run">The loop itself. Its poller is signaled when cancellation is requested.</param>
    public Task RunAsync(Action<SocketPoller, CancellationToken> run, CancellationToken cancellationToken)
    {
        var completion = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(RunThread) { Name = name, IsBackground = true }.Start();
        return completion.Task;

        void RunThread()
        {
            try
            {
                Run(run, cancellationToken);
                completion.SetResult();
            }
            catch (Exception exception)
            {
                completion.SetException(exception);
            }
        }
    }

    private void Run(Action<SocketPoller, CancellationToken> run, CancellationToken cancellationToken)
    {
        if (!SocketPoller.TryOpen(out var openedPoller, out var failure))
            throw new IOException(failure.ToString());
        using var ownedPoller = openedPoller!;
        Volatile.Write(ref poller, ownedPoller);
        using var registration = cancellationToken.Register(ownedPoller.Signal);
        try
        {
            run(ownedPoller, cancellationToken);
        }
        finally
        {
            Volatile.Write(ref poller, null);
        }
    }
}
