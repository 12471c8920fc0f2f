namespace Clarion.Primitives;

/// <summary>How long to wait before trying again: twice as long after each failure, up to a limit.</summary>
/// <param name="First">After the first failure; more than 0.</param>
/// <param name="Longest">However many there were.</param>
public readonly record struct Backoff(TimeSpan First, TimeSpan Longest)
{
    /// <param name="failures">Failures in a row before the last one, from 0.</param>
    /// <param name="jitter">
    /// From 0 up to 1, and takes up to half of the wait away: those who failed at the same moment do not come back
    /// together. 0 where there is nobody else.
    /// </param>
    public TimeSpan Delay(int failures, double jitter = 0)
    {
        var factor = Math.ScaleB(1, failures);
        return (factor < Longest / First ? First * factor : Longest) * (1 - (jitter / 2));
    }
}
