using System.Globalization;

namespace Clarion.Testing.Kubernetes;

/// <summary>
/// Creates temporary directories whose names contain the owner's process ID, so that a later run can delete the
/// directories of a killed run.
/// </summary>
internal static class ServerFolder
{
    private const string Prefix = "clarion-api-";

    public static string Create()
    {
        foreach (var folder in Directory.EnumerateDirectories(Path.GetTempPath(), Prefix + "*"))
        {
            var owner = Path.GetFileName(folder).Split('-')[2];
            if (int.TryParse(owner, CultureInfo.InvariantCulture, out var id) && !Directory.Exists($"/proc/{id}"))
                TryDelete(folder);
        }

        return Directory.CreateTempSubdirectory($"{Prefix}{Environment.ProcessId}-").FullName;
    }

    private static void TryDelete(string folder)
    {
        try
        {
            Directory.Delete(folder, recursive: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // Another run is removing the folder, or the folder belongs to another user.
        }
    }
}
