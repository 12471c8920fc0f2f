using Clarion.Testing.Sources;

namespace Clarion.Testing.Waiting;

/// <summary>
/// Polls an external condition until it holds or a timeout expires. Use this class only in suites that run real
/// processes or clusters.
/// </summary>
public static class Eventually
{
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MaxPause = TimeSpan.FromMilliseconds(500);

    /// <summary>Polls until a result is accepted.</summary>
    /// <param name="description">The expected condition as a sentence, for the timeout message.</param>
    /// <param name="timeout">How long to keep polling.</param>
    /// <param name="probe">Reads the current state. An exception counts as a rejected result.</param>
    /// <param name="isExpected">Returns whether a result is the expected one.</param>
    /// <returns>The first accepted result.</returns>
    /// <exception cref="TimeoutException">
    /// The timeout expired. The message contains the condition and the last result.
    /// </exception>
    public static async Task<T> WaitUntilAsync<T>(
        string description,
        TimeSpan timeout,
        Func<CancellationToken, Task<T>> probe,
        Func<T, bool> isExpected,
        CancellationToken cancellation)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var attemptStart = TimeProvider.System.GetTimestamp();
            object? lastResult;
            try
            {
                var result = await probe(cancellation);
                if (isExpected(result))
                    return result;
                lastResult = result;
            }
            catch (Exception exception)
                when (exception is not (OperationCanceledException or MissingPrerequisiteException))
            {
                lastResult = exception.Message;
            }

            if (TimeProvider.System.GetElapsedTime(start) > timeout)
                throw new TimeoutException(
                    $"Timed out after {timeout.TotalSeconds} s waiting until {description}\n"
                    + $"Last result: {Format(lastResult)}");

            // Many probes start a process. Pause for as long as the probe took, to leave CPU time for the system under
            // test.
            var attemptDuration = TimeProvider.System.GetElapsedTime(attemptStart);
            var pause = TimeSpan.FromTicks(Math.Clamp(attemptDuration.Ticks, MinPause.Ticks, MaxPause.Ticks));
            await Task.Delay(pause, TimeProvider.System, cancellation);
        }
    }

    /// <summary>Polls until the probe returns <c>true</c>.</summary>
    public static Task<bool> WaitUntilAsync(
        string description, TimeSpan timeout, Func<CancellationToken, Task<bool>> probe,
        CancellationToken cancellation) =>
        WaitUntilAsync(description, timeout, probe, isTrue => isTrue, cancellation);

    private static string? Format(object? result) => result is IEnumerable<object> items
        ? string.Concat(items.Select(item => $"\n  {item}"))
        : result?.ToString();
}
