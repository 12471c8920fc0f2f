using Clarion.Lab.Processes;

namespace Clarion.Lab;

/// <summary>
/// A lab's folder: <c>/run/clarion-lab/NAME</c> for root, and <c>~/.clarion/labs/NAME</c> for other users. An instance
/// holds the lab's lock.
/// </summary>
internal sealed class LabFolder : IDisposable
{
    /// <summary>Permissions for the owner only, because the folder contains private keys.</summary>
    public const UnixFileMode OwnerOnlyMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The folder that holds the labs started by root.</summary>
    public const string RootLabsFolder = "/run/clarion-lab";

    private static readonly string LabsFolder = UserNamespace.IsRootless ? UserNamespace.LabsFolder : RootLabsFolder;

    private readonly string name;
    private readonly LabLock labLock;
    private readonly string logDirectory;

    private LabFolder(string name, LabLock labLock, string? recordDirectory)
    {
        this.name = name;
        this.labLock = labLock;
        logDirectory = recordDirectory ?? GetPath(name);
        LogLevel = recordDirectory is null ? "info" : "debug";
    }

    public string Name => name;

    /// <summary>
    /// The log level of the components: <c>debug</c> if the logs are recorded, otherwise <c>info</c>.
    /// </summary>
    public string LogLevel { get; }

    /// <summary>The path of the kubeconfig for use outside the lab, for example with kubectl.</summary>
    public string KubeconfigPath => Path.Combine(GetPath(name), "kubeconfig");

    /// <summary>The folder where the embedded API server stores its keys.</summary>
    public string ApiServerFolder => Path.Combine(GetPath(name), "api-server");

    public string GatewaySnapshotPath => Path.Combine(GetPath(name), "gateway-snapshot");

    /// <summary>The folder with the sockets of the FRR daemons, for use with <c>vtysh --vty_socket</c>.</summary>
    public string FrrFolder => Path.Combine(GetPath(name), "frr");

    public static string GetPath(string name) => Path.Combine(LabsFolder, name);

    public static string GetSocketPath(string name) => Path.Combine(GetPath(name), "control.sock");

    /// <summary>
    /// Returns the path of the lock file, which is held while a lab runs or is being removed. The file is next to the
    /// folder so that the folder can be removed under the lock.
    /// </summary>
    public static string GetLockPath(string name) => Path.Combine(LabsFolder, $"{name}.lock");

    /// <summary>Acquires the lock and creates an empty folder.</summary>
    /// <param name="recordDirectory">
    /// The directory for the logs, or <c>null</c> to write them to the lab's folder.
    /// </param>
    /// <returns>The folder, or <c>null</c> if another process is running or removing the lab.</returns>
    /// <exception cref="LabException">The record directory cannot be created.</exception>
    /// <exception cref="IOException">A folder cannot be created or emptied.</exception>
    /// <exception cref="UnauthorizedAccessException">Access to a folder is denied.</exception>
    public static LabFolder? TryAcquire(string name, string? recordDirectory)
    {
        if (recordDirectory is not null)
            CreateRecordDirectory(recordDirectory);
        if (LabLock.TryAcquire(GetLockPath(name)) is not { } labLock)
            return null;
        try
        {
            Remove(name);
            Directory.CreateDirectory(GetPath(name), OwnerOnlyMode);
            return new LabFolder(name, labLock, recordDirectory is null ? null : Path.GetFullPath(recordDirectory));
        }
        catch
        {
            labLock.Dispose();
            throw;
        }
    }

    /// <summary>Removes the folder of a lab but not its lock file. The caller must hold the lock.</summary>
    public static void Remove(string name)
    {
        if (Directory.Exists(GetPath(name)))
            Directory.Delete(GetPath(name), recursive: true);
    }

    public string GetLogPath(string process) => Path.Combine(logDirectory, $"{process}.log");

    /// <summary>The path of the lab's event log, in JSON Lines format.</summary>
    public string EventLogPath => Path.Combine(logDirectory, "events.jsonl");

    /// <summary>Returns the path of a user's kubeconfig for processes inside the lab network.</summary>
    public string GetKubeconfigPath(LabUser user) =>
        Path.Combine(GetPath(name), $"kubeconfig-{user.ToString().ToLowerInvariant()}");

    /// <summary>Removes the folder and releases the lock.</summary>
    public void Dispose()
    {
        try
        {
            Remove(name);
        }
        finally
        {
            labLock.Dispose();
        }
    }

    private static void CreateRecordDirectory(string path)
    {
        try
        {
            Directory.CreateDirectory(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new LabException($"Cannot create the --record directory {path}: {exception.Message}");
        }
    }
}
