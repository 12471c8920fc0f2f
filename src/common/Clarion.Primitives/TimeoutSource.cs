namespace Clarion.Primitives;

/// <summary>
/// A token source that is canceled by a timeout or by another token. A source from
/// <see cref="CancellationTokenSource.CreateLinkedTokenSource(CancellationToken)"/> is no substitute, because its
/// timeout always uses the system clock.
/// </summary>
public sealed class TimeoutSource : CancellationTokenSource
{
    private readonly CancellationTokenRegistration registration;

    public TimeoutSource(TimeSpan timeout, TimeProvider time, CancellationToken linkedToken)
        : base(timeout, time) =>
        registration = linkedToken.UnsafeRegister(static source => ((TimeoutSource)source!).Cancel(), this);

    /// <summary>Restarts the timeout. <see cref="Timeout.InfiniteTimeSpan"/> disables it.</summary>
    public void Restart(TimeSpan timeout) => CancelAfter(timeout);

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            registration.Dispose();
        base.Dispose(disposing);
    }
}
