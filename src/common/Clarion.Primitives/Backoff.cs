namespace Clarion.Primitives;

/// <summary>An exponential backoff policy: the delay doubles after each failure, up to a maximum.</summary>
/// <param name="InitialDelay">The delay after the first failure. Must be positive.</param>
/// <param name="MaxDelay">The maximum delay.</param>
public readonly record struct Backoff(TimeSpan InitialDelay, TimeSpan MaxDelay)
{
    /// <summary>Returns the delay before the next attempt.</summary>
    /// <param name="failures">The number of earlier consecutive failures. Pass 0 after the first failure.</param>
    /// <param name="jitter">
    /// A random value from 0 to 1 that shortens the delay by up to half, so that clients that failed together do not
    /// retry together. Pass 0 for no jitter.
    /// </param>
    public TimeSpan GetDelay(int failures, double jitter = 0)
    {
        var factor = Math.ScaleB(1, failures);
        var delay = factor < MaxDelay / InitialDelay ? InitialDelay * factor : MaxDelay;
        return delay * (1 - (jitter / 2));
    }
}
