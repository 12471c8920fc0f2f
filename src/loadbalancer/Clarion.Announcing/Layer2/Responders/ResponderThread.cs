using Clarion.Linux.Interop;
using Clarion.Linux.Packets;
using Clarion.Linux.Processes;

namespace Clarion.Announcing.Layer2.Responders;

/// <summary>
/// A dedicated thread that replies on all responder sockets, so that neither a busy thread pool nor a slow system call
/// in the announcer loop delays a reply. This thread also closes the sockets, because no other thread can tell when a
/// socket is no longer being polled.
/// </summary>
/// <remarks>
/// This type does not use <c>SocketLoop</c>, because starting the thread and closing the sockets must complete
/// synchronously.
/// </remarks>
internal sealed class ResponderThread : IDisposable
{
    /// <summary>
    /// The poll timeout. The thread wakes at least this often, so the liveness check can detect when it is stuck.
    /// </summary>
    public const int PollTimeoutMilliseconds = 1_000;

    private readonly SocketPoller poller;
    private readonly TimeProvider clock;
    private readonly Action onFailure;
    private readonly UnansweredFrames unanswered;
    private readonly Thread thread;
    private readonly byte[] buffer = new byte[PacketSocket.MaxFrameLength];
    private ResponderSocket[] desiredSockets = [];
    private ResponderSocket[] activeSockets = [];
    private Exception? failure;
    private long lastIterationNanoseconds;
    private bool isStopping;

    private ResponderThread(SocketPoller poller, TimeProvider clock, UnansweredFrames unanswered, Action onFailure)
    {
        this.poller = poller;
        this.clock = clock;
        this.onFailure = onFailure;
        this.unanswered = unanswered;
        thread = new Thread(Run) { Name = "layer2 responder", IsBackground = true };
    }

    /// <summary>When the thread last iterated.</summary>
    public Instant LastIteration => new(Volatile.Read(ref lastIterationNanoseconds));

    /// <summary>The exception that ended the thread, or <c>null</c> if there was none.</summary>
    public Exception? Failure => Volatile.Read(ref failure);

    /// <summary>Starts the thread.</summary>
    /// <param name="clock">The time source for <see cref="LastIteration"/>.</param>
    /// <param name="unanswered">Counts the frames that get no reply.</param>
    /// <param name="onFailure">
    /// Called on the thread when a socket or the thread itself fails. It must not block.
    /// </param>
    /// <param name="responderThread">The running thread, or <c>null</c> on failure.</param>
    /// <param name="failure">The system call that failed.</param>
    public static bool TryStart(
        TimeProvider clock,
        UnansweredFrames unanswered,
        Action onFailure,
        out ResponderThread? responderThread,
        out LinuxFailure failure)
    {
        responderThread = SocketPoller.TryOpen(out var poller, out failure)
            ? new ResponderThread(poller!, clock, unanswered, onFailure)
            : null;
        if (responderThread is null)
            return false;
        responderThread.MarkIteration();
        responderThread.thread.Start();
        return true;
    }

    /// <summary>Replaces the set of sockets. The thread closes the sockets that are no longer listed.</summary>
    /// <param name="sockets">The sockets. The caller must not modify the array afterward.</param>
    public void SetSockets(ResponderSocket[] sockets)
    {
        Volatile.Write(ref desiredSockets, sockets);
        poller.Signal();
    }

    /// <summary>Stops the thread and closes all sockets.</summary>
    public void Dispose()
    {
        Volatile.Write(ref isStopping, true);
        poller.Signal();
        thread.Join();
        poller.Dispose();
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
            onFailure();
        }

        foreach (var socket in activeSockets.Union(desiredSockets))
            socket.Dispose();
    }

    private void Iterate()
    {
        SwitchSockets(Volatile.Read(ref desiredSockets));
        poller.Wait(PollTimeoutMilliseconds);
        MarkIteration();
        for (var i = 0; i < activeSockets.Length; i++)
        {
            if (poller.IsReady(i) && !activeSockets[i].ProcessFrames(buffer, unanswered))
                onFailure();
        }
    }

    private void SwitchSockets(ResponderSocket[] sockets)
    {
        if (sockets == activeSockets)
            return;
        foreach (var socket in activeSockets.Except(sockets))
            socket.Dispose();
        activeSockets = sockets;
        poller.Watch([.. sockets.Select(socket => socket.Socket)]);
    }

    private void MarkIteration() => Volatile.Write(ref lastIterationNanoseconds, Instant.Now(clock).Nanoseconds);
}
