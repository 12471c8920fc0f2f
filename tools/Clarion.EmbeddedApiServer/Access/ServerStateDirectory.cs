namespace Clarion.EmbeddedApiServer.Access;

/// <summary>
/// The state directory of the embedded API server. It contains the CA, the tokens and the kubeconfig files. Only the
/// owner can read these files. They record one server's address and resource version sequence, so a server locks the
/// directory exclusively until the server is disposed or its process exits.
/// </summary>
internal sealed class ServerStateDirectory : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const string LockFile = "lock";

    // EWOULDBLOCK from flock(2): another server holds the lock.
    private const int WouldBlockErrno = 11;

    private readonly string path;
    private readonly FileStream lockFile;

    private ServerStateDirectory(string path, FileStream lockFile)
    {
        this.path = path;
        this.lockFile = lockFile;
    }

    /// <summary>Creates the directory if it does not exist, and locks it.</summary>
    /// <exception cref="EmbeddedApiServerStartException">
    /// The directory is not writable, is world-writable, or is locked by another server.
    /// </exception>
    public static ServerStateDirectory Open(string path)
    {
        try
        {
            if (!Directory.Exists(path))
                Directory.CreateDirectory(path, OwnerOnly | UnixFileMode.UserExecute);
            var fullPath = Path.GetFullPath(path);
            if (File.GetUnixFileMode(fullPath).HasFlag(UnixFileMode.OtherWrite))
                throw new EmbeddedApiServerStartException(
                    $"Directory {fullPath} is world-writable, so any user could add a token to it. "
                    + "Run chmod o-w on it, or choose another directory with --directory.");
            var lockOptions = new FileStreamOptions
            {
                Mode = FileMode.OpenOrCreate, Access = FileAccess.ReadWrite, Share = FileShare.None,
                UnixCreateMode = OwnerOnly,
            };
            return new ServerStateDirectory(fullPath, new FileStream(Path.Combine(fullPath, LockFile), lockOptions));
        }
        catch (IOException exception) when (exception.HResult == WouldBlockErrno)
        {
            throw new EmbeddedApiServerStartException(
                $"Directory {path} is in use by another embedded API server. "
                + "Stop that server, or choose another directory with --directory.");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw CreateNotWritableException(path, exception);
        }
    }

    public void Dispose() => lockFile.Dispose();

    public string GetPath(string file) => Path.Combine(path, file);

    /// <summary>
    /// Makes a file accessible only to its owner and returns its contents. Returns <c>null</c> if the file does not
    /// exist.
    /// </summary>
    /// <exception cref="EmbeddedApiServerStartException">The file exists but cannot be read.</exception>
    public string? Read(string file)
    {
        try
        {
            if (!File.Exists(GetPath(file)))
                return null;
            File.SetUnixFileMode(GetPath(file), OwnerOnly);
            return File.ReadAllText(GetPath(file));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new EmbeddedApiServerStartException(
                $"Cannot read {GetPath(file)}: {exception.Message.TrimEnd('.')}. Run the server as the file's owner, "
                + "or choose another directory with --directory.");
        }
    }

    /// <summary>Replaces a file atomically, so that readers see either the old or the new contents.</summary>
    /// <exception cref="EmbeddedApiServerStartException">The file cannot be written.</exception>
    public void Write(string file, string text)
    {
        var temporaryPath = GetPath($".{file}.new");
        try
        {
            File.Delete(temporaryPath);
            var options = new FileStreamOptions
            {
                Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly,
            };
            using (var writer = new StreamWriter(temporaryPath, options))
                writer.Write(text);
            File.Move(temporaryPath, GetPath(file), overwrite: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw CreateNotWritableException(path, exception);
        }
    }

    private static EmbeddedApiServerStartException CreateNotWritableException(string path, Exception exception) => new(
        $"Cannot write to directory {path}: {exception.Message.TrimEnd('.')}. "
        + "Choose another directory with --directory.");
}
