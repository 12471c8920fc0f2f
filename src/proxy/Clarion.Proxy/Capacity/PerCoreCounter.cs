namespace Clarion.Proxy.Capacity;

/// <summary>
/// A total that every request changes. Each core collects its changes and passes them on in batches, so memory that is
/// taken and soon returned causes no write that the cores compete for. It is thread-safe.
/// </summary>
/// <param name="limit">The value that the total is compared with, which determines the size of a batch.</param>
internal sealed class PerCoreCounter(long limit)
{
    /// <summary>The number of cells. On a larger machine, several cores use one cell.</summary>
    private const int CellCount = 32;

    /// <summary>The distance between two cells in the array, which puts them in separate cache lines.</summary>
    private const int CellStride = 128 / sizeof(long);

    private const int ErrorDivisor = 64;

    private readonly long batchSize = limit / ErrorDivisor / CellCount;

    /// <summary>The cells. The first stride is unused, because every core reads the array's length.</summary>
    private readonly long[] cells = new long[(1 + CellCount) * CellStride];

    private long estimate;

    /// <summary>The total, with an error of at most a 64th of the limit. It is cheap to read.</summary>
    public long Estimate => Volatile.Read(ref estimate);

    /// <summary>The total. It is exact unless it changes concurrently.</summary>
    public long Sum => Estimate + cells.Sum();

    /// <summary>Adds an amount, which can be negative.</summary>
    public void Add(long amount)
    {
        ref var cell = ref cells[(1 + (Thread.GetCurrentProcessorId() % CellCount)) * CellStride];
        if (Math.Abs(Interlocked.Add(ref cell, amount)) > batchSize)
            Interlocked.Add(ref estimate, Interlocked.Exchange(ref cell, 0));
    }
}
