using System.Runtime.InteropServices;
using Clarion.Lab.Networks;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Network.Lab;

/// <summary>Runs commands as an unprivileged user, with a temporary home folder that Dispose removes.</summary>
internal sealed class UnprivilegedUser : IDisposable
{
    public const string Id = "65534";

    /// <summary>
    /// The repository and the .NET runtime may be in folders that this user cannot enter. The script mounts them into
    /// the home folder, in a private mount namespace.
    /// </summary>
    private const string MountAndSwitchUserScript = $$"""
        set -e
        cd "$HOME"
        mount --bind -o ro "$1" dotnet
        mount --bind -o ro "$2" lab
        mount --bind -o ro "$3" product
        shift 3
        exec setpriv --reuid {{Id}} --regid {{Id}} --clear-groups env --default-signal=HUP,INT "$@"
        """;

    private UnprivilegedUser()
    {
    }

    public string Home { get; } = Directory.CreateTempSubdirectory("clarion-user-").FullName;

    public string LabExecutable => $"{Home}/lab/clarion-lab";

    public string ClarionExecutable => $"{Home}/product/{Path.GetFileName(SourceTree.Program)}";

    /// <summary>Creates the home folder.</summary>
    /// <param name="needsUserNamespaces">Whether to skip the test on a system that denies user namespaces.</param>
    public static async Task<UnprivilegedUser> CreateAsync(bool needsUserNamespaces = true)
    {
        if (!Environment.IsPrivilegedProcess)
            Assert.Skip("Requires root to switch to another user.");
        if (needsUserNamespaces)
        {
            var (exitCode, output) = await Tool.TryRunAsync([
                "setpriv", "--reuid", Id, "--regid", Id, "--clear-groups", "unshare", "--map-root-user", "--net",
                "ip", "link", "add", "type", "veth",
            ]);
            Assert.SkipWhen(exitCode != 0, $"Requires unprivileged user namespaces: {output}");
        }

        var user = new UnprivilegedUser();
        foreach (var folder in (string[])["dotnet", "lab", "product", "bin"])
            Directory.CreateDirectory(Path.Combine(user.Home, folder));
        await Tool.RunAsync(["chown", $"{Id}:{Id}", user.Home]);
        return user;
    }

    /// <summary>Returns <c>clarion lab</c> with the given arguments, for the lab with this name.</summary>
    public Command CreateLabCommand(string name, params string[] arguments) =>
        CreateCommand([LabExecutable, "lab", .. arguments, "--name", name]);

    /// <summary>
    /// Returns a command that runs as this user. The wrappers use exec, so the command keeps the same process ID.
    /// </summary>
    public Command CreateCommand(params string[] arguments) => new(
        "unshare",
        [
            "--mount", "sh", "-c", MountAndSwitchUserScript, "sh",
            Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."),
            Path.GetDirectoryName(SourceTree.LabProgram)!, Path.GetDirectoryName(SourceTree.Program)!, .. arguments,
        ])
    {
        Environment = new Dictionary<string, string>
        {
            ["HOME"] = Home,
            ["PATH"] = $"{Home}/bin:/usr/bin:/bin",
            ["DOTNET_ROOT"] = $"{Home}/dotnet",
            ["DOTNET_EnableDiagnostics"] = "0",
            ["CLARION_EXECUTABLE"] = ClarionExecutable,
        },
        TimeLimit = TimeSpan.FromMinutes(10),
    };

    /// <summary>Replaces a system command with a shell script, for this user only.</summary>
    public async Task ReplaceCommandAsync(string name, string script)
    {
        var path = Path.Combine(Home, "bin", name);
        await File.WriteAllTextAsync(path, $"#!/bin/sh\n{script}\n");
        await Tool.RunAsync(["chmod", "755", path]);
    }

    /// <summary>Lists the processes and files of this user's lab. The result is empty if nothing is left.</summary>
    public async Task<string> FindLeftoversAsync(string name)
    {
        var (_, processes) = await Tool.TryRunAsync(["pgrep", "-af", $"{Home}/|lab sweep --name {name}$"]);
        var labs = $"{Home}/.clarion/labs";
        return Directory.Exists(labs) ? processes + labs : processes;
    }

    public void Dispose() => Directory.Delete(Home, recursive: true);
}
