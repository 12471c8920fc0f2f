using Clarion.Lab.Networks;

namespace Clarion.Lab;

/// <summary>Checks for the tools that a lab needs and installs missing ones.</summary>
public static class LabTools
{
    /// <summary>The folders of Debian's administration tools. PATH lacks these folders after <c>su</c>.</summary>
    private const string AdminFolders = "/usr/sbin:/sbin";

    private static readonly (string Tool, string Package)[] RequiredTools =
    [
        ("ip", "iproute2"), ("nft", "nftables"), ("sh", "dash"), ("setsid", "util-linux"), ("unshare", "util-linux"),
    ];

    /// <summary>Checks that this machine can run a lab, and installs missing packages if allowed.</summary>
    /// <param name="mayInstall">Whether missing Debian packages may be installed.</param>
    /// <param name="print">Prints installation progress and errors.</param>
    /// <returns>An error message with a fix, or <c>null</c> if the lab can run.</returns>
    public static async Task<string?> CheckPrerequisitesAsync(bool mayInstall, Action<string> print)
    {
        if (!OperatingSystem.IsLinux())
            return "The lab requires Linux, because it uses network namespaces.";
        if (!File.Exists(Executables.Clarion))
            return $"{Executables.Clarion} not found. Set {Executables.ClarionVariable} to the clarion executable.";
        Environment.SetEnvironmentVariable("PATH", string.Join(':', [.. GetPathFolders(), AdminFolders]));
        var missingPackages = FindMissingPackages();
        if (missingPackages.Count > 0 && mayInstall && !UserNamespace.IsRootless && IsInstalled("apt-get"))
            missingPackages = await InstallAsync(missingPackages, print);
        if (missingPackages.Count == 0)
            return null;
        var sudo = UserNamespace.IsRootless ? "sudo " : "";
        return $"The lab needs more packages. Run: {sudo}apt-get install {string.Join(' ', missingPackages)}";
    }

    private static async Task<List<string>> InstallAsync(List<string> packages, Action<string> print)
    {
        print($"clarion: installing {string.Join(' ', packages)}");
        await Tool.TryRunAsync(["apt-get", "update", "-qq"]);
        var (exitCode, output) = await Tool.TryRunAsync([
            "env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "install", "-y", "-qq", "--no-install-recommends",
            .. packages,
        ]);
        if (exitCode != 0)
            print(string.Join('\n', output.Split('\n', StringSplitOptions.RemoveEmptyEntries).TakeLast(5)));
        return FindMissingPackages();
    }

    private static List<string> FindMissingPackages() =>
        [.. RequiredTools.Where(required => !IsInstalled(required.Tool)).Select(required => required.Package)
            .Distinct()];

    /// <summary>Returns whether an executable is on the PATH.</summary>
    public static bool IsInstalled(string tool) =>
        GetPathFolders().Any(folder => File.Exists(Path.Combine(folder, tool)));

    private static string[] GetPathFolders() =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries);
}
