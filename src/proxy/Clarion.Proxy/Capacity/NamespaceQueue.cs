using System.Diagnostics.CodeAnalysis;

namespace Clarion.Proxy.Capacity;

/// <summary>
/// Limits how many long tasks each namespace runs at once, and makes its further tasks wait. It is thread-safe.
/// </summary>
/// <param name="slotsPerNamespace">The limit on the running tasks of one namespace.</param>
/// <param name="totalSlots">The limit on the running tasks of all namespaces.</param>
/// <param name="maxWaiting">The limit on the waiting tasks of one namespace.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore whose wait handle is unused needs no disposal.")]
internal sealed class NamespaceQueue(int slotsPerNamespace, int totalSlots, int maxWaiting)
{
    private readonly SemaphoreSlim sharedSlots = new(totalSlots);

    /// <summary>The namespaces that have running or waiting tasks.</summary>
    private readonly Dictionary<string, (SemaphoreSlim Slots, int Tasks)> namespaces = [];

    /// <summary>Waits for a slot, and runs a task in it.</summary>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>The task's result, or null if the queue is full or the wait was canceled.</returns>
    public async Task<T?> RunAsync<T>(string ns, Func<Task<T>> start, CancellationToken cancellationToken)
        where T : struct
    {
        if (TryEnter(ns) is not { } slots)
            return null;
        try
        {
            return await RunInSlotAsync(slots, () => RunInSlotAsync(sharedSlots, start));
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            Leave(ns);
        }

        async Task<T> RunInSlotAsync(SemaphoreSlim semaphore, Func<Task<T>> run)
        {
            await semaphore.WaitAsync(cancellationToken);
            try
            {
                return await run();
            }
            finally
            {
                semaphore.Release();
            }
        }
    }

    private SemaphoreSlim? TryEnter(string ns)
    {
        lock (namespaces)
        {
            var (slots, tasks) = namespaces.GetValueOrDefault(ns);
            if (tasks - slotsPerNamespace >= maxWaiting)
                return null;
            slots ??= new SemaphoreSlim(slotsPerNamespace);
            namespaces[ns] = (slots, tasks + 1);
            return slots;
        }
    }

    private void Leave(string ns)
    {
        lock (namespaces)
        {
            namespaces.Remove(ns, out var entry);
            if (entry.Tasks > 1)
                namespaces[ns] = (entry.Slots, entry.Tasks - 1);
        }
    }
}
