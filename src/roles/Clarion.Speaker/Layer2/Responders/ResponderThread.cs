using Clarion.Linux.Calls;
using Clarion.Linux.Packets;
using Clarion.Linux.Processes;

namespace Clarion.Speaker.Layer2.Responders;

/// <summary>
/// Answers on all ports from one thread of its own, so that neither a busy thread pool nor a slow system call of the
/// announcer's loop delays an answer. It alone closes ports: nobody else knows when it has stopped waiting on them.
/// </summary>
/// <remarks>No SocketLoop: its owner must know at once that it has started, and that its ports are closed.</remarks>
internal sealed class ResponderThread : IDisposable
{
    /// <summary>It iterates at least so often, for the sake of liveness.</summary>
    public const int IterationMillisMax = 1_000;

    private readonly ReadinessWait wait;
    private readonly TimeProvider clock;
    private readonly Action attention;
    private readonly UnansweredFrames unanswered;
    private readonly Thread thread;
    private readonly byte[] buffer = new byte[PacketSocket.FrameBytesMax];
    private ResponderSocket[] wanted = [];
    private ResponderSocket[] watched = [];
    private Exception? failure;
    private long lastIterationNanoseconds;
    private bool isStopping;

    private ResponderThread(ReadinessWait wait, TimeProvider clock, UnansweredFrames unanswered, Action attention)
    {
        this.wait = wait;
        this.clock = clock;
        this.attention = attention;
        this.unanswered = unanswered;
        thread = new(Run) { Name = "layer2 answers", IsBackground = true };
    }

    /// <summary>When it last iterated.</summary>
    public Instant LastIteration => new(Volatile.Read(ref lastIterationNanoseconds));

    /// <summary>The bug that ended the thread; null while it runs.</summary>
    public Exception? Failure => Volatile.Read(ref failure);

    /// <summary>Starts the thread.</summary>
    /// <param name="clock">Tells when it turned.</param>
    /// <param name="unanswered">Where it counts what it does not answer.</param>
    /// <param name="attention">
    /// Called by the thread when a port has broken, or the thread itself; must not block.
    /// </param>
    /// <param name="started">The running thread.</param>
    /// <param name="failure">What the kernel refused.</param>
    public static bool TryStart(
        TimeProvider clock,
        UnansweredFrames unanswered,
        Action attention,
        out ResponderThread? started,
        out LinuxFailure failure)
    {
        started = ReadinessWait.TryOpen(out var wait, out failure) ? new(wait!, clock, unanswered, attention) : null;
        if (started is null)
            return false;
        started.MarkIteration();
        started.thread.Start();
        return true;
    }

    /// <summary>Serves exactly these ports from now on; others that it served before are closed.</summary>
    /// <param name="ports">No longer changed by the caller.</param>
    public void Serve(ResponderSocket[] ports)
    {
        Volatile.Write(ref wanted, ports);
        wait.Signal();
    }

    /// <summary>Ends the thread and closes all ports.</summary>
    public void Dispose()
    {
        Volatile.Write(ref isStopping, true);
        wait.Signal();
        thread.Join();
        wait.Dispose();
    }

    private void Run()
    {
        try
        {
            ThreadScheduling.RequestShortSlice();
            while (!Volatile.Read(ref isStopping))
                Iterate();
        }
        catch (Exception exception)
        {
            Volatile.Write(ref failure, exception);
            attention();
        }

        foreach (var port in watched.Union(wanted))
            port.Dispose();
    }

    private void Iterate()
    {
        SwitchPorts(Volatile.Read(ref wanted));
        wait.Wait(IterationMillisMax);
        MarkIteration();
        for (var i = 0; i < watched.Length; i++)
        {
            if (wait.IsReady(i) && !watched[i].Answer(buffer, unanswered))
                attention();
        }
    }

    private void SwitchPorts(ResponderSocket[] ports)
    {
        if (ports == watched)
            return;
        foreach (var port in watched.Except(ports))
            port.Dispose();
        watched = ports;
        wait.Watch([.. ports.Select(port => port.Socket)]);
    }

    private void MarkIteration() => Volatile.Write(ref lastIterationNanoseconds, Instant.Now(clock).Nanoseconds);
}
