using Microsoft.Extensions.Logging;

namespace Clarion.Hosting.Loops;

/// <summary>
/// Restarts a loop with backoff after a bug or an operating system error ends it, so that the process keeps running.
/// </summary>
public static class Supervisor
{
    private static readonly Backoff Backoff = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(30));

    /// <summary>
    /// Runs several tasks concurrently. When one completes or fails, cancels the others and waits for them.
    /// </summary>
    public static async Task RunTogetherAsync(
        CancellationToken cancellationToken, params Func<CancellationToken, Task>[] operations)
    {
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var tasks = operations.Select(part => part(stopSource.Token)).ToList();
        await Task.WhenAny(tasks);
        await stopSource.CancelAsync();
        await Task.WhenAll(tasks);
    }

    /// <summary>Runs a loop until canceled and restarts it whenever it returns or throws.</summary>
    /// <param name="name">The loop's name for log messages.</param>
    /// <param name="run">Runs the loop from the beginning.</param>
    public static async Task RunAsync(
        string name,
        Func<CancellationToken, Task> run,
        TimeProvider time,
        ILogger logger,
        CancellationToken cancellationToken)
    {
        var failureCount = 0;
        while (!cancellationToken.IsCancellationRequested)
        {
            var startedAt = time.GetTimestamp();
            Exception? failure = null;
            try
            {
                await run(cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception exception)
            {
                failure = exception;
            }

            // Reset the backoff after a long run, because this failure is unrelated to the previous one.
            if (time.GetElapsedTime(startedAt) > Backoff.MaxDelay)
                failureCount = 0;
            var delay = Backoff.GetDelay(failureCount++);
            if (failure is not null)
                Log.LoopFailed(logger, name, delay.TotalSeconds, failure);
            await Task.Delay(delay, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
