using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Clarion.Proxy.Transport;

/// <summary>A thread that performs the I/O of its sockets, and runs the code that waits for it.</summary>
/// <remarks>
/// The loop repeats turns of three phases:
/// <list type="number">
/// <item>Fetch the kernel's events and the work that other threads have posted.</item>
/// <item>
/// Run steps in the order of a <see cref="FairQueue{TStep}"/>. A step is one read, or the code that follows one. A read
/// queues that code behind the other reads, so the kernel's code and the proxy's code each run in a batch.
/// </item>
/// <item>
/// Perform the writes that the steps have queued, so that several responses can share a system call, and close sockets.
/// The code that waits for a write runs here as well, and must do no more than start the next operation.
/// </item>
/// </list>
/// A step must not block. Expensive work runs on other threads, and returns to the loop with its next read or write.
/// Every step and write belongs to a socket, which is reset if the work throws. Any thread can call the public members,
/// unless they state otherwise. See decision 1430.
/// </remarks>
internal sealed class EventLoop
{
    private const int MaxLoops = 8;

    /// <summary>The time after which a turn starts no more steps: 500 microseconds.</summary>
    private static readonly long TurnTicks = RealTime.Clock.TimestampFrequency / 2_000;

    /// <summary>The time after which a step should yield: 100 microseconds.</summary>
    private static readonly long StepTicks = RealTime.Clock.TimestampFrequency / 10_000;

    /// <summary>The highest charge for a step: 1 ms. A garbage collection is not the fault of the flow.</summary>
    private static readonly long MaxChargedTicks = RealTime.Clock.TimestampFrequency / 1_000;

    /// <summary>The loops of the process, one for each core.</summary>
    private static readonly EventLoop[] Loops =
        [.. Enumerable.Range(0, Math.Min(Environment.ProcessorCount, MaxLoops)).Select(_ => new EventLoop())];

    [ThreadStatic]
    private static EventLoop? current;

    private static uint assignmentCount;

    private readonly Epoll epoll = new();
    private readonly ConcurrentDictionary<long, LoopSocket> sockets = new();

    // A socket or a request has only a few entries in these queues, so the limits on connections bound them.
    private readonly FairQueue<Work> steps = new();
    private readonly Queue<Work> writes = new();

    /// <summary>The work from other threads. An entry without a flow is a write.</summary>
    private readonly ConcurrentQueue<(int? Flow, Work Work)> inbox = new();

    private long lastSocketId;
    private long stepStartedAt;
    private LoopSocket? runningSocket;

    /// <summary>1 if the loop may be blocked in the kernel and no thread has interrupted it yet, otherwise 0.</summary>
    private int isAsleep;

    /// <summary>Starts a thread that runs until the process ends.</summary>
    public EventLoop() => new Thread(Run) { IsBackground = true, Name = "Event loop" }.UnsafeStart();

    /// <summary>Occurs on the loop's thread after a step or a write has thrown. A handler must not throw.</summary>
    public event Action<Exception>? StepFailed;

    /// <summary>The loops that <see cref="Next"/> returns.</summary>
    public static IReadOnlyList<EventLoop> All => Loops;

    /// <summary>The loop that the calling thread runs, or null.</summary>
    public static EventLoop? Current => current;

    public bool IsCurrent => current == this;

    /// <summary>Whether the caller runs in a step of this loop that can do more work before it yields.</summary>
    public bool HasTimeLeft => IsCurrent && RealTime.Clock.GetTimestamp() - stepStartedAt < StepTicks;

    /// <summary>Returns each of the loops in rotation.</summary>
    public static EventLoop Next() => Loops[Interlocked.Increment(ref assignmentCount) % Loops.Length];

    /// <summary>Passes a socket's events to it, and returns the ID for <see cref="Remove"/>.</summary>
    /// <exception cref="System.Net.Sockets.SocketException">The kernel has no memory for the registration.</exception>
    public long Add(LoopSocket socket)
    {
        var id = Interlocked.Increment(ref lastSocketId);
        sockets[id] = socket;
        try
        {
            epoll.Add(socket.Socket, id);
            return id;
        }
        catch
        {
            Remove(id);
            throw;
        }
    }

    public void Remove(long id) => sockets.TryRemove(id, out _);

    /// <summary>Queues a step behind the other steps of the socket's flow.</summary>
    public void Post(LoopSocket socket, Action step)
    {
        if (IsCurrent)
            steps.Enqueue(socket.Flow, new Work(socket, step));
        else
            PostFromOtherThread(socket.Flow, new Work(socket, step));
    }

    /// <summary>Queues a step for the running socket and flow. Only the loop's thread can call it.</summary>
    public void PostFollowUp(Action step) => steps.Enqueue(steps.CurrentFlow, new Work(runningSocket!, step));

    /// <summary>Queues work for the end of a turn.</summary>
    public void PostWrite(LoopSocket socket, Action write)
    {
        if (IsCurrent)
            writes.Enqueue(new Work(socket, write));
        else
            PostFromOtherThread(null, new Work(socket, write));
    }

    /// <summary>Runs a socket's work now, and contains its exception. Only the loop's thread can call it.</summary>
    public void Invoke(LoopSocket socket, Action work)
    {
        runningSocket = socket;
        try
        {
            work();
        }
        catch (Exception exception)
        {
            socket.OnStepFailed();
            StepFailed?.Invoke(exception);
        }
    }

    private void PostFromOtherThread(int? flow, Work work)
    {
        inbox.Enqueue((flow, work));
        if (Interlocked.Exchange(ref isAsleep, 0) == 1)
            epoll.Interrupt();
    }

    private void Run()
    {
        current = this;
        while (true)
        {
            FetchWork();
            RunSteps();
            // A write that another write queues waits for the next turn.
            for (var count = writes.Count; count > 0; count--)
            {
                var (socket, write) = writes.Dequeue();
                Invoke(socket, write);
            }

            // An idle loop must not keep a closed connection in memory.
            runningSocket = null;
        }
    }

    private void FetchWork()
    {
        // The flag is set first, so that a concurrent post either reads it or is seen in the inbox.
        Interlocked.Exchange(ref isAsleep, 1);
        var count = epoll.Wait(canBlock: steps.IsEmpty && writes.Count == 0 && inbox.IsEmpty);
        Volatile.Write(ref isAsleep, 0);
        for (var i = 0; i < count; i++)
        {
            var (id, events) = epoll.GetEvent(i);
            if (sockets.TryGetValue(id, out var socket))
                socket.OnEvents(events);
        }

        while (inbox.TryDequeue(out var entry))
        {
            if (entry.Flow is { } flow)
                steps.Enqueue(flow, entry.Work);
            else
                writes.Enqueue(entry.Work);
        }
    }

    private void RunSteps()
    {
        stepStartedAt = RealTime.Clock.GetTimestamp();
        var deadline = stepStartedAt + TurnTicks;
        while (!steps.IsEmpty && stepStartedAt < deadline)
        {
            var (socket, step) = steps.BeginStep();
            Invoke(socket, step);
            var now = RealTime.Clock.GetTimestamp();
            steps.EndStep(Math.Min(now - stepStartedAt, MaxChargedTicks));
            stepStartedAt = now;
        }
    }

    private readonly record struct Work(LoopSocket Socket, Action Action);

    /// <summary>An awaitable that continues in a new step of a socket.</summary>
    internal readonly struct StepAwaitable(LoopSocket socket) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public StepAwaitable GetAwaiter() => this;

        public void OnCompleted(Action continuation) => socket.Loop.Post(socket, continuation);

        public void GetResult()
        {
        }
    }
}
