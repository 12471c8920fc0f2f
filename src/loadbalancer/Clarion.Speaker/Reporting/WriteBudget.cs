namespace Clarion.Speaker.Reporting;

/// <summary>A token bucket that receives the time as a parameter. It starts full, and one loop owns it.</summary>
/// <param name="burst">The capacity in tokens.</param>
/// <param name="refillInterval">The time in which one token is added.</param>
internal sealed class WriteBudget(int burst, TimeSpan refillInterval)
{
    /// <summary>When the bucket is full again.</summary>
    public Instant FullAt { get; private set; }

    /// <summary>The time from which the bucket has at least one token.</summary>
    public Instant AvailableAt => FullAt + (refillInterval * (1 - burst));

    /// <summary>Takes tokens. If the bucket has too few, the debt delays <see cref="AvailableAt"/>.</summary>
    public void Spend(Instant now, double tokens = 1) =>
        FullAt = (FullAt > now ? FullAt : now) + (refillInterval * tokens);
}
