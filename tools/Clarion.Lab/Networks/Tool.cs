using System.ComponentModel;
using System.Diagnostics;

namespace Clarion.Lab.Networks;

/// <summary>Runs external tools such as <c>ip</c> and waits for them to exit.</summary>
public static class Tool
{
    /// <summary>Runs a tool without checking its exit code.</summary>
    /// <param name="command">The executable and its arguments. They are not interpreted by a shell.</param>
    /// <param name="input">The standard input.</param>
    /// <returns>The exit code, and the standard output followed by the standard error.</returns>
    /// <exception cref="LabException">The tool cannot be started.</exception>
    public static async Task<(int Code, string Output)> TryRunAsync(IReadOnlyList<string> command, string input = "")
    {
        using var process = Start(command);
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        try
        {
            await process.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The tool exited without reading all input. Its exit code reports the cause.
        }

        await process.WaitForExitAsync();
        return (process.ExitCode, await output + await errors);
    }

    /// <summary>Starts a tool with all three standard streams redirected.</summary>
    /// <exception cref="LabException">The tool cannot be started.</exception>
    internal static Process Start(IReadOnlyList<string> command)
    {
        try
        {
            return Process.Start(new ProcessStartInfo(command[0], command.Skip(1))
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        }
        catch (Win32Exception exception)
        {
            throw new LabException($"Cannot start '{command[0]}': {exception.Message}");
        }
    }

    /// <summary>Runs a tool that must succeed and returns its output.</summary>
    /// <exception cref="LabException">The tool failed. The message includes its output.</exception>
    public static async Task<string> RunAsync(IReadOnlyList<string> command, string input = "")
    {
        var (exitCode, output) = await TryRunAsync(command, input);
        return exitCode == 0
            ? output
            : throw new LabException($"'{string.Join(' ', command)}' exited with {exitCode}: {output.Trim()}");
    }

    /// <summary>Runs a command line whose arguments are separated by single spaces. The tool must succeed.</summary>
    public static Task<string> RunAsync(string line) => RunAsync(line.Split(' '));
}
