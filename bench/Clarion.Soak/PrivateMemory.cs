using System.Globalization;

namespace Clarion.Soak;

/// <summary>
/// Reads the private memory of a process: RssAnon in proc_pid_status(5). Unlike VmRSS, it excludes the pages of the
/// executable and its libraries, which the kernel shares between processes and can reclaim.
/// </summary>
internal static class PrivateMemory
{
    private const string Field = "RssAnon:";

    /// <summary>Returns the private memory of a process, in bytes.</summary>
    /// <exception cref="IOException">The process does not exist.</exception>
    public static long GetBytes(int processId)
    {
        var line = File.ReadLines($"/proc/{processId}/status")
            .First(line => line.StartsWith(Field, StringComparison.Ordinal));
        var kibibytes = long.Parse(line[Field.Length..^"kB".Length], CultureInfo.InvariantCulture);
        return kibibytes * 1024;
    }
}
