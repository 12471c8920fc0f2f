using Clarion.Lab.Processes;

namespace Clarion.Lab;

/// <summary>
/// A lab's folder: <c>/run/clarion-lab/NAME</c> for root, and <c>~/.clarion/labs/NAME</c> for other users. An instance
/// holds the lab's lock.
/// </summary>
internal sealed class LabFolder : IDisposable
{
    /// <summary>There are keys in it.</summary>
    public const UnixFileMode ForThisUser =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>The folder that holds the labs of root.</summary>
    public const string RootParent = "/run/clarion-lab";

    private static readonly string Parent = UserNamespace.IsRootless ? UserNamespace.LabsFolder : RootParent;

    private readonly string name;
    private readonly LabLock held;
    private readonly string logs;

    private LabFolder(string name, LabLock held, string? record)
    {
        (this.name, this.held) = (name, held);
        logs = record ?? PathOf(name);
        LogLevel = record is null ? "info" : "debug";
    }

    public string Name => name;

    /// <summary>How much the roles say: more where it is kept.</summary>
    public string LogLevel { get; }

    /// <summary>For who works with kubectl.</summary>
    public string Kubeconfig => Path.Combine(PathOf(name), "kubeconfig");

    /// <summary>What the API server keeps: its keys.</summary>
    public string HubData => Path.Combine(PathOf(name), "hub");

    public string GatewaySnapshot => Path.Combine(PathOf(name), "gateway-snapshot");

    /// <summary>Where the router's daemons are asked: <c>vtysh --vty_socket</c>.</summary>
    public string Frr => Path.Combine(PathOf(name), "frr");

    public static string PathOf(string name) => Path.Combine(Parent, name);

    public static string SocketOf(string name) => Path.Combine(PathOf(name), "control.sock");

    /// <summary>The lock of who runs the lab, or removes it: beside the folder, so that both can go.</summary>
    public static string LockOf(string name) => Path.Combine(Parent, $"{name}.lock");

    /// <summary>Takes the folder, empty.</summary>
    /// <param name="record">Where logs are kept; null: in the folder.</param>
    /// <returns>Null: somebody has it, running the lab or removing it.</returns>
    /// <exception cref="LabException">The logs cannot be kept there.</exception>
    /// <exception cref="IOException">A folder cannot be made, or not be emptied.</exception>
    /// <exception cref="UnauthorizedAccessException">As before.</exception>
    public static LabFolder? TryTake(string name, string? record)
    {
        if (record is not null)
            MakeRecord(record);
        if (LabLock.TryTake(LockOf(name)) is not { } held)
            return null;
        try
        {
            Remove(name);
            Directory.CreateDirectory(PathOf(name), ForThisUser);
            return new(name, held, record is null ? null : Path.GetFullPath(record));
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Removes the folder of a lab; for who has the lock, which stays.</summary>
    public static void Remove(string name)
    {
        if (Directory.Exists(PathOf(name)))
            Directory.Delete(PathOf(name), recursive: true);
    }

    public string Log(string process) => Path.Combine(logs, $"{process}.log");

    /// <summary>What the lab itself did and saw, a JSON object a line.</summary>
    public string Events => Path.Combine(logs, "events.jsonl");

    /// <summary>For who runs on the lab's own machines.</summary>
    public string KubeconfigOf(HubUser user) =>
        Path.Combine(PathOf(name), $"kubeconfig-{user.ToString().ToLowerInvariant()}");

    /// <summary>Removes the folder and lets go of the lock.</summary>
    public void Dispose()
    {
        try
        {
            Remove(name);
        }
        finally
        {
            held.Dispose();
        }
    }

    private static void MakeRecord(string path)
    {
        try
        {
            Directory.CreateDirectory(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new LabException($"cannot create the --record directory {path}: {exception.Message}");
        }
    }
}
