using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Clarion.Hosting.Lifecycle;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Lifecycle;

/// <summary>
/// Saves the informer caches to a file. A component that restarts during an API server outage restores them and
/// continues with the last known cluster state.
/// </summary>
/// <param name="path">
/// The path of the file. Its directory must exist. The file contains Secrets, so it should be on a memory-backed
/// volume.
/// </param>
/// <param name="owner">
/// One line that identifies the version, cluster and pod. A snapshot with a different owner is ignored.
/// </param>
/// <param name="informers">The informers to save, always in the same order.</param>
public sealed class SnapshotFile(
    string path, string owner, IReadOnlyList<IInformer> informers, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// How long to wait for the initial sync if an informer reports an error. An unreachable API server is usually
    /// detected within this time.
    /// </summary>
    public static readonly TimeSpan SyncTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long to wait for the initial sync if no informer reports an error. The longer wait pays off because a slow
    /// API server has newer data than the snapshot.
    /// </summary>
    public static readonly TimeSpan SlowSyncTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The minimum time between saves while the API server is reachable, because busy clusters change constantly.
    /// </summary>
    public static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How often to check for changes. After the API server becomes unreachable, the last state is saved within this
    /// time.
    /// </summary>
    public static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The compressed size that may be written per <see cref="SaveInterval"/>. A larger snapshot is saved less often,
    /// so its share of the CPU time does not grow with the cluster.
    /// </summary>
    private const double BytesPerInterval = 50_000;

    private bool isWritable = true;
    private long savedBytes;

    /// <summary>Returns the owner of each address. The informers have only this node's ServiceL2Statuses.</summary>
    public Func<SnapshotDictionary<IpAddress, NodeName>> GetClaims { get; init; } =
        () => SnapshotDictionary<IpAddress, NodeName>.Empty;

    /// <summary>Receives the saved result of <see cref="GetClaims"/> before the informers are restored.</summary>
    public Action<SnapshotDictionary<IpAddress, NodeName>>? OnClaimsRestored { get; init; }

    private long ChangeCount => informers.Sum(informer => informer.Counts.Changes);

    private bool IsApiServerUnreachable =>
        informers.All(informer => informer.ErrorMessage is not null || informer.IsCrdMissing);

    /// <summary>
    /// Restores the snapshot if the initial sync times out, then saves a new snapshot whenever the caches have changed.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var initialSync = Task.WhenAll(informers.Select(informer => informer.WaitForSyncAsync(cancellationToken)));
        await Task.WhenAny(initialSync, Task.Delay(SyncTimeout, time, cancellationToken));
        if (informers.All(informer => informer.ErrorMessage is null))
            await Task.WhenAny(initialSync, Task.Delay(SlowSyncTimeout - SyncTimeout, time, cancellationToken));
        var savedChangeCount = 0L;
        if (!initialSync.IsCompleted && TryRestore())
            savedChangeCount = ChangeCount;
        await initialSync;
        var savedClaims = GetClaims();
        var nextSaveAt = Instant.Now(time);
        while (true)
        {
            var changeCount = ChangeCount;
            var claims = GetClaims();
            var hasChanged = changeCount != savedChangeCount || claims != savedClaims;
            if (hasChanged && (Instant.Now(time) >= nextSaveAt || IsApiServerUnreachable))
            {
                Save(claims);
                savedClaims = claims;
                savedChangeCount = changeCount;
                nextSaveAt = Instant.Now(time) + (SaveInterval * Math.Max(1, savedBytes / BytesPerInterval));
            }

            await Task.Delay(CheckInterval, time, cancellationToken);
        }
    }

    private bool TryRestore()
    {
        try
        {
            // Read the whole file before restoring anything, because the gzip checksum is at the end.
            if (File.Exists(path) && ReadLines() is var lines && CheckOwner(lines))
            {
                OnClaimsRestored?.Invoke(ParseClaims(lines[^1]));
                foreach (var (informer, line) in informers.Zip(lines.Skip(1)))
                    informer.Restore(line);
                var age = time.GetUtcNow() - File.GetLastWriteTimeUtc(path);
                Log.SnapshotRestored(logger, Math.Round(age.TotalSeconds));
                return true;
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException
            or InvalidDataException or JsonException)
        {
            Log.SnapshotIgnored(logger, path, exception.Message);
        }

        return false;
    }

    private List<string> ReadLines()
    {
        using var reader = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        var lines = new List<string>();
        while (reader.ReadLine() is { } line)
            lines.Add(line);
        return lines;
    }

    private bool CheckOwner(List<string> lines)
    {
        var isMatch = lines.Count == informers.Count + 2 && lines[0] == owner;
        if (!isMatch)
            Log.SnapshotIgnored(logger, path, $"it was written by '{lines.FirstOrDefault()}'");
        return isMatch;
    }

    private static SnapshotDictionary<IpAddress, NodeName> ParseClaims(string line)
    {
        var claims = SnapshotDictionary<IpAddress, NodeName>.Empty;
        foreach (var entry in line.Split(' '))
        {
            if (entry.Split('=') is [var text, var node] && IpAddress.TryParse(text, out var address))
                claims = claims.SetItem(address, new NodeName(node));
        }

        return claims;
    }

    private void Save(SnapshotDictionary<IpAddress, NodeName> claims)
    {
        try
        {
            PrivateFile.Replace(path, file =>
            {
                using var stream = new GZipStream(file, CompressionLevel.Fastest);
                stream.Write(Encoding.UTF8.GetBytes(owner));
                foreach (var informer in informers)
                {
                    stream.WriteByte((byte)'\n');
                    informer.Save(stream);
                }

                var entries = claims.Select(claim => $"{claim.Key}={claim.Value}");
                stream.Write(Encoding.UTF8.GetBytes($"\n{string.Join(' ', entries)}\n"));
            });
            savedBytes = new FileInfo(path).Length;
            isWritable = true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            if (isWritable)
                Log.SnapshotWriteFailed(logger, path, exception.Message);
            isWritable = false;
        }
    }
}
