namespace Clarion.Proxy.Transport;

/// <summary>
/// Orders the steps of one <see cref="EventLoop"/>, so that all flows with work get the same CPU time (start-time fair
/// queuing). The steps of one flow run in order. It is not thread-safe.
/// </summary>
/// <remarks>
/// A flow is usually all the work of one client in one namespace. A client therefore gains nothing from more
/// connections or more expensive requests, and can use the whole loop while no other client needs it.
/// </remarks>
internal sealed class FairQueue<TStep>
{
    /// <summary>The number of queues. Flows are hashed into them, so that the table cannot grow.</summary>
    private const int BucketCount = 1 << 12;

    /// <summary>The capacity above which an empty bucket releases its array.</summary>
    private const int MaxIdleCapacity = 256;

    private readonly Bucket?[] buckets = new Bucket?[BucketCount];
    private readonly PriorityQueue<Bucket, long> waiting = new();
    private Bucket? running;

    /// <summary>The <see cref="Bucket.UsedTicks"/> with which the last step began.</summary>
    private long virtualTime;

    public bool IsEmpty => waiting.Count == 0;

    /// <summary>The flow of the last step that began.</summary>
    public int CurrentFlow => running?.Index ?? 0;

    /// <param name="flow">A hash code that identifies the flow.</param>
    public void Enqueue(int flow, TStep step)
    {
        var index = flow & (BucketCount - 1);
        var bucket = buckets[index] ??= new Bucket(index);
        bucket.Steps.Enqueue(step);
        if (bucket.IsActive)
            return;
        bucket.IsActive = true;
        // A flow earns no credit while it is idle.
        bucket.UsedTicks = Math.Max(bucket.UsedTicks, virtualTime);
        waiting.Enqueue(bucket, bucket.UsedTicks);
    }

    /// <summary>Removes the next step of the flow that has used the least time.</summary>
    public TStep BeginStep()
    {
        running = waiting.Dequeue();
        virtualTime = running.UsedTicks;
        return running.Steps.Dequeue();
    }

    /// <param name="ticks">The duration of the step, in any unit that all calls share.</param>
    public void EndStep(long ticks)
    {
        var bucket = running!;
        bucket.UsedTicks += ticks;
        bucket.IsActive = bucket.Steps.Count > 0;
        if (bucket.IsActive)
            waiting.Enqueue(bucket, bucket.UsedTicks);
        else if (bucket.Steps.Capacity > MaxIdleCapacity)
            bucket.Steps.TrimExcess();
    }

    private sealed class Bucket(int index)
    {
        public int Index => index;

        public Queue<TStep> Steps { get; } = new();

        public long UsedTicks { get; set; }

        /// <summary>Whether the bucket is waiting or running.</summary>
        public bool IsActive { get; set; }
    }
}
