namespace Clarion.Distribution.Server;

/// <summary>
/// A node in the linked list of snapshot versions. It does not reference the snapshot itself, so a slow proxy
/// connection retains little memory.
/// </summary>
/// <param name="name">The version hash, or empty if there is no snapshot yet.</param>
/// <param name="number">The position in the list.</param>
public sealed class SnapshotVersion(string name, long number)
{
    private readonly TaskCompletionSource<(byte[]? Delta, SnapshotVersion Version)> next =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string Name => name;

    public long Number => number;

    /// <summary>
    /// Completes with the next version and the encoded delta to it. The delta is null if the next version was not
    /// derived from this one.
    /// </summary>
    public Task<(byte[]? Delta, SnapshotVersion Version)> Next => next.Task;

    public void SetNext(byte[]? delta, SnapshotVersion nextVersion) => next.SetResult((delta, nextVersion));
}
