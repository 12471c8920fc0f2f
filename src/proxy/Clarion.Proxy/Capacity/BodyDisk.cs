using Microsoft.Win32.SafeHandles;

namespace Clarion.Proxy.Capacity;

/// <summary>The temporary directory, which holds buffered request bodies. All methods can block.</summary>
/// <param name="minFreePercent">The part of the disk that must stay free, from 0 to 100.</param>
/// <param name="maxBytes">The limit on the size of all bodies. See <see cref="GetMaxBytes"/>.</param>
internal class BodyDisk(int minFreePercent, long maxBytes = long.MaxValue)
{
    /// <summary>The kubelet's highest default eviction threshold for a disk (<c>imagefs.available</c>).</summary>
    public const int DefaultMinFreePercent = 15;

    /// <summary>
    /// The least space that the bodies share, which is about that of one container's logs. A healthy node is often
    /// close to its threshold, because the kubelet deletes unused images only then.
    /// </summary>
    private const long GuaranteedBytes = 64 * 1024 * 1024;

    /// <summary>The divisor that derives the limit for a tmpfs from the memory budget.</summary>
    private const int TmpfsDivisor = 4;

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
        var drive = new DriveInfo(Path.GetTempPath());
        var reservedBytes = drive.TotalSize / 100 * minFreePercent;
        var spareBytes = Math.Max(drive.AvailableFreeSpace - reservedBytes, GuaranteedBytes - usedBytes);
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
}
