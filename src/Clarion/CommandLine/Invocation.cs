namespace Clarion.CommandLine;

/// <summary>What one run of the program has around it.</summary>
/// <param name="ProgramName">What its user calls it: <c>clarion</c> or <c>kubectl clarion</c>.</param>
internal sealed record Invocation(Terminal Terminal, TimeProvider Time, string ProgramName)
{
    /// <summary>The name without a plug-in's detour.</summary>
    public const string OwnName = "clarion";

    /// <summary>Says on standard error what is wrong, where, and what to do.</summary>
    public int Fail(string what, int exitCode)
    {
        Terminal.Error.WriteLine($"{OwnName}: {TextWidth.Plain(what)}");
        return exitCode;
    }

    /// <summary>Prints an answer, or why there is none.</summary>
    public int Print(Answer answer, OutputForm form)
    {
        if (answer.Document is { } document)
            Terminal.Output.Write(DocumentWriter.Write(document, form, Terminal));
        return answer.Failure is { } failure ? Fail(failure, answer.ExitCode) : answer.ExitCode;
    }

    public static Invocation OfThisProcess() =>
        new(Terminal.OfThisProcess(), TimeProvider.System, NameOf(PathOfThisProcess()));

    /// <summary>What to call a program that was started by a path; kubectl finds a plug-in by its file name.</summary>
    public static string NameOf(string path) =>
        Path.GetFileName(path).StartsWith("kubectl-clarion", StringComparison.Ordinal) ? "kubectl clarion" : OwnName;

    /// <summary>As it was typed: the runtime's own answer has symbolic links resolved.</summary>
    private static string PathOfThisProcess()
    {
        try
        {
            return File.ReadAllText("/proc/self/cmdline").Split('\0')[0];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return Environment.ProcessPath ?? OwnName;
        }
    }
}
