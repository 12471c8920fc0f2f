using System.Net;
using System.Runtime.CompilerServices;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Runs expensive work in turns on dedicated threads, so that it occupies neither the event loops nor the thread pool.
/// Namespaces take turns, and so do the clients within a namespace. It is thread-safe.
/// </summary>
/// <remarks>
/// Examples are each step of a TLS handshake, the verification of a certificate or a token, and compression.
/// A turn lasts until the code awaits an incomplete operation. Each socket or request waits for at most one turn, so
/// the limits on connections and streams bound the queues.
/// </remarks>
/// <param name="maxThreadsPerClient">The limit on the concurrent turns of one client in all namespaces.</param>
internal sealed class FairScheduler(int maxThreadsPerClient = int.MaxValue)
{
    private readonly object gate = new();
    private readonly RoundRobinQueue<string, RoundRobinQueue<IPAddress, Queue<Action>>> namespaces = new();

    /// <summary>The number of turns that are running, by client.</summary>
    private readonly Dictionary<IPAddress, int> running = [];

    /// <summary>
    /// The scheduler of the process. One client, which can be a CDN or a tunnel, can use one thread per core. One more
    /// thread remains for the other clients.
    /// </summary>
    public static FairScheduler Shared { get; } = Start(Environment.ProcessorCount + 1, Environment.ProcessorCount);

    /// <summary>Returns an awaitable that continues on one of the scheduler's threads.</summary>
    /// <param name="connection">The connection that causes the work, or null if it belongs to no connection.</param>
    public Turn WaitForTurn(ClientConnection? connection) =>
        WaitForTurn(connection?.Owner ?? "", connection?.Client.Key ?? IPAddress.Any);

    /// <inheritdoc cref="Enqueue"/>
    public Turn WaitForTurn(string owner, IPAddress client) => new Turn(this, owner, client);

    /// <summary>Queues work behind the other work of the same namespace and client.</summary>
    /// <param name="owner">The NAMESPACE/NAME of the route or Gateway that causes the work.</param>
    /// <param name="client">The client's key. See <see cref="ClientAddress.Key"/>.</param>
    public void Enqueue(string owner, IPAddress client, Action work)
    {
        var ns = Quota.GetNamespace(owner).ToString();
        lock (gate)
        {
            namespaces.GetOrAdd(ns).GetOrAdd(client).Enqueue(work);
            // If the client is at its limit, one of its threads takes the work after the current turn.
            if (running.GetValueOrDefault(client) < maxThreadsPerClient)
                Monitor.Pulse(gate);
        }
    }

    /// <summary>Removes and returns the work whose turn is next. Blocks while there is none.</summary>
    /// <param name="client">The client whose turn begins.</param>
    public Action Dequeue(out IPAddress client)
    {
        lock (gate)
        {
            while (!TryMoveToEligibleClient())
                Monitor.Wait(gate);
            var clients = namespaces.Current;
            client = clients.CurrentKey;
            running[client] = running.GetValueOrDefault(client) + 1;
            var work = clients.Current.Dequeue();
            clients.MoveNext(keepCurrent: clients.Current.Count > 0);
            namespaces.MoveNext(keepCurrent: clients.Count > 0);
            return work;
        }
    }

    /// <summary>Creates a scheduler whose threads run until the process ends.</summary>
    public static FairScheduler Start(int threadCount, int maxThreadsPerClient = int.MaxValue)
    {
        var scheduler = new FairScheduler(maxThreadsPerClient);
        for (var i = 0; i < threadCount; i++)
            new Thread(scheduler.Run) { IsBackground = true, Name = "Fair scheduler" }.UnsafeStart();
        return scheduler;
    }

    /// <summary>Skips the clients that have reached their limit. Returns false if no other client has work.</summary>
    private bool TryMoveToEligibleClient()
    {
        for (var i = 0; i < namespaces.Count; i++)
        {
            var clients = namespaces.Current;
            for (var j = 0; j < clients.Count; j++)
            {
                if (running.GetValueOrDefault(clients.CurrentKey) < maxThreadsPerClient)
                    return true;
                clients.MoveNext(keepCurrent: true);
            }

            namespaces.MoveNext(keepCurrent: true);
        }

        return false;
    }

    /// <summary>Wakes no other thread, because the calling thread dequeues next.</summary>
    private void EndTurn(IPAddress client)
    {
        lock (gate)
        {
            if (--running[client] == 0)
                running.Remove(client);
        }
    }

    private void Run()
    {
        while (true)
        {
            Dequeue(out var client).Invoke();
            EndTurn(client);
        }
    }

    /// <summary>An awaitable that continues on one of the threads of a scheduler.</summary>
    internal readonly struct Turn(FairScheduler scheduler, string owner, IPAddress client) : INotifyCompletion
    {
        public bool IsCompleted => false;

        public Turn GetAwaiter() => this;

        public void OnCompleted(Action continuation) => scheduler.Enqueue(owner, client, continuation);

        public void GetResult()
        {
        }
    }

    /// <summary>Keyed values that take turns in the order in which they were added.</summary>
    private sealed class RoundRobinQueue<TKey, TValue>
        where TKey : notnull
        where TValue : new()
    {
        private readonly Dictionary<TKey, TValue> values = [];
        private readonly Queue<TKey> order = new();

        public int Count => order.Count;

        public TKey CurrentKey => order.Peek();

        public TValue Current => values[CurrentKey];

        public TValue GetOrAdd(TKey key)
        {
            if (values.TryGetValue(key, out var value))
                return value;
            order.Enqueue(key);
            return values[key] = new TValue();
        }

        /// <summary>Ends the turn of the current value, and moves it to the end or removes it.</summary>
        public void MoveNext(bool keepCurrent)
        {
            var key = order.Dequeue();
            if (keepCurrent)
                order.Enqueue(key);
            else
                values.Remove(key);
        }
    }
}
