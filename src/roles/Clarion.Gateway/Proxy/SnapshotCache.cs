using Clarion.Gateway.Distribution;
using Clarion.Hosting.Lifecycle;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Gateway.Proxy;

/// <summary>
/// What a proxy has been told. A file keeps it for a restart: it has the same messages as the stream from the
/// controller, and is written anew when it has become long.
/// </summary>
/// <param name="file">Null: none.</param>
internal sealed class SnapshotCache(string? file, ILogger logger)
{
    private IReadOnlyList<SnapshotPart> parts = [];

    /// <summary>Bytes until the file is written anew.</summary>
    private long left;

    /// <summary>Empty: it has been told nothing.</summary>
    public string Version { get; private set; } = "";

    /// <returns>What to serve until a controller answers; null: nothing is known.</returns>
    public async Task<RoutingSnapshot?> RestoreAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (file is null || !File.Exists(file))
                return null;
            using var messages = File.OpenRead(file);
            while (messages.Position < messages.Length)
            {
                Splice(await SnapshotMessages.ReadAsync(
                    messages, SnapshotJson.Default.SnapshotChange, SnapshotMessages.SnapshotLengthMax,
                    cancellationToken) ?? throw new IOException("an empty message"));
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            // The last message may be there in part, of a process that died. Those before it count.
            Log.SnapshotNotKept(logger, file!, problem.Message);
        }

        return Version.Length == 0 ? null : SnapshotPart.Join(parts);
    }

    /// <returns>What to serve from now on.</returns>
    /// <exception cref="IOException">The change is for another snapshot. The next one must be whole.</exception>
    public RoutingSnapshot Apply(SnapshotChange change)
    {
        Splice(change);
        if (file is not null)
            Save(file, change);
        return SnapshotPart.Join(parts);
    }

    public void Forget()
    {
        (parts, Version, left) = ([], "", 0);
        if (file is not null)
            File.Delete(file);
    }

    private void Splice(SnapshotChange change)
    {
        var next = change.From is null ? change.Apply([]) : change.From == Version ? change.Apply(parts) : null;
        (parts, Version) = next is null ? ([], "") : (next, change.To);
        if (next is null)
            throw new IOException("a change of a snapshot that is not here");
    }

    /// <summary>A process that dies in the middle leaves what was there before.</summary>
    private void Save(string path, SnapshotChange change)
    {
        try
        {
            var message = SnapshotMessages.Write(change);
            if (change.From is not null && message.Length <= left)
            {
                using var log = new FileStream(path, FileMode.Append, FileAccess.Write);
                log.Write(message);
                left -= message.Length;
                return;
            }

            if (change.From is not null)
                message = SnapshotMessages.Write(new SnapshotChange(null, Version, [new(0, 0, parts)]));
            // There are keys in it.
            PrivateFile.Replace(path, whole => whole.Write(message));
            left = message.Length;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            left = 0;
            Log.SnapshotNotKept(logger, path, problem.Message);
        }
    }
}
