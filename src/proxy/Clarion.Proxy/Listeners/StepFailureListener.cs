using Clarion.Distribution;
using Clarion.Proxy.Telemetry;
using Clarion.Proxy.Transport;
using Microsoft.Extensions.Logging;

namespace Clarion.Proxy.Listeners;

/// <summary>Counts every exception that an event loop has caught, and logs the distinct ones.</summary>
internal sealed partial class StepFailureListener : IDisposable
{
    private readonly IReadOnlyList<EventLoop> loops;
    private readonly Action<string> onError;
    private readonly ErrorThrottle throttle;
    private readonly ILogger logger;

    /// <param name="onError">Called with the <see cref="CloseReason"/> for each exception.</param>
    public StepFailureListener(
        IReadOnlyList<EventLoop> loops, Action<string> onError, TimeProvider time, ILogger logger)
    {
        this.loops = loops;
        this.onError = onError;
        this.logger = logger;
        throttle = new ErrorThrottle(time, logger);
        foreach (var loop in loops)
            loop.StepFailed += Report;
    }

    public void Dispose()
    {
        foreach (var loop in loops)
            loop.StepFailed -= Report;
    }

    [LoggerMessage(1543, LogLevel.Error,
        "An unexpected exception in the event loop has ended a connection. This is a bug: please report it")]
    private static partial void LogStepFailed(ILogger logger, Exception exception);

    private void Report(Exception exception)
    {
        try
        {
            onError(CloseReason.InternalError);
            // The message is no part of the key, because it can differ for each connection.
            if (throttle.ShouldLog($"{exception.GetType()}{exception.StackTrace}"))
                LogStepFailed(logger, exception);
        }
        catch (OutOfMemoryException)
        {
            // A step that has run out of memory can leave none for the report. The other connections must continue.
        }
    }
}
