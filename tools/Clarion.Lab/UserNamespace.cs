using Clarion.Lab.Networks;

namespace Clarion.Lab;

/// <summary>
/// Runs a lab without root. The lab's process restarts in a new user namespace, where it can create network namespaces
/// (user_namespaces(7)). The process stays in the host's network namespace, and the host still sees it as the original
/// user. Other terminals can therefore reach the lab's control socket, kubeconfig and API server port.
/// </summary>
public static class UserNamespace
{
    /// <summary>
    /// The environment variable that passes <see cref="LabsFolder"/> into the user namespace. The folder cannot be
    /// computed there, because the user appears to be root.
    /// </summary>
    private const string FolderVariable = "CLARION_LAB_ROOTLESS_FOLDER";

    /// <summary>
    /// Mounts a private, writable /run, because "ip netns" stores namespaces there. The shell's working directory still
    /// refers to the original /run. The script uses that to bind-mount /run/user and /run/media, which may contain the
    /// user's files.
    /// </summary>
    private const string MountScript = """
        set -e
        (
            cd /run
            mount -n -t tmpfs tmpfs /run
            for folder in user media; do
                [ -d $folder ] || continue
                mkdir /run/$folder
                mount -n --no-canonicalize --rbind $folder /run/$folder
            done
        )
        exec "$@"
        """;

    /// <summary>
    /// Tests the first setup steps of a lab. Some systems allow a user namespace but deny these operations inside it.
    /// </summary>
    private const string ProbeScript =
        "unshare --net ip netns add probe && ip -n probe link add name veth0 type veth peer name veth1";

    /// <summary>
    /// Whether this process runs on behalf of a user other than root, either inside or outside the user namespace.
    /// </summary>
    public static bool IsRootless =>
        !Environment.IsPrivilegedProcess || Environment.GetEnvironmentVariable(FolderVariable) is not null;

    /// <summary>The folder that holds the labs of a user other than root.</summary>
    internal static string LabsFolder => Environment.GetEnvironmentVariable(FolderVariable) ?? Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify),
        ".clarion", "labs");

    /// <summary>Returns a command line that runs the given one in a new user namespace.</summary>
    public static IReadOnlyList<string> Wrap(IEnumerable<string> command) =>
    [
        "env", $"{FolderVariable}={LabsFolder}", $"PATH={Environment.GetEnvironmentVariable("PATH")}",
        "unshare", "--user", "--map-root-user", "--mount", "sh", "-c", MountScript, "sh", .. command,
    ];

    /// <summary>Creates a veth pair in a temporary user namespace.</summary>
    /// <returns>The error message, or null if the system allows a lab without root.</returns>
    public static async Task<string?> ProbeAsync()
    {
        var (exitCode, output) = await Tool.TryRunAsync(Wrap(["sh", "-c", ProbeScript]));
        return exitCode == 0 ? null : output.Trim().ReplaceLineEndings(" ");
    }
}
