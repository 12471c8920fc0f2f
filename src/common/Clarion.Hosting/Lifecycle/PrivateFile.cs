namespace Clarion.Hosting.Lifecycle;

/// <summary>Writes files that only the current user can read.</summary>
public static class PrivateFile
{
    /// <summary>Replaces a file atomically. If the write is interrupted, the previous file stays intact.</summary>
    /// <exception cref="IOException">The write failed, for example because the disk is full.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory is not writable.</exception>
    public static void Replace(string path, Action<Stream> write)
    {
        ArgumentNullException.ThrowIfNull(write);
        var temporaryPath = $"{path}.new";
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using (var file = new FileStream(temporaryPath, options))
            write(file);
        File.Move(temporaryPath, path, overwrite: true);
    }
}
