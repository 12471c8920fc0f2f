namespace Clarion.CommandLine;

/// <summary>The exit codes that all commands use.</summary>
internal static class ExitCode
{
    /// <summary>The command succeeded and found no problems.</summary>
    public const int Success = 0;

    /// <summary>The command found a problem or could not complete its task.</summary>
    public const int ProblemFound = 1;

    /// <summary>The command line is invalid, and the command did nothing.</summary>
    public const int UsageError = 2;

    /// <summary>The API server or another required server was unreachable or denied access.</summary>
    public const int Unreachable = 3;

    /// <summary>The command found no problem, but could not check everything.</summary>
    public const int Inconclusive = 4;

    /// <summary>A request that works with the old proxy fails with Clarion.</summary>
    public const int RequestsBroken = 5;

    /// <summary>The responses of the old proxy and Clarion differ, but no request is exposed or broken.</summary>
    public const int ResponsesDiffer = 6;

    /// <summary>The command was interrupted before it had a result. Shells use 128 + SIGINT for this.</summary>
    public const int Interrupted = 130;
}
