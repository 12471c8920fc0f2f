using System.Globalization;
using Clarion.Linux.Processes;

namespace Clarion.Lab.Processes;

/// <summary>
/// Marks a lab's processes with an environment variable. The network namespaces of a rootless lab have no names outside
/// its user namespace, so the marker is the only way to find the processes that a killed lab left behind.
/// </summary>
internal static class ProcessMarker
{
    /// <summary>Returns the marker of a lab, in the form NAME=VALUE.</summary>
    public static string Create(string labName) => $"CLARION_LAB_MEMBER={LabFolder.GetPath(labName)}";

    /// <summary>Kills the marked processes of a lab. The caller must hold the lab's lock.</summary>
    public static void KillAll(string labName)
    {
        var marker = Create(labName);
        foreach (var folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out var id)
                && ReadEnvironment(folder).Contains(marker))
                ProcessSignal.Kill(id);
        }
    }

    private static string[] ReadEnvironment(string processFolder)
    {
        try
        {
            return File.ReadAllText(Path.Combine(processFolder, "environ")).Split('\0');
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The process has exited, or it belongs to another user.
            return [];
        }
    }
}
