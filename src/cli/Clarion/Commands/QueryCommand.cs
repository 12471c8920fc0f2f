namespace Clarion.Commands;

/// <summary>
/// A command that queries a cluster and prints the result. With <c>--watch</c>, it repeats the query and prints the
/// changes.
/// </summary>
internal sealed class QueryCommand : DocumentedCommand
{
    /// <summary>The polling interval of <c>--watch</c>. It balances responsiveness against API server load.</summary>
    internal static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly Invocation invocation;
    private readonly Func<ClusterSession, ParseResult, CancellationToken, Task<CommandOutcome>> query;
    private readonly ClusterConnectionSettings cluster = new();
    private readonly Setting<OutputFormat> output = OutputSetting.Create();
    private readonly Setting<bool> watch = new(
        "--watch", null, "Watch for changes until interrupted.", false, OptionParsers.ParseFlag)
    {
        Aliases = { "-w" },
    };

    private readonly Setting<bool> verbose = new(
        "--verbose", null, "Show all details. JSON and YAML output always contain them.", false,
        OptionParsers.ParseFlag)
    {
        Aliases = { "-v" },
    };

    /// <param name="help">The name of the command and its help text.</param>
    /// <param name="query">Computes the result. With <c>--watch</c>, it is called once per polling interval.</param>
    public QueryCommand(
        Invocation invocation,
        (string Name, string Summary, string[] Examples) help,
        Func<ClusterSession, ParseResult, CancellationToken, Task<CommandOutcome>> query)
        : base(help.Name, help.Summary, help.Examples)
    {
        this.invocation = invocation;
        this.query = query;
        Add(output);
        Add(watch);
        cluster.AddTo(this);
        SetAction(RunAsync);
    }

    /// <summary>Whether the command fails if Clarion is not installed in the cluster.</summary>
    public bool RequiresInstallation { get; init; } = true;

    /// <summary>Whether the command sends packets to Services. <c>clarion diag</c> omits such a command.</summary>
    public bool SendsProbes { get; init; }

    /// <summary>Removes <c>--watch</c> from a command that must not be repeated, such as one that writes.</summary>
    public void RemoveWatchOption() => Options.Remove(watch);

    /// <summary>Adds <c>--verbose</c> to a command whose output has detail sections.</summary>
    public void AddVerboseOption() => Options.Insert(0, verbose);

    /// <summary>Runs the query with default options in a session that is already connected.</summary>
    public Task<CommandOutcome> QueryWithDefaultsAsync(ClusterSession session, CancellationToken cancellationToken) =>
        query(session, Parse([]), cancellationToken);

    private Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken) =>
        cluster.RunInSessionAsync(parsed, invocation, async session =>
        {
            if (parsed.GetValue(watch))
                return await WatchAsync(session, parsed, cancellationToken);
            var result = await QueryAsync(session, parsed, cancellationToken);
            return invocation.Print(result, parsed.GetValue(output));
        });

    private async Task<CommandOutcome> QueryAsync(
        ClusterSession session, ParseResult parsed, CancellationToken cancellationToken)
    {
        try
        {
            if (await session.ConnectAsync(cancellationToken) is { } error)
                return CommandOutcome.Failed(error);
            if (RequiresInstallation && await session.CheckInstalledAsync(cancellationToken) is { } failure)
                return failure;
            var result = await query(session, parsed, cancellationToken);
            return parsed.GetValue(verbose) ? result : result with { Document = result.Document?.HideDetails() };
        }
        finally
        {
            session.Progress.Dispose();
        }
    }

    private async Task<int> WatchAsync(ClusterSession session, ParseResult parsed, CancellationToken cancellationToken)
    {
        var screen = new WatchScreen(invocation.Terminal, parsed.GetValue(output));
        string? lastFailure = null;
        try
        {
            while (true)
            {
                var result = await QueryAsync(session, parsed, cancellationToken);
                if (result.ErrorMessage is { } failure && failure != lastFailure)
                {
                    invocation.Fail(failure, result.ExitCode);
                    screen.Invalidate();
                }

                lastFailure = result.ErrorMessage;
                if (result.Document is { } document)
                    screen.Show(document);
                await Task.Delay(PollInterval, invocation.Time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCode.Success;
        }
    }
}
