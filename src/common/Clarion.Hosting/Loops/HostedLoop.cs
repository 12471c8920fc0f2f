using Microsoft.Extensions.Logging;

namespace Clarion.Hosting.Loops;

/// <summary>
/// A named background loop of a component. <paramref name="RunAsync"/> is called again after each failure.
/// </summary>
public sealed record HostedLoop(string Name, Func<CancellationToken, Task> RunAsync)
{
    /// <summary>
    /// Gets a function that returns the time of the loop's last heartbeat, or null if the loop has no heartbeat or has
    /// not started.
    /// </summary>
    public Func<Instant?> LastIteration { get; init; } = () => null;

    /// <summary>Gets whether announcements depend on the loop. Such a loop is stopped after all others.</summary>
    public bool StopsLast { get; init; }
}

/// <summary>Runs and monitors the loops of a component.</summary>
public static class HostedLoops
{
    /// <summary>
    /// The liveness threshold. Every loop iterates every few seconds, even if the API server is unavailable.
    /// </summary>
    private static readonly TimeSpan StuckThreshold = TimeSpan.FromSeconds(30);

    /// <summary>Runs the loops until canceled and restarts any loop that fails.</summary>
    public static Task RunAsync(
        this IEnumerable<HostedLoop> loops, TimeProvider time, ILogger logger, CancellationToken cancellationToken) =>
        Task.WhenAll(loops.Select(loop =>
            Supervisor.RunAsync(loop.Name, loop.RunAsync, time, logger, cancellationToken)));

    /// <summary>Returns a message that names a stuck loop, or null if no loop is stuck.</summary>
    public static string? FindStuck(this IEnumerable<HostedLoop> loops, TimeProvider time)
    {
        var now = Instant.Now(time);
        foreach (var loop in loops)
        {
            if (now - loop.LastIteration() is { } elapsed && elapsed > StuckThreshold)
                return $"the loop '{loop.Name}' has been stuck for {elapsed.TotalSeconds:0} s";
        }

        return null;
    }
}
