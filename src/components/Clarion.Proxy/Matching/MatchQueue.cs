using System.Threading.RateLimiting;
using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Matching;

/// <summary>Runs expensive matches on the thread pool, one at a time for each namespace. It is thread-safe.</summary>
internal sealed class MatchQueue : IDisposable
{
    /// <summary>The number of requests per namespace that can wait for the thread pool.</summary>
    private const int MaxQueuedRequests = 128;

    private static readonly ConcurrencyLimiterOptions QueueOptions =
        new() { PermitLimit = 1, QueueLimit = MaxQueuedRequests };

    /// <summary>The queue of each namespace. It is created on first use, because it runs a timer.</summary>
    private readonly Lazy<PartitionedRateLimiter<string>> queues = new(() =>
        PartitionedRateLimiter.Create<string, string>(
            ns => RateLimitPartition.GetConcurrencyLimiter(ns, _ => QueueOptions), StringComparer.Ordinal));

    /// <param name="owner">The NAMESPACE/NAME of the route or Gateway that causes the work.</param>
    /// <param name="resultIfFull">The result if the queue is full or the client has stopped waiting.</param>
    public async ValueTask<T> RunAsync<T>(Exchange exchange, string owner, Func<T> match, T resultIfFull)
    {
        using var lease = await queues.Value.AcquireAsync(owner.Split('/')[0]);
        if (!lease.IsAcquired || exchange.Context.RequestAborted.IsCancellationRequested)
            return resultIfFull;
        return await Task.Run(match);
    }

    public void Dispose()
    {
        if (queues.IsValueCreated)
            queues.Value.Dispose();
    }
}
