using System.Runtime.InteropServices;
using Clarion.Linux.Interop;

namespace Clarion.Linux.Processes;

/// <summary>Operations on the current process that .NET does not expose.</summary>
public static class CurrentProcess
{
    /// <summary>Runs another executable in this process (execvp(3)). The method returns only if that fails.</summary>
    /// <param name="executable">A path, or the name of a file on the PATH.</param>
    /// <param name="commandLine">The new command line, including argv[0].</param>
    /// <returns>The error message.</returns>
    public static string Replace(string executable, IEnumerable<string> commandLine)
    {
        _ = LibC.Execvp(executable, [.. commandLine, null]);
        return $"Cannot start '{executable}': {Marshal.GetLastPInvokeErrorMessage()}";
    }

    /// <summary>Raises the soft limit on open files to the hard limit, which needs no privileges.</summary>
    /// <returns>The error message, or null on success.</returns>
    public static string? RaiseOpenFileLimit()
    {
        if (LibC.GetResourceLimit(LibC.RLIMIT_NOFILE, out var limit) != 0)
            return Marshal.GetLastPInvokeErrorMessage();
        if (limit.Soft < limit.Hard && LibC.SetResourceLimit(LibC.RLIMIT_NOFILE, limit with { Soft = limit.Hard }) != 0)
            return Marshal.GetLastPInvokeErrorMessage();
        return null;
    }
}
