namespace Clarion.Kubernetes.Informers;

/// <summary>
/// Wakes the informers that are waiting for a CRD when any missing CRD appears. CRDs are usually applied together, so
/// each informer can poll infrequently. This class is thread-safe.
/// </summary>
internal sealed class CrdInstalledSignal
{
    private TaskCompletionSource next = CreateSource();

    /// <summary>Gets a task that completes at the next signal.</summary>
    public Task Next => Volatile.Read(ref next).Task;

    /// <summary>Signals that a resource that was missing is now served.</summary>
    public void Signal() => Interlocked.Exchange(ref next, CreateSource()).SetResult();

    private static TaskCompletionSource CreateSource() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
