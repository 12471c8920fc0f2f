namespace Clarion.Commands.Help;

/// <summary>Creates hidden placeholders for the commands of the <c>clarion-lab</c> executable.</summary>
internal static class LabPlaceholder
{
    /// <summary>Creates a command that accepts any arguments, prints how to run the real command and fails.</summary>
    public static Command Create(string name, Invocation invocation)
    {
        var message = $"Command \"{name}\" belongs to the separate executable clarion-lab. "
            + $"Run \"./clarion {name}\" in a clone of the Clarion repository.";
        var command = new Command(name, message) { Hidden = true, TreatUnmatchedTokensAsErrors = false };
        command.SetAction(_ => invocation.Fail(message, ExitCode.UsageError));
        return command;
    }
}
