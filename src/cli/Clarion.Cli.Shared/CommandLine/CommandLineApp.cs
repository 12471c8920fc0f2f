namespace Clarion.CommandLine;

/// <summary>Reports usage errors, runs the selected command and maps exceptions to exit codes.</summary>
internal static class CommandLineApp
{
    /// <summary>The errno value EPIPE, which <see cref="IOException"/> reports as its HResult.</summary>
    private const int BrokenPipeErrno = 32;

    /// <summary>
    /// How long a command has to stop after SIGTERM. This is less than the 10 s after which the kubelet sends SIGKILL
    /// (terminationGracePeriodSeconds). A component normally stops much faster.
    /// </summary>
    private static readonly TimeSpan DefaultTerminationTimeout = TimeSpan.FromSeconds(8);

    /// <summary>Runs the command that a parsed command line selects.</summary>
    /// <param name="cancellationToken">Stops the command as SIGINT does.</param>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(
        ParseResult parsed, Invocation invocation, CancellationToken cancellationToken)
    {
        var errors = parsed.Action is HelpPageAction ? [] : UsageErrors.Describe(parsed);
        if (errors.Count == 0)
            return await InvokeAsync(parsed, invocation, cancellationToken);

        foreach (var error in errors)
            invocation.Fail(error, ExitCode.UsageError);
        var path = CommandText.GetPath(parsed.CommandResult.Command, invocation.ProgramName);
        await invocation.Terminal.Error.WriteLineAsync($"Run \"{path} --help\" for usage.", CancellationToken.None);
        return ExitCode.UsageError;
    }

    private static async Task<int> InvokeAsync(
        ParseResult parsed, Invocation invocation, CancellationToken cancellationToken)
    {
        var command = parsed.CommandResult.Command as DocumentedCommand;
        if (!OperatingSystem.IsLinux() && command is { NeedsLinux: true } && parsed.Action is not HelpPageAction)
            return invocation.Fail($"Command \"{command.Name}\" needs Linux. Run it on a node.", ExitCode.UsageError);

        var configuration = new InvocationConfiguration
        {
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = command?.TerminationTimeout ?? DefaultTerminationTimeout,
            Output = invocation.Terminal.Output,
            Error = invocation.Terminal.Error,
        };
        try
        {
            return await parsed.InvokeAsync(configuration, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return ExitCode.Interrupted;
        }
        catch (IOException exception) when (exception.HResult == BrokenPipeErrno)
        {
            // The reader closed the pipe on purpose, as `head` does.
            return ExitCode.Success;
        }
        catch (IOException exception)
        {
            return invocation.Fail($"Cannot write the output: {exception.Message}", ExitCode.ProblemFound);
        }
        catch (Exception exception)
        {
            await invocation.Terminal.Error.WriteLineAsync(
                $"{Invocation.ExecutableName}: Internal error. Report this bug with these details: {exception}",
                CancellationToken.None);
            return ExitCode.ProblemFound;
        }
    }
}
