using System.Runtime.Versioning;
using Clarion.Output;

namespace Clarion.CommandLine;

/// <summary>The environment of one run of the CLI: its standard streams, its clock and its name.</summary>
/// <param name="ProgramName">The name that the user typed: <c>clarion</c> or <c>kubectl clarion</c>.</param>
internal sealed record Invocation(Terminal Terminal, TimeProvider Time, string ProgramName)
{
    /// <summary>The name of the executable when it does not run as a kubectl plugin.</summary>
    public const string ExecutableName = "clarion";

    public static Invocation CreateForCurrentProcess()
    {
        var path = OperatingSystem.IsLinux() ? GetInvokedPath() : Environment.GetCommandLineArgs()[0];
        return new Invocation(Terminal.CreateForCurrentProcess(), TimeProvider.System, GetProgramName(path));
    }

    /// <summary>Returns the program name for an executable path. kubectl finds plugins by their file name.</summary>
    public static string GetProgramName(string path)
    {
        var isKubectlPlugin = Path.GetFileName(path).StartsWith("kubectl-clarion", StringComparison.Ordinal);
        return isKubectlPlugin ? "kubectl clarion" : ExecutableName;
    }

    /// <summary>Writes an error message to standard error and returns the given exit code.</summary>
    public int Fail(string message, int exitCode)
    {
        Terminal.Error.WriteLine($"{ExecutableName}: {TextWidth.Sanitize(message)}");
        return exitCode;
    }

    /// <summary>Writes the output and the error message of a command and returns its exit code.</summary>
    public int Print(CommandOutcome result, OutputFormat format)
    {
        if (result.Document is { } document)
            Terminal.Output.Write(DocumentWriter.Write(document, format, Terminal));
        return result.ErrorMessage is { } failure ? Fail(failure, result.ExitCode) : result.ExitCode;
    }

    /// <summary>
    /// Returns argv[0]. <see cref="Environment.ProcessPath"/> is only the fallback, because it resolves symbolic links
    /// such as kubectl-clarion.
    /// </summary>
    [SupportedOSPlatform("linux")]
    private static string GetInvokedPath()
    {
        try
        {
            return File.ReadAllText("/proc/self/cmdline").Split('\0')[0];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return Environment.ProcessPath ?? ExecutableName;
        }
    }
}
