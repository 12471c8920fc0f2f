namespace Clarion.Hosting.Metrics;

/// <summary>
/// A fixed number of counters that are written much more often than they are read. Each core adds to a separate copy,
/// so writers neither take a lock nor share a cache line. This class is thread-safe.
/// </summary>
/// <param name="count">The number of counters.</param>
public sealed class StripedCounters(int count)
{
    private const int Stripes = 16;

    /// <summary>The unused values after each copy. They fill one cache line of 64 bytes.</summary>
    private const int Padding = 8;

    private readonly int stripeLength = count + Padding;
    private readonly double[] values = new double[Stripes * (count + Padding)];

    public void Add(int counter, double amount)
    {
        var stripe = Thread.GetCurrentProcessorId() % Stripes;
        ref var value = ref values[(stripe * stripeLength) + counter];
        double seen;
        do
        {
            seen = value;
        }
        while (!Interlocked.CompareExchange(ref value, seen + amount, seen).Equals(seen));
    }

    /// <summary>Returns the total of a counter. Whole numbers are exact up to 2^53.</summary>
    public double Read(int counter) =>
        Enumerable.Range(0, Stripes).Sum(stripe => Volatile.Read(ref values[(stripe * stripeLength) + counter]));
}
