using Clarion.Hosting.Lifecycle;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Microsoft.Extensions.Logging;

namespace Clarion.Distribution.Client;

/// <summary>
/// Holds the snapshot that the proxy has received, and persists it for restarts. The file is an append-only log of the
/// controller's messages, and is compacted when the changes outgrow the full snapshot.
/// </summary>
/// <param name="file">The path of the file, or null to disable persistence.</param>
public sealed class SnapshotCache(string? file, ILogger logger)
{
    private SnapshotAssembler assembler = new();

    /// <summary>The number of bytes that can be appended before the file is compacted.</summary>
    private long bytesUntilCompaction;

    /// <summary>The version of the cached snapshot, or an empty string if there is none.</summary>
    public string Version => assembler.Version;

    public int PartCount => assembler.PartCount;

    /// <summary>The errors of the parts that this version of the proxy cannot read.</summary>
    public IEnumerable<ProxyError> Errors => assembler.Errors;

    /// <returns>The snapshot to serve until a controller responds, or null if none is readable.</returns>
    public async Task<RoutingSnapshot?> RestoreAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (file is null || !File.Exists(file))
                return null;
            using var messages = File.OpenRead(file);
            do
            {
                ApplyInMemory(await SnapshotMessages.ReadAsync(
                    messages, SnapshotJson.Default.SnapshotChange, SnapshotMessages.MaxSnapshotBytes,
                    cancellationToken) ?? throw new IOException("The snapshot file contains an empty message."));
            }
            while (messages.Position < messages.Length);
            return Version.Length == 0 ? null : assembler.Assemble();
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The messages before the damage are ignored too, because the rest may have added an access control.
            assembler = new SnapshotAssembler();
            Log.SnapshotFileFailed(logger, file!, exception.Message.TrimEnd('.'));
            return null;
        }
    }

    /// <returns>The updated snapshot.</returns>
    /// <exception cref="IOException">
    /// The change applies to another version. The cache is cleared, so the controller sends a full snapshot next.
    /// </exception>
    public RoutingSnapshot Apply(SnapshotChange change)
    {
        ApplyInMemory(change);
        if (file is not null)
            Save(file, change);
        return assembler.Assemble();
    }

    public void Clear()
    {
        assembler = new SnapshotAssembler();
        if (file is not null)
            Delete(file);
    }

    private void ApplyInMemory(SnapshotChange change)
    {
        if (assembler.TryApply(change))
            return;
        assembler = new SnapshotAssembler();
        throw new IOException($"The snapshot change from version \"{change.From}\" does not match the cache.");
    }

    /// <summary>
    /// Appends the change or rewrites the file. If that fails, the file is deleted, because a restart would
    /// otherwise restore a version that may allow more than the active one.
    /// </summary>
    private void Save(string path, SnapshotChange change)
    {
        try
        {
            var message = SnapshotMessages.Encode(change);
            if (change.From is not null && message.Length <= bytesUntilCompaction)
            {
                using var log = new FileStream(path, FileMode.Append, FileAccess.Write);
                log.Write(message);
                bytesUntilCompaction -= message.Length;
                return;
            }

            if (change.From is not null)
                message = SnapshotMessages.Encode(assembler.FullUpdate);
            // The snapshot contains private keys.
            PrivateFile.Replace(path, stream => stream.Write(message));
            bytesUntilCompaction = message.Length;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Log.SnapshotFileFailed(logger, path, exception.Message);
            Delete(path);
        }
    }

    private void Delete(string path)
    {
        bytesUntilCompaction = 0;
        try
        {
            if (File.Exists(path))
                File.Delete(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            Log.SnapshotFileFailed(logger, path, exception.Message);
        }
    }
}
