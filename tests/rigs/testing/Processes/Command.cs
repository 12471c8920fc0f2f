namespace Clarion.Testing.Processes;

/// <summary>Describes a process to run: its executable, arguments and timeout.</summary>
/// <param name="Program">
/// The path of the executable, or a name to look up on the PATH. If the name is not found, the test is skipped.
/// </param>
/// <param name="Arguments">The arguments. They are passed unchanged, without a shell.</param>
public sealed record Command(string Program, params IReadOnlyList<string> Arguments)
{
    /// <summary>Environment variables to set. The process also inherits the current environment.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>The working directory, or <c>null</c> to inherit the current one.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>The text to write to standard input, or <c>null</c> for none.</summary>
    public string? Input { get; init; }

    /// <summary>The time after which the process and its children are killed.</summary>
    public TimeSpan TimeLimit { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>
    /// Creates a Bash command with <c>pipefail</c>, so that a failure anywhere in a pipeline fails the command.
    /// </summary>
    public static Command Bash(string line) => new("bash", "-o", "pipefail", "-c", line);

    /// <summary>
    /// Starts the process. The caller must dispose the result, which kills the process if it is still running.
    /// </summary>
    public RunningCommand Start() => new(this);

    /// <summary>Runs the process to completion.</summary>
    /// <exception cref="CommandFailedException">The process exceeded <see cref="TimeLimit"/>.</exception>
    public async Task<CommandResult> RunAsync(CancellationToken cancellation)
    {
        await using var process = Start();
        return await process.WaitAsync(cancellation);
    }

    /// <summary>Runs the process to completion and returns its standard output without trailing newlines.</summary>
    /// <exception cref="CommandFailedException">
    /// The process failed or timed out. The message includes its output.
    /// </exception>
    public async Task<string> RunOrThrowAsync(CancellationToken cancellation)
    {
        var result = await RunAsync(cancellation);
        return result.Succeeded ? result.Output.TrimEnd('\n') : throw new CommandFailedException(result.ToString());
    }

    /// <summary>Returns the command line for use in messages.</summary>
    public override string ToString() =>
        string.Join(' ', Program == "bash" ? Arguments.Skip(Arguments.Count - 1) : Arguments.Prepend(Program));
}
