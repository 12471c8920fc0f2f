using Clarion.Linux.Interop;

namespace Clarion.Lab;

/// <summary>
/// A file lock that a process must hold to create, use or remove the resources of a lab. The kernel releases it when
/// the process exits. Disposing it also deletes the file.
/// </summary>
internal sealed class LabLock : IDisposable
{
    // Another lab that releases its lock may remove the parent folder while the file is being created. That window
    // lasts only microseconds, so a retry almost always succeeds.
    private const int MaxAttempts = 100;

    private readonly FileStream file;

    private LabLock(FileStream file) => this.file = file;

    /// <summary>Acquires the lock without waiting.</summary>
    /// <param name="path">
    /// The lock file. Its folder is created if necessary and removed together with the last lock.
    /// </param>
    /// <returns>The lock, or <c>null</c> if it is already held.</returns>
    /// <exception cref="IOException">The file cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to the file or its folder is denied.</exception>
    public static LabLock? TryAcquire(string path)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!, LabFolder.OwnerOnlyMode);
                var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
                if (IsStillLinked(file))
                    return new LabLock(file);
                file.Dispose();
            }
            catch (IOException exception) when (exception.HResult == (int)Errno.EAGAIN)
            {
                return null;
            }
            catch (IOException exception) when (attempt < MaxAttempts && WasFolderRemoved(exception))
            {
                // Retry, which creates the folder again.
            }
        }
    }

    public void Dispose()
    {
        File.Delete(file.Name);
        file.Dispose();
        try
        {
            Directory.Delete(Path.GetDirectoryName(file.Name)!);
        }
        catch (IOException)
        {
            // Another lab uses the folder or has already removed it.
        }
    }

    /// <summary>
    /// Returns whether another process removed the folder while the folder or the lock file was being created.
    /// </summary>
    private static bool WasFolderRemoved(IOException exception) =>
        exception is DirectoryNotFoundException or FileNotFoundException || exception.HResult == (int)Errno.EEXIST;

    /// <summary>
    /// Returns whether the file still exists. The previous holder may have deleted the file after this process opened
    /// it but before this process locked it.
    /// </summary>
    private static bool IsStillLinked(FileStream file) =>
        new FileInfo($"/proc/self/fd/{file.SafeFileHandle.DangerousGetHandle()}").LinkTarget
            ?.EndsWith(" (deleted)", StringComparison.Ordinal) == false;
}
