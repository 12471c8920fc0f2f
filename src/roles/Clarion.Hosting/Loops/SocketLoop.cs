using Clarion.Linux.Calls;

namespace Clarion.Hosting.Loops;

/// <summary>
/// A loop on a thread of its own that waits for sockets. Any thread may signal it, and see that it is not stuck.
/// </summary>
public sealed class SocketLoop(string name, TimeProvider time)
{
    private ReadinessWait? wait;
    private long lastIterationNanoseconds;

    /// <summary>Null before the first, and between two lives.</summary>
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

    /// <param name="run">One life of the loop; signalled when it is cancelled.</param>
    public Task RunAsync(Action<ReadinessWait, CancellationToken> run, CancellationToken cancellationToken) =>
        LoopThread.RunAsync(name, token => Run(run, token), cancellationToken);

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
            Volatile.Write(ref lastIterationNanoseconds, 0);
        }
    }
}
