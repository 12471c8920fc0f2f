namespace Clarion.Verbs;

/// <summary>Points users to the commands that belong to the separate executable <c>clarion-lab</c>.</summary>
internal static class LabNotice
{
    /// <summary>Creates a hidden command that accepts any arguments, prints the notice and fails.</summary>
    public static Command CreateVerb(string name, Invocation invocation)
    {
        var notice = $"'{name}' belongs to the separate executable clarion-lab. "
            + $"Run ./clarion {name} in a clone of the Clarion repository.";
        var verb = new Command(name, notice) { Hidden = true, TreatUnmatchedTokensAsErrors = false };
        verb.SetAction(_ => invocation.Fail(notice, ExitCode.WrongUsage));
        return verb;
    }
}
