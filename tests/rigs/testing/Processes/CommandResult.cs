namespace Clarion.Testing.Processes;

/// <summary>The exit code and output of a command.</summary>
public sealed record CommandResult(Command Command, int ExitCode, string Output, string Error)
{
    public bool Succeeded => ExitCode == 0;

    public override string ToString() => $"{Command}\nended with {ExitCode}\n{Output}{Error}";
}
