using System.Runtime.InteropServices;
using Clarion.Lab;
using Clarion.Linux.Processes;
using Microsoft.Win32.SafeHandles;

namespace Clarion.LabCli;

/// <summary>
/// Restarts an unprivileged lab process with the privileges to create network namespaces: in a user namespace if the
/// system allows it, and otherwise with sudo if the user agrees.
/// </summary>
/// <param name="arguments">The command line of the lab, without the executable.</param>
internal sealed class Elevation(Invocation invocation, IReadOnlyList<string> arguments)
{
    private const int StandardInput = 0;

    /// <summary>
    /// Replaces this process with exec, so that the lab keeps the process ID and the terminal and receives the signals.
    /// </summary>
    /// <returns>An exit code. The method returns only if the lab cannot start.</returns>
    public async Task<int> RestartAsync()
    {
        if (await UserNamespace.ProbeAsync() is not { } error)
            return ReplaceProcess(UserNamespace.Wrap([Executables.Lab, .. arguments]));

        var errorMessage = $"The lab needs root, because it cannot create its network in a user namespace ({error}).";
        var remedy = $"Run: sudo ./clarion {string.Join(' ', arguments)}";
        if (!invocation.Terminal.CanPrompt || !LabTools.IsInstalled("sudo"))
            return invocation.Fail($"{errorMessage} {remedy}", ExitCode.UsageError);

        await invocation.Terminal.Error.WriteAsync($"clarion: {errorMessage}\nRun the lab with sudo? [y/N] ");
        if (ReadReply() is not ("y" or "yes"))
            return invocation.Fail($"The lab was not started. {remedy}", ExitCode.UsageError);

        // sudo clears the environment, and the .NET runtime may be installed for this user only.
        var dotnetRoot = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        return ReplaceProcess(
        [
            "sudo", "env", $"DOTNET_ROOT={dotnetRoot}", $"{Executables.ClarionVariable}={Executables.Clarion}",
            Executables.Lab, .. arguments,
        ]);
    }

    /// <summary>
    /// Reads a line directly from standard input. Using Console would leave terminal echo off for the next process.
    /// </summary>
    private static string? ReadReply()
    {
        using var handle = new SafeFileHandle(StandardInput, ownsHandle: false);
        using var reader = new StreamReader(new FileStream(handle, FileAccess.Read, bufferSize: 0));
        return reader.ReadLine()?.Trim().ToLowerInvariant();
    }

    private int ReplaceProcess(IReadOnlyList<string> command) =>
        invocation.Fail(CurrentProcess.Replace(command[0], command), ExitCode.ProblemFound);
}
