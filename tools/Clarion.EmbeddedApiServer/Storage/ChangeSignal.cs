namespace Clarion.EmbeddedApiServer.Storage;

/// <summary>Notifies waiters of the next change. This type is not thread-safe.</summary>
internal sealed class ChangeSignal
{
    private TaskCompletionSource? nextChangeSource;

    /// <summary>A task that completes on the next change.</summary>
    public Task NextChange =>
        (nextChangeSource ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;

    public void Raise()
    {
        nextChangeSource?.TrySetResult();
        nextChangeSource = null;
    }
}
