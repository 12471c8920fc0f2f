namespace Clarion.Routing.Patterns;

/// <summary>
/// Limits the work that rule matching does for one request. A step is one instruction of a regular expression, or the
/// comparison of a few characters, and takes about 10 ns. An instance is not thread-safe.
/// </summary>
/// <param name="steps">The number of steps that matching may take.</param>
public sealed class MatchMeter(long steps)
{
    /// <summary>The number of steps after which a proxy rejects a request.</summary>
    public const int MaxRequestSteps = 5_000_000;

    /// <summary>The number of characters that a step covers when text is copied, compared or hashed.</summary>
    internal const int CharactersPerStep = 8;

    /// <summary>The steps that are left. The value is negative once the limit has been exceeded.</summary>
    public long RemainingSteps { get; private set; } = steps;

    /// <summary>Whether matching stopped early. Its result is then meaningless and must not be used.</summary>
    public bool IsExhausted => RemainingSteps < 0;

    /// <summary>The route whose match exceeded the limit, or null.</summary>
    public RouteId? ExhaustingRoute { get; internal set; }

    /// <summary>Prepares the meter for another request.</summary>
    public void Reset(long newSteps)
    {
        RemainingSteps = newSteps;
        ExhaustingRoute = null;
    }

    /// <summary>Charges one operation that copies, compares or hashes text.</summary>
    /// <returns>False if the limit is exceeded.</returns>
    internal bool TryExamine(int characters) => TrySpend(1 + (characters / CharactersPerStep));

    /// <returns>False if the limit is exceeded.</returns>
    internal bool TrySpend(long count)
    {
        RemainingSteps -= count;
        return RemainingSteps >= 0;
    }
}
