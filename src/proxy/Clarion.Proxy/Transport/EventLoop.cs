using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Clarion.Proxy.Transport;

/// <summary>A thread that performs the I/O of its sockets, and runs the code that waits for it.</summary>
/// <remarks>
/// The loop repeats turns of three phases:
/// <list type="number">
/// <item>Fetch the kernel's events and the work that other threads have posted.</item>
/// <item>
/// Run steps in the order of a <see cref="FairQueue"/>. A step is one read, or the code that follows one. A read queues
/// that code behind the other reads, so the kernel's code and the proxy's code each run in a batch.
/// </item>
/// <item>
/// Perform the writes that the steps have queued, so that several responses can share a system call, and close sockets.
/// The code that waits for a write runs here as well, and must do no more than start the next operation.
/// </item>
/// </list>
/// A step must neither block nor throw. Expensive work runs on other threads, and returns to the loop with its next
/// read or write. Any thread can call the public members. See decision 1430.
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

    /// <summary>The loops of the process, one for each core. They run until the process ends.</summary>
    private static readonly EventLoop[] Loops =
        [.. Enumerable.Range(0, Math.Min(Environment.ProcessorCount, MaxLoops)).Select(_ => new EventLoop())];

    [ThreadStatic]
    private static EventLoop? current;

    private static uint assignmentCount;

    private readonly Epoll epoll = new();
    private readonly ConcurrentDictionary<long, LoopSocket> sockets = new();

    // A socket or a request has only a few entries in these queues, so the limits on connections bound them.
    private readonly FairQueue steps = new();
    private readonly Queue<Action> writes = new();

    /// <summary>The work from other threads. An entry without a flow is a write.</summary>
    private readonly ConcurrentQueue<(int? Flow, Action Work)> inbox = new();

    private long lastSocketId;
    private long stepStartedAt;

    /// <summary>1 if the loop may be blocked in the kernel and no thread has interrupted it yet, otherwise 0.</summary>
    private int isAsleep;

    private EventLoop() => new Thread(Run) { IsBackground = true, Name = "Event loop" }.UnsafeStart();

    /// <summary>The loop that the calling thread runs, or null.</summary>
    public static EventLoop? Current => current;

    public bool IsCurrent => current == this;

    /// <summary>Whether the caller runs in a step of this loop that can do more work before it yields.</summary>
    public bool HasTimeLeft => IsCurrent && RealTime.Clock.GetTimestamp() - stepStartedAt < StepTicks;

    /// <summary>The flow of the running step. Only the loop's thread can read it.</summary>
    public int CurrentFlow => steps.CurrentFlow;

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

    /// <summary>Queues a step behind the other steps of its flow.</summary>
    public void Post(int flow, Action step)
    {
        if (IsCurrent)
            steps.Enqueue(flow, step);
        else
            PostFromOtherThread(flow, step);
    }

    /// <summary>Queues work for the end of a turn.</summary>
    public void PostWrite(Action write)
    {
        if (IsCurrent)
            writes.Enqueue(write);
        else
            PostFromOtherThread(null, write);
    }

    private void PostFromOtherThread(int? flow, Action work)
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
                writes.Dequeue().Invoke();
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
            steps.BeginStep().Invoke();
            var now = RealTime.Clock.GetTimestamp();
            steps.EndStep(Math.Min(now - stepStartedAt, MaxChargedTicks));
            stepStartedAt = now;
        }
    }

    /// <summary>An awaitable that continues in a new step of a loop.</summary>
    internal readonly struct StepAwaitable(EventLoop loop, int flow) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public StepAwaitable GetAwaiter() => this;

        public void OnCompleted(Action continuation) => loop.Post(flow, continuation);

        public void GetResult()
        {
        }
    }
}
