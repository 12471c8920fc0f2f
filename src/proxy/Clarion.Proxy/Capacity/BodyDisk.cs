using Microsoft.Win32.SafeHandles;

namespace Clarion.Proxy.Capacity;

/// <summary>The temporary directory, which holds buffered request bodies. All methods can block.</summary>
/// <param name="minFreePercent">
/// The part of the disk that must stay free, from 0 to 100, or null for the next of <see cref="EvictionPercents"/>.
/// </param>
/// <param name="maxBytes">The limit on the size of all bodies. See <see cref="GetMaxBytes"/>.</param>
internal class BodyDisk(int? minFreePercent = null, long maxBytes = long.MaxValue)
{
    /// <summary>
    /// The least space that the bodies share, which is about that of one container's logs. A healthy node is often
    /// close to its threshold, because the kubelet deletes unused images only then.
    /// </summary>
    private const long GuaranteedBytes = 64 * 1024 * 1024;

    /// <summary>The divisor that derives the limit for a tmpfs from the memory budget.</summary>
    private const int TmpfsDivisor = 4;

    /// <summary>
    /// The default eviction thresholds in descending order: the kubelet's <c>imagefs.available</c> and
    /// <c>nodefs.available</c>, and the value of k3s and RKE2 for both. The proxy cannot read the node's setting, but a
    /// node that runs pods below a threshold has a lower one.
    /// </summary>
    private static readonly int[] EvictionPercents = [15, 10, 5];

    /// <summary>
    /// Returns the limit for the bodies in a directory. Only a tmpfs has one, as on a node without a disk, because its
    /// files count toward the container's memory limit and the kernel cannot reclaim them.
    /// </summary>
    /// <param name="memoryBytes">The value of <see cref="ProxyLimits.MemoryBytes"/>.</param>
    public static long GetMaxBytes(string directory, long memoryBytes) =>
        new DriveInfo(directory).DriveType == DriveType.Ram ? memoryBytes / TmpfsDivisor : long.MaxValue;

    /// <summary>Returns how many more bytes can be written.</summary>
    /// <param name="usedBytes">The size of all buffered bodies.</param>
    /// <exception cref="IOException">The directory does not exist.</exception>
    public virtual long GetSpareBytes(long usedBytes)
    {
        var (totalBytes, freeBytes) = Measure();
        var onePercent = totalBytes / 100;
        // The bodies count as free, or they could move the disk from one threshold to the next.
        var reservedPercent = minFreePercent ?? EvictionPercents.FirstOrDefault(
            percent => percent * onePercent <= freeBytes + usedBytes, EvictionPercents[^1]);
        var spareBytes = Math.Max(freeBytes - (reservedPercent * onePercent), GuaranteedBytes - usedBytes);
        return Math.Min(spareBytes, maxBytes - usedBytes);
    }

    /// <summary>Creates a file and unlinks it, so the kernel frees its data even if the process is killed.</summary>
    /// <exception cref="IOException">The disk is full or read-only.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory is not writable.</exception>
    public virtual SafeFileHandle CreateFile()
    {
        var path = Path.GetTempFileName();
        try
        {
            return File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite);
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>Returns the size of the disk, and the space that is available to an unprivileged process.</summary>
    protected virtual (long TotalBytes, long FreeBytes) Measure()
    {
        var drive = new DriveInfo(Path.GetTempPath());
        return (drive.TotalSize, drive.AvailableFreeSpace);
    }
}
