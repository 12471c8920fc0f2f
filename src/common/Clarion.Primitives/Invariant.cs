using System.Diagnostics.CodeAnalysis;

namespace Clarion.Primitives;

/// <summary>
/// Assertions that remain enabled in production. A violated invariant is a bug. It terminates the subsystem's loop, and
/// the host logs the exception and restarts the loop with backoff.
/// </summary>
public static class Invariant
{
    /// <summary>Throws if an invariant is violated.</summary>
    /// <param name="description">
    /// The condition that is expected to hold, for example "an IP address fits in 16 bytes".
    /// </param>
    /// <exception cref="InvariantException">The condition is false.</exception>
    public static void Check([DoesNotReturnIf(false)] bool condition, string description)
    {
        if (!condition)
            throw new InvariantException(description);
    }
}

/// <summary>The exception thrown when an invariant is violated, which indicates a bug in Clarion.</summary>
public sealed class InvariantException(string description) : Exception($"Invariant violated: {description}");
